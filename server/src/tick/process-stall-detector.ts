/**
 * Notices when the process stood still, and says in words what kept it from running: its own work, or the system. The
 * CPU time tells them apart.
 */

/** Call `look` this often. */
export const POLL_EVERY_MS = 50
/** If the time between two looks is longer than this, the process stood still. */
const STALL_MS = 500
/** If the process stood still this often in the last minute, it is unsteady. */
const MANY = 5
const MEMORY_MS = 60_000
/** A machine that is busy for a shorter time than this makes no process unsteady. */
const SUSTAINED_MS = 30_000
/** What took at least this share of the time is named as the cause. */
const MAX = 0.5

export class ProcessStallDetector {
  /** How often the process stood still since the start. */
  count = 0
  /** When the process stood still in the last minute. There are at most two a second. */
  readonly #recentMs: number[] = []
  #lookedMs: number | undefined
  #cpuMs = 0
  #longestTickMs = 0
  #longestRoom = ''

  /** Call this after each tick that took long. */
  tickRan(room: string, durationMs: number): void {
    if (durationMs <= this.#longestTickMs) return
    this.#longestTickMs = durationMs
    this.#longestRoom = room
  }

  /**
   * Returns what happened, if the process stood still since the last call. `cpuMs` is the CPU time that the process has
   * used since its start.
   */
  look(nowMs: number, cpuMs: number): string | undefined {
    const stoodMs = nowMs - (this.#lookedMs ?? nowMs)
    const tick = { room: this.#longestRoom, ms: this.#longestTickMs }
    const workedMs = cpuMs - this.#cpuMs
    this.#lookedMs = nowMs
    this.#cpuMs = cpuMs
    this.#longestTickMs = 0
    if (stoodMs < STALL_MS) return undefined
    this.count++
    this.#forget(nowMs)
    this.#recentMs.push(nowMs)
    return describe(stoodMs, workedMs, tick)
  }

  /** Call this if the next look comes `ms` later than usual on purpose. */
  excuse(ms: number): void {
    if (this.#lookedMs !== undefined) this.#lookedMs += ms
  }

  /** How often the process stood still in the last minute, if that happens again and again. Else 0. */
  repeated(nowMs: number): number {
    this.#forget(nowMs)
    const [first = 0] = this.#recentMs
    const last = this.#recentMs.at(-1) ?? 0
    return this.#recentMs.length >= MANY && last - first >= SUSTAINED_MS ? this.#recentMs.length : 0
  }

  #forget(nowMs: number): void {
    while ((this.#recentMs[0] ?? nowMs) < nowMs - MEMORY_MS) this.#recentMs.shift()
  }
}

function describe(stoodMs: number, workedMs: number, tick: { readonly room: string; readonly ms: number }): string {
  const isTick = tick.ms >= MAX * stoodMs
  const ticked = `a tick of the room "${tick.room}" took ${Math.round(tick.ms)} ms`
  const stood = `${Math.round(stoodMs)} ms`
  const worked = `${Math.round(workedMs)} ms`
  if (workedMs >= MAX * stoodMs)
    return isTick
      ? `the process worked for ${stood} without a pause: ${ticked}. Look for a function of the rules that takes too long`
      : `the process worked for ${stood} without a pause, but on no long tick. Look for code of the game that runs outside of ticks, such as handleRequest`
  return isTick
    ? `${ticked}, but had the CPU for only ${worked} of them. Look for other programs that use the CPU, and for rules that wait for a file or a program`
    : `the system did not let this process run for ${stood}: it had the CPU for ${worked} of them. Look for CPU limits, swapping, other programs, a live migration, and code that waits for a file`
}
