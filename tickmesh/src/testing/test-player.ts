/** One player of a test match: a real client with virtual time, and the inputs that the test gives it. */

import type { JoinOptions, Room } from '@tickmesh/client'
import type {
  AnswerOf,
  DeepReadonly,
  EntityName,
  Game,
  InputSample,
  RecordOf,
  RequestOptions,
  Seat,
  Shape,
} from '@tickmesh/shared'
import type { PressArguments, PressKeys, ReceivedValues, RequestName, SentValues } from '@tickmesh/shared/internal'
import { ownAttributesOf } from '../bots/own-attributes.ts'
import { type EntityState, entityStates, inStableOrder, ownState } from './entity-state.ts'
import type { InterruptibleConnection } from './interruptible-connection.ts'
import type { MultiRoomTestPlayer, RoomVisit } from './multi-room-test-player.ts'

/** Inputs that keep their value until they change, such as directions and held buttons. */
export type HeldInputs<S extends Shape> = Omit<InputSample<S['inputs']>, PressKeys<S['inputs']>>

export interface TestPlayerOptions<S extends Shape>
  extends Pick<JoinOptions<S>, 'room' | 'options' | 'auth' | 'guest' | 'ticket' | 'inputDelayTicks'> {
  /** Returns the player's inputs, at least once per tick. Inputs that the test sets with `hold` override them. */
  readonly sample?: () => InputSample<S['inputs']>
}

/** @internal What a player needs of its match. */
export interface Play {
  readonly hasInterest: boolean
  runUntil(isDone: () => boolean, maxMs: number): Promise<void>
  hasPlayer(room: string, seat: Seat): boolean
}

type Values = Readonly<Record<string, unknown>>

const RECONNECT_LIMIT_MS = 30_000
const FRAME_LIMIT_MS = 1_000

export class TestPlayer<S extends Shape> {
  readonly #game: Game<S>
  readonly #match: Play
  readonly #path: InterruptibleConnection
  readonly #person: MultiRoomTestPlayer

  /** @internal */
  constructor(game: Game<S>, match: Play, path: InterruptibleConnection, person: MultiRoomTestPlayer) {
    this.#game = game
    this.#match = match
    this.#path = path
    this.#person = person
  }

