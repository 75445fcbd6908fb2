/** `statusLine`: a line above the game that tells players about their connection. While all is well, it is hidden. */

import type { CloseReason, NetErrorCode, Shape } from '@tickmesh/shared'
import { checkOptions, IN_DEVELOPMENT, NEW_LEVEL, SERVER_UPDATING } from '@tickmesh/shared/internal'
import type { Notice, Room, Unsubscribe } from '../api/room.ts'
import { addStyle } from '../browser/add-style.ts'
import { isVersionMismatch } from '../session/version-mismatch.ts'
import { type AutoReload, autoReload, type ReloadedRoom, type ReloadWhen } from './auto-reload.ts'
import { STATUS_STYLE } from './status-style.ts'
import { ENGLISH, endText, KICKED, problemText, STALLED, type StatusTexts, WAKING } from './status-texts.ts'

/** What the line listens to in a room of any game. */
export type FollowedRoom = Pick<Room<Shape>, 'onConnection' | 'onStall' | 'onNotice'> & ReloadedRoom

/** The status line's strings, and when to load a new version. */
export interface StatusLineOptions<Joined = FollowedRoom> extends Partial<StatusTexts> {
  /** `'ended'` by default. With `'asked'`, the line has a button. */
  readonly reloadWhen?: ReloadWhen<Joined> | undefined
}

/** `HTMLElement`, written so that the declarations also compile for a server, which has no DOM types. */
type DomElement = typeof globalThis extends { HTMLElement: { prototype: infer Element } } ? Element : unknown

export interface StatusLine<Joined extends FollowedRoom = FollowedRoom> {
  /** A `<tickmesh-status>`, which the page's CSS can move. */
  readonly element: DomElement
  /**
   * The status line's automatic reloading for new versions. If you use a lobby, register it too:
   * `line.reloads.lobby(visit)`.
   */
  readonly reloads: AutoReload<Joined>
  /**
   * Shows that the client is joining or rejoining. The message appears only if that takes longer than half a second.
   */
  joining(): void
  reconnecting(): void
  /** An attempt to join has failed, and another one follows. Pass the error's `code` and `text`. */
  waiting(code: NetErrorCode, message?: string): void
  /** Follows this room, and shows when it reconnects, pauses, sends a warning, shuts down or is outdated. */
  follow(room: Joined): void
  /**
   * Shows why the player is out of the room, with a button that calls `joinAgain`. If client and server have different
   * versions, the button reloads the page instead. After a kick, there is a button only if the player may return.
   */
  ended(reason: CloseReason, joinAgain: () => void): void
  hide(): void
  /** Removes the status line, and stops following the room. */
  remove(): void
}

/**
 * Adds a status line to the page. `keepPlaying` and `useStatusLine` already do this, so call it only if you have your
 * own join logic.
 *
 *     const line = statusLine()
 *     line.joining()
 *     const room = await join(game, '/tickmesh')
 *     line.follow(room)
 *     room.onClose((reason) => line.ended(reason, () => location.reload()))
 */
export function statusLine<Joined extends FollowedRoom = FollowedRoom>(
  options: StatusLineOptions<Joined> = {},
): StatusLine<Joined> {
  checkOptions('statusLine', options)
  const { reloadWhen = 'ended', ...texts } = options
  // A game that has translated the line shows its own message for a kick, without English before it.
  const kicked = texts.joinAgain === undefined ? KICKED : ''
  const variants = { kicked, waking: texts.joining ?? WAKING, stalled: texts.reconnecting ?? STALLED }
  return new StatusLineOverlay({ ...ENGLISH, ...variants, ...texts }, autoReload({ reloadWhen }))
}

/** After this time, the line's style has hidden a brief text. */
const BRIEF_MS = 8_500
const WAKING_MS = 1_500

class StatusLineOverlay<Joined extends FollowedRoom> implements StatusLine<Joined> {
  readonly reloads: AutoReload<Joined>
  readonly element = document.createElement('tickmesh-status')
  readonly #text = document.createElement('span')
  readonly #button = document.createElement('button')
  readonly #texts: StatusTexts
  /** The server has said that the match is paused, or that it stops. */
  #isAnnounced = false
  #hasJoined = false
  /** The operators' notice, and until when it holds. */
  #notice = ''
  #noticeEndMs = 0
  /** The lines of the notices that the player has closed. The server repeats them, as after a reconnect. */
  #dismissed: string[] = []
  #leaveRoom: Unsubscribe = () => {}
  #countdown: ReturnType<typeof setInterval> | undefined

