/**
 * Sends a large packet over one connection in fragments, and the packets after it, which must not overtake it. Only a part is
 * on its way at a time. So no message is too large for a link or a proxy, no buffer overflows, and the client hears from
 * the server all the time. "Packets in fragments" in PROTOCOL.md describes the messages.
 */
import {
  FRAGMENT_ACK,
  FRAGMENT_HEADER_BYTES,
  FRAGMENT_LAST,
  FragmentSendWindow,
  SNAPSHOT_FRAGMENT,
} from '@tickmesh/shared/internal'

/** Small enough that a slow connection does not seem silent while one fragment is on its way. */
const PIECE_BYTES = 16_384
/** The client confirms after this many bytes, and at the end of each packet. */
const CONFIRM_BYTES = 65_536
/** The most bytes that were sent, but not confirmed. */
const WINDOW_BYTES = 4 * CONFIRM_BYTES
/** Before a connection closes, this much is sent at once. It is less than a link may buffer. */
const LAST_WINDOW_BYTES = 3 * WINDOW_BYTES
/** At this pace the client confirms 100 times a second, which is well within its limit of messages. */
const BYTES_PER_MS = CONFIRM_BYTES / 10
/** Time in which nothing was sent may be made up for, up to this much. */
const SAVED_MS = 500
/** A packet behind fewer bytes than this is hardly delayed by them. */
const FEW_BYTES = 16_384
/** What may wait besides twice the largest packet. With more, new packets come faster than the link carries them. */
const SPARE_BYTES = 1_048_576

export interface FragmentedPacket {
  readonly tick: number
  /** The bytes of the packet, in order. Clients may share a part, so it is never changed. */
  readonly parts: readonly Uint8Array[]
  readonly isLarge: boolean
  readonly madeMs: number
}

interface Entry extends FragmentedPacket {
  /** How many bytes all packets up to this packet have together. */
  readonly end: number
  readonly wasNext: boolean
}

interface Outlet {
  send(lane: 'reliable', bytes: Uint8Array): void
}

export class FragmentSender {
  /** True while all packets go in fragments. Each builds on the packet before it then, because none can get lost. */
  isInUse = true
  /** The newest packet that went in fragments. The client confirms these by `took`, not by its inputs. */
  newestTick = -1
  /** The packets that the client has not confirmed, oldest first. */
  private readonly frames: Entry[] = []
  /** What is still to be sent. */
  private readonly unsent: Uint8Array[] = []
  /** For each confirmation that was asked for, how many bytes were sent up to it. */
  private readonly asked: number[] = []
  /** Bytes of packets since the connection began. */
  private added = 0
  private readonly window = new FragmentSendWindow(PIECE_BYTES, WINDOW_BYTES)
  private largest = 0
  /** The first tick after the client's last confirmation; -1: none has been seen yet. */
  private progressTick = -1
  private freeMs = Number.NEGATIVE_INFINITY
  private readonly piece = new Uint8Array(FRAGMENT_HEADER_BYTES + PIECE_BYTES)

  /** When the oldest packet was made that the client has not confirmed. Infinity if there is none. */
  get oldestMs(): number {
    return this.frames[0]?.madeMs ?? Number.POSITIVE_INFINITY
  }

  get isConfirmed(): boolean {
    return this.frames.length === 0
  }

  /** True if all is sent, and the client has all large packets. */
  get isThrough(): boolean {
    return this.window.sent === this.added && !this.frames.some(({ isLarge }) => isLarge)
  }

  /** True if so much waits that the client will never catch up. */
  get isHopeless(): boolean {
    return this.added - this.window.sent > 2 * this.largest + SPARE_BYTES
  }

  /** For how many ticks the client has confirmed nothing, although it had to. Call this with each snapshot. */
  stuckTicks(tick: number): number {
    if (this.isConfirmed || this.progressTick < 0) this.progressTick = tick
    return tick - this.progressTick
  }

  add(frame: FragmentedPacket): void {
    if (this.isConfirmed) this.progressTick = frame.tick
    const bytes = frame.parts.reduce((sum, { length }) => sum + length, 0)
    const wasNext = this.added - this.window.confirmed < FEW_BYTES
    this.isInUse = true
    this.newestTick = frame.tick
    this.added += bytes
    this.largest = Math.max(this.largest, bytes)
    this.frames.push({ ...frame, parts: [], end: this.added, wasNext })
    this.unsent.push(...frame.parts.filter(({ length }) => length > 0))
  }

  /** Sends the fragments that are due. `isLast`: the connection is about to close. */
  send(link: Outlet, nowMs: number, isLast = false): void {
    const windowBytes = isLast ? LAST_WINDOW_BYTES : WINDOW_BYTES
    this.freeMs = Math.max(this.freeMs, nowMs - SAVED_MS)
    for (const { end } of this.frames)
      while (this.window.isOpen(end, windowBytes) && (isLast || this.freeMs <= nowMs))
        link.send('reliable', this.nextFragment(end))
  }

  private nextFragment(packetEnd: number): Uint8Array {
    const { piece, unsent, asked, window } = this
    const at = window.take(packetEnd)
    const bytes = window.sent - at
    for (let filled = 0, part = unsent[0]; filled < bytes && part !== undefined; part = unsent[0]) {
      const taken = part.subarray(0, bytes - filled)
      piece.set(taken, FRAGMENT_HEADER_BYTES + filled)
      filled += taken.length
      if (taken.length === part.length) unsent.shift()
      else unsent[0] = part.subarray(taken.length)
    }
    this.freeMs += bytes / BYTES_PER_MS
    const isLast = window.sent === packetEnd
    const asks = isLast || window.sent - (asked.at(-1) ?? window.confirmed) >= CONFIRM_BYTES
    if (asks) asked.push(window.sent)
    piece[0] = SNAPSHOT_FRAGMENT
    piece[1] = (isLast ? FRAGMENT_LAST : 0) | (asks ? FRAGMENT_ACK : 0)
    return piece.subarray(0, FRAGMENT_HEADER_BYTES + bytes)
  }

  /**
   * Call this for each confirmation of the client. If it has all of a packet now, returns its tick and its round trip.
   * That is NaN if the packet was large or had to wait, because it says nothing about the network then.
   */
  confirm(nowMs: number): { readonly tick: number; readonly tripMs: number } | undefined {
    const bytes = this.asked.shift()
    if (bytes === undefined) return undefined
    this.window.confirm(bytes)
    this.progressTick = -1
    const [frame] = this.frames
    if (frame?.end !== bytes) return undefined
    this.frames.shift()
    return { tick: frame.tick, tripMs: frame.wasNext && !frame.isLarge ? nowMs - frame.madeMs : Number.NaN }
  }
}
