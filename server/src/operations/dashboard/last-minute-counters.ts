/** Turns a server's totals since its start into those of about the last minute. */

export interface ProblemCounts {
  readonly lateInputs: number
  readonly corrections: number
  readonly errors: number
}

export const NOTE_EVERY_MS = 10_000
const MAX_NOTES = 6

export class LastMinuteCounters {
  readonly #totals: () => ProblemCounts
  readonly #notes: (ProblemCounts & { readonly atMs: number })[]

  constructor(totals: () => ProblemCounts, nowMs: number) {
    this.#totals = totals
    this.#notes = [{ lateInputs: 0, corrections: 0, errors: 0, atMs: nowMs }]
  }

  /** Call this every `NOTE_EVERY_MS`. */
  note(atMs: number): void {
    if (this.#notes.push({ ...this.#totals(), atMs }) > MAX_NOTES) this.#notes.shift()
  }

  /** `seconds` is the time that the counts stand for. */
  read(nowMs: number): ProblemCounts & { readonly seconds: number } {
    const now = this.#totals()
    const [then = { ...now, atMs: nowMs }] = this.#notes
    return {
      lateInputs: now.lateInputs - then.lateInputs,
      corrections: now.corrections - then.corrections,
      errors: now.errors - then.errors,
      seconds: (nowMs - then.atMs) / 1000,
    }
  }
}
