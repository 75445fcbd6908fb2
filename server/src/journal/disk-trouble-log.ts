/** Tells the operator when a journal folder fails or is slow, and when it has caught up. */
import { describeDiskError } from '../log/disk-error.ts'
import type { NoteJournal } from './journal-store.ts'
import type { RoomJournal } from './room-journal.ts'

const REPEAT_MS = 60_000
const WAITING = 'Movement continues, but answers, joins, effects and saves wait for the disk'
const UNSYNCED = 'The matches continue, but a full restart would lose what is not saved'

export class DiskTroubleLog {
  readonly #note: NoteJournal
  readonly #result: string
  #failedMs = Number.NEGATIVE_INFINITY
  #slowMs = Number.NEGATIVE_INFINITY
  #isReported = false

  constructor(note: NoteJournal, isSynced: boolean) {
    this.#note = note
    this.#result = isSynced ? WAITING : UNSYNCED
  }

  failed({ path }: RoomJournal, error: unknown, rooms: () => number, nowMs: number): void {
    if (nowMs - this.#failedMs < REPEAT_MS) return
    this.#failedMs = nowMs
    this.#isReported = true
    const { cause, remedy } = describeDiskError(error)
    const others = rooms() - 1
    const which = others > 0 ? `${path} and ${others} more rooms` : path
    this.#note('journal-failed', `cannot save ${which}: ${cause}. ${this.#result}. ${remedy}`)
  }

  slow({ path }: RoomJournal, nowMs: number): void {
    if (nowMs - this.#slowMs < REPEAT_MS) return
    this.#slowMs = nowMs
    this.#isReported = true
    this.#note('journal-slow', `writing ${path} takes over a second. ${this.#result}. Check the disk and its load.`)
  }

  allSaved(dir: string): void {
    if (!this.#isReported) return
    this.#isReported = false
    this.#failedMs = Number.NEGATIVE_INFINITY
    this.#note('journal-saved', `all rooms are saved in ${dir} again`)
  }
}
