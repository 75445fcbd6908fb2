/**
 * Shares a few connections among all requests of a server. A connection carries one message for each round trip, so a
 * distant database gets few messages a second. Requests that have had to wait therefore travel together, in a batch.
 */
import type { Operation, Save, Take } from '../store/store-api.ts'
import { failure, type Outcome } from './thread-messages.ts'

export interface Queued {
  readonly name: Operation | 'sweep'
  readonly given: unknown
}

/** `isRefused`: the database has answered with an error, which may be that of only one request. */
export type Sent = readonly Outcome[] | (ReturnType<typeof failure> & { readonly isRefused: boolean })

/** Its methods never call `done` before they have returned. */
export interface QueueHost {
  nowMs(): number
  /** How many connections are ready, whether idle or in use. */
  connected(): number
  connect(done: (problem?: Outcome) => void): void
  /** Runs the requests in one round trip, each in its own transaction. */
  send(requests: readonly Queued[], done: (sent: Sent) => void): void
}

interface Waiting extends Queued {
  readonly untilMs: number
  /** What the request counts for in a batch. Infinite if it must travel alone. */
  readonly length: number
  /** The most requests in a batch that has this one. Each refusal halves it. */
  readonly maxRequests: number
  done(outcome: Outcome): void
}

interface Lane {
  /** The sender bounds how many requests can wait here. */
  readonly waiting: Waiting[]
  readonly maxConnections: number
  sending: number
}

export const DEFAULT_CONNECTIONS = 4
/** After this time, the server no longer waits for the answer. */
export const ANSWER_MS = 3_000
/** The operations that grow with the number of players. If a batch fails, they run again, which must be harmless. */
export const BATCHED: readonly Queued['name'][] = [
  'renew',
  'isAdopted',
  'logIn',
  'seeGuests',
  'hasWorld',
  'openRun',
  'take',
  'save',
  'endRun',
  'board',
  'ratings',
  'rate',
]
const BATCH_REQUESTS = 32
/** Characters of saved data. A batch must arrive within `ANSWER_MS`, also over a slow connection. */
const BATCH_LENGTH = 131_072
const ALONE = Number.POSITIVE_INFINITY
const MAX_REFUSED_SAVES = 1_024

export class ConnectionPoolQueue {
  readonly #host: QueueHost
  readonly #connections: number
  /** In the order in which they are served. */
  readonly #lanes: Readonly<Record<'locks' | 'joins' | 'saves', Lane>>
  /** Rooms repeat a save that the database has refused. It then travels alone, or it would spoil each batch. */
  readonly #refusedSaves = new Set<string>()
  #connecting = 0

  /** Needs at least two connections, because neither joins nor saves may use all. */
  constructor(host: QueueHost, connections: number) {
    this.#host = host
    this.#connections = connections
    const lane = (maxConnections: number): Lane => ({ waiting: [], maxConnections, sending: 0 })
    this.#lanes = { locks: lane(connections), joins: lane(connections - 1), saves: lane(connections - 1) }
  }

  add({ name, given }: Queued, done: (outcome: Outcome) => void): void {
    const untilMs = this.#host.nowMs() + ANSWER_MS
    const length = this.#lengthOf({ name, given })
    this.#laneOf(name).waiting.push({ name, given, done, untilMs, length, maxRequests: BATCH_REQUESTS })
    this.#dispatch()
  }

  /** Drops the waiting requests without an answer. */
  clear(): void {
    for (const { waiting } of Object.values(this.#lanes)) waiting.length = 0
  }

  #laneOf(name: Queued['name']): Lane {
    // If a renewal is late, other servers delete this server's runs. A late handover has the same effect.
    if (name === 'renew' || name.endsWith('Handover')) return this.#lanes.locks
    if (name === 'absentGuests' || name === 'deleteGuests' || /effect/i.test(name)) return this.#lanes.saves
    return ['save', 'addPiece', 'endRun', 'sweep'].includes(name) ? this.#lanes.saves : this.#lanes.joins
  }

  #lengthOf({ name, given }: Queued): number {
    // A row without an account is a world, so the answer can be large.
    if (!BATCHED.includes(name) || (name === 'take' && (given as Take).account === undefined)) return ALONE
    if (name !== 'save') return 0
    const { id, rows, effects = [] } = given as Save
    if (this.#refusedSaves.has(id)) return ALONE
    return [...rows.map(({ content }) => content), ...effects].reduce((sum, one) => sum + (one?.data?.length ?? 0), 0)
  }

  #dispatch(): void {
    const lanes = Object.values(this.#lanes)
    for (const lane of lanes) this.#dropLate(lane)
    for (;;) {
      const sending = lanes.reduce((sum, lane) => sum + lane.sending, 0)
      const ready = lanes.filter((lane) => lane.waiting.length > 0 && lane.sending < lane.maxConnections)
      const [first] = ready
      if (first === undefined || sending >= this.#connections) return
      if (sending < this.#host.connected()) this.#send(first)
      else if (sending + this.#connecting >= this.#connections) return
      else if (this.#connecting >= ready.reduce((sum, { waiting }) => sum + waiting.length, 0)) return
      else this.#connect()
    }
  }

  #dropLate({ waiting }: Lane): void {
    const nowMs = this.#host.nowMs()
    while (nowMs > (waiting[0]?.untilMs ?? nowMs))
      waiting.shift()?.done(failure(`all ${this.#connections} connections were busy for ${ANSWER_MS} ms`))
  }

  /** Connecting takes about six round trips. No request waits for this connection: each takes the first that is free. */
  #connect(): void {
    this.#connecting++
    this.#host.connect((problem) => {
      this.#connecting--
      // Each failure costs a request, so the attempts end, and the server learns the cause.
      const lane = Object.values(this.#lanes).find(({ waiting }) => waiting.length > 0)
      if (problem !== undefined) lane?.waiting.shift()?.done(problem)
      this.#dispatch()
    })
  }

  #send(lane: Lane): void {
    const batch = lane.waiting.splice(0, batchSize(lane.waiting))
    lane.sending++
    this.#host.send(batch, (sent) => {
      lane.sending--
      if (!('isRefused' in sent)) for (const [at, outcome] of sent.entries()) batch[at]?.done(outcome)
      else if (sent.isRefused && batch.length > 1) lane.waiting.unshift(...inHalves(batch))
      else for (const request of batch) this.#fail(request, sent)
      this.#dispatch()
    })
  }

  #fail({ name, given, done }: Waiting, { problem, isRefused }: Exclude<Sent, readonly Outcome[]>): void {
    if (this.#refusedSaves.size >= MAX_REFUSED_SAVES) this.#refusedSaves.clear()
    if (isRefused && name === 'save') this.#refusedSaves.add((given as Save).id)
    done({ ok: false, problem })
  }
}

/** Halving finds the refused request in a few round trips. One at a time, the requests behind it would be late. */
function inHalves(batch: readonly Waiting[]): Waiting[] {
  return batch.map((request) => ({ ...request, maxRequests: Math.ceil(batch.length / 2) }))
}

/** How many of the first requests fit into one batch. */
function batchSize(waiting: readonly Waiting[]): number {
  let [count, length, max] = [0, 0, BATCH_REQUESTS]
  for (const request of waiting) {
    length += request.length
    max = Math.min(max, request.maxRequests)
    if (length > BATCH_LENGTH || count >= max) break
    count++
  }
  return Math.max(1, count)
}
