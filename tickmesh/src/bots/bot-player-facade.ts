/** What the game's `play` gets of one bot: its view of the room, and the messages in both directions. */
import type { FrameView, Room } from '@tickmesh/client'
import {
  type AnswerOf,
  type DeepReadonly,
  type Game,
  NetError,
  type NetErrorCode,
  type RequestOptions,
  type Seat,
  type Shape,
} from '@tickmesh/shared'
import type { ReceivedValues, RequestName, SentValues } from '@tickmesh/shared/internal'
import { failedState, type RequestState, WAITING } from '../client-state/request-state.ts'
import type { BotEnvironment } from './bot-environment.ts'
import type { BotPlayer } from './define-bots.ts'
import { ownAttributesOf } from './own-attributes.ts'

type Values = Readonly<Record<string, unknown>>

export type PlayedRoom<S extends Shape> = BotPlayer<S>['room'] &
  Pick<Room<S>, 'seat' | 'send' | 'request' | 'onMessage'>

const MAX_MESSAGES_KEPT = 64
/** A bot may send this many messages within `SENT_WITHIN_MS`. A bot that sends more does so in each tick, by mistake. */
const MAX_SENT = 50
const SENT_WITHIN_MS = 5_000
/** If a request fails with one of these codes, `play` has a mistake. */
const MISTAKES: readonly NetErrorCode[] = ['BAD_ARGUMENT', 'OUT_OF_RANGE', 'TOO_LARGE']

export class BotPlayerFacade<S extends Shape> implements BotPlayer<S> {
  readonly room: PlayedRoom<S>
  readonly index: number
  view: FrameView<S>
  readonly #game: Game<S>
  readonly #setting: BotEnvironment
  readonly #seconds: () => number
  readonly #messages = new Map<string, Values[]>()
  #sent = 0
  #countsFromMs = Number.NEGATIVE_INFINITY
  #isReported = false

  constructor(
    game: Game<S>,
    room: PlayedRoom<S>,
    view: FrameView<S>,
    index: number,
    setting: BotEnvironment,
    seconds: () => number,
  ) {
    this.#game = game
    this.room = room
    this.index = index
    this.view = view
    this.#setting = setting
    this.#seconds = seconds
    for (const { name } of game.toClient) {
      const kept: Values[] = []
      this.#messages.set(name, kept)
      room.onMessage(name, (values) => {
        kept.push(values)
        if (kept.length > MAX_MESSAGES_KEPT) kept.shift()
      })
    }
  }

  get seat(): Seat {
    return this.room.seat
  }

  get attributes(): DeepReadonly<S['playerAttributes']> {
    return ownAttributesOf(this.room, this.seat, this.#game)
  }

  get seconds(): number {
    return this.#seconds()
  }

  // Games take these functions out of the object: `play({ random, send })`.

  readonly random = (): number => this.#setting.random()

  readonly send = <Name extends keyof S['toServer'] & string>(
    name: Name,
    values?: Partial<SentValues<S['toServer'][Name]>>,
  ): void => {
    if (this.#maySend(name)) this.room.send(name, values)
  }

  readonly request = <Name extends RequestName<S>>(
    name: Name,
    values?: Partial<SentValues<S['toServer'][Name]>>,
    options?: RequestOptions,
  ): RequestState<AnswerOf<S, Name>> => {
    if (!this.#maySend(name)) return failedState(new NetError('TOO_FAST', `the request "${name}" was dropped.`))
    const state = { ...WAITING }
    this.room.request(name, values, options).then(
      (answer) => Object.assign(state, { isWaiting: false, answer }),
      (error: unknown) => {
        Object.assign(state, failedState(error))
        if (error instanceof NetError && MISTAKES.includes(error.code)) this.#setting.report(error)
      },
    )
    return state
  }

  readonly messages = <Name extends keyof S['toClient'] & string>(
    name: Name,
  ): readonly ReceivedValues<S['toClient'][Name]>[] => {
    const kept = this.#messages.get(name)
    if (kept !== undefined) return kept as readonly unknown[] as readonly ReceivedValues<S['toClient'][Name]>[]
    throw new NetError(
      'BAD_ARGUMENT',
      `the game declares no message to clients "${name}".`,
      `It declares: ${[...this.#messages.keys()].join(', ') || 'none'}.`,
    )
  }

  #maySend(name: string): boolean {
    const nowMs = this.#setting.scheduler.now()
    if (nowMs - this.#countsFromMs >= SENT_WITHIN_MS) {
      this.#countsFromMs = nowMs
      this.#sent = 0
    }
    if (++this.#sent <= MAX_SENT) return true
    if (!this.#isReported) {
      this.#isReported = true
      this.#setting.report(
        new NetError(
          'TOO_FAST',
          `a bot sent more than ${MAX_SENT} messages within ${SENT_WITHIN_MS / 1000} s, so "${name}" was dropped.`,
          '`play` runs in each tick. Send a message once: look first, in the attributes or the view, whether it is still due.',
        ),
      )
    }
    return false
  }
}
