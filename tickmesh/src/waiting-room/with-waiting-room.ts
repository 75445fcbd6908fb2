/** Declares a waiting room in a game's rules. The server runs it: see server/src/features/waiting-room. */
import type { Player, Room, Rules, WaitingRoomRules } from '@tickmesh/server/rules'
import { NetError, type Shape } from '@tickmesh/shared'
import { checkOptions } from '@tickmesh/shared/internal'
import type { WaitingRoomPlayer } from './declarations.ts'
import { nameOf } from './player-name.ts'

export interface WaitingRoomOptions<S extends Shape> {
  /** Whether the room is between two games. Only then do ready buttons work. */
  isWaiting(room: Room<S>): boolean
  /**
   * Starts a game for `players`: the bots, and the humans who are ready. Their `isReady` is false again by then. To
   * refuse, throw `new NetError('REQUEST_REFUSED', why)`. It may be `async`, like other rules.
   */
  start(room: Room<S>, players: Player<S>[]): unknown
  /** Return true to let the host kick `target`. The default is `isWaiting`. The server ignores kicks during a ranked match. */
  mayKick?(room: Room<S>, target: Player<S>): boolean
  /** How many players a game needs, including bots. 1 by default. */
  readonly minPlayers?: number
  /** What a kicked player reads. */
  readonly kickText?: string
}

const NAME_LENGTH = 12
/** Stored matches and worlds of 0.9.0 may have this timer, and a room resumes only if each timer has a function. */
const STORED_TIMERS = { waitingRoomHostAway() {} }

/**
 * Returns the rules with a waiting room. Each player gets a unique name. The first human is the host, who may kick
 * others, and is succeeded after leaving, or after 30 s without a connection. A game starts when all humans are ready.
 * If the game declares the message `start: {}`, the host can send it to start without those who are not.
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
  const { minPlayers = 1, kickText = 'The host has removed you from this room.' } = options
  const taken = ['ready', 'kick'].find((name) => Object(rules.messages)[name] !== undefined)
  if (taken !== undefined) {
    const problem = `withWaitingRoom handles the message "${taken}", and so does rules.messages.${taken}.`
    throw new NetError('BAD_ARGUMENT', problem, 'Remove your handler, or rename your message.')
  }
  const waitingRoom: WaitingRoomRules<Room<S>, Player<S>> = {
    minPlayers,
    kickText,
    isWaiting: (room) => options.isWaiting(room),
    // A promise is no permission.
    mayKick: (room, player) => (options.mayKick ? options.mayKick(room, player) === true : options.isWaiting(room)),
    start: (room, players) => options.start(room, players),
    nameOf: (player) => nameOf(player, { length: NAME_LENGTH }),
  }
  const timers = { ...rules.timers, ...STORED_TIMERS }
  // The hooks may be methods of a class.
  return Object.assign(Object.create(Object.getPrototypeOf(rules)), rules, { waitingRoom, timers })
}
