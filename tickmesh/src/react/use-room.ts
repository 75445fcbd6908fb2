/** Hooks for a room: join it, and show its attributes, players and display frames. */

import {
  type FrameInfo,
  type FrameView,
  type JoinOptions,
  type Notice,
  type OtherGame,
  otherGame,
  type PlayTarget,
  type Room,
  type RoomPlayer,
} from '@tickmesh/client'
import { TravelFollower } from '@tickmesh/client/journey'
import {
  type DeepReadonly,
  type Game,
  type NetError,
  type PlainOf,
  retryOf,
  type Shape,
  toPlain,
} from '@tickmesh/shared'
import { checkOptions } from '@tickmesh/shared/internal'
import { useEffect, useMemo, useRef, useState } from 'react'
import { reuseEqualParts } from '../client-state/reuse-equal-parts.ts'
import { useConnection } from './use-connection.ts'
import { useExternalValue } from './use-external-value.ts'

/** Where to join: see `PlayTarget`. */
export type JoinTarget<S extends Shape> = PlayTarget<S>

export type JoinedRoom<S extends Shape> = (
  | { readonly state: 'joining'; readonly room: undefined; readonly error: undefined }
  /** Keep rendering the room while `reconnecting`. If it has already closed, a new room will replace it. */
  | { readonly state: 'open' | 'reconnecting'; readonly room: Room<S>; readonly error: undefined }
  /** `error` is undefined if the player chose to leave. */
  | { readonly state: 'closed'; readonly room: undefined; readonly error: NetError | undefined }
) & {
  /**
   * True if the player lost the seat, for example in a server restart, and the client rejoined as a new player. Tell
   * players that they are starting over.
   */
  readonly isNewPlayer: boolean
  /**
   * True if the client cannot join yet because the server is restarting or full. `error` says why. The client retries
   * for two minutes (`options.retryMs`), and sets `room` once it has joined.
   */
  readonly isRetrying: boolean
  /** Joins again, for example after an error. */
  joinAgain(): void
}

const RETRY_MS = 120_000

/**
 * Joins a room on mount, and leaves it on unmount. Switches rooms when the URL, the lobby reservation, `options.room` or
 * `options.region` changes. `options.sample` sees the component's latest props and state. The hook retries
 * automatically while the server is restarting or full, and follows `room.travel` to other rooms of the same game.
 *
 *     function Match({ name }: { name: string }) {
 *       const { room, error, joinAgain } = useRoom(game, '/tickmesh', { options: { name } })
 *       const players = usePlayers(room)
 *       if (error) return <button onClick={joinAgain}>{playerText(error)}</button>
 *       return <ul>{players.map((player) => <li key={player.seat}>{player.attributes.name}</li>)}</ul>
 *     }
 *
 * To play without a server: `useRoom(game, (options) => playLocally(game, rules, options))`.
 *
 * It reads the other options only when it joins. StrictMode joins only once.
 */
export function useRoom<S extends Shape>(
  game: Game<S>,
  target: JoinTarget<S>,
  options: JoinOptions<S> = {},
): JoinedRoom<S> {
  return useRooms(game, target, options) as unknown as JoinedRoom<S>
}

/** The result of `useRooms`. `room` can belong to any of the games. */
export type JoinedRooms = JoinedRoom<Shape> & {
  /** Returns the typed room if the player is in this game, and otherwise undefined. */
  in<S extends Shape>(game: Game<S>): Room<S> | undefined
}

/**
 * Like `useRoom`, for a client whose player travels between several games.
 *
 *     const joined = useRooms(town, '/tickmesh', { sample, games: [otherGame(cave, { sample })] })
 *     const inCave = joined.in(cave)
 *     return inCave ? <Cave room={inCave} /> : <Town room={joined.in(town)} />
 */
