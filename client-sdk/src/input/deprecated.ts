import { InputAccumulator } from './input-accumulator.ts'

/** @deprecated Use `InputAccumulator`, with `held`, `stalled` and `expire`. */
export class InputLatch extends InputAccumulator {
  readonly levels = this.held

  get isHeldUp(): boolean {
    return this.stalled
  }

  set isHeldUp(stalled: boolean) {
    this.stalled = stalled
  }

  dropOld(nowMs: number): void {
    this.expire(nowMs)
  }
}
