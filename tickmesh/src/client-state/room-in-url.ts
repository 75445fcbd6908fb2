/** `roomAddress`: the page's address names the room, so that links invite, and Back and Forward work. */
import type { Regions } from '@tickmesh/client'
import { regionForLink } from '@tickmesh/client/internal'
import { type LobbyPlace, NetError } from '@tickmesh/shared'
import {
  bareName,
  checkOptions,
  fragmentOf,
  isCode,
  isRegionalCode,
  isRoomId,
  pastedCode,
  ROOM_CODE_LENGTH,
} from '@tickmesh/shared/internal'
import { currentHref, guardAgainst, onAddress, pageAddress, reportAddress } from './page-address.ts'

export interface RoomAddressOptions {
  /**
   * The URL of the server for rooms that an invite link names; `/tickmesh` by default. With a list of regions, links
   * name the region too: `/#eu.kitten`. A link that names none leads to the first region.
   */
  readonly url?: string | Regions
  /** With `parameter: 'room'`, links look like `/?room=kitten`. By default they look like `/#kitten`. */
  readonly parameter?: string
}

export interface RoomAddress {
  /** The room in the current URL, to pass to `join`. Undefined if the URL names none. */
  readonly place: LobbyPlace | undefined
  /**
   * Navigates to a room, given a lobby reservation or a room id. The Back button then returns here. With a list of
   * regions, an id leads to `region`, or else to the nearest region, once that is known.
   */
  enter(room: LobbyPlace | string, region?: string): void
  /** Goes to the address without a room. */
  leave(): void
  /**
   * Calls `show` now, and whenever the room in the URL changes. `signal` aborts when the player goes elsewhere: pass it
   * to `join`, and leave the room. Returns an unsubscribe function.
   */
  follow(show: (place: LobbyPlace | undefined, signal: AbortSignal) => unknown): () => void
}

/**
 * Keeps the room id in the URL. Players who open the same URL join the same room, so `location.href` is an invite link.
 * `<a href="#kitten">` enters a room just as `enter('kitten')` does. With React, use `useRoomAddress`.
 *
 *     const address = roomAddress()
 *     address.follow(async (place, signal) => {
 *       if (!place) return showHall((found) => address.enter(found))
 *       const room = await join(game, place, { signal })
 *       signal.onabort = () => room.leave()
 *     })
 */
export function roomAddress(options: RoomAddressOptions = {}): RoomAddress {
  checkOptions('roomAddress', options)
  const { url = '/tickmesh', parameter } = options
  let known: Named | undefined
  const go = (name: string, place?: LobbyPlace) => {
    const to = addressOf(name, parameter)
    const leave = () => {
      reserved = place && { name, place }
      history.pushState(null, '', to)
      reportAddress()
    }
    const guard = guardAgainst(to.href)
    if (guard === undefined) leave()
    else guard.ask(leave)
  }
  const address: RoomAddress = {
    /** The same object as before while the address leads to the same place. */
    get place() {
      const name = nameIn(currentHref(), parameter)
      if (reserved?.name !== name) reserved = undefined
      if (name !== known?.name || known.place?.ticket !== undefined) known = { name, place: placeOf(name, url) }
      known = reserved ?? known
      return known.place
    },
    enter(where, region) {
      const place: Pick<LobbyPlace, 'room' | 'region'> = typeof where === 'string' ? { room: where } : where
      const { room, region: there = region } = place
      if (!isRoomId(room)) {
        throw new NetError('BAD_ARGUMENT', `"${room}" is not a room's id.`, 'Use 1 to 64 letters, digits, "_" and "-".')
      }
      if (typeof url !== 'string' && typeof where === 'string' && there === undefined) {
        const from = location.href
        return void regionForLink(url, room).then((found) => location.href === from && address.enter(room, found))
      }
      go(nameOf(room, there, url), typeof where === 'string' ? undefined : where)
    },
    leave: () => go(''),
    follow(show) {
      let shown: LobbyPlace | undefined
      let visit: AbortController | undefined
      const look = () => {
        const { place } = address
        if (visit !== undefined && place === shown) return
        shown = place
        visit?.abort()
        visit = new AbortController()
        const { signal } = visit
        const done = show(place, signal)
        // After the player has gone elsewhere, `join` rejects with LEFT. That is no error.
        if (done instanceof Promise) done.catch((error: unknown) => signal.aborted || Promise.reject(error))
      }
      const reader = { nameIn: (href: string) => nameIn(href, parameter), leave: address.leave }
      pageAddress.readers.add(reader)
      const unsubscribe = onAddress(look)
      look()
      return () => {
        pageAddress.readers.delete(reader)
        unsubscribe()
        visit?.abort()
      }
    },
  }
  return address
}

