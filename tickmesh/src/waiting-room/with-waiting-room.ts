/** Adds names, a host and ready buttons to a game's rules. All of their state is in the players' attributes. */
import type { Player, Room, Rules } from '@tickmesh/server/rules'
import { NetError, type Shape } from '@tickmesh/shared'
import { checkOptions } from '@tickmesh/shared/internal'
import type { WaitingRoomPlayer, waitingRoomMessages } from './declarations.ts'
import { nameOf } from './player-name.ts'

/** A game that has declared `WAITING_ROOM_PLAYER` and `waitingRoomMessages()`. */
interface WaitingShape extends Shape {
  readonly playerAttributes: Shape['playerAttributes'] & WaitingRoomPlayer
  readonly toServer: ReturnType<typeof waitingRoomMessages>
}
type AnyRoom = Room<WaitingShape>
type AnyPlayer = Player<WaitingShape>

export interface WaitingRoomOptions<S extends Shape> {
  /** Whether the room is between two games. Only then do ready buttons work. */
  isWaiting(room: Room<S>): boolean
  /** Starts a game, once all humans are ready. Their `isReady` is false again by then. It cannot be `async`. */
  start(room: Room<S>): unknown
  /** How many players a game needs, including bots. 1 by default. */
  readonly minPlayers?: number
  /** What a kicked player reads. */
  readonly kickText?: string
}

const NAME_LENGTH = 12
/** A host who switches apps to send the invitation is disconnected meanwhile, and should still be the host afterwards. */
const HOST_AWAY_MS = 30_000
const HOST_TIMER = 'waitingRoomHostAway'

/**
 * Returns the rules with a waiting room. Each player gets a unique name. The first human is the host, who may kick
 * others, and is succeeded after leaving, or after 30 s without a connection. A game starts when all humans are ready.
 * Your own hooks still run.
 *
 *     export const rules = withWaitingRoom(defineRules(game, { ... }), {
 *       isWaiting: (room) => room.state.phase === 'waiting',
 *       start: deal,
 *     })
 */
export function withWaitingRoom<S extends Shape & { readonly playerAttributes: WaitingRoomPlayer }>(
  rules: Rules<S>,
  options: WaitingRoomOptions<NoInfer<S>>,
): Rules<S> {
  checkOptions('withWaitingRoom', options)
  const wrapped = wrap(rules as unknown as Rules<WaitingShape>, options as unknown as WaitingRoomOptions<WaitingShape>)
  return wrapped as unknown as Rules<S>
}

function wrap(rules: Rules<WaitingShape>, options: WaitingRoomOptions<WaitingShape>): Rules<WaitingShape> {
  const { minPlayers = 1, kickText = 'The host has removed you from this room.' } = options
  const taken = (['ready', 'kick'] as const).find((name) => rules.messages?.[name] !== undefined)
  if (taken !== undefined) {
    const problem = `withWaitingRoom handles the message "${taken}", and so does rules.messages.${taken}.`
    throw new NetError('BAD_ARGUMENT', problem, 'Remove your handler, or rename your message.')
  }

  function startIfReady(room: AnyRoom): unknown {
    const players = playersOf(room)
    const humans = players.filter(({ isBot }) => !isBot)
    if (!options.isWaiting(room) || players.length < minPlayers || humans.length === 0) return
    if (!humans.every(({ attributes }) => attributes.isReady)) return
    for (const { attributes } of humans) attributes.isReady = false
    return options.start(room)
  }

  return {
    ...rules,
    onJoin(room, player) {
      room.writeBeforeRule(() => {
        player.attributes.name = uniqueName(room, player)
      })
      return after(rules.onJoin?.(room, player), () => {
        fillHost(room, player)
        // A bot sends no `ready`, but it can be the player that `minPlayers` waits for.
        return player.isBot ? startIfReady(room) : undefined
      })
    },
    onLeave(room, player, reason) {
      if (player.attributes.isHost) room.writeBeforeRule(() => passHostOn(room))
      return after(
        rules.onLeave?.(room, player, reason),
        () => startIfReady(room),
        () => room.players.size > 0,
      )
    },
    onDisconnect(room, player, reason) {
      if (player.attributes.isHost) room.writeBeforeRule(() => awaitHost(room))
      return rules.onDisconnect?.(room, player, reason)
    },
    onReconnect(room, player) {
      room.writeBeforeRule(() => {
        if (player.attributes.isHost) room.unschedule(HOST_TIMER)
        fillHost(room, player)
      })
      return rules.onReconnect?.(room, player)
    },
    onRestore(room) {
      if (playersOf(room).some(({ attributes, connected }) => attributes.isHost && !connected))
        room.writeBeforeRule(() => awaitHost(room))
      return rules.onRestore?.(room)
    },
    timers: { ...rules.timers, [HOST_TIMER]: passHostOn },
    messages: {
      ...rules.messages,
      ready(room, player, { on }) {
        // An `onLeave` that throws undoes the host's succession, too.
        fillHost(room, player)
        if (!options.isWaiting(room)) return
        player.attributes.isReady = on
        return startIfReady(room)
      },
      kick(room, player, { id }) {
        const target = playersOf(room).find((other) => other.id === id)
        if (player.attributes.isHost && target !== undefined && target !== player) room.kick(target, kickText)
      },
    },
  }
}

/** Runs `next` in the call that finishes a hook. For an `async` hook without writes, `isNeeded` says if there is one. */
function after(result: unknown, next: () => unknown, isNeeded = () => true): unknown {
  if (typeof result === 'function') return result
  if (typeof Object(result).then !== 'function') return next()
  return Promise.resolve(result).then((write) => {
    if (typeof write === 'function') return () => after(write(), next, isNeeded)
    return isNeeded() ? next : undefined
  })
}

/** During `onLeave`, `room.players` still has the leaver. */
function playersOf(room: AnyRoom): AnyPlayer[] {
  return [...room.players.values()].filter(({ hasLeft }) => !hasLeft)
}

/** A second Ann becomes "Ann 2". */
function uniqueName(room: AnyRoom, player: AnyPlayer): string {
  const others = [...playersOf(room), ...room.joining].filter((other) => other !== player)
  const taken = new Set(others.map(({ attributes }) => attributes.name.toLowerCase()))
  const wanted = nameOf(player, { length: NAME_LENGTH })
  let name = wanted
  for (let number = 2; taken.has(name.toLowerCase()); number++) name = `${wanted} ${number}`
  return name
}

function fillHost(room: AnyRoom, player: AnyPlayer): void {
  if (player.isBot || player.hasLeft) return
  if (![...playersOf(room), ...room.joining].some(({ attributes }) => attributes.isHost))
    player.attributes.isHost = true
}

function awaitHost(room: AnyRoom): void {
  room.unschedule(HOST_TIMER)
  room.schedule(HOST_TIMER, HOST_AWAY_MS)
}

/** If no human is connected, the room has no host until one joins or reconnects. */
function passHostOn(room: AnyRoom): void {
  room.unschedule(HOST_TIMER)
  const players = playersOf(room)
  const host = players.find(({ attributes }) => attributes.isHost)
  if (host?.connected) return
  if (host !== undefined) host.attributes.isHost = false
  const successor = players.find(({ isBot, connected }) => connected && !isBot)
  if (successor !== undefined) successor.attributes.isHost = true
}
