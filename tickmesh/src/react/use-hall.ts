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
import { wasReloaded } from '@tickmesh/client/internal'
import { type Game, type LobbyPlace, NetError, type Shape } from '@tickmesh/shared'
import { bareName, checkOptions, codeWithoutRegion, ROOM_CODE_LENGTH } from '@tickmesh/shared/internal'
import { useCallback, useEffect, useRef, useState, useSyncExternalStore } from 'react'
import { currentHref, onAddress } from '../client-state/page-address.ts'
import { confirmLink, isConfirmed, textIn } from '../client-state/room-in-url.ts'
import { type RoomAddressOptions, useRoomAddress } from './use-room-address.ts'

/** `parameter` is as for `useRoomAddress`, and the others are as for `lobby`. */
export type HallOptions = Pick<LobbyOptions, 'auth' | 'guest' | 'region' | 'timeoutMs' | 'onRetry'> &
  Pick<RoomAddressOptions, 'parameter'>

export interface Hall {
  /** The player's name, which the browser remembers. Empty until `setName`. */
  readonly name: string
  setName(name: string): void
  /** The room in the page's URL, for `useRoom`. Undefined until the lobby has found it: a link never creates a room. */
  readonly place: LobbyPlace | undefined
  /** Creates a room with a join code, and makes it the `place`. */
  create(options?: CreateOptions): void
  /** Makes a room the `place`, if it exists. Pass what the player has typed or pasted: a code, a link or an invitation. */
  find(code: string): void
  /** Goes to the URL without a room. */
  leave(): void
  /** True while `create`, `find` or a link waits for the server. */
  readonly isBusy: boolean
  /** Why the latest `create`, `find` or link failed, such as `ROOM_NOT_FOUND`. */
  readonly error: NetError | undefined
}

const NAME_KEY = 'name'
/** A link waits as long as `useRoom` for a server that sleeps or restarts. */
const LINK_MS = 120_000

/**
 * Keeps the player's name and the current room. The server needs `options = { lobby: true }`, and the hook connects to
 * its lobby only for `create`, `find` and a new link. If the server needs a login, pass the same `auth` here and to `useRoom`.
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
  const { link, place, enter, leave } = useHallAddress(game.id, url, parameter)
  const [name, setName] = useState(() => safeStorage().getItem(NAME_KEY) ?? '')
  const [status, setStatus] = useState<'idle' | 'busy' | NetError>('idle')
  const pending = useRef<AbortController>(undefined)
  const cancel = useCallback(() => {
    pending.current?.abort()
    pending.current = undefined
    setStatus('idle')
  }, [])
  // An answer must not take along a player who has gone elsewhere meanwhile.
  useEffect(() => {
    if (place !== undefined) setStatus('idle')
    return cancel
  }, [place, cancel])

  const latest = useRef(openLink)
  useEffect(() => {
    latest.current = openLink
  })

  // A page may log its player in after it has opened, so another `auth` asks again.
  const login = typeof options.auth === 'function' || options.auth
  const lookup = place === undefined && link !== undefined ? `${link} ${login}` : undefined
  useEffect(() => {
    if (lookup === undefined) return
    cancel()
    latest.current()
    return cancel
  }, [lookup, cancel])

  const error = status instanceof NetError ? status : undefined
  // The lobby refuses a page that has been open since before a deploy.
  useEffect(() => {
    if (error === undefined) return
    const reloads = autoReload({ reloadWhen: 'now' })
    reloads.refused(error)
    return () => reloads.stop()
  }, [error])

  async function go(
    ask: (hall: Lobby) => Promise<LobbyPlace>,
    arrive: (place: LobbyPlace) => void,
    more?: LobbyOptions,
  ): Promise<void> {
    if (pending.current !== undefined) return
    pending.current = new AbortController()
    const { signal } = pending.current
    setStatus('busy')
    let hall: Lobby | undefined
    let result: LobbyPlace | NetError
    try {
      hall = await lobby(game, url, { ...lobbyOptions, ...more, lists: [], signal })
      result = await ask(hall)
    } catch (cause) {
      result = cause instanceof NetError ? cause : new NetError('INTERNAL', String(cause), '')
    }
    hall?.close()
    if (signal.aborted) return
    pending.current = undefined
    setStatus(result instanceof NetError ? result : 'idle')
    if (!(result instanceof NetError)) arrive(result)
  }

  function openLink(): void {
    if (link === undefined) return
    const arrive = (found: LobbyPlace) => confirmLink(withoutSeat(found, url), url, parameter)
    void go((hall) => hall.lookUp(link), arrive, {
      timeoutMs: options.timeoutMs ?? LINK_MS,
      ...regionOfLink(link, url),
    })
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
      void go((hall) => hall.create({ code: true, ...options }), enter)
    },
    find: (code) => void go((hall) => findRoom(hall, code, url, parameter), enter),
    leave,
    isBusy: status === 'busy' || (status === 'idle' && lookup !== undefined),
    error,
  }
}

/** The text in the URL that names a room, and its place, once the lobby or an earlier visit has confirmed it. */
function useHallAddress(gameId: string, url: string | Regions, parameter: string | undefined) {
  const { place: named, enter, leave } = useRoomAddress({ url, ...(parameter !== undefined && { parameter }) })
  const linkNow = () => textIn(currentHref(), parameter)
  const link = useSyncExternalStore(onAddress, linkNow, () => undefined)
  // A reload returns to the tab's own room without a lookup, and may recreate it, as `joinAgain` does after a restart.
  const session = safeStorage('session')
  const [key, visit] = [`tickmesh hall ${gameId}`, `${link} ${named?.room}`]
  const isOwn = () => named !== undefined && wasReloaded() && session.getItem(key) === visit
  const place = isConfirmed(named) || isOwn() ? named : undefined
  useEffect(() => {
    // While React hydrates a page, or right after a navigation, this render is outdated.
    if (link !== linkNow()) return
    if (place === undefined) return session.removeItem(key)
    session.setItem(key, visit)
    confirmLink(place, url, parameter)
  })
  return { link, place, enter, leave }
}

async function findRoom(hall: Lobby, pasted: string, url: string | Regions, parameter?: string): Promise<LobbyPlace> {
  const text = (parameter !== undefined && textIn(String(pasted), parameter)) || pasted
  try {
    // `join` finds the player's account by this very object.
    return Object.assign(await hall.find(text), { create: false } as const)
  } catch (error) {
    if (!(error instanceof NetError) || error.code !== 'ROOM_FULL') throw error
    // Only the room knows whether one of its seats is this guest's.
    return withoutSeat(await hall.lookUp(text), url)
  }
}

/** The room may end before the player joins, and must not be created then. */
function withoutSeat({ room, region }: LobbyPlace, url: string | Regions): LobbyPlace {
  if (typeof url === 'string') return { room, url, create: false }
  return { room, url: '', regions: url, ...(region !== undefined && { region }), create: false }
}

/** A link leads to the region that it names, or else to the first one, so that all who open it meet. */
function regionOfLink(link: string, url: string | Regions): Pick<LobbyOptions, 'region'> {
  if (typeof url === 'string') return {}
  const [name, regions] = [bareName(link).toLowerCase(), Object.keys(url)]
  const isNamed = (region: string) => name.startsWith(`${region}.`) || codeWithoutRegion(region, name, ROOM_CODE_LENGTH)
  const region = regions.find(isNamed) ?? regions[0]
  return region === undefined ? {} : { region }
}
