/** Encodes the game's messages to the server. Messages from the server wait here until the client listens for them. */
import type { NetError } from '@tickmesh/shared'
import {
  ANSWER_INDEX,
  type CompiledGame,
  decodeMessage,
  encodeMessage,
  FULL_TEXTS,
  packControl,
  type Requests,
  usageError,
} from '@tickmesh/shared/internal'
import { type Listeners, listenersOf } from '../api/listeners.ts'
import type { Unsubscribe } from '../api/room.ts'

type Values = Readonly<Record<string, unknown>>
type Declared = readonly { readonly name: string }[]

/** At most this many messages, of this many bytes in total, wait until the client listens. Later ones are dropped. */
const MAX_UNHEARD = 8_192
const MAX_UNHEARD_BYTES = 4_194_304

export class GameMessageEncoder {
  readonly #game: CompiledGame
  readonly #listeners = new Map<string, Listeners<[values: Values]>>()
  readonly #warn: (problem: string) => void
  #unhandled: { readonly name: string; readonly values: Values; readonly byteLength: number }[] = []
  #unhandledBytes = 0
  /** True once a message was dropped. */
  #isFull = false
  /** True while a new listener has not got the kept messages yet. Newer messages must not overtake them. */
  #isReportDue = false
  heard: number
  /** Tells the server what `heard` means, when a spectator comes back. Its newest welcome has said it. */
  watched: readonly number[] | undefined
  /** How many of the next messages to skip, because the server repeats them on a new link. */
  #again = 0
  /** Set when the client makes its first request. */
  requests: Requests | undefined

  /** `heard` is how many messages this client has received. */
  constructor(game: CompiledGame, heard: number, warn: (problem: string) => void = () => {}) {
    this.#game = game
    this.heard = heard
    this.#warn = warn
  }

  /** Returns false if the message does not match the game's definition. */
  receive(index: number, sent: unknown, byteLength = 0): boolean {
    const declared = this.#game.toClient[index]
    if (declared === undefined && index === ANSWER_INDEX) {
      if (this.count()) this.requests?.answered(sent)
      return true
    }
    const values = declared === undefined ? undefined : decodeMessage(declared, sent)
    if (declared === undefined || values === undefined) return false
    if (!this.count()) return true
    this.#tell(declared.name, values, byteLength)
    return true
  }

  #tell(name: string, values: Values, byteLength: number): void {
    const listeners = this.#listeners.get(name)
    if (listeners?.size && !this.#isReportDue) listeners.call(values)
    else this.#keep(name, values, byteLength)
  }

  /** Counts a message from the server. Returns false if the server repeats a message that this client has. */
  count(): boolean {
    const isNew = this.#again === 0
    if (isNew) this.heard++
    else this.#again--
    return isNew
  }

  #keep(name: string, values: Values, byteLength: number): void {
    const isFull = this.#unhandled.length >= MAX_UNHEARD || this.#unhandledBytes + byteLength > MAX_UNHEARD_BYTES
    if (isFull) {
      if (!this.#isFull) this.#warn(`"${name}" messages get lost: call room.onMessage('${name}', …) earlier.`)
      this.#isFull = true
      return
    }
    this.#unhandled.push({ name, values, byteLength })
    this.#unhandledBytes += byteLength
  }

  on(name: string, listener: (values: Values) => void): Unsubscribe {
    if (FULL_TEXTS) checkKind(this.#game, 'message to the client', name)
    checkDeclared('message to the client', name, this.#game.toClient)
    const unsubscribe = listenersOf(this.#listeners, name).add(listener)
    this.#isReportDue ||= this.#unhandled.length > 0
    queueMicrotask(() => this.#reportUnhandled())
    return unsubscribe
  }

  #reportUnhandled(): void {
    const messages = this.#unhandled
    this.#isReportDue = false
    this.#unhandled = []
    this.#unhandledBytes = 0
    for (const { name, values, byteLength } of messages) this.#tell(name, values, byteLength)
  }

  /** Encodes a message to the server. Throws BAD_ARGUMENT for a name that the game does not declare. */
  pack(name: string, values: Values): Uint8Array {
    const { toServer } = this.#game
    const declared = toServer.find((message) => message.name === name)
    if (declared === undefined) throw undeclared('message', name, toServer)
    return packControl({ t: 'msg', i: declared.index, v: encodeMessage(declared, values) })
  }

  /** Continues on a new link. `said` is how many messages the server had sent before those that it now repeats. */
  resume(said = this.heard): void {
    this.#again = Math.max(0, this.heard - said)
    this.heard = Math.max(this.heard, said)
  }
}

/** Throws BAD_ARGUMENT for a name that the game does not declare. `what` is the kind of name, for the error message. */
export function checkDeclared(what: string, name: string, declared: Declared): void {
  if (!declared.some((known) => known.name === name)) throw undeclared(what, name, declared)
}

/** Throws BAD_ARGUMENT if the client listens to an event as a message, or the reverse. */
export function checkKind(
  { events, toClient }: CompiledGame,
  what: 'event' | 'message to the client',
  name: string,
): void {
  const [isEvent, isMessage] = [events, toClient].map((declared: Declared) => declared.some((one) => one.name === name))
  if (isEvent === isMessage || isEvent === (what === 'event')) return
  throw usageError('BAD_ARGUMENT', `the ${what} "${name}"`, [
    `the game declares no ${what} "${name}".`,
    isEvent
      ? `It is an event: call room.onEvent('${name}', …).`
      : `It is a message: call room.onMessage('${name}', …).`,
  ])
}

export function undeclared(what: string, name: string, declared: Declared): NetError {
  return usageError(
    'BAD_ARGUMENT',
    `the ${what} "${name}"`,
    FULL_TEXTS && [
      `the game declares no ${what} "${name}".`,
      `It declares: ${declared.map((known) => known.name).join(', ')}.`,
    ],
  )
}
