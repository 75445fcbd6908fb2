/**
 * Takes the socket of a client that sends one message for each tick out of the event loop, and reads it when the room
 * polls. The process then sleeps between ticks, instead of waking for each message.
 *
 * The kernel only tells when the last byte of a read has arrived. So a socket stays out while most polls find one short
 * frame, and the others two. Anything else returns it to the event loop, which times a late input, and deals with
 * floods, partial frames and the end of the connection as usual. Hot path.
 */
import { performance } from 'node:perf_hooks'
import type { Duplex } from 'node:stream'
import type { PolledArrival } from '@tickmesh/shared/internal'
import type { SharedReadBuffer } from './shared-read-buffer.ts'
import type { TimestampedRead } from './timestamped-read.ts'
import { shortFrameEnd, type WsFrameReader } from './ws-frame-reader.ts'

/** A poll with one frame earns a point, and one with more costs this many. So at most a quarter may be irregular. */
const IRREGULAR_POINTS = 3
/** With fewer points, a socket is in the event loop. */
const MIN_POINTS = 4
const MAX_POINTS = 10
/** After this many reads in a row without a timestamp, as in some sandboxes, a socket stays in the event loop. */
const MAX_UNSTAMPED = 3
/** A longer wait means that the process stood still. Its time limits excuse that, so the client must not seem silent. */
const MAX_WAIT_MS = 1_000

export class PolledSocket {
  readonly #socket: Duplex
  readonly #descriptor: number
  readonly #memory: SharedReadBuffer
  readonly #frames: WsFrameReader
  /** Set while the socket is out of the event loop. */
  #kernel: TimestampedRead | undefined
  /** What the event loop has read since the last poll: 0, 1 short frame, or 2 for anything else. */
  #received = 0
  #points = 0
  #unstamped = 0
  #isStamping = false
  #polledMs = Number.NEGATIVE_INFINITY

  constructor(socket: Duplex, descriptor: number, memory: SharedReadBuffer, frames: WsFrameReader) {
    this.#socket = socket
    this.#descriptor = descriptor
    this.#memory = memory
    this.#frames = frames
  }

  /** Takes what the event loop has read. */
  read(chunk: Buffer, length: number): void {
    this.#received = this.#received === 0 && shortFrameEnd(chunk, 0) === length ? 1 : 2
    this.#frames.read(chunk, length)
  }

  /** See `Link.poll`. */
  poll(arrival: PolledArrival, pollsAgain: boolean): void {
    // The descriptor of a destroyed socket may belong to another client by now. Node closes it in no other way.
    if (this.#socket.destroyed) return
    const kernel = this.#kernel
    if (kernel === undefined) {
      if (this.#received === 0) this.#points = 0
      const isSteady = this.#score(this.#received === 1)
      this.#received = 0
      if (isSteady && pollsAgain && this.#unstamped < MAX_UNSTAMPED) this.#leaveLoop()
      return
    }
    // If another socket's message has led to this call, a read would overwrite that message.
    const length = this.#memory.isInUse ? 0 : kernel.read(this.#descriptor, arrival)
    const { buffer } = kernel
    const firstEnd = length > 0 ? shortFrameEnd(buffer, 0) : -1
    const isOne = length > 0 && firstEnd === length
    const isTwo = firstEnd > 0 && firstEnd < length && shortFrameEnd(buffer, firstEnd) === length
    const isTimed = length > 0 && this.#checkWait(arrival) && (isOne || isTwo)
    // Late inputs come in bursts, and the event loop must time them all.
    if (!isTimed) this.#points = 0
    if (!this.#score(isOne && isTimed) || !pollsAgain) this.returnToLoop()
    if (isTwo) {
      arrival.isExact = false
      this.#frames.read(buffer, firstEnd)
      buffer.copyWithin(0, firstEnd, length)
    }
    arrival.isExact = isTimed
    if (length > 0) this.#frames.read(buffer, isTwo ? length - firstEnd : length)
  }

  /** See `Link.prefetch`. */
  prefetch(): number {
    return this.#socket.destroyed || this.#socket.writableLength > 0 || !this.#frames.isBetweenMessages ? 0 : 1
  }

  returnToLoop(): void {
    if (this.#kernel === undefined) return
    this.#kernel = undefined
    this.#socket.resume()
  }

  /** Returns whether the client sends regularly enough. */
  #score(isRegular: boolean): boolean {
    this.#points = isRegular ? Math.min(MAX_POINTS, this.#points + 1) : Math.max(0, this.#points - IRREGULAR_POINTS)
    return this.#points >= MIN_POINTS
  }

  /** Timestamps are of the wall clock. If that was set meanwhile, a wait can be negative, or reach before the last poll. */
  #checkWait(arrival: PolledArrival): boolean {
    const nowMs = performance.now()
    const isPossible = arrival.waitedMs >= 0 && arrival.waitedMs < Math.min(MAX_WAIT_MS, nowMs - this.#polledMs + 1)
    this.#polledMs = nowMs
    this.#unstamped = Number.isNaN(arrival.waitedMs) ? this.#unstamped + 1 : 0
    if (!isPossible) arrival.waitedMs = 0
    return isPossible
  }

  #leaveLoop(): void {
    const kernel = this.#memory.timestamped()
    this.#isStamping ||= kernel?.enable(this.#descriptor) === true
    if (!this.#isStamping) {
      this.#unstamped = MAX_UNSTAMPED
      return
    }
    this.#kernel = kernel
    this.#polledMs = performance.now()
    // A socket that reads into a buffer of ours stops reading at once.
    this.#socket.pause()
  }
}
