/**
 * Prevents a crash loop. After a crash, the server is on probation: it notes on disk which room's code runs. If it
 * crashes again, the next process drops that room. If no room is to blame for several crashes in a row, it drops all.
 */
import type { TickTimer } from '../tick/tick-timer.ts'

/** What the next process reads. `crashes` counts this process, as if it had crashed already. */
export interface CrashNote {
  readonly crashes: number
  readonly room?: string | undefined
}

const PROBATION_MS = 10_000
const MAX_CRASHES = 5

export class CrashGuard {
  readonly #write: (note: CrashNote) => void
  readonly #timer: TickTimer
  #found: CrashNote
  #crashes = 0
  #cancel = () => {}

  constructor(found: CrashNote, write: (note: CrashNote) => void, timer: TickTimer) {
    this.#found = found
    this.#write = write
    this.#timer = timer
  }

  /** Returns why a room must not resume, or undefined. */
  refusalOf(id: string): string | undefined {
    const { crashes, room } = this.#found
    if (room !== undefined) return room === id ? 'the server crashed again while this room ran' : undefined
    return crashes >= MAX_CRASHES ? `the server crashed ${crashes} times in a row` : undefined
  }

  /** Call this before the rooms resume. */
  start(): void {
    const { crashes, room } = this.#found
    this.#set((room === undefined && crashes < MAX_CRASHES ? crashes : 1) + 1)
    this.#cancel = this.#timer.wakeAt(this.#timer.nowMs() + PROBATION_MS, () => this.#set(1))
  }

  running(room: string | undefined): void {
    if (this.#crashes > 1) this.#write({ crashes: this.#crashes, room })
  }

  stop(): void {
    this.#cancel()
    this.#found = { crashes: 0 }
    this.#set(0)
  }

  #set(crashes: number): void {
    this.#crashes = crashes
    this.#write({ crashes })
  }
}
