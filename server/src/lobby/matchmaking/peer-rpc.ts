/**
 * Requests from shard to shard, used by matchmaking. Messages may be lost or arrive twice. So the sender repeats a
 * request until the answer arrives or the time is over. The receiver remembers its answers, and so carries out each
 * request only once. Each request names the sender's oldest open one, and the receiver forgets all earlier answers.
 */
import type { NetErrorCode } from '@tickmesh/shared'
import { isErrorCode } from '@tickmesh/shared/internal'
import { type Protocol, type ProtocolHost, SLACK_MS } from '../../core/protocol-interface.ts'
import type { ShardId } from '../../core/shard-id.ts'
import type { RpcMessage, RpcReply, RpcRequest } from './rpc-messages.ts'

export type Answer =
  | { readonly ok: true; readonly body: unknown }
  | {
      readonly ok: false
      readonly code: NetErrorCode
      readonly message: string
      /** Set if the request has created a room before it failed. */
      readonly hasMadeRoom?: boolean
      /** Set if the request was refused because of overload. */
      readonly retryAfterMs?: number
    }

/**
 * Carries out one kind of request. It must check `body` itself, and call `answer` exactly once, immediately or later.
 * `isAwaited` tells whether the caller still waits for the answer at a given time.
 */
export type RpcHandler = (
  body: unknown,
  from: ShardId,
  nowMs: number,
  answer: (answer: Answer) => void,
  isAwaited: (atMs: number) => boolean,
) => void

export interface PeerRpcOptions {
  readonly shardId: ShardId
  /** Returns 32 random bits. */
  readonly random: () => number
}

const REPEAT_MS = 500
const DEFAULT_TIMEOUT_MS = 5_000
/** How long an answer is remembered at most. Senders give up sooner, so no repeated request can arrive after this time. */
const REMEMBER_MS = 30_000
const FORGET_EVERY_MS = 1_000
/** The least time between two passes over all open requests. */
const PASS_MS = 20
/** Both limits are for one other shard. Beyond them, a request is refused with a time to retry. */
const MAX_OPEN = 20_000
const MAX_REMEMBERED = 100_000
const OVERLOAD_RETRY_MS = 2_000

interface Question {
  readonly id: number
  readonly method: string
  readonly body: unknown
  readonly untilMs: number
  readonly done: (answer: Answer) => void
  dueMs: number
}

/** The open requests to one shard, by id, oldest first. */
type OpenQuestions = Map<number, Question>

/** A shard that has sent requests to this shard. */
interface Caller {
  /** By id, in the order of arrival. `reply` is undefined until it has been made. */
  readonly received: Map<number, { reply: RpcReply | undefined; readonly forgetMs: number }>
  /** The caller waits for no request with a lower id. */
  oldest: number
}

export class PeerRpc implements Protocol<RpcMessage> {
  readonly shardId: ShardId
  readonly #host: ProtocolHost<RpcMessage>
  readonly #handlers = new Map<string, RpcHandler>()
  readonly #callees = new Map<ShardId, OpenQuestions>()
  readonly #callers = new Map<ShardId, Caller>()
  #openCount = 0
  /** No open request is due before this time, give or take `PASS_MS`. */
  #dueMs = Number.POSITIVE_INFINITY
  #forgetMs = 0
  #lastId: number
  #nowMs = 0

  constructor({ shardId, random }: PeerRpcOptions, host: ProtocolHost<RpcMessage>) {
    this.shardId = shardId
    this.#host = host
    this.#lastId = random() >>> 0
  }

  /** The latest time that was passed to this object. Handlers that answer later use it as the present time. */
  get nowMs(): number {
    return this.#nowMs
  }

  handle(method: string, handler: RpcHandler): void {
    this.#handlers.set(method, handler)
  }

