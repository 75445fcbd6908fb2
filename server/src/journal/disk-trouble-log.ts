/** Tells the operator when a journal folder fails or is slow, and when it has caught up. */
import { describeDiskError } from '../log/disk-error.ts'
import type { NoteJournal } from './journal-store.ts'
import type { RoomJournal } from './room-journal.ts'

const REPEAT_MS = 60_000
const WAITING = 'Movement continues, but answers, joins, effects and saves wait for the disk'

export class DiskTroubleLog {
  readonly #note: NoteJournal
  #failedMs = Number.NEGATIVE_INFINITY
  #slowMs = Number.NEGATIVE_INFINITY
  #isReported = false

  constructor(note: NoteJournal) {
    this.#note = note
  }

  failed({ path }: RoomJournal, error: unknown, rooms: () => number, nowMs: number): void {
    if (nowMs - this.#failedMs < REPEAT_MS) return
    this.#failedMs = nowMs
    this.#isReported = true
    const { cause, remedy } = describeDiskError(error)
    const others = rooms() - 1
    const which = others > 0 ? `${path} and ${others} more rooms` : path
    this.#note('journal-failed', `cannot save ${which}: ${cause}. ${WAITING}. ${remedy}`)
  }

  slow({ path }: RoomJournal, nowMs: number): void {
    if (nowMs - this.#slowMs < REPEAT_MS) return
    this.#slowMs = nowMs
    this.#isReported = true
    this.#note('journal-slow', `writing ${path} takes over a second. ${WAITING}. Check the disk and its load.`)
  }

  allSaved(dir: string): void {
    if (!this.#isReported) return
    this.#isReported = false
    this.#failedMs = Number.NEGATIVE_INFINITY
    this.#note('journal-saved', `all rooms are saved in ${dir} again`)
  }
}
