/** Limits what all connections of one address may do together. */
import { NetError } from '@tickmesh/shared'
import { CodeGuesses } from './code-guesses.ts'
import type { Limits } from './limits.ts'
import { MessageBacklogLimit } from './message-backlog-limit.ts'
import { MessageTokenBuckets, TokenBucket } from './token-bucket.ts'

/** How many rooms the clients of one IP address may create in one burst, as a share of `connectionsPerAddress`. */
const ROOM_BURST_SHARE = 0.25
/** Every address may open at least this many connections in one burst, as when all tabs reload, and try as many codes. */
const MIN_BURST = 16
/** An address may send the HTTP requests of this many seconds in one burst, because a page loads many files. */
const REQUEST_BURST_S = 4
/** In one burst, an address may send at least `connectionsPerAddress` times this number of HTTP requests. */
const REQUESTS_PER_CONNECTION = 3
/** A player who returns uses up none of `handshakesPerSecond`, but at most once in this many ms. */
const FREE_RETURN_MS = 10_000

export class PerIpLimits {
  connections = 0
  /** Connections on which the client's hello is not accepted yet. */
  pending = 0
  /** Number of seats that are kept for players of this address who lost their connection. */
  away = 0
  readonly handshakes: TokenBucket
  readonly requests: TokenBucket
  /** The game's messages from this address that wait to be applied. */
  readonly waiting: MessageBacklogLimit
  /** How fast the game's messages from this address are applied. */
  readonly pace: MessageTokenBuckets
  readonly codes: CodeGuesses
  private readonly limits: Limits
  private readonly sent: MessageTokenBuckets
  private readonly roomBurst: number
  private readonly rooms: TokenBucket

  /** `allWaiting` counts the waiting messages of all addresses. */
  constructor(limits: Limits, nowMs: number, allWaiting?: MessageBacklogLimit) {
    this.limits = limits
    const { connectionsPerAddress: max, roomsPerMinute } = limits
    this.handshakes = new TokenBucket(limits.handshakesPerSecond, Math.max(MIN_BURST, max), nowMs)
    this.requests = requestBucket(limits, nowMs)
    this.codes = new CodeGuesses(limits.wrongCodesPerMinute, Math.max(MIN_BURST, max), nowMs)
    // All connections of an address together may always send at least as much as one connection.
    const times = Math.max(1, max * limits.addressShare)
    this.sent = new MessageTokenBuckets(limits, times, nowMs)
    this.pace = new MessageTokenBuckets(limits, times, nowMs)
    this.waiting = new MessageBacklogLimit(
      limits.maxWaitingMessages * times,
      limits.maxWaitingBytes * times,
      allWaiting,
    )
    this.roomBurst = Math.max(1, Math.floor(max * ROOM_BURST_SHARE))
    this.rooms = new TokenBucket(roomsPerMinute / 60, this.roomBurst, nowMs)
  }

  /** Counts a new room. Throws TOO_FAST if the address creates too many. */
  takeRoom(nowMs: number): void {
    if (this.rooms.take(1, nowMs)) return
    const { roomBurst } = this
    const { roomsPerMinute } = this.limits
    const waitS = Math.ceil(this.rooms.waitMs(1, nowMs) / 1000)
    const remedy = roomsPerMinute > 0 ? `Try again in ${waitS} s, or join an existing room.` : 'Join an existing room.'
    throw new NetError(
      'TOO_FAST',
      `your address may create ${roomBurst} ${roomBurst === 1 ? 'room' : 'rooms'} at once, and then ${roomsPerMinute} per minute.`,
      `${remedy} To allow more, raise limits.connectionsPerAddress and limits.roomsPerMinute of the server.`,
    )
  }

  /** Takes back what `takeRoom` has counted, because no room was created. */
  returnRoom(): void {
    this.rooms.spend(-1)
  }

  /** Whether a new player may take a seat. Kept seats count, too: otherwise one address could fill rooms by leaving. */
  get maySit(): boolean {
    return this.connections + this.away <= this.limits.connectionsPerAddress
  }

  /** Counts one message. Returns false if the address sends too much. Hot path. */
  take(byteLength: number, nowMs: number): boolean {
    return this.sent.take(byteLength, nowMs)
  }

  /** Whether nothing is counted here any more, so that the address can be forgotten. */
  isUnused(nowMs: number): boolean {
    if (this.connections > 0 || this.pending > 0 || this.away > 0 || !this.waiting.isEmpty) return false
    const { handshakes, requests, sent, pace, rooms } = this
    const hasPlayed = !sent.isFull(nowMs) || !pace.isFull(nowMs) || !rooms.isFull(nowMs)
    return !hasPlayed && handshakes.isFull(nowMs) && requests.isFull(nowMs) && this.codes.isUnused(nowMs)
  }
}

/** Limits the HTTP requests of one address. */
export function requestBucket(limits: Limits, nowMs: number): TokenBucket {
  const { httpRequestsPerSecond: rate, connectionsPerAddress } = limits
  const burst = Math.max(rate * REQUEST_BURST_S, connectionsPerAddress * REQUESTS_PER_CONNECTION)
  return new TokenBucket(rate, burst, nowMs)
}

/** Counts a disconnected player towards the connection limit of its IP address, for as long as its seat is kept. */
export class DisconnectedPlayerIpSlot {
  private budget: PerIpLimits | undefined
  private isAway = false
  private freeFromMs = Number.NEGATIVE_INFINITY

  constructor(budget: PerIpLimits | undefined) {
    this.budget = budget
  }

  away(isAway: boolean): void {
    if (isAway === this.isAway) return
    this.isAway = isAway
    if (this.budget !== undefined) this.budget.away += isAway ? 1 : -1
  }

  /**
   * Call this when the player has come back, perhaps from another address, whose limits it counts towards from now on.
   * Its connection uses up none of `handshakesPerSecond`, because a whole school may come back at once.
   */
  returned(budget: PerIpLimits | undefined, nowMs: number): void {
    if (nowMs >= this.freeFromMs) {
      budget?.handshakes.spend(-1)
      this.freeFromMs = nowMs + FREE_RETURN_MS
    }
    const { isAway } = this
    this.away(false)
    this.budget = budget
    this.away(isAway)
  }
}
