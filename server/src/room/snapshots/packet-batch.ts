/**
 * Collects the packets of one tick and sends them together. This class is used if each client sees a different part of
 * the world. Encoding then takes so long that the network card could go to sleep between two packets, and waking it
 * costs more than sending a packet.
 */
import type { Lane } from '@tickmesh/shared/internal'
import { BODY_AT, type PacketBuffer } from '../connection/packet-buffer.ts'
import type { ServerPlayer } from '../players/player.ts'

const BATCH_BYTES = 131_072

export class PacketBatch {
  /** It grows as needed, up to `BATCH_BYTES`. */
  private bytes = new Uint8Array(0)
  private readonly memory: PacketBuffer
  private readonly players: (ServerPlayer | undefined)[]
  private readonly lanes: Lane[]
  private readonly starts: Int32Array
  private readonly lengths: Int32Array
  /** For each packet: the length of its head, in bytes. */
  private readonly headBytes: Int32Array
  private count = 0
  private used = 0

  constructor(memory: PacketBuffer, maxPackets: number) {
    this.memory = memory
    this.players = Array.from({ length: maxPackets }, () => undefined)
    this.lanes = Array.from({ length: maxPackets }, () => 'datagram')
    this.starts = new Int32Array(maxPackets)
    this.lengths = new Int32Array(maxPackets)
    this.headBytes = new Int32Array(maxPackets)
  }

  /** Copies a packet from the packet memory, from offset `from` to offset `to`. Returns false if the batch is full. */
  take(player: ServerPlayer, lane: Lane, from: number, to: number): boolean {
    const { count, used, memory } = this
    const length = to - from
    if (count === this.players.length || used + length > BATCH_BYTES) return false
    if (used + length > this.bytes.length) {
      const larger = new Uint8Array(Math.min(BATCH_BYTES, 2 * (used + length)))
      larger.set(this.bytes)
      this.bytes = larger
    }
    for (let i = 0; i < length; i++) this.bytes[used + i] = memory.bytes[from + i] ?? 0
    this.players[count] = player
    this.lanes[count] = lane
    this.starts[count] = used
    this.lengths[count] = length
    this.headBytes[count] = BODY_AT - from
    this.count = count + 1
    this.used = used + length
    return true
  }

  /** Copies each packet back into `memory` to send it, because `memory.view` can usually reuse a `Uint8Array`. */
  flush(): void {
    const { bytes, memory } = this
    for (let n = 0; n < this.count; n++) {
      const start = this.starts[n] ?? 0
      const length = this.lengths[n] ?? 0
      const from = BODY_AT - (this.headBytes[n] ?? 0)
      for (let i = 0; i < length; i++) memory.bytes[from + i] = bytes[start + i] ?? 0
      this.players[n]?.connection.link.send(this.lanes[n] ?? 'datagram', memory.view(from, from + length))
      this.players[n] = undefined
    }
    this.count = 0
    this.used = 0
  }
}
