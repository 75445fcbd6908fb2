/** `roomAddress`: the page's address names the room, so that links invite, and Back and Forward work. */
import { type LobbyPlace, NetError } from '@tickmesh/shared/authors'
import { checkOptions, isRoomId } from '@tickmesh/shared/internal'

export interface RoomAddressOptions {
  /** The URL of the server for rooms that an invite link names; `/tickmesh` by default. */
  readonly url?: string
  /** With `parameter: 'room'`, links look like `/?room=kitten`. By default they look like `/#kitten`. */
  readonly parameter?: string
}

export interface RoomAddress {
  /** The room in the current URL, to pass to `join`. Undefined if the URL names none. */
  readonly place: LobbyPlace | undefined
  /** Navigates to a room, given a lobby reservation or a room id. The Back button then returns here. */
  enter(room: LobbyPlace | string): void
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
  let known: LobbyPlace | undefined
  const go = (room: string) => {
    history.pushState(null, '', addressOf(room, parameter))
    // Browsers report only what their own buttons and links do.
    dispatchEvent(new PopStateEvent('popstate'))
  }
  const address: RoomAddress = {
    /** The same object as before while the address leads to the same place. */
    get place() {
      const found = roomNow(parameter)
      if (typeof found !== 'string') known = found
      else if (known?.room !== found || known.ticket !== undefined) known = { room: found, url }
      return known
    },
    enter(where) {
      const room = typeof where === 'string' ? where : where.room
      if (!isRoomId(room)) {
        throw new NetError('BAD_ARGUMENT', `"${room}" is not a room's id.`, 'Use 1 to 64 letters, digits, "_" and "-".')
      }
      reserved = typeof where === 'string' ? undefined : where
      go(room)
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
      addEventListener('popstate', look)
      addEventListener('hashchange', look)
      look()
      return () => {
        removeEventListener('popstate', look)
        removeEventListener('hashchange', look)
        visit?.abort()
      }
    },
  }
  return address
}

/** The place from the lobby to which `enter` went. Its ticket serves once, so it is forgotten when the player leaves. */
let reserved: LobbyPlace | undefined

function roomNow(parameter: string | undefined): LobbyPlace | string | undefined {
  const { hash, searchParams } = new URL(location.href)
  const room = parameter === undefined ? hash.slice(1) : searchParams.get(parameter)
  if (reserved?.room !== room) reserved = undefined
  return isRoomId(room) ? (reserved ?? room) : undefined
}

function addressOf(room: string, parameter: string | undefined): URL {
  const address = new URL(location.href)
  if (parameter === undefined) address.hash = room
  else if (room === '') address.searchParams.delete(parameter)
  else address.searchParams.set(parameter, room)
  return address
}
