/** Lets an attacker take part in the game: it joins, and sends input messages. */

import {
  ByteReader,
  ByteWriter,
  CONTROL,
  createFrameHead,
  createInputHead,
  decodeControl,
  decodeFrameHead,
  INPUT,
  InputCodec,
  type InputMessageHead,
  InputRing,
  SNAPSHOT,
} from '@tickmesh/shared/internal'
import { helloOf } from '../../../bench/src/harness/raw-player.ts'
import { attackedGame } from './attacked-game.ts'

const codec = new InputCodec(attackedGame)

export function helloBytes(more: object = {}): Uint8Array {
  return helloOf(attackedGame, more)
}

export class AttackPlayer {
  /**
   * The tick of the newest snapshot. Before the first snapshot, it is the tick from the server's welcome message, or
   * -1.
   */
  tick = -1
  private welcomed = false
  private readonly ring = new InputRing(attackedGame, 128)
  private readonly head: InputMessageHead = createInputHead(attackedGame)
  private readonly frameHead = createFrameHead()
  private readonly reader = new ByteReader()
  private readonly writer = new ByteWriter()

  read(bytes: Uint8Array): void {
    if (bytes[0] === SNAPSHOT) {
      const reader = this.reader.start(bytes, 1)
      if (decodeFrameHead(reader, this.frameHead, attackedGame.ticksPerSnapshot, Math.max(0, this.tick)))
        this.tick = this.frameHead.tick
    } else if (bytes[0] === CONTROL && !this.welcomed) {
      const decoded = decodeControl(Uint8Array.from(bytes.subarray(1)))
      if (!decoded.ok) return
      const { t, tick } = decoded.value as { t?: unknown; tick?: unknown }
      if (t !== 'welcome') return
      this.welcomed = true
      this.tick = Number(tick)
    }
  }

  /** Encodes a valid input message for `tick`. */
  input(tick: number, { ackTick = this.tick } = {}): Uint8Array {
    const { ring, head } = this
    const slot = ring.slotFor(tick)
    if (slot >= 0) ring.rows[ring.rowOffset(slot)] = tick % 100
    head.newestTick = slot >= 0 ? tick : ring.newestTick
    head.count = 1
    head.ackTick = ackTick
    const bytes = new Uint8Array(256)
    this.writer.start(bytes).u8(INPUT)
    codec.encode(this.writer, ring, head)
    return bytes.slice(0, this.writer.position)
  }
}
