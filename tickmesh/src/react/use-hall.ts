/** `useHall`: the state of a game's first screen, where a player picks a name, and creates a room or types its code. */
import {
  autoReload,
  type CreateOptions,
  type Lobby,
  type LobbyOptions,
  lobby,
  type Regions,
  safeStorage,
} from '@tickmesh/client'
import { type Game, type LobbyPlace, NetError, type Shape } from '@tickmesh/shared'
import { checkOptions } from '@tickmesh/shared/internal'
import { useEffect, useRef, useState } from 'react'
import { type RoomAddressOptions, useRoomAddress } from './use-room-address.ts'

/** `parameter` is as for `useRoomAddress`, and the others are as for `lobby`. */
export type HallOptions = Pick<LobbyOptions, 'auth' | 'guest' | 'region' | 'timeoutMs' | 'onRetry'> &
  Pick<RoomAddressOptions, 'parameter'>

export interface Hall {
  /** The player's name, which the browser remembers. Empty until `setName`. */
  readonly name: string
  setName(name: string): void
  /** The room in the page's URL, for `useRoom`. Undefined if the URL names none. */
  readonly place: LobbyPlace | undefined
  /** Creates a room with a join code, and makes it the `place`. */
  create(options?: CreateOptions): void
  /** Makes the room with this code the `place`, if it exists and has a free seat. */
  find(code: string): void
  /** Goes to the URL without a room. */
  leave(): void
  /** True while `create` or `find` waits for the server. */
  readonly isBusy: boolean
  /** Why the latest `create` or `find` failed, such as `ROOM_NOT_FOUND`. */
  readonly error: NetError | undefined
}

const NAME_KEY = 'name'

/**
 * Keeps the player's name and the current room. The server needs `options = { lobby: true }`, and the hook connects to
 * its lobby only during `create` and `find`. If the server needs a login, pass the same `auth` here and to `useRoom`.
 *
 *     const hall = useHall(game)
 *     if (hall.place === undefined) return <button onClick={() => hall.create()}>New room</button>
 *     return <Match key={hall.place.room} place={hall.place} name={hall.name} />
 */
export function useHall<S extends Shape>(
  game: Game<S>,
  url: string | Regions = '/tickmesh',
  options: HallOptions = {},
): Hall {
  checkOptions('useHall', options)
  const { parameter, ...lobbyOptions } = options
  const { place, enter, leave } = useRoomAddress({ url, ...(parameter !== undefined && { parameter }) })
  const [name, setName] = useState(() => safeStorage().getItem(NAME_KEY) ?? '')
  const [status, setStatus] = useState<'idle' | 'busy' | NetError>('idle')
  const pending = useRef<AbortController>(undefined)
  // An answer must not take along a player who has gone elsewhere meanwhile.
  useEffect(() => {
    if (place !== undefined) setStatus('idle')
    return () => {
      if (pending.current !== undefined) setStatus('idle')
      pending.current?.abort()
      pending.current = undefined
    }
  }, [place])

  const error = status instanceof NetError ? status : undefined
  // The lobby refuses a page that has been open since before a deploy.
  useEffect(() => {
    if (error === undefined) return
    const reloads = autoReload({ reloadWhen: 'now' })
    reloads.refused(error)
    return () => reloads.stop()
  }, [error])

  async function go(ask: (hall: Lobby) => Promise<LobbyPlace>): Promise<void> {
    if (pending.current !== undefined) return
    pending.current = new AbortController()
    const { signal } = pending.current
    setStatus('busy')
    let hall: Lobby | undefined
    let result: LobbyPlace | NetError
    try {
      hall = await lobby(game, url, { ...lobbyOptions, lists: [], signal })
      result = await ask(hall)
    } catch (cause) {
      result = cause instanceof NetError ? cause : new NetError('INTERNAL', String(cause), '')
    }
    hall?.close()
    if (signal.aborted) return
    pending.current = undefined
    setStatus(result instanceof NetError ? result : 'idle')
    if (!(result instanceof NetError)) enter(result)
  }

  return {
    name,
    setName(next) {
      safeStorage().setItem(NAME_KEY, next)
      setName(next)
    },
    place,
    create(options = {}) {
      checkOptions('hall.create', options)
      void go((hall) => hall.create({ code: true, ...options }))
    },
    find: (code) => void go((hall) => hall.find(code)),
    leave,
    isBusy: status === 'busy',
    error,
  }
}
