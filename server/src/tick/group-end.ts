/** Returns the last tick of the group that `tick` belongs to: the next multiple of `groupTicks`, or `tick` itself. */
export function groupEndOf(tick: number, groupTicks: number): number {
  const last = tick + groupTicks - 1
  return last - (last % groupTicks)
}