  get #visit(): RoomVisit<S> {
    return this.#person.visitOf(this.#game)
  }

  /** The player's client-side room. After `room.travel`, it is the player's latest room of this game. */
  get room(): Room<S> {
    return this.#visit.room
  }

  /** The room that the player sees, in any game. Undefined while the player travels, and after it has left. */
  get roomId(): string | undefined {
    const { room, view } = this.#person.now
    return room.open && view !== undefined ? room.id : undefined
  }

  /** The same player in another game, once it has travelled there: `ann.in(cave).own('miner')`. */
  in<Other extends Shape>(game: Game<Other>): TestPlayer<Other> {
    return new TestPlayer(game, this.#match, this.#path, this.#person)
  }

  /** @internal True once the player's screen shows the match. */
  get sees(): boolean {
    return this.#visit.view !== undefined
  }

  /** @internal */
  get person(): MultiRoomTestPlayer {
    return this.#person
  }

  get seat(): Seat {
    return this.room.seat
  }

  /** This player's own attributes, as its client knows them. Those of the room are `room.attributes`. */
  get attributes(): DeepReadonly<S['playerAttributes']> {
    return ownAttributesOf(this.room, this.seat, this.#game)
  }

  /** Holds inputs until they change: `ann.hold({ move: { x: 1, y: 0 } })`. Inputs that you leave out stay as they are. */
  hold(inputs: HeldInputs<S>): void {
    this.#person.held = { ...this.#person.held, ...inputs }
  }

  /** Releases the player's efforts, such as buttons and sticks. Its settings stay, such as an aim. */
  release(): void {
    this.#person.release()
  }

  /**
   * Presses a button once, or `count` times, or with its values: `ann.press('go', { x: 3, y: 4 })`. It takes effect in
   * the next tick: run the match.
   */
  press<Name extends PressKeys<S['inputs']>>(name: Name, ...given: PressArguments<S['inputs'][Name]>): void {
    this.room.press(name, ...given)
  }

  /** Sends a message to the game's rules. */
  send<Name extends keyof S['toServer'] & string>(
    name: Name,
    values: Partial<SentValues<S['toServer'][Name]>> = {},
  ): void {
    this.room.send(name, values)
  }

  /**
   * Makes a request, and runs the match until the player has the answer and its own entities show the effect. Rejects
   * like a client's `room.request`.
   *
   *     expect(await ann.request('buy', { item: 'sword' })).toEqual({ coinsLeft: 3 })
   */
  async request<Name extends RequestName<S>>(
    name: Name,
    values: Partial<SentValues<S['toServer'][Name]>> = {},
    options?: RequestOptions,
  ): Promise<AnswerOf<S, Name>> {
    const asked = this.room.request(name, values, options)
    let isSettled = false
    const settled = () => {
      isSettled = true
    }
    asked.then(settled, settled)
    // The request's own time limit ends this.
    await this.#match.runUntil(() => isSettled, Number.POSITIVE_INFINITY)
    const answer = await asked
    const frames = this.#visit.frames
    await this.#match.runUntil(() => this.#visit.frames > frames || !this.room.open, FRAME_LIMIT_MS)
    return answer
  }

  /**
   * All entities of a type as this player sees them now: its own after the newest tick, those of others a little in the
   * past, as on a screen. For the authoritative state, use `match.state(...)`.
   */
  state<Name extends EntityName<S>>(type: Name): EntityState<S, Name>[] {
    const { view } = this.#visit
    return view === undefined
      ? []
      : inStableOrder(entityStates(this.#game, view, type, 'client'), this.#match.hasInterest)
  }

  /** The player's own entity of a type, as its screen shows it now: the first one, if it has several. */
  own<Name extends EntityName<S>>(type: Name): EntityState<S, Name> {
    return ownState(this.state(type), this.seat, type)
  }

  /** All events of this name that the player has seen since it joined, except for withdrawn ones. */
  events<Name extends keyof S['events'] & string>(name: Name): readonly RecordOf<S['events'][Name]>[] {
    return listOf(this.#visit.events, 'event', name) as readonly RecordOf<S['events'][Name]>[]
  }

  /** All messages of this name that the rules have sent to this player since it joined. */
  messages<Name extends keyof S['toClient'] & string>(name: Name): readonly ReceivedValues<S['toClient'][Name]>[] {
    return listOf(this.#visit.messages, 'message to clients', name) as readonly ReceivedValues<S['toClient'][Name]>[]
  }

  /** Cuts the connection. The client tries to reconnect, which fails until you call `reconnect()`. */
  disconnect(): void {
    this.#path.cut()
  }

  /**
   * Restores the connection, and runs the match until the player has reconnected. Throws if the server rejects the
   * player.
   */
  async reconnect(): Promise<void> {
    this.#path.mend()
    const isDone = ({ room, end }: RoomVisit<Shape>) =>
      room.open ? room.connection.state === 'connected' : end?.code !== 'TRAVEL'
    await this.#match.runUntil(() => isDone(this.#person.now), RECONNECT_LIMIT_MS)
    const { end } = this.#person.now
    if (end !== undefined) throw new Error(`the player could not reconnect. ${end.code}: ${end.message}`)
  }

  /** Leaves the match, and runs it until the server knows. */
  async leave(): Promise<void> {
    const { room } = this.#person.now
    await room.leave()
    await this.#match.runUntil(() => !this.#match.hasPlayer(room.id, room.seat), RECONNECT_LIMIT_MS)
  }
}

function listOf(lists: ReadonlyMap<string, readonly Values[]>, what: string, name: string): readonly Values[] {
  const list = lists.get(name)
  if (list !== undefined) return list
  throw new Error(`there is no ${what} "${name}". The game declares: ${[...lists.keys()].join(', ') || 'none'}.`)
}
