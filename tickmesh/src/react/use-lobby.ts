/** Hooks for the lobby: rooms, people, the party and chat. */
import { autoReload, type Lobby, type LobbyOptions, lobby, type Regions } from '@tickmesh/client'
import { realHost, retryJoin } from '@tickmesh/client/internal'
import type { Game, LobbyLine, LobbyParty, LobbyPerson, LobbyRoom, NetError, Shape } from '@tickmesh/shared'
import { useEffect } from 'react'
import { useConnection } from './use-connection.ts'
import { useExternalValue } from './use-external-value.ts'

/** The URLs of one server or several, a list of regions, or a function that connects. */
export type LobbyTarget = string | readonly string[] | Regions | ((options: LobbyOptions) => Promise<Lobby>)

export interface UseLobbyOptions extends LobbyOptions {
  /**
   * `'now'` reloads the page as soon as a new version is deployed, and keeps the player in the party. Switch to
   * `'asked'`, the default, while the client is also in a room.
   */
  readonly reloadWhen?: 'now' | 'asked'
}

export interface JoinedLobby {
  readonly state: 'joining' | 'open' | 'reconnecting' | 'closed'
  /** Undefined while `state` is `'joining'` or `'closed'`. */
  readonly lobby: Lobby | undefined
  readonly error: NetError | undefined
  /** True while the server is down, restarting or full. `error` says why. The client retries for two minutes. */
  readonly isRetrying: boolean
  /** True if a new version of the game is available. Offer the player a reload, or set `reloadWhen`. */
  readonly isOutdated: boolean
  /** Rooms that match the filter, those with the most players first. */
  readonly rooms: readonly LobbyRoom[]
  /** Totals over all rooms, ignoring the filter. */
  readonly counts: Lobby['counts']
  /** The players connected to the lobby. Most clients disconnect from it when they join a room. */
  readonly present: readonly LobbyPerson[]
  readonly party: LobbyParty | undefined
  /** Reconnects, for example after an error. */
  joinAgain(): void
}

/**
 * Connects to the lobby while the component is mounted. Reconnects when the URLs, `options.name`, `options.region` or
 * `options.lists` change, so do not pass a name that the player is still typing.
 *
 *     function Hall({ name, onPlace }: { name: string; onPlace: (place: LobbyPlace) => void }) {
 *       const { lobby, rooms } = useLobby(game, '/tickmesh', { name, lists: ['rooms'] })
 *       const enter = async (id: string) => lobby && onPlace(await lobby.find(id))
 *       return rooms.map(({ id, players }) => <button key={id} onClick={() => enter(id)}>{id}: {players}</button>)
 *     }
 */
export function useLobby<S extends Shape>(
  game: Game<S>,
  target: LobbyTarget,
  options: UseLobbyOptions = {},
): JoinedLobby {
  const key = JSON.stringify([
    typeof target === 'function' ? 'function' : target,
    options.name,
    options.region,
    options.lists,
    game.schemaHash,
  ])
  const [now, joinAgain] = useConnection(key, {
    open(signal, onRetry) {
      const asked = {
        ...options,
        onRetry(error: NetError) {
          onRetry(error)
          options.onRetry?.(error)
        },
        signal,
      }
      const connect = () => {
        signal.throwIfAborted()
        return typeof target === 'function' ? target(asked) : lobby(game, target, asked)
      }
      return retryJoin(realHost(), connect, { signal, onRetry: asked.onRetry })
    },
    close: (visit: Lobby) => visit.close(),
  })
  const { state, opened, error } = now
  const filter = JSON.stringify(options.filter ?? {})
  useEffect(() => opened?.setFilter(JSON.parse(filter)), [opened, filter])
  const isConnected = useExternalValue(opened, onConnection, readConnected)
  const isOutdated = useExternalValue(opened, onOutdated, readOutdated) || error?.code === 'SCHEMA_MISMATCH'
  const { reloadWhen } = options
  useEffect(() => {
    if (reloadWhen !== 'now') return
    const reloads = autoReload({ reloadWhen })
    if (opened !== undefined) void reloads.lobby(opened)
    if (error !== undefined) reloads.refused(error)
    return () => reloads.stop()
  }, [reloadWhen, opened, error])
  return {
    isOutdated,
    state: state === 'returning' || (state === 'open' && !isConnected) ? 'reconnecting' : state,
    lobby: opened,
    error,
    isRetrying: now.state === 'closed' && now.isRetrying === true,
    rooms: useExternalValue(opened, onRooms, readRooms),
    counts: useExternalValue(opened, onRooms, readCounts),
    present: useExternalValue(opened, onPresent, readPresent),
    party: useExternalValue(opened, onParty, readParty),
    joinAgain,
  }
}

/**
 * Returns the latest messages in a chat channel. Send one with `lobby.say(channel, text)`.
 *
 *     const lines = useChat(lobby, 'all')
 */
export function useChat(lobby: Lobby | undefined, channel: string): readonly LobbyLine[] {
  return useExternalValue(lobby, onChat, (from) => {
    const lines = from?.lines(channel) ?? []
    return lines.length === 0 ? NO_LINES : lines
  })
}

const NO_ROOMS: readonly LobbyRoom[] = /* @__PURE__ */ Object.freeze([])
const NO_PEOPLE: readonly LobbyPerson[] = /* @__PURE__ */ Object.freeze([])
const NO_LINES: readonly LobbyLine[] = /* @__PURE__ */ Object.freeze([])
const NO_COUNTS: Lobby['counts'] = /* @__PURE__ */ Object.freeze({ rooms: 0, players: 0 })

const onConnection = (from: Lobby, changed: () => void) => from.onConnection(changed)
const onOutdated = (from: Lobby, changed: () => void) => from.onOutdated(changed)
const onRooms = (from: Lobby, changed: () => void) => from.onRooms(changed)
const onPresent = (from: Lobby, changed: () => void) => from.onPresent(changed)
const onParty = (from: Lobby, changed: () => void) => from.onParty(changed)
const onChat = (from: Lobby, changed: () => void) => from.onChat(changed)
const readConnected = (from: Lobby | undefined) => from?.connected ?? true
const readOutdated = (from: Lobby | undefined) => from?.outdated ?? false
const readRooms = (from: Lobby | undefined) => from?.rooms ?? NO_ROOMS
const readCounts = (from: Lobby | undefined) => from?.counts ?? NO_COUNTS
const readPresent = (from: Lobby | undefined) => from?.present ?? NO_PEOPLE
const readParty = (from: Lobby | undefined) => from?.party
