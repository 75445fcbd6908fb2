/** The room as a server bot has it: a client's attributes, messages and requests, without its snapshots and prediction. */
import type { RoomPlayer } from '@tickmesh/client'
import {
  GameMessageEncoder,
  OneShotListeners,
  ReliableSendQueue,
  RoomAttributes,
  undeclared,
} from '@tickmesh/client/internal'
import type { BotView } from '@tickmesh/server/host'
import type { CloseReason, RequestOptions, Seat } from '@tickmesh/shared'
import { checkOptions, requestOf, type ServerMessage } from '@tickmesh/shared/internal'
import type { BotEnvironment } from './bot-environment.ts'
import type { BotLink } from './bot-link.ts'

type Values = Readonly<Record<string, unknown>>
export type Welcome = Extract<ServerMessage, { t: 'welcome' }>

export class BotRoomView {
  readonly id: string
  readonly seat: Seat
  readonly level: object | undefined
  readonly #view: BotView
  readonly #setting: BotEnvironment
  readonly #attributes: RoomAttributes
  readonly #messages: GameMessageEncoder
  readonly #kept: ReliableSendQueue
  readonly #closeListeners = new OneShotListeners<[reason: CloseReason]>()
  /** An answer waits until the view shows the tick of its effects. */
  readonly #shown = { confirmedTick: -1, newestTick: -1 }

  constructor(welcome: Welcome, view: BotView, setting: BotEnvironment) {
    this.id = welcome.roomId
    this.seat = welcome.seat
    this.level = view.world.level
    this.#view = view
    this.#setting = setting
    this.#attributes = new RoomAttributes(welcome, view.world.game.state)
    this.#messages = new GameMessageEncoder(view.world.game, welcome.said ?? 0)
    this.#kept = new ReliableSendQueue(welcome.heard, welcome.ahead)
  }

  get tick(): number {
    return this.#view.world.tick
  }
  get attributes(): Values {
    return this.#attributes.ofRoom
  }
  get state(): Values {
    return this.#attributes.view.now
  }
  get players(): ReadonlyMap<Seat, RoomPlayer> {
    return this.#attributes.players
  }
  get team(): number {
    return this.#view.team
  }

  readonly isTeammate = (seat: Seat): boolean => this.#view.isTeammate(seat)
  readonly onMessage = (name: string, listener: (values: Values) => void) => this.#messages.on(name, listener)
  readonly onClose = (listener: (reason: CloseReason) => void) => this.#closeListeners.add(listener)
  readonly send = (name: string, values: Values = {}): void => this.#kept.keep(this.#messages.pack(name, values))

  readonly request = async (name: string, values?: Values, options?: RequestOptions): Promise<unknown> => {
    checkOptions('room.request', options)
    const { toServer } = this.#view.world.game
    const request = requestOf(toServer.find((message) => message.name === name))
    if (request === undefined) throw undeclared('request', name, toServer.filter(requestOf))
    const { send, onClose } = this
    const { scheduler, random } = this.#setting
    const room = { send, onClose, client: { snapshots: this.#shown }, protocol: { outbox: { kept: this.#kept } } }
    const host = { now: () => scheduler.now(), at: scheduler.at.bind(scheduler), random }
    return request.ask(room, host, this.#messages, name, values, options)
  }

  receive(message: ServerMessage): void {
    if (message.t === 'attr') this.#attributes.patch(message)
    else if (message.t === 'msg') this.#messages.receive(message.i, message.v)
    else if (message.t === 'got') this.#kept.got(message.heard)
  }

  receiveView(bytes: Uint8Array): void {
    this.#attributes.view.receive(bytes)
  }

  /** Settles the requests whose effects the view shows, and sends as many messages as the server is ready for. */
  endTick(link: BotLink): void {
    this.#shown.confirmedTick = this.#shown.newestTick = this.tick
    this.#messages.requests?.settleShown()
    if (this.#kept.isOwing(true)) for (const bytes of this.#kept.take()) link.sendToServer(bytes)
  }

  end(reason: CloseReason): void {
    this.#view.world.end()
    this.#closeListeners.call(reason)
  }
}