export function useRooms<S extends Shape>(
  game: Game<S>,
  target: JoinTarget<S>,
  { games = [], ...options }: JoinOptions<S> & { readonly games?: readonly OtherGame[] } = {},
): JoinedRooms {
  checkOptions('useRoom', options)
  const first = otherGame(game, options)
  const latest = useRef([first, ...games])
  useEffect(() => {
    latest.current = [first, ...games]
  })
  /** Lets a game's `sample` read the component's current props and state. */
  const current = (one: OtherGame): OtherGame => {
    const { sample } = one.options
    if (sample === undefined) return one
    const newest = () => latest.current.find(({ game }) => game.id === one.game.id)?.options.sample ?? sample
    return { ...one, options: { ...one.options, sample: () => newest()() } }
  }
  const [arrivals] = useState(
    () => new WeakMap<object, { journey: TravelFollower; game: string; isNewPlayer: boolean }>(),
  )
  const arrive = (journey: TravelFollower, room: Room<Shape>, isNewPlayer: boolean): Room<Shape> => {
    arrivals.set(room, { journey, game: journey.now.game.id, isNewPlayer })
    room.onClose(({ code }) => code !== 'TRAVEL' && retryOf(code) === 'never' && journey.isOver(code))
    journey.now.play?.(room)
    return room
  }
  const key = JSON.stringify([
    typeof target === 'function' ? 'function' : target,
    options.room,
    options.region,
    game.schemaHash,
  ])
  const [now, joinAgain] = useConnection(key, {
    async open(signal, onRetry) {
      const travelFollower = new TravelFollower(current(first), games.map(current))
      const { sample } = travelFollower.now.options as JoinOptions<S>
      const asked: JoinOptions<S> = {
        retryMs: RETRY_MS,
        ...options,
        onRetry(error) {
          onRetry(error)
          options.onRetry?.(error)
        },
        ...(sample === undefined ? {} : { sample }),
        signal,
      }
      return arrive(travelFollower, await travelFollower.start(target, asked), false)
    },
    close: (room: Room<Shape>) => void room.leave(),
    async reopen(ended, signal) {
      const { journey = new TravelFollower(first) } = arrivals.get(ended) ?? {}
      const next = await journey.next(ended, { signal, onRetry: (error) => options.onRetry?.(error) })
      return arrive(journey, next, ended.destination === undefined)
    },
  })
  const { state, opened: room, error } = now
  const isConnected = useExternalValue(room, followConnection, readConnected)
  const isRetrying = now.state === 'closed' && now.isRetrying === true
  const arrival = room && arrivals.get(room)
  const roomIn = <Of extends Shape>({ id }: Game<Of>) =>
    arrival?.game === id ? (room as unknown as Room<Of>) : undefined
  const rest = { isNewPlayer: arrival?.isNewPlayer === true, isRetrying, joinAgain, in: roomIn }
  if (room !== undefined)
    return { state: state === 'open' && isConnected ? 'open' : 'reconnecting', room, error: undefined, ...rest }
  return state === 'joining' ? { state, room, error: undefined, ...rest } : { state: 'closed', room, error, ...rest }
}

type AnyRoom = Pick<Room<Shape>, 'onConnection' | 'connection'>
const followConnection = (room: AnyRoom, changed: () => void) => room.onConnection(changed)
const readConnected = (room: AnyRoom | undefined) => room?.connection.state !== 'reconnecting'

/** Returns the room's attributes, which the server logic (`rules`) sets. Undefined until the room is joined. */
export function useAttributes<S extends Shape>(room: Room<S>): DeepReadonly<S['roomAttributes']>
export function useAttributes<S extends Shape>(room: Room<S> | undefined): DeepReadonly<S['roomAttributes']> | undefined
export function useAttributes<S extends Shape>(
  room: Room<S> | undefined,
): DeepReadonly<S['roomAttributes']> | undefined {
  return useExternalValue(room, followAttributes, readAttributes<S>)
}