  constructor(texts: StatusTexts, reloads: AutoReload<Joined>) {
    this.#texts = texts
    this.reloads = reloads
    reloads.onChange((state) => (state === 'waiting' ? this.#begin(this.#newVersion, 'briefly') : this.#rest()))
    const shadow = this.element.attachShadow({ mode: 'open' })
    addStyle(shadow, STATUS_STYLE)
    this.#text.setAttribute('role', 'status')
    shadow.append(this.#text, this.#button)
    this.hide()
    // Not in the body, whose content may belong to the game or to a framework.
    document.documentElement.append(this.element)
  }

  joining(): void {
    const { joining, waking = joining } = this.#texts
    this.#begin(joining, 'soon')
    if (!this.#hasJoined) this.#countdown = setInterval(() => this.#begin(waking), WAKING_MS)
  }

  waiting(code: NetErrorCode, message = ''): void {
    const problem = problemText(this.#texts, code, message)
    if (problem !== undefined) this.#begin(`${problem} ${this.#texts.waiting}`)
  }

  reconnecting(): void {
    this.#begin(this.#texts.reconnecting, 'soon')
  }

  follow(room: Joined): void {
    this.#leaveRoom()
    this.#hasJoined = true
    this.#noticeEndMs = 0
    this.#rest()
    void this.reloads.room(room)
    let isLinked = true
    const listeners = [
      room.onNotice((notice) => this.#tell(notice)),
      room.onConnection(({ state, reason, parked }) => {
        const texts = this.#texts
        isLinked = state === 'connected'
        if (parked) return this.#announce(texts.parked)
        if (reason?.message === SERVER_UPDATING) return this.#announce(texts.updating)
        const shown = this.#text.textContent
        if (shown === texts.updating || shown === texts.parked) this.#isAnnounced = false
        if (isLinked) this.#playing()
        else this.reconnecting()
      }),
      room.onStall(({ kind }) => {
        const { reconnecting, stalled = reconnecting } = this.#texts
        if (kind === 'resynced') this.#playing()
        // After an announcement, the player already reads why the match stands still.
        else if (!this.#isAnnounced) this.#begin(isLinked ? stalled : reconnecting, 'soon')
      }),
    ]
    this.#leaveRoom = () => {
      for (const unsubscribe of listeners) unsubscribe()
    }
  }

  ended({ code, message, mayReturn }: CloseReason, joinAgain: () => void): void {
    // The player has left, or the page has cancelled.
    if (code === 'LEFT') return this.hide()
    // Only Vite reloads pages after an edit of the level. This cannot loop, because the next page starts without a level.
    if (IN_DEVELOPMENT && message === NEW_LEVEL) this.reloads.reload()
    this.reloads.refused({ code })
    const texts = this.#texts
    if (isVersionMismatch(code) || code === 'GAME_MISMATCH' || this.reloads.state === 'reloading') this.#offerReload()
    else if (code === 'KICKED' && !mayReturn) this.#begin(endText(texts, code, message))
    else this.#offer(endText(texts, code, message), texts.joinAgain, joinAgain)
  }

  hide(): void {
    this.#begin('')
  }

  remove(): void {
    this.#leaveRoom()
    this.reloads.stop()
    this.hide()
    this.element.remove()
  }

  get #newVersion(): string {
    return this.#texts.SCHEMA_MISMATCH ?? ''
  }

  /** Shows what stays when nothing else is to say. */
  #rest(): void {
    const { state } = this.reloads
    const leftMs = this.#noticeEndMs - Date.now()
    const lines = this.#notice.split('\n')
    const notice = leftMs > 0 ? lines.filter((line) => !this.#dismissed.includes(line)).join('\n') : ''
    if (state === 'asking' || state === 'reloading') this.#offerReload(notice && `${notice} `)
    else if (notice) this.#offer(notice, '×', () => this.#dismiss(lines), this.#texts.dismiss)
    else this.hide()
    if (notice) this.#restIn(leftMs)
  }

  #dismiss(lines: string[]): void {
    this.#dismissed = lines
    this.#rest()
  }

  #restIn(ms: number): void {
    this.#countdown = setInterval(() => this.#rest(), ms)
  }

  #offerReload(before = ''): void {
    this.#offer(before + this.#newVersion, this.#texts.reload, this.reloads.reload)
  }

  #offer(text: string, label: string, act: () => void, name = label): void {
    this.#begin(text)
    this.#button.ariaLabel = name
    this.#button.textContent = label
    this.#button.onclick = act
    this.#button.hidden = false
  }

  #tell(notice: Notice): void {
    // `reloads` tells of a new version.
    if (notice.kind === 'stopping') return notice.newVersion ? undefined : this.#countDown(Math.ceil(notice.ms / 1000))
    if (notice.kind === 'resumed') return this.#rest()
    if (notice.kind === 'warning' && notice.ms !== undefined) {
      // A text that comes again after its end is a new notice.
      const lines = Date.now() < this.#noticeEndMs + BRIEF_MS ? notice.message.split('\n') : []
      this.#dismissed = this.#dismissed.filter((line) => lines.includes(line))
      this.#notice = notice.message
      this.#noticeEndMs = Date.now() + notice.ms
      return this.#playing()
    }
    const isPaused = notice.kind === 'paused'
    this.#begin(isPaused ? this.#texts.paused : notice.message, isPaused ? '' : 'briefly')
    this.#isAnnounced = isPaused
  }

  #announce(text = this.#texts.reconnecting): void {
    this.#begin(text)
    this.#isAnnounced = true
  }

  #countDown(seconds: number): void {
    let left = seconds
    const tell = () => {
      // A room that goes on after that has moved to another server.
      if (left < 0) return this.#rest()
      this.#text.textContent = this.#texts.stopping(left--)
    }
    this.#begin(' ')
    this.#isAnnounced = true
    this.#countdown = setInterval(tell, 1000)
    tell()
  }

  #playing(): void {
    if (!this.#isAnnounced) this.#rest()
  }

  /** Replaces whatever the line shows. `when`: `soon` for what players need to know only if it lasts. */
  #begin(text: string, when: '' | 'soon' | 'briefly' = ''): void {
    clearInterval(this.#countdown)
    this.#isAnnounced = false
    this.#button.hidden = true
    const { element } = this
    this.#text.textContent = text
    element.className = when
    element.hidden = text === ''
    if (when !== 'briefly') return
    for (const animation of element.getAnimations()) animation.currentTime = 0
    if (this.#noticeEndMs) this.#restIn(BRIEF_MS)
  }
}
