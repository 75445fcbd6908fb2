/** One player of a test match: a real client with virtual time, and the inputs that the test gives it. */
import type { FrameView, JoinOptions, Room } from '@tickmesh/client'
import type {
  AnswerOf,
  CloseReason,
  EntityName,
  Game,
  InputSample,
  RecordOf,
  RequestOptions,
  Seat,
  Shape,
} from '@tickmesh/shared/authors'
import type { PressArguments, PressKeys, ReceivedValues, RequestName, SentValues } from '@tickmesh/shared/internal'
import type { CuttablePath } from './cuttable-path.ts'
import { type EntityState, entityStates, ownState } from './entity-state.ts'

/** Inputs that keep their value until they change, such as directions and held buttons. */
export type HeldInputs<S extends Shape> = Omit<InputSample<S['inputs']>, PressKeys<S['inputs']>>

export interface TestPlayerOptions<S extends Shape>
  extends Pick<JoinOptions<S>, 'options' | 'auth' | 'guest' | 'ticket' | 'inputDelayTicks'> {
  /** Called at least once per tick, for inputs that follow from what happens. What the test holds comes on top. */
  readonly sample?: () => InputSample<S['inputs']>
}

/** What a player needs of its match. */
export interface Play {
  runUntil(isDone: () => boolean, mostMs: number): Promise<void>
  hasPlayer(seat: Seat): boolean
}

/** Where the inputs are that a test holds. The client reads them in each tick. */
export interface Hands<S extends Shape> {
  held: Partial<HeldInputs<S>>
}

type Values = Readonly<Record<string, unknown>>

const RECONNECT_LIMIT_MS = 30_000
const FRAME_LIMIT_MS = 1_000

export class TestPlayer<S extends Shape> {
  /** The room as the player's page has it. */
  readonly room: Room<S>
  readonly #game: Game<S>
  readonly #match: Play
  readonly #path: CuttablePath
  readonly #hands: Hands<S>
  #view: FrameView<S> | undefined
  #frames = 0
  #end: CloseReason | undefined
  readonly #events = new Map<string, Values[]>()
  readonly #messages = new Map<string, Values[]>()

  /** @internal */
  constructor(game: Game<S>, match: Play, room: Room<S>, path: CuttablePath, hands: Hands<S>) {
    this.#game = game
    this.#match = match
    this.room = room
    this.#path = path
    this.#hands = hands
    room.onFrame((view) => {
      this.#view = view
      this.#frames++
    })
    room.onClose((reason) => {
      this.#end = reason
    })
    for (const { name } of game.events) {
      const seen: Values[] = []
      this.#events.set(name, seen)
      room.onEvent(name, (values) => void seen.push(values))
      room.onEventWithdrawn(name, (values) => void seen.splice(seen.indexOf(values), 1))
    }
    for (const { name } of game.toClient) {
      const got: Values[] = []
      this.#messages.set(name, got)
      room.onMessage(name, (values) => void got.push(values))
    }
  }

  /** @internal True once the player's screen shows the match. */
  get sees(): boolean {
    return this.#view !== undefined
  }

  get seat(): Seat {
    return this.room.seat
  }

  /** This player's own attributes, as its page knows them. Those of the room are `room.attributes`. */
  get attributes(): Readonly<S['playerAttributes']> {
    return this.room.players.get(this.seat)?.attributes ?? (this.#game.playerAttributes as S['playerAttributes'])
  }

  /** Holds inputs until they change: `ann.hold({ move: { x: 1, y: 0 } })`. Inputs that you leave out stay as they are. */
  hold(inputs: HeldInputs<S>): void {
    this.#hands.held = { ...this.#hands.held, ...inputs }
  }

  /** Lets go of everything that the player holds. */
  release(): void {
    this.#hands.held = {}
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
   * Makes a request, and runs the match until the player has the answer and its own entities show the effect. Rejects like
   * `room.request` of a page.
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
    const frames = this.#frames
    await this.#match.runUntil(() => this.#frames > frames || !this.room.open, FRAME_LIMIT_MS)
    return answer
  }

  /**
   * All entities of a type as this player sees them now: its own after the newest tick, those of others a little in the
   * past, as on a screen. The server's truth is `match.state(...)`.
   */
  state<Name extends EntityName<S>>(type: Name): EntityState<S, Name>[] {
    return this.#view === undefined ? [] : entityStates(this.#game, this.#view, type, 'client')
  }

  /** The player's own entity of a type, as its screen shows it now: the first one, if it has several. */
  own<Name extends EntityName<S>>(type: Name): EntityState<S, Name> {
    return ownState(this.state(type), this.seat, type)
  }

  /** All events of this name that the player has seen since it joined, without those that were taken back. */
  events<Name extends keyof S['events'] & string>(name: Name): readonly RecordOf<S['events'][Name]>[] {
    return listOf(this.#events, 'event', name) as readonly RecordOf<S['events'][Name]>[]
  }

  /** All messages of this name that the rules have sent to this player since it joined. */
  messages<Name extends keyof S['toClient'] & string>(name: Name): readonly ReceivedValues<S['toClient'][Name]>[] {
    return listOf(this.#messages, 'message to clients', name) as readonly ReceivedValues<S['toClient'][Name]>[]
  }

  /** Cuts the connection. The page tries to reconnect, which fails until you call `reconnect()`. */
  disconnect(): void {
    this.#path.cut()
  }

  /** Mends the connection, and runs the match until the player is back. Throws if it may not come back. */
  async reconnect(): Promise<void> {
    this.#path.mend()
    await this.#match.runUntil(() => !this.room.open || this.room.connection.state === 'connected', RECONNECT_LIMIT_MS)
    if (this.#end !== undefined)
      throw new Error(`the player could not reconnect. ${this.#end.code}: ${this.#end.message}`)
  }

  /** Leaves the match, and runs it until the server knows. */
  async leave(): Promise<void> {
    await this.room.leave()
    await this.#match.runUntil(() => !this.#match.hasPlayer(this.seat), RECONNECT_LIMIT_MS)
  }
}

function listOf(lists: ReadonlyMap<string, readonly Values[]>, what: string, name: string): readonly Values[] {
  const list = lists.get(name)
  if (list !== undefined) return list
  throw new Error(`there is no ${what} "${name}". The game declares: ${[...lists.keys()].join(', ') || 'none'}.`)
}
