/** A client's requests, from when it sends them until it has both the answer and a snapshot that shows the effects. */
import { NetError } from '../errors/error.ts'
import type { RequestOptions, Requests, ResponseReader, RpcHost, RpcRoom } from '../game/rpc-types.ts'
import { isCount } from '../wire/messages/message-checks.ts'
import {
  ANSWERED,
  FAILED,
  MAX_REQUEST_NUMBER,
  MAX_WAITING_REQUESTS,
  REFUSED,
  REQUEST_NUMBER,
  TOO_MANY,
} from './rpc-format.ts'

type Values = Readonly<Record<string, unknown>>

interface Waiting {
  readonly name: string
  readonly answer: ResponseReader
  /** The request's place among all messages of the player, from 1. */
  readonly place: number
  /** What the server has said. `result` is the answer, or a NetError. */
  reply?: { readonly tick: number; readonly result: unknown }
  settle(result: unknown): void
}

const DEFAULT_TIMEOUT_MS = 10_000
const MAX_TIMEOUT_MS = 3_600_000

export class PendingRequests implements Requests {
  readonly #room: RpcRoom
  readonly #host: RpcHost
  readonly #waiting = new Map<unknown, Waiting>()
  #lastNumber: number

  constructor(room: RpcRoom, host: RpcHost) {
    this.#room = room
    this.#host = host
    // A reloaded page may still get answers to the requests of the page before it. They must not match its own.
    this.#lastNumber = Math.floor(host.random() * MAX_REQUEST_NUMBER)
  }

  ask(answer: ResponseReader, name: string, values: Values, options?: RequestOptions): Promise<unknown> {
    const timeoutMs = options?.timeoutMs ?? DEFAULT_TIMEOUT_MS
    if (typeof timeoutMs !== 'number' || !(timeoutMs >= 1 && timeoutMs <= MAX_TIMEOUT_MS))
      throw new NetError('BAD_ARGUMENT', `timeoutMs is ${timeoutMs}.`, `Give a number from 1 to ${MAX_TIMEOUT_MS}.`)
    if (this.#waiting.size >= MAX_WAITING_REQUESTS) throw tooMany(name)
    const number = (this.#lastNumber % MAX_REQUEST_NUMBER) + 1
    this.#lastNumber = number
    this.#room.send(name, { ...values, [REQUEST_NUMBER]: number })
    const place = this.#room.protocol.outbox.kept.count
    return new Promise((resolve, reject) => {
      const settle = (result: unknown): void => {
        this.#waiting.delete(number)
        cancelTimer()
        unsubscribe()
        if (result instanceof NetError) reject(result)
        else resolve(result)
      }
      const waiting: Waiting = { name, answer, place, settle }
      const cancelTimer = this.#host.at(this.#host.now() + timeoutMs, () => {
        // The snapshots since the answer may all have been guesses. The request has not failed then.
        const { reply } = waiting
        settle(reply && reply.tick <= this.#room.client.snapshots.newestTick ? reply.result : timedOut(name, timeoutMs))
      })
      // No snapshot comes after the end, so an answer need not wait for one any longer.
      const unsubscribe = this.#room.onClose(({ code, message }) =>
        settle(waiting.reply?.result ?? new NetError(code, message)),
      )
      this.#waiting.set(number, waiting)
    })
  }

  answered(sent: unknown): void {
    const [number, tick, outcome, content]: readonly unknown[] = Array.isArray(sent) ? sent : []
    const waiting = this.#waiting.get(number)
    // The request has timed out, or was made by the page before a reload.
    if (waiting === undefined) return
    const result = resultOf(waiting, outcome, content)
    if (result === undefined || !isCount(tick))
      return waiting.settle(
        new NetError('MALFORMED', `the answer to "${waiting.name}" does not fit this game.`, 'Reload the page.'),
      )
    waiting.reply = { tick, result }
    this.settleShown()
  }

  inherited(count: number): void {
    for (const { name, place, reply, settle } of this.#waiting.values())
      if (place <= count && reply === undefined) settle(cutOff(name))
  }

  settleShown(): void {
    if (this.#waiting.size === 0) return
    const { confirmedTick } = this.#room.client.snapshots
    for (const { reply, settle } of this.#waiting.values())
      if (reply !== undefined && reply.tick <= confirmedTick) settle(reply.result)
  }
}

/** Returns the answer or an error. Undefined if the server's message is malformed. */
function resultOf({ name, answer }: Waiting, outcome: unknown, content: unknown): unknown {
  if (outcome === ANSWERED) return answer.decode(content)
  if (outcome === REFUSED && typeof content === 'string') return new NetError('REQUEST_REFUSED', content)
  if (outcome === FAILED)
    return new NetError('INTERNAL', `The game's server code failed on the request "${name}".`, 'Its log says why.')
  return outcome === TOO_MANY ? tooMany(name) : undefined
}

function tooMany(name: string): NetError {
  const problem = `${MAX_WAITING_REQUESTS} requests wait for their answers, so "${name}" was dropped.`
  return new NetError('TOO_FAST', problem, 'Wait for answers before you ask more.')
}

function cutOff(name: string): NetError {
  const problem = `the room moved or restarted while the game worked on the request "${name}".`
  return new NetError('MOVED', problem, 'It may have taken effect in part, so look before you repeat it.')
}

function timedOut(name: string, timeoutMs: number): NetError {
  const problem = `the request "${name}" got no answer within ${timeoutMs} ms.`
  return new NetError('TIMED_OUT', problem, 'It may still take effect, so look before you repeat it.')
}
