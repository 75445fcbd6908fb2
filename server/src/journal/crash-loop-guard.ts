/**
 * Finds the cause of a crash loop. If a room's code makes the process exit or hang, a note on disk names that room. The
 * note also counts the crashes in a row. host/recovery decides what the next process does about either.
 *
 * A kill or a native crash leaves no time for a note. So after a crash, the server is on probation: it notes in advance
 * which room's code runs. A kill from outside can hit any room, so a room is only a suspect until it is hit twice in a row.
 * A shard is also on probation when it takes over a room, because that room may have crashed its last shard.
 */

import type { Crash } from '../host/recovery/recovery-states.ts'
import { RESTART_MS } from '../host/restart-persistence-api.ts'
import type { TickTimer } from '../tick/tick-timer.ts'
import type { CrashMonitor } from './resume-journal.ts'

/** What the next process reads. `crashes` counts this process, as if it had crashed already. */
export interface CrashNote {
  readonly crashes: number
  /** The room that is to blame. If it is the suspect, too, it was blamed for the crash before. */
  readonly room?: string | undefined
  readonly suspect?: string | undefined
  /** The code of the process, if the game is built. */
  readonly code?: string | undefined
}

/** Sees from inside how the process ends. */
export interface CrashReporter extends Pick<CrashMonitor, 'running'> {
  /** `blame` gets the room that ends the process, and undefined if it recovers. Returns a function that ends the watch. */
  watch(blame: (room: string | undefined) => void): () => void
  /** Also follows rooms into their promises and callbacks, for some minutes. */
  trace(): void
}

const PROBATION_MS = 10_000
const BLAMED: Crash = { kind: 'blamed', why: 'the server crashed or hung while this room ran' }
/** The supervisor restarts a hung sibling within this time. The new process then deals with the room. */
export const SIBLING_MS = 60_000
/** A shard that runs this long after a takeover is in no crash loop. Otherwise a series of kills would end all matches. */
const TAKEOVER_MS = 2_000
const MAX_CRASHES = 5
/** Rooms that arrive later are not those of the previous process, even if one has the same id. */
const BLAME_MS = RESTART_MS + 60_000

/** The crashes of one release say nothing against the next. */
export function noteUnder(code: string | undefined, found: CrashNote): CrashNote {
  return found.code === code ? found : { crashes: Math.min(found.crashes, 1), code }
}

export class CrashLoopGuard implements CrashMonitor {
  readonly #write: (note: CrashNote) => void
  readonly #timer: TickTimer
  readonly #reporter: CrashReporter | undefined
  readonly #blameUntilMs: number
  /** One note for each room, so that ticks allocate none. */
  readonly #notes = new Map<string | undefined, CrashNote>()
  readonly #code: string | undefined
  #previousNote: CrashNote
  #state: 'stopped' | 'running' | 'probation' = 'stopped'
  /** The crashes in a row, if this process crashed now. */
  #crashes = 0
  #inherited: { readonly room: string; readonly untilMs: number } | undefined
  #blamed: string | undefined
  #cancel = () => {}
  #unwatch: (() => void) | undefined

  constructor(
    found: CrashNote,
    write: (note: CrashNote) => void,
    timer: TickTimer,
    reporter?: CrashReporter,
    code?: string,
  ) {
    this.#previousNote = noteUnder(code, found)
    this.#code = code
    this.#write = write
    this.#timer = timer
    this.#reporter = reporter
    this.#blameUntilMs = timer.nowMs() + BLAME_MS
  }

  /** Whether the previous process has crashed while it ran the rooms. False after `stop`. */
  get followsCrash(): boolean {
    return this.#previousNote.crashes > 0
  }

  start(): void {
    if (this.#state !== 'stopped') return
    this.#unwatch = this.#reporter?.watch((room) => this.#blame(room))
    const { crashes, room } = this.#previousNote
    this.#setCrashCount((room === undefined && crashes < MAX_CRASHES ? crashes : 1) + 1)
  }

  /** The probation lasts from the last room that resumes. */
  resumes(hasCrashed = false): void {
    this.start()
    this.#setCrashCount(Math.max(this.#crashes, hasCrashed ? 2 : 1))
    if (hasCrashed && this.#crashes > 2) {
      this.#cancel()
      this.#cancel = this.#timer.wakeAt(this.#timer.nowMs() + TAKEOVER_MS, () => this.#setCrashCount(2))
    }
  }

  crashOf(id: string): Crash | undefined {
    if (this.#inherited?.room === id && this.#timer.nowMs() < this.#inherited.untilMs) return BLAMED
    if (this.#timer.nowMs() > this.#blameUntilMs) return undefined
    const { crashes, room, suspect } = this.#previousNote
    if (room === id) return suspect === id ? { ...BLAMED, kind: 'blamed-again' } : BLAMED
    const isLoop = room === undefined && crashes >= MAX_CRASHES
    return isLoop ? { kind: 'loop', why: `the server crashed ${crashes} times in a row` } : undefined
  }

  /** Takes over the note of a sibling that has died or hangs, because this shard may get its rooms. */
  inherit({ room, suspect, code }: CrashNote): void {
    if (code !== this.#code) return
    if (room !== undefined) this.#inherited = { room, untilMs: this.#timer.nowMs() + SIBLING_MS }
    this.#previousNote = { ...this.#previousNote, suspect }
    this.#notes.clear()
  }

  running(room?: string): void {
    this.#reporter?.running(room)
    if (this.#state !== 'probation') return
    this.#blamed = undefined
    const known = this.#notes.get(room)
    const note = known ?? this.#noteFor(room)
    if (known === undefined) this.#notes.set(room, note)
    this.#write(note)
  }

  stop(): void {
    this.#previousNote = { crashes: 0 }
    this.#setCrashCount(0)
    this.close()
  }

  /** Ends the watch of the process, and leaves the note as it is. */
  close(): void {
    this.#unwatch?.()
  }

  #noteFor(room: string | undefined): CrashNote {
    const crashes = this.#crashes
    const { suspect, room: blamed } = this.#previousNote
    // To end one room on a suspicion is better than to end all.
    const isBlamed = room === suspect || room === blamed || crashes >= MAX_CRASHES
    return isBlamed ? this.#noteAgainst(room) : { crashes, suspect: room, code: this.#code }
  }

  #noteAgainst(room: string | undefined): CrashNote {
    const suspect = room === this.#previousNote.room ? room : undefined
    return { crashes: this.#crashes, room, suspect, code: this.#code }
  }

  #blame(room: string | undefined): void {
    if (room !== this.#blamed) this.#write(this.#noteAgainst(room))
    this.#blamed = room
  }

  #setCrashCount(crashes: number): void {
    this.#cancel()
    this.#state = crashes === 0 ? 'stopped' : crashes === 1 ? 'running' : 'probation'
    if (this.#state === 'probation')
      this.#cancel = this.#timer.wakeAt(this.#timer.nowMs() + PROBATION_MS, () => this.#setCrashCount(1))
    if (crashes === this.#crashes) return
    if (this.#state === 'probation') this.#reporter?.trace()
    this.#crashes = crashes
    this.#notes.clear()
    this.#write({ crashes, code: this.#code })
  }
}
