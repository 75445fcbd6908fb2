import type { FrameView, Room } from '@tickmesh/client'
import type { Room as RulesRoom } from '@tickmesh/server/rules'
import type { AnswerOf, DeepReadonly, Game, InputSample, RequestOptions, Seat, Shape } from '@tickmesh/shared'
import { checkOptions, type ReceivedValues, type RequestName, type SentValues } from '@tickmesh/shared/internal'
import type { RequestState } from '../client-state/request-state.ts'

/**
 * One bot, as its `play` function gets it: what a client knows, and what it can send. Each bot has one such object for
 * as long as it plays, so a `WeakMap` can keep what a bot remembers.
 */
export interface BotPlayer<S extends Shape> {
  /**
   * What this bot sees: its own entities after the newest tick, and those of others a little in the past, as on a
   * player's screen. What `play` returns takes effect in the next tick.
   */
  readonly view: FrameView<S>
  /** The room's level and attributes, this bot's view of its state, and all players with theirs, as on a client: `room.attributes.turn`. */
  readonly room: Pick<Room<S>, 'id' | 'tick' | 'attributes' | 'state' | 'players' | 'level' | 'team' | 'isTeammate'>
  /** This bot's own attributes. Those of the room are `room.attributes`. */
  readonly attributes: DeepReadonly<S['playerAttributes']>
  readonly seat: Seat
  /** A number that differs between the bots of a room, from 0. */
  readonly index: number
  /** Seconds of play since the bot joined. */
  readonly seconds: number
  /** A random number from 0 to below 1. */
  random(): number
  /**
   * Sends a message to the game's rules: `send('vote', { seat: 3 })`. `play` runs in each tick, so check first that the
   * message is still needed. Messages beyond 50 in five seconds are dropped with an error.
   */
  send<Name extends keyof S['toServer'] & string>(name: Name, values?: Partial<SentValues<S['toServer'][Name]>>): void
  /**
   * Makes a request. `play` cannot wait, so this returns an object that gets the `answer` or the `error` later. Keep it,
   * and look at it in the next ticks. Requests count as messages for the limit of `send`.
   *
   *     memory.order ??= request('buy', { item: 'sword' })
   *     if (memory.order.error) memory.order = request('buy', { item: 'stick' })
   */
  request<Name extends RequestName<S>>(
    name: Name,
    values?: Partial<SentValues<S['toServer'][Name]>>,
    options?: RequestOptions,
  ): RequestState<AnswerOf<S, Name>>
  /** The newest 64 messages of this name that the rules have sent to this bot: `messages('word').at(-1)?.text`. */
  messages<Name extends keyof S['toClient'] & string>(name: Name): readonly ReceivedValues<S['toClient'][Name]>[]
}

/** Server-controlled players. They join like human players, through the same rules. */
export interface Bots<S extends Shape> {
  /**
   * Bots fill each room that has a human player up to this many players, and leave as humans join.
   *
   * In a full room, the bot's `onLeave` runs before the human's `onJoin`, and its entities are gone by then. With free
   * seats, the human's `onJoin` runs first, and a bot leaves within a quarter of a second.
   */
  readonly fill: number
  /**
   * If true, bots read the room directly instead of each running a client, which saves CPU. `play` then counts towards
   * the room's tick, the room does not go idle, and bots have no input delay. True by default.
   */
  readonly direct?: boolean
  /** Plain data for `onJoin`, where it is `player.options`; `{ name: 'Bot 1', bot: true }` by default. */
  readonly options?: (index: number) => Readonly<Record<string, unknown>>
  /**
   * Returns whether bots may join or leave now. By default they always may. In a game of rounds, let them stay until
   * the round is over:
   *
   *     mayChange: (room) => room.attributes.phase !== 'round'
   *
   * Humans can join at any time. If the room is full, a bot gives its seat to them at once.
   */
  readonly mayChange?: (room: RulesRoom<S>) => boolean
  /** Called once per tick for each bot. Returns its inputs, like a client's `sample`, or nothing. */
  play(bot: BotPlayer<S>): InputSample<S['inputs']> | undefined
}

/**
 * Gives your bots the types of your game.
 *
 *     export const bots = defineBots(game, {
 *       fill: 4,
 *       play: ({ seconds }) => ({ move: { x: Math.sin(seconds), y: Math.cos(seconds) } }),
 *     })
 *
 * In a game of turns, bots read the attributes and send messages:
 *
 *     export const bots = defineBots(game, {
 *       fill: 4,
 *       mayChange: ({ attributes }) => attributes.turn === 0,
 *       play({ room, seat, send, random }) {
 *         // Thinks for about a second.
 *         if (room.attributes.turn === seat && random() < 1 / game.tickRate) send('throwDice')
 *       },
 *     })
 *
 * @__NO_SIDE_EFFECTS__
 */
export function defineBots<S extends Shape>(_game: Game<S>, bots: Bots<S>): Bots<S> {
  checkOptions('defineBots', bots)
  return bots
}