/** Returns all players and their attributes, in seat order. Empty until the room is joined. */
export function usePlayers<S extends Shape>(room: Room<S> | undefined): readonly RoomPlayer<S['playerAttributes']>[] {
  const players = useExternalValue(room, followAttributes, readPlayers<S>)
  return useMemo(() => Object.freeze([...(players?.values() ?? [])]), [players])
}

const followAttributes = (room: Pick<Room<Shape>, 'onAttributes'>, changed: () => void) => room.onAttributes(changed)
const readAttributes = <S extends Shape>(room: Room<S> | undefined) => room?.attributes
const readPlayers = <S extends Shape>(room: Room<S> | undefined) => room?.players

/**
 * Returns the latest server notice, such as a warning from the game or a shutdown warning: see `room.onNotice`. An
 * operator's notice is cleared when it expires.
 *
 *     const notice = useNotice(room)
 *     return notice && <p role="alert">{notice.message}</p>
 */
export function useNotice<S extends Shape>(room: Room<S> | undefined): Notice | undefined {
  const [shown, setShown] = useState<{ readonly room: Room<S>; readonly notice: Notice }>()
  useEffect(() => {
    if (room === undefined) return
    // The server has stopped: that it will stop is no news any more.
    const hasStopped = () => setShown((last) => (last?.notice.kind === 'stopping' ? undefined : last))
    let expiry: ReturnType<typeof setTimeout> | undefined
    const listeners = [
      room.onNotice((notice) => {
        const ms = notice.kind === 'warning' ? notice.ms : undefined
        clearTimeout(expiry)
        setShown(ms === 0 ? undefined : { room, notice })
        if (ms) expiry = setTimeout(() => setShown(undefined), ms)
      }),
      room.onClose(hasStopped),
      room.onConnection(({ state }) => state === 'reconnecting' && hasStopped()),
    ]
    return () => {
      for (const unsubscribe of listeners) unsubscribe()
      clearTimeout(expiry)
      setShown(undefined)
    }
  }, [room])
  return shown?.room === room ? shown?.notice : undefined
}

/**
 * Calls `draw` on every display frame, like `room.onFrame`. Draw on a canvas or move elements directly, because setting
 * React state 60 times a second is slow. `draw` sees the component's latest props and state.
 */
export function useFrame<S extends Shape>(
  room: Room<S> | undefined,
  draw: (view: FrameView<S>, frame: FrameInfo) => void,
): void {
  const latest = useRef(draw)
  useEffect(() => {
    latest.current = draw
  })
  useEffect(() => room?.onFrame((view, frame) => latest.current(view, frame)), [room])
}

/**
 * Selects a value from the current frame, such as a timer or the local player's entity. The result is a copy, as from
 * `toPlain`. The component re-renders only when something in it changes, and its unchanged parts keep their identity.
 * Returns `first` while there is no room, and until each room's first display frame.
 *
 *     const health = useView(room, 100, (view, { own }) => view.player.ownedBy(own)?.health ?? 0)
 *     const scores = useView(room, [], (view) => [...view.player].map(({ id, kills }) => ({ id, kills })))
 */
export function useView<S extends Shape, Value, First = PlainOf<Value>>(
  room: Room<S> | undefined,
  first: First,
  read: (view: FrameView<S>, frame: FrameInfo) => Value,
): PlainOf<Value> | First {
  const [shown, setShown] = useState<{ readonly room: Room<S> | undefined; readonly value: PlainOf<Value> }>()
  const newest = useRef(shown)
  useFrame(room, (view, frame) => {
    const before = newest.current?.room === room ? newest.current : undefined
    // The next frame overwrites the view's entities, so React must get a copy.
    const value = reuseEqualParts(before?.value, toPlain(read(view, frame)))
    if (before !== undefined && Object.is(value, before.value)) return
    newest.current = { room, value }
    setShown(newest.current)
  })
  // A literal such as `[]` is a new object in each render.
  const stableFirst = useRef(first)
  stableFirst.current = reuseEqualParts(stableFirst.current, first)
  return shown !== undefined && shown.room === room ? shown.value : stableFirst.current
}
