/**
 * Finds the cause of a crash loop. If the code of a match or of an effect makes the process exit or hang, a note on disk
 * names that culprit. The note also counts the crashes in a row. The next process parks such an effect, and host/recovery
 * decides about the rest.
 *
 * A kill or a native crash leaves no time for a note. So after a crash, the server is on probation: it notes in advance
 * whose code runs. A kill from outside can hit any code, so that is only a suspect until it is hit twice in a row.
 * A shard is also on probation when it takes over a room, because that room may have crashed its last shard.
 * It inherits that shard's note, from their common disk or through cluster/standby/crash-notices.ts.
 *
 * A note against a match also names the saved rows that were in use, because their data would crash the next match, too.
 */

import type { Crash } from '../host/recovery/recovery-states.ts'
import { RESTART_MS } from '../host/restart-persistence-api.ts'
import type { TickTimer } from '../tick/tick-timer.ts'
import { isEffect, isSameCulprit, mergeCulprits, roomOf, strikesOf } from './culprits.ts'
import type { CrashMonitor } from './resume-journal.ts'

/** What the next process reads. `crashes` counts this process, as if it had crashed already. */
export interface CrashNote {
  readonly crashes: number
  /** The room of this crash's culprit. If it is the suspect, too, that was blamed before. */
  readonly room?: string | undefined
  readonly suspect?: string | undefined
  /** The match or effect that `suspect` stands for, unless it is to blame. */
  readonly suspectId?: string | undefined
  /** The culprits of this crash and of those just before it. Otherwise two could take turns for ever. */
  readonly culprits?: readonly string[] | undefined
  /** The code of the process, if the game is built. */
  readonly code?: string | undefined
}

export type ProcessState = 'running' | 'blocked' | 'exiting'

/** Passes the notes on to other shards. */
export interface NoteObserver {
  /** The note, or the state of the process, has changed. While the process is blocked, this repeats. */
  changed(note: CrashNote, state: ProcessState): void
  /** On probation: the code of this match or effect runs next, or no code of the game. */
  runs(note: CrashNote, id: string | undefined): void
}

/** Sees from inside how the process ends. */
export interface CrashReporter extends Pick<CrashMonitor, 'running'> {
  /** `blame` gets the culprit that ends the process, and undefined if it recovers. Returns a function that ends the watch. */
  watch(blame: (culprit: string | undefined, state?: ProcessState) => void): () => void
  /** Also follows rooms into their promises and callbacks, for some minutes. */
  trace(): void
}

const PROBATION_MS = 10_000
const BLAMED = 'the server crashed or hung while this room ran'
/** Beyond this, the oldest is forgotten. */
const MAX_CULPRITS = 32
/** A shard that runs this long after a takeover is in no crash loop. Otherwise a series of kills would end all matches. */
const TAKEOVER_MS = 2_000
const MAX_CRASHES = 5
/** The previous process's matches and effects arrive within this time. After it, its blame is forgotten. */
const BLAME_MS = RESTART_MS + 60_000
/** A blocked shard repeats or takes back its note. One that has been silent for this long is dead. */
const CONFIRMED_MS = 60_000

/** The crashes of one release say nothing against the next. */
export function noteUnder(code: string | undefined, found: CrashNote): CrashNote {
  return found.code === code ? found : { crashes: Math.min(found.crashes, 1), code }
}

function culpritsIn({ culprits, room, suspect }: CrashNote): readonly string[] {
  if (culprits !== undefined || room === undefined) return culprits ?? []
  return suspect === room ? [room, room] : [room]
}

