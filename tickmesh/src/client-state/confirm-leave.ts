/**
 * `confirmLeave`: asks before the Back button, a link or a Leave button costs a player's seat.
 *
 * `beforeunload` cannot tell a reload from leaving, and misses changes of the hash. And no page can stop Back from going
 * to another site. So the guard adds a second history entry with the room's URL. Back then only reaches the first one.
 */
import type { Room } from '@tickmesh/client'
import type { Shape } from '@tickmesh/shared'
import { checkOptions, isRecord } from '@tickmesh/shared/internal'
import { askToLeave, type LeaveTexts } from './leave-dialog.ts'
import { type AddressGuard, guardAgainst, pageAddress, reportAddress } from './page-address.ts'

export type { LeaveTexts }

type LeftRoom = Pick<Room<Shape>, 'open' | 'leave'>

/** What one player of this page can lose. */
export interface Stake {
  /** Undefined while the player is in no room. */
  readonly room: LeftRoom | undefined
  isCostly(): boolean
  texts(): LeaveTexts
}

/**
 * While `when` returns true, asks the player before the Back button or gesture, a link, or `leave` and `enter` of
 * `roomAddress` lead out of the room. A reload keeps the seat, and never asks. It ends when the room closes.
 *
 * Returns a function for a Leave button on a page without `roomAddress`. That asks if needed, and leaves the room.
 *
 *     confirmLeave(room, () => room.state.phase !== 'waiting', { question: 'Leave? You lose your role.' })
 */
export function confirmLeave<S extends Shape>(room: Room<S>, when: () => boolean, texts: LeaveTexts = {}): () => void {
  checkOptions('confirmLeave', texts)
  if (room.open) room.onClose(addStake({ room, isCostly: when, texts: () => texts }))
  return () => leaveAfterQuestion(room)
}

export function leaveAfterQuestion(room: LeftRoom | undefined): void {
  const leave = () => void room?.leave()
  if (guard?.holds()) guard.ask(leave)
  else leave()
}

/** The players of one page share a guard, because they share its history. */
let guard: LeaveGuard | undefined

/** Returns a function that removes the stake. */
export function addStake(stake: Stake): () => void {
  // Tests and bots run a page's code without a browser.
  if (typeof history === 'undefined') return () => {}
  guard ??= new LeaveGuard()
  const own = guard
  pageAddress.guard = own
  own.stakes.add(stake)
  own.arm()
  return () => {
    if (!own.stakes.delete(stake) || own.stakes.size > 0) return
    own.stop()
    pageAddress.guard = guard = undefined
  }
}

/** `when` may read anything, so the guard polls it. */
const POLL_MS = 100
/**
 * The key of the mark in `history.state`, which outlasts a reload. On the added entry, the mark says how many steps back
 * lead out of the room. On the entry below that, it is `BELOW`.
 */
const MARK = 'tickmeshSteps'
const BELOW = 0

class LeaveGuard implements AddressGuard {
  readonly stakes = new Set<Stake>()
  href = location.href
  /** The mark and the history's length before the latest navigation. */
  #steps = markNow()
  #length = history.length
  #isAsking = false
  /** The stakes that the player has agreed to lose. */
  #givenUp = new Set<Stake>()
  /** Where the player wanted to go last. */
  #leave = () => {}
  readonly #stopped = new AbortController()
  readonly #poll = setInterval(() => this.arm(), POLL_MS)

  constructor() {
    const { signal } = this.#stopped
    addEventListener('popstate', () => this.#moved(), { signal })
    globalThis.navigation?.addEventListener('navigate', (event) => this.#followsLink(event), { signal })
  }

  holds(): boolean {
    return this.#costly() !== undefined
  }

  ask(leave: () => void): void {
    this.#leave = leave
    if (this.#isAsking) return
    this.#isAsking = true
    void askToLeave(this.#costly()?.texts() ?? {}, this.#stopped.signal).then((agrees) => {
      this.#isAsking = false
      if (!agrees) return
      this.#givenUp = new Set(this.stakes)
      this.#leave()
    })
  }

  /** Adds the second entry, once there is something to lose. */
  arm(): void {
    if (this.#isAsking || !this.holds() || guardAgainst(location.href) !== undefined) return
    if (markNow()) this.#remember()
    else this.#addEntry(location.href, 2)
  }

  stop(): void {
    clearInterval(this.#poll)
    this.#stopped.abort()
  }

  #costly(): Stake | undefined {
    return [...this.stakes].find((stake) => !this.#givenUp.has(stake) && stake.room?.open === true && stake.isCostly())
  }

  #moved(): void {
    const steps = this.#steps ?? BELOW
    if (guardAgainst(location.href) !== undefined) return this.#undoMove(steps)
    // An anchor, or another link to this very room.
    if (history.length > this.#length && this.holds()) return this.#addEntry(location.href, steps + 2)
    const isBack = markNow() === BELOW && steps !== BELOW && location.href === this.href
    if (!isBack) return this.#remember()
    // No question is needed. Skipping our extra history entry lets one press of Back leave.
    if (!this.holds()) return this.#goBack(steps - 1, steps)
    // Chrome's Back button would skip an entry that the page adds now, without a click.
    history.forward()
    this.ask(() => {
      this.#leaveRooms()
      this.#goBack(steps, steps)
    })
  }

  /** The URL names another room, or none: after an edit, a link, or several steps back. */
  #undoMove(steps: number): void {
    const { href } = location
    const { state } = history
    // A new entry lies on top of the room's earlier ones, which Back must pass, too.
    const passed = history.length > this.#length ? steps : 0
    this.#addEntry(this.href, passed + 2)
    this.ask(() => {
      history.replaceState(state, '', href)
      reportAddress()
    })
  }

  /** A link in the page, or its code, loads another page. Browsers without the Navigation API do not report that. */
  #followsLink(event: NavigateEvent): void {
    const { navigationType, destination, cancelable, formData, downloadRequest } = event
    if (navigationType === 'reload' || navigationType === 'traverse' || destination.sameDocument) return
    // These keep the page or its seat, or cannot be repeated after the question.
    if (destination.url === location.href || !destination.url.startsWith('http')) return
    if (!cancelable || formData !== null || downloadRequest !== null || !this.holds()) return
    event.preventDefault()
    this.ask(() => {
      this.#leaveRooms()
      location.assign(destination.url)
    })
  }

  /** `entries` is how many the room has. If the tab has no others, the player came by a link, and gets the first screen. */
  #goBack(steps: number, entries: number): void {
    this.#remember()
    if (history.length > entries) history.go(-steps)
    else [...pageAddress.readers].find(({ leave }) => leave !== undefined)?.leave?.()
  }

  /** Otherwise the others would wait for a player whose page is gone, until the grace period ends. */
  #leaveRooms(): void {
    for (const { room } of [...this.stakes]) void room?.leave()
  }

  #addEntry(href: string, steps: number): void {
    // Routers keep their own data there.
    const state = isRecord(history.state) ? history.state : {}
    history.replaceState({ ...state, [MARK]: BELOW }, '', href)
    history.pushState({ ...state, [MARK]: steps }, '', href)
    this.#remember()
  }

  #remember(): void {
    this.href = location.href
    this.#steps = markNow()
    this.#length = history.length
  }
}

function markNow(): number | undefined {
  const mark = isRecord(history.state) ? history.state[MARK] : undefined
  return typeof mark === 'number' ? mark : undefined
}
