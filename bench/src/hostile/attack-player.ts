/** Lets an attacker take part in the game: it joins, and sends input messages that are valid or wrong in one way. */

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
import { helloOf } from '../load/player.ts'
import { attackedGame } from './attacked-game.ts'

export interface InputTricks {
  /** How many presses of each button the attacker makes up in every input. */
  readonly presses?: number
  readonly stamp?: readonly [older: number, newer: number, fraction: number]
  readonly needsFull?: boolean
  readonly suspects?: boolean
  readonly ackTick?: number
}

/** `nextTick` returns a tick that is at least this far ahead of the newest snapshot. */
const LEAD_TICKS = 3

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
  welcomed = false
  resume: string | undefined
  private lastTick = -1
  private readonly ring = new InputRing(attackedGame, 128)
  private readonly head: InputMessageHead = createInputHead(attackedGame)
  private readonly frameHead = createFrameHead()
  private readonly reader = new ByteReader()
  private readonly writer = new ByteWriter()
  private readonly counters: number[] = attackedGame.presses.map(() => 0)

  read(bytes: Uint8Array): void {
    if (bytes[0] === SNAPSHOT) {
      const reader = this.reader.start(bytes, 1)
      if (decodeFrameHead(reader, this.frameHead, attackedGame.ticksPerSnapshot, Math.max(0, this.tick)))
        this.tick = this.frameHead.tick
    } else if (bytes[0] === CONTROL && !this.welcomed) {
      const decoded = decodeControl(Uint8Array.from(bytes.subarray(1)))
      if (!decoded.ok) return
      const { t, resume, tick } = decoded.value as { t?: unknown; resume?: unknown; tick?: unknown }
      if (t !== 'welcome') return
      this.welcomed = true
      this.tick = Number(tick)
      if (typeof resume === 'string') this.resume = resume
    }
  }

  /** Returns the tick for which to send the next input. It never returns the same tick twice. */
  nextTick(): number {
    this.lastTick = Math.max(this.lastTick + 1, this.tick + LEAD_TICKS)
    return this.lastTick
  }

  /** Encodes an input message for `tick`. The message is valid unless `tricks` are given. */
  input(tick: number, tricks: InputTricks = {}): Uint8Array {
    const { ring, head, counters } = this
    const slot = ring.slotFor(tick)
    if (slot >= 0) {
      const row = ring.rowOffset(slot)
      ring.rows[row] = tick % 100
      for (let i = 0; i < counters.length; i++) {
        counters[i] = (counters[i] ?? 0) + (tricks.presses ?? 0)
        ring.rows[row + ring.levels + i] = counters[i] ?? 0
      }
      if (tricks.stamp !== undefined) ring.setStamp(slot, 0, ...tricks.stamp)
    }
    head.newestTick = slot >= 0 ? tick : ring.newestTick
    head.count = 1
    head.ackTick = tricks.ackTick ?? this.tick
    head.needsFull = tricks.needsFull ?? false
    head.suspectTypes.fill(tricks.suspects === true ? 3 : 0)
    const bytes = new Uint8Array(256)
    this.writer.start(bytes).u8(INPUT)
    codec.encode(this.writer, ring, head)
    return bytes.slice(0, this.writer.position)
  }
}
