/**
 * Sends all UDP packets of this member. News about members is queued. It fills up packets to other members, and goes to
 * a few random members at regular intervals.
 */
import type { ClusterAddress } from '../../core/shard-id.ts'
import { BroadcastQueue } from './broadcast-queue.ts'
import { type MemberTable, randomBelow } from './member-table.ts'
import { MAX_PACKET_BYTES, type Message } from './messages.ts'
import type { PacketCodec } from './packet-codec.ts'
import type { SwimHost, SwimOptions } from './swim-api.ts'
import { retransmitLimit } from './swim-scaling.ts'

/** Bytes that AES-GCM encryption would add to a packet. Packets leave room for them, even if there is no key. */
const ENCRYPTION_BYTES = 29
const MAX_BROADCASTS = 8_192
const MAX_USER_MESSAGES = 256

export class Outbox {
  packetsSent = 0
  bytesSent = 0
  readonly #options: SwimOptions
  readonly #table: MemberTable
  readonly #packets: PacketCodec
  readonly #host: Pick<SwimHost, 'sendPacket'>
  readonly #news = new BroadcastQueue(MAX_BROADCASTS)
  readonly #user = new BroadcastQueue(MAX_USER_MESSAGES)
  readonly #parts: Uint8Array[] = []
  /** News is sent only at this time plus a multiple of `gossipIntervalMs`. */
  #phaseMs: number | undefined
  #nextMs = Number.POSITIVE_INFINITY

  constructor(options: SwimOptions, table: MemberTable, packets: PacketCodec, host: Pick<SwimHost, 'sendPacket'>) {
    this.#options = options
    this.#table = table
    this.#packets = packets
    this.#host = host
  }

  get nextMs(): number {
    return this.#nextMs
  }

  /** Sends news to a few random members. */
  tick(nowMs: number): void {
    if (nowMs < this.#nextMs) return
    const { gossipNodes, gossipToTheDeadMs } = this.#options.times
    const chosen = this.#table.sample(
      gossipNodes,
      ({ isLive, state, stateMs }) => isLive || (state === 'dead' && nowMs - stateMs <= gossipToTheDeadMs),
    )
    for (const member of chosen) {
      this.#parts.length = 0
      this.#addNews()
      if (this.#parts.length > 0) this.#flush(member.address, member.speaks(5))
    }
    this.#nextMs = Number.POSITIVE_INFINITY
    if (this.#news.size + this.#user.size > 0) this.#plan(nowMs + 1)
  }

  /** Queues a message for all members. It replaces a queued one about the same `subject`. */
  broadcast(subject: string, message: Message, nowMs: number): void {
    this.#news.queue(subject, this.#packets.encode(message))
    this.#plan(nowMs)
  }

  /** Queues a message of Serf for all members. */
  broadcastUser(bytes: Uint8Array, nowMs: number): void {
    this.#user.queue('', this.#packets.encode({ kind: 'user', bytes }))
    this.#plan(nowMs)
  }

  /** Sends a message, with news if the receiver is a member. So a stranger cannot trigger long packets. */
  send(to: ClusterAddress, message: Message): void {
    this.#parts.length = 0
    this.#parts.push(this.#packets.encode(message))
    if (this.#table.isAddress(to)) this.#addNews()
    this.#flush(to, false)
  }

  sendAlone(to: ClusterAddress, messages: readonly Message[], crc: boolean): void {
    this.#parts.length = 0
    for (const message of messages) this.#parts.push(this.#packets.encode(message))
    this.#flush(to, crc)
  }

  /** Plans the next round of news, unless a round is already planned. */
  #plan(nowMs: number): void {
    if (this.#nextMs !== Number.POSITIVE_INFINITY) return
    const { gossipIntervalMs } = this.#options.times
    this.#phaseMs ??= nowMs + randomBelow(this.#options.random, gossipIntervalMs)
    const rounds = Math.max(0, Math.ceil((nowMs - this.#phaseMs) / gossipIntervalMs))
    this.#nextMs = this.#phaseMs + rounds * gossipIntervalMs
  }

  #addNews(): void {
    const { perMessageBytes, perPacketBytes } = this.#packets
    const limit = retransmitLimit(this.#options.times.retransmitMult, this.#table.byName.size)
    let space = MAX_PACKET_BYTES - ENCRYPTION_BYTES - perPacketBytes
    for (const part of this.#parts) space -= part.length + perMessageBytes
    space = this.#news.take(this.#parts, space, perMessageBytes, limit)
    this.#user.take(this.#parts, space, perMessageBytes, limit)
  }

  #flush(to: ClusterAddress, crc: boolean): void {
    const packet = this.#packets.pack(this.#parts, crc)
    this.packetsSent++
    this.bytesSent += packet.length
    this.#host.sendPacket(to, packet)
  }
}
