/** What the server tells players beside the match. Notices wait until the client listens for them. */

import type { ServerMessage } from '@tickmesh/shared/internal'
import { FULL_TEXTS } from '@tickmesh/shared/internal'
import { Listeners } from '../api/listeners.ts'
import type { Notice, Unsubscribe } from '../api/room.ts'

type NoticeMessage = Extract<ServerMessage, { t: 'notice' }>

/** At most this many notices wait until the client listens for them. Beyond that, new ones are dropped. */
const MAX_UNHEARD = 1_024

export class ServerNotices {
  /** True once a notice has announced a new version of the game. */
  outdated = false
  readonly #listeners = new Listeners<[notice: Notice]>()
  readonly #warn: (problem: string) => void
  #unheard: Notice[] = []
  #isFull = false

  constructor(warn: (problem: string) => void) {
    this.#warn = warn
  }

  receive(message: NoticeMessage): void {
    if (message.newVersion) this.outdated = true
    const notice = noticeOf(message)
    if (notice === undefined) return
    if (this.#listeners.size > 0) this.#listeners.call(notice)
    else if (this.#unheard.length < MAX_UNHEARD) this.#unheard.push(notice)
    else if (!this.#isFull) {
      this.#isFull = true
      this.#warn(
        FULL_TEXTS
          ? `notices get lost, such as "${notice.message}": call room.onNotice(…) earlier.`
          : 'call room.onNotice earlier.',
      )
    }
  }

  on(listener: (notice: Notice) => void): Unsubscribe {
    const unsubscribe = this.#listeners.add(listener)
    queueMicrotask(() => {
      if (this.#listeners.size > 0) for (const notice of this.#unheard.splice(0)) this.#listeners.call(notice)
    })
    return unsubscribe
  }
}

/** The server sends a text only with some kinds. Returns undefined for a kind that is not for players. */
function noticeOf({ kind, message, ms, newVersion }: NoticeMessage): Notice | undefined {
  if (kind === 'timeline') return undefined
  if (kind === 'stopping') {
    ms ??= 0
    return {
      kind,
      ms,
      message: message ?? `The server stops in ${Math.ceil(ms / 1000)} seconds.`,
      ...(newVersion && { newVersion }),
    }
  }
  return {
    kind,
    message: message ?? (kind === 'resumed' ? 'The match continues.' : ''),
    ...(ms !== undefined && { ms }),
  }
}
