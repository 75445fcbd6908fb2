/**
 * Saves the membership, and tries again every few seconds if that fails. Matches continue meanwhile: a shard needs the
 * file only after a restart, to tell whether it may start a new cluster. Once a minute, the saver checks whether the
 * file is still there.
 */

import type { NoteEvent } from '../../core/cluster-events.ts'
import { describeDiskError } from '../../log/disk-error.ts'
import type { SavedMembership } from '../membership/api.ts'

export interface MembershipSaverOptions {
  readonly file: {
    readonly folder: string
    write(memory: SavedMembership): void
    /** Calls `done` with whether the file exists and can be written. */
    look(done: (isThere: boolean) => void): void
  }
  readonly note: NoteEvent
  readonly nowMs: () => number
  /** Calls `run` after `ms`. Returns a function that cancels the call. */
  readonly after: (ms: number, run: () => void) => () => void
}

const RETRY_MS = 5_000
const SAY_AGAIN_MS = 60_000
const CHECK_MS = 60_000

export class MembershipSaver {
  readonly #options: MembershipSaverOptions
  /** Since when the newest membership could not be saved. Undefined if it is saved. */
  #unsavedSinceMs: number | undefined
  #saidMs = Number.NEGATIVE_INFINITY
  #cancel: (() => void) | undefined
  /** The newest membership, saved or not. */
  #newest: SavedMembership | undefined

  constructor(options: MembershipSaverOptions) {
    this.#options = options
  }

  /** For how long the newest membership could not be saved; 0 if it is saved. */
  get unsavedMs(): number {
    return this.#unsavedSinceMs === undefined ? 0 : Math.max(1, this.#options.nowMs() - this.#unsavedSinceMs)
  }

  /** Saves the membership before it returns, if that is possible. Never throws. */
  save(memory: SavedMembership): void {
    const { file, note, nowMs, after } = this.#options
    this.#cancel?.()
    this.#newest = memory
    try {
      file.write(memory)
    } catch (error) {
      this.#unsavedSinceMs ??= nowMs()
      this.#report(error)
      this.#cancel = after(RETRY_MS, () => this.save(memory))
      return
    }
    this.#scheduleCheck(memory)
    if (this.#unsavedSinceMs === undefined) return
    this.#unsavedSinceMs = undefined
    this.#saidMs = Number.NEGATIVE_INFINITY
    note('membership-saved', `this shard can save the membership in ${file.folder} again`)
  }

  close(): void {
    this.#newest = undefined
    this.#cancel?.()
  }

  #scheduleCheck(memory: SavedMembership): void {
    this.#cancel = this.#options.after(CHECK_MS, () =>
      this.#options.file.look((isThere) => {
        if (this.#newest !== memory) return
        if (isThere) this.#scheduleCheck(memory)
        else this.save(memory)
      }),
    )
  }

  #report(error: unknown): void {
    const { file, note, nowMs } = this.#options
    if (nowMs() - this.#saidMs < SAY_AGAIN_MS) return
    this.#saidMs = nowMs()
    const { cause, remedy } = describeDiskError(error)
    note(
      'membership-unsaved',
      `cannot save the membership in ${file.folder}: ${cause}. Matches continue. ${remedy} Until then, restart this shard only while most of the others run`,
    )
  }
}
