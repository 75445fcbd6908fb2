/**
 * The reports (claims) with which coordinators learn about their rooms. After each change of membership, every member
 * reports to every coordinator which rooms it runs, of which it has copies, and which have ended. Long reports are sent
 * in several parts (chunks), which are repeated until they are acknowledged. A coordinator that has the reports of all
 * members knows all its rooms.
 */

import type { ShardId } from '../../core/shard-id.ts'
import { firstDue } from '../core/retry.ts'
import { MAX_RETRY_MS, type OwnershipContext, RETRY_MS } from './context.ts'
import { CHUNK_ROOMS, type RoomMessageBody } from './messages.ts'

/** How many parts of a report may be on their way to one coordinator, without an acknowledgement. */
const WINDOW = 8

/** Keys on the wire: `rooms` run on the sender, `held` are its copies, `gone` are ownerless, and `over` have ended. */
export type ClaimChunk = Pick<
  Extract<RoomMessageBody, { readonly t: 'claims' }>,
  'rooms' | 'held' | 'gone' | 'over' | 'history' | 'awaited' | 'reservedMs'
>

/** What each part of a report repeats. Only a shard with a history has it. */
type Heading = Pick<ClaimChunk, 'awaited' | 'reservedMs'>
type Lists = Omit<ClaimChunk, keyof Heading>

/** A report to which rooms can be added. */
type GrowingClaims = Heading & { readonly [List in keyof Lists]: NonNullable<Lists[List]>[number][] }

export function noClaims(heading?: Heading): GrowingClaims {
  return { rooms: [], held: [], gone: [], over: [], ...(heading && { ...heading, history: [] }) }
}

interface Report {
  readonly chunks: readonly ClaimChunk[]
  /** Indexes of the parts that were sent, and are not acknowledged yet. */
  readonly unacked: Set<number>
  /** Index of the next part that was not sent yet. */
  next: number
  dueMs: number
  retryMs: number
}

/**
 * Sends a report to every coordinator, even if the report is empty: coordinators wait until they have heard from all
 * members.
 */
export class OutgoingClaims {
  readonly #reports: Map<ShardId, Report>
  readonly #sendMessage: OwnershipContext['send']

  constructor(send: OwnershipContext['send'], claims: ReadonlyMap<ShardId, ClaimChunk>) {
    this.#sendMessage = send
    this.#reports = new Map(
      [...claims].map(([coordinator, claim]) => [
        coordinator,
        { chunks: chunksOf(claim), unacked: new Set(), next: 0, dueMs: Number.POSITIVE_INFINITY, retryMs: RETRY_MS },
      ]),
    )
  }

  start(nowMs: number): void {
    for (const [coordinator, report] of this.#reports) this.#sendMore(coordinator, report, nowMs)
  }

  /** Returns the content of the part that was acknowledged. Undefined if it was acknowledged before. */
  acknowledged(coordinator: ShardId, chunk: number, nowMs: number): ClaimChunk | undefined {
    const report = this.#reports.get(coordinator)
    if (report === undefined || !report.unacked.delete(chunk)) return undefined
    report.retryMs = RETRY_MS
    this.#sendMore(coordinator, report, nowMs)
    if (report.unacked.size === 0) this.#reports.delete(coordinator)
    return report.chunks[chunk]
  }

  tick(nowMs: number): void {
    for (const [coordinator, report] of this.#reports) {
      if (nowMs < report.dueMs) continue
      report.retryMs = Math.min(report.retryMs * 2, MAX_RETRY_MS)
      report.dueMs = nowMs + report.retryMs
      for (const chunk of report.unacked) this.#send(coordinator, report, chunk, nowMs)
    }
  }

  get nextMs(): number {
    return firstDue(this.#reports)
  }

  #sendMore(coordinator: ShardId, report: Report, nowMs: number): void {
    while (report.unacked.size < WINDOW && report.next < report.chunks.length) {
      const chunk = report.next++
      report.unacked.add(chunk)
      report.dueMs = nowMs + report.retryMs
      this.#send(coordinator, report, chunk, nowMs)
    }
  }

  #send(coordinator: ShardId, { chunks }: Report, chunk: number, nowMs: number): void {
    const content = chunks[chunk]
    if (content !== undefined)
      this.#sendMessage(coordinator, { t: 'claims', chunk, chunks: chunks.length, ...content }, nowMs)
  }
}

/** Splits a report into parts. An empty report is one empty part. */
function chunksOf(claims: ClaimChunk): ClaimChunk[] {
  const { rooms, held: copies, gone, over, history = [] } = claims
  if (rooms.length + copies.length + gone.length + over.length + history.length <= CHUNK_ROOMS) return [claims]
  const none = { ...claims, ...noClaims(claims.history && {}) }
  return [
    ...parts(rooms).map((part) => ({ ...none, rooms: part })),
    ...parts(copies).map((part) => ({ ...none, held: part })),
    ...parts(gone).map((part) => ({ ...none, gone: part })),
    ...parts(over).map((part) => ({ ...none, over: part })),
    ...parts(history).map((part) => ({ ...none, history: part })),
  ]
}

function parts<Claim>(claims: readonly Claim[]): (readonly Claim[])[] {
  const found: (readonly Claim[])[] = []
  for (let i = 0; i < claims.length; i += CHUNK_ROOMS) found.push(claims.slice(i, i + CHUNK_ROOMS))
  return found
}

export class IncomingClaims {
  /** The members whose reports are not complete yet, with the indexes of the parts that have arrived. */
  readonly #waiting = new Map<ShardId, Set<number>>()
  /** For each member: rooms that have ended on it since it sent its report. Late parts may still list them. */
  readonly #ended = new Map<ShardId, Set<string>>()

  constructor(members: Iterable<ShardId>) {
    for (const shardId of members) this.#waiting.set(shardId, new Set())
  }

  get isComplete(): boolean {
    return this.#waiting.size === 0
  }

  get waitingFor(): IterableIterator<ShardId> {
    return this.#waiting.keys()
  }

  received(from: ShardId, chunk: number, chunks: number): boolean {
    const arrived = this.#waiting.get(from)
    if (arrived === undefined || arrived.has(chunk)) return false
    arrived.add(chunk)
    if (arrived.size === chunks) this.#waiting.delete(from)
    return true
  }

  ended(from: ShardId, id: string): void {
    if (!this.#waiting.has(from)) return
    this.#ended.getOrInsert(from, new Set()).add(id)
  }

  hasEnded(from: ShardId, id: string): boolean {
    return this.#ended.get(from)?.has(id) === true
  }
}