  /**
   * Sends a request. `done` is called once: with the answer, or with NOT_READY if there is none. A request to this
   * shard itself needs no network.
   */
  ask(
    to: ShardId,
    method: string,
    body: unknown,
    nowMs: number,
    done: (answer: Answer) => void,
    timeoutMs = DEFAULT_TIMEOUT_MS,
  ): void {
    this.#note(nowMs)
    const untilMs = nowMs + timeoutMs
    if (to === this.shardId) return this.#handlerOf(method)(body, to, nowMs, done, (atMs) => atMs < untilMs)
    const open = this.#callees.getOrInsert(to, new Map())
    if (open.size >= MAX_OPEN)
      return done(busy(`the shard ${to} has too many requests from this shard.`, OVERLOAD_RETRY_MS))
    const question = { id: ++this.#lastId, method, body, untilMs, dueMs: untilMs, done }
    open.set(question.id, question)
    this.#openCount++
    this.#send(to, open, question, nowMs)
    this.#dueMs = Math.min(this.#dueMs, question.dueMs)
  }

  receive(from: ShardId, message: RpcMessage, nowMs: number): void {
    this.#note(nowMs)
    if (message.k === 'call') this.#called(from, message, nowMs)
    else this.#replied(from, message)
  }

  tick(nowMs: number): void {
    this.#note(nowMs)
    if (nowMs >= this.#dueMs) this.#repeat(nowMs)
    if (nowMs >= this.#forgetMs) this.#forget(nowMs)
  }

  get nextMs(): number {
    return this.#callers.size === 0 ? this.#dueMs : Math.min(this.#dueMs, this.#forgetMs + SLACK_MS)
  }

  /** Fails all open requests to a removed shard. The answers to its own requests are no longer awaited. */
  shardRemoved(shardId: ShardId): void {
    const caller = this.#callers.get(shardId)
    if (caller !== undefined) caller.oldest = Number.POSITIVE_INFINITY
    const open = this.#callees.get(shardId)
    if (open === undefined) return
    for (const question of open.values()) this.#finish(open, question, late(question.method))
    this.#callees.delete(shardId)
  }

  #note(nowMs: number): void {
    this.#nowMs = Math.max(this.#nowMs, nowMs)
  }

  #send(to: ShardId, open: OpenQuestions, question: Question, nowMs: number): void {
    const { id, method, body, untilMs } = question
    const [oldest = id] = open.keys()
    question.dueMs = Math.min(nowMs + REPEAT_MS, untilMs)
    this.#host.send(to, { k: 'call', id, method, body, oldest, waitMs: Math.ceil(untilMs - nowMs) }, 'stream')
  }

  #repeat(nowMs: number): void {
    // Callbacks may ask again, and so lower `#dueMs` during the pass.
    this.#dueMs = Number.POSITIVE_INFINITY
    for (const [to, open] of this.#callees)
      for (const question of open.values()) {
        if (nowMs >= question.untilMs) this.#finish(open, question, late(question.method))
        else {
          if (nowMs >= question.dueMs) this.#send(to, open, question, nowMs)
          this.#dueMs = Math.min(this.#dueMs, Math.max(question.dueMs, nowMs + PASS_MS))
        }
      }
  }

  #forget(nowMs: number): void {
    this.#forgetMs = nowMs + FORGET_EVERY_MS
    for (const [from, { received, oldest }] of this.#callers) {
      // The newest request stays for `REMEMBER_MS`, and with it `oldest`, which keeps out late copies of earlier ones.
      for (const [id, { forgetMs }] of received) {
        if (forgetMs > nowMs && (id >= oldest || received.size === 1)) break
        received.delete(id)
      }
      if (received.size === 0) this.#callers.delete(from)
    }
  }

  #finish(open: OpenQuestions, { id, done }: Question, answer: Answer): void {
    open.delete(id)
    if (--this.#openCount === 0) this.#dueMs = Number.POSITIVE_INFINITY
    done(answer)
  }

  #replied(from: ShardId, reply: RpcReply): void {
    const open = this.#callees.get(from)
    const question = open?.get(reply.id)
    if (open === undefined || question === undefined) return
    this.#finish(open, question, answerOf(reply))
  }

  #called(from: ShardId, call: RpcRequest, nowMs: number): void {
    const { id, method, body, oldest, waitMs } = call
    const caller = this.#callers.getOrInsert(from, { received: new Map(), oldest })
    caller.oldest = Math.max(caller.oldest, oldest)
    if (id < caller.oldest) return
    const known = caller.received.get(id)
    if (known !== undefined) return known.reply && this.#host.send(from, known.reply, 'stream')
    if (caller.received.size >= MAX_REMEMBERED) {
      const refusal = busy(`the shard ${this.shardId} has too many requests from this shard.`, OVERLOAD_RETRY_MS)
      return this.#host.send(from, replyOf(id, refusal), 'stream')
    }
    const request = { reply: undefined as RpcReply | undefined, forgetMs: nowMs + REMEMBER_MS }
    caller.received.set(id, request)
    const answer = (given: Answer): void => {
      request.reply = replyOf(id, given)
      this.#host.send(from, request.reply, 'stream')
    }
    this.#handlerOf(method)(body, from, nowMs, answer, (atMs) => atMs < nowMs + waitMs && id >= caller.oldest)
  }

  #handlerOf(method: string): RpcHandler {
    const unknown: RpcHandler = (_body, _from, _nowMs, answer) => {
      const message = `this shard does not know the request "${method}". Run the same version on all shards.`
      answer({ ok: false, code: 'BAD_ARGUMENT', message })
    }
    return this.#handlers.get(method) ?? unknown
  }
}

/** A refusal because of overload. */
export function busy(problem: string, waitMs: number): Answer {
  const message = `${problem} Try again in ${Math.ceil(waitMs / 1000)} s.`
  return { ok: false, code: 'NOT_READY', message, retryAfterMs: Math.ceil(waitMs) }
}

function replyOf(id: number, answer: Answer): RpcReply {
  if (answer.ok) return { k: 'reply', id, body: answer.body }
  const { ok: _ok, message: body, ...refusal } = answer
  return { k: 'reply', id, body, ...refusal }
}

function answerOf({ code, body, hasMadeRoom, retryAfterMs }: RpcReply): Answer {
  if (code === undefined) return { ok: true, body }
  return {
    ok: false,
    code: isErrorCode(code) ? code : 'INTERNAL',
    message: typeof body === 'string' ? body.slice(0, 500) : '',
    ...(hasMadeRoom === true && { hasMadeRoom }),
    ...(retryAfterMs !== undefined && { retryAfterMs }),
  }
}

function late(method: string): Answer {
  const message = `no shard has answered the request "${method}". Try again in a few seconds.`
  return { ok: false, code: 'NOT_READY', message }
}