export class CrashLoopGuard implements CrashMonitor {
  observer: NoteObserver | undefined
  /** Returns the culprits that stand for the rows on which this match's code runs now. */
  rowsOf: (room: string, matchId: string) => readonly string[] = () => []
  readonly code: string | undefined
  readonly #write: (note: CrashNote) => void
  readonly #timer: TickTimer
  readonly #reporter: CrashReporter | undefined
  readonly #blameUntilMs: number
  /** One note for each match, so that ticks allocate none. */
  readonly #notes = new Map<string | undefined, CrashNote>()
  /** An effect may run within a tick. Index 0 stands for no code of the game. */
  readonly #stack: (string | undefined)[] = [undefined]
  #depth = 0
  #previousNote: CrashNote
  #state: 'stopped' | 'running' | 'probation' = 'stopped'
  /** The crashes in a row, if this process crashed now. */
  #crashes = 0
  /** The culprits of other shards, by shard. */
  readonly #inherited = new Map<string, { readonly culprits: readonly string[]; readonly untilMs: number }>()
  /** The crashes in a row without a culprit that have led to the last shard's removal. */
  #inheritedCrashes = 0
  #processState: ProcessState = 'running'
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
    this.code = code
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
    this.#unwatch = this.#reporter?.watch((culprit, state) => this.#blame(culprit, state))
    const { crashes, room } = this.#previousNote
    this.#setCrashCount((room === undefined && crashes < MAX_CRASHES ? crashes : 1) + 1)
  }

  /** The probation lasts from the last room that resumes. */
  resumes(hasCrashed = false): void {
    this.start()
    const inherited = this.#inheritedCrashes < MAX_CRASHES ? Math.max(this.#inheritedCrashes, 1) : 1
    this.#setCrashCount(Math.max(this.#crashes, hasCrashed ? inherited + 1 : 1))
    if (hasCrashed && this.#crashes > 2) {
      this.#cancel()
      this.#cancel = this.#timer.wakeAt(this.#timer.nowMs() + TAKEOVER_MS, () => this.#setCrashCount(2))
    }
  }

  crashOf(matchId: string): Crash | undefined {
    const strikes = this.#strikesOf(matchId)
    if (strikes > 0) return { kind: strikes > 1 ? 'blamed-again' : 'blamed', strikes, why: BLAMED }
    const { crashes: own, room } = this.#previousNote
    const isOwnValid = room === undefined && this.#timer.nowMs() <= this.#blameUntilMs
    const crashes = Math.max(isOwnValid ? own : 0, this.#inheritedCrashes)
    if (crashes < MAX_CRASHES) return undefined
    return { kind: 'loop', strikes, why: `the server crashed ${crashes} times in a row` }
  }

  isBlamed(effectId: string): boolean {
    return this.#strikesOf(effectId) > 0
  }

  #strikesOf(id: string): number {
    return strikesOf(this.allCulprits, id)
  }

  get allCulprits(): readonly string[] {
    return this.#culpritsOlderThan(0)
  }

  /** Leaves out the culprits of shards that may still take their blame back. */
  get confirmedCulprits(): readonly string[] {
    return this.#culpritsOlderThan(CONFIRMED_MS)
  }

  #culpritsOlderThan(ageMs: number): readonly string[] {
    const nowMs = this.#timer.nowMs()
    let all = this.#culprits
    for (const [shard, { culprits, untilMs }] of this.#inherited) {
      if (nowMs >= untilMs) this.#inherited.delete(shard)
      else if (nowMs + BLAME_MS >= untilMs + ageMs) all = mergeCulprits(all, culprits)
    }
    return all
  }

  get #culprits(): readonly string[] {
    return this.#timer.nowMs() > this.#blameUntilMs ? [] : culpritsIn(this.#previousNote)
  }

  /** Takes over the note of a shard that has died or hangs, because this one may get its rooms. It replaces that shard's last. */
  inherit(note: CrashNote, shard = ''): void {
    const { suspect, suspectId, code } = note
    if (code !== this.code) return
    const culprits = culpritsIn(note)
    if (culprits.length > 0) this.#inherited.set(shard, { culprits, untilMs: this.#timer.nowMs() + BLAME_MS })
    else this.#inherited.delete(shard)
    this.#previousNote = { ...this.#previousNote, culprits: culpritsIn(this.#previousNote), suspect, suspectId }
    this.#notes.clear()
  }

  /** A crash loop moves from shard to shard with its room. So each continues the count of the last that was removed. */
  continueCount({ crashes, room, code }: CrashNote): void {
    this.#inheritedCrashes = room === undefined && code === this.code ? crashes : 0
  }

  running(id?: string): void {
    this.#reporter?.running(id)
    if (id !== undefined) this.#stack[++this.#depth] = id
    else if (this.#depth > 0) this.#depth--
    if (this.#state !== 'probation') return
    this.#blamed = undefined
    const current = this.#stack[this.#depth]
    const known = this.#notes.get(current)
    const note = known ?? this.#noteFor(current)
    // The rows of a blamed match change.
    if (known === undefined && note.room === undefined && !isEffect(current ?? '')) this.#notes.set(current, note)
    this.#write(note)
    this.observer?.runs(note, current)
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

  #noteFor(id: string | undefined): CrashNote {
    if (id === undefined) return this.#plainNote()
    const { suspect, suspectId = suspect } = this.#previousNote
    // To end one match on a suspicion is better than to end all.
    const isBlamed = isSameCulprit(suspectId, id) || this.#strikesOf(id) > 0 || this.#crashes >= MAX_CRASHES
    return isBlamed ? this.#noteAgainst(id) : { ...this.#plainNote(), suspect: roomOf(id), suspectId: id }
  }

  #noteAgainst(id: string): CrashNote {
    const [room, earlier] = [roomOf(id), this.allCulprits]
    const suspect = strikesOf(earlier, id) > 0 ? room : undefined
    const rows = isEffect(id) ? [] : this.rowsOf(room, id).filter((row) => !earlier.includes(row))
    return { ...this.#plainNote(), room, suspect, culprits: [...earlier, ...rows, id].slice(-MAX_CULPRITS) }
  }

  #plainNote(): CrashNote {
    const culprits = this.#culprits
    return { crashes: this.#crashes, code: this.code, ...(culprits.length > 0 && { culprits }) }
  }

  #blame(id: string | undefined, state: ProcessState = 'running'): void {
    if (id === this.#blamed && state === 'running' && this.#processState === 'running') return
    const note = id === undefined ? this.#plainNote() : this.#noteAgainst(id)
    if (id !== this.#blamed) this.#write(note)
    this.#blamed = id
    this.#processState = state
    this.observer?.changed(note, state)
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
    const note = this.#plainNote()
    this.#write(note)
    this.observer?.changed(note, 'running')
  }
}
