/**
 * Prevents a crash loop. After a crash, the server is on probation: it notes on disk which room's code runs. If it
 * crashes again, the next process drops that room. If no room is to blame for several crashes in a row, it drops all.
 * A shard is also on probation when it takes over a room, because that room may have crashed its last shard.
 */

import { RESTART_MS } from '../host/room-keeper.ts'
import type { TickTimer } from '../tick/tick-timer.ts'
import type { CrashWatch } from './resume-journal.ts'

/** What the next process reads. `crashes` counts this process, as if it had crashed already. */
export interface CrashNote {
  readonly crashes: number
  readonly room?: string | undefined
}

const PROBATION_MS = 10_000
const MAX_CRASHES = 5
/** Rooms that arrive later are not those of the previous process, even if one has the same id. */
const BLAME_MS = RESTART_MS + 60_000

export class CrashGuard implements CrashWatch {
  readonly #write: (note: CrashNote) => void
  readonly #timer: TickTimer
  readonly #blameUntilMs: number
  /** One note for each room, so that ticks allocate none. */
  readonly #notes = new Map<string | undefined, CrashNote>()
  #found: CrashNote
  #crashes = 0
  #cancel = () => {}

  constructor(found: CrashNote, write: (note: CrashNote) => void, timer: TickTimer) {
    this.#found = found
    this.#write = write
    this.#timer = timer
    this.#blameUntilMs = timer.nowMs() + BLAME_MS
  }

  /** Whether the previous process has crashed while it ran the rooms. False after `stop`. */
  get followsCrash(): boolean {
    return this.#found.crashes > 0
  }

  start(): void {
    if (this.#crashes > 0) return
    const { crashes, room } = this.#found
    this.#set((room === undefined && crashes < MAX_CRASHES ? crashes : 1) + 1)
  }

  /** The probation lasts from the last room that resumes. */
  resumes(id: string, hasCrashed = false): string | undefined {
    this.start()
    this.#set(Math.max(this.#crashes, hasCrashed ? 2 : 1))
    if (this.#timer.nowMs() > this.#blameUntilMs) return undefined
    const { crashes, room } = this.#found
    if (room !== undefined) return room === id ? 'the server crashed again while this room ran' : undefined
    return crashes >= MAX_CRASHES ? `the server crashed ${crashes} times in a row` : undefined
  }

  running(room?: string): void {
    if (this.#crashes <= 1) return
    const known = this.#notes.get(room)
    const note = known ?? { crashes: this.#crashes, room }
    if (known === undefined) this.#notes.set(room, note)
    this.#write(note)
  }

  stop(): void {
    this.#found = { crashes: 0 }
    this.#set(0)
  }

  #set(crashes: number): void {
    this.#cancel()
    if (crashes > 1) this.#cancel = this.#timer.wakeAt(this.#timer.nowMs() + PROBATION_MS, () => this.#set(1))
    if (crashes === this.#crashes) return
    this.#crashes = crashes
    this.#notes.clear()
    this.#write({ crashes })
  }
}