/**
 * Returns the room that the page's link names, for a page that plays in one room of any name: `'friends'` for `/#friends`
 * and for `/#Friends.`, and `'main'` for `/`. The page reloads when its URL changes to that of another room.
 *
 *     keepPlaying(game, '/tickmesh', { room: roomOfLink() }, play)
 */
export function roomOfLink(): string {
  const roomIn = (href: string) => nameIn(href, undefined).toLowerCase() || 'main'
  const room = roomIn(location.href)
  pageAddress.readers.add({ nameIn: roomIn })
  onAddress(() => roomIn(currentHref()) === room || location.reload())
  return room
}

/** Whether the lobby has confirmed this place, so that it is more than what the URL says. */
export function isConfirmed(place: LobbyPlace | undefined): boolean {
  return place !== undefined && place === reserved?.place
}

/** Confirms the place as that of the current URL, and corrects the URL's spelling without a new history entry. */
export function confirmLink(place: LobbyPlace, url: string | Regions, parameter: string | undefined): void {
  const name = nameOf(place.room, place.region, url)
  if (isConfirmed(place) && textIn(currentHref(), parameter) === name) return
  reserved = { name, place }
  history.replaceState(history.state, '', addressOf(name, parameter))
  reportAddress()
}

/** The part of a link that names its room, as it is written. Undefined if the link has none. */
export function textIn(link: string, parameter: string | undefined): string | undefined {
  if (parameter === undefined) return fragmentOf(link)
  return new URLSearchParams(/\?([^\s#]*)/.exec(link)?.[1]).get(parameter) || undefined
}

/** The place from the lobby to which `enter` went. Its ticket serves once, so it is forgotten when the player leaves. */
let reserved: Named | undefined

interface Named {
  /** What stands for the place in the address: a room's id, perhaps behind its region and a dot. */
  readonly name: string
  readonly place: LobbyPlace | undefined
}

function nameIn(href: string, parameter: string | undefined): string {
  const name = bareName(textIn(href, parameter) ?? '')
  if (reserved === undefined) return name
  // Another spelling of the current room's code must not make the player leave and join again.
  const { name: code } = reserved
  const isSameCode = (isCode(code, ROOM_CODE_LENGTH) || isRegionalCode(code)) && pastedCode(name) === pastedCode(code)
  return isSameCode ? code : name
}

function nameOf(room: string, region: string | undefined, url: string | Regions): string {
  return region === undefined || typeof url === 'string' || isCodeOf(region, room) ? room : `${region}.${room}`
}

function placeOf(name: string, url: string | Regions): LobbyPlace | undefined {
  if (typeof url === 'string') return isRoomId(name) ? { room: name, url } : undefined
  const [, region, room] = /^(?:([a-z\d-]+)\.)?(.*)/.exec(name) ?? []
  // `join` looks up the URL.
  return isRoomId(room) ? { room, url: '', regions: url, ...(region && { region }) } : undefined
}

function isCodeOf(region: string, room: string): boolean {
  return isRegionalCode(room) && room.slice(0, room.lastIndexOf('-')) === region.toUpperCase()
}

function addressOf(room: string, parameter: string | undefined): URL {
  const address = new URL(location.href)
  if (parameter === undefined) address.hash = room
  else if (room === '') address.searchParams.delete(parameter)
  else address.searchParams.set(parameter, room)
  return address
}
