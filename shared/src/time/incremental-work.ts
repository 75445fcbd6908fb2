/**
 * Work that grows with the size of a world or level. It yields after each short step, with about how many values that
 * step has handled, or with 0 for a step of fixed cost. So a server can run the ticks of its other rooms in between.
 */
export type IncrementalWork<Result = void> = Generator<number, Result, void>

export function runToCompletion<Result>(work: IncrementalWork<Result>): Result {
  for (;;) {
    const step = work.next()
    if (step.done === true) return step.value
  }
}
