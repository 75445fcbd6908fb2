/** Returns the last tick of the batch that `tick` belongs to: the next multiple of `batchTicks`, or `tick` itself. */
export function batchEndOf(tick: number, batchTicks: number): number {
  const last = tick + batchTicks - 1
  return last - (last % batchTicks)
}
