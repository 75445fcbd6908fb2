/**
 * Observes both ends of a client's link, and records when the client sent the input of each tick and when the server
 * received it.
 */
import {
  ByteReader,
  type CompiledGame,
  createInputHead,
  holdTicks,
  INPUT,
  InputCodec,
  InputRing,
} from '@tickmesh/shared/internal'

const RING = 256

export class InputTrace {
  /** When the client sent its input for each tick. The index is the tick. Undefined if it sent none. */
  readonly madeMs: number[] = []
  /** An input that was left out arrives with the earlier one that holds. */
  readonly arrivedMs: number[] = []
  /** The tick of the newest input that has arrived. */
  private newestTick = -1
  /** That input holds until just before this tick. If the client skips later ticks, their inputs are missing. */
  private holdEndTick = -1
  private readonly sent: InputPacketReader
  private readonly received: InputPacketReader

  constructor(game: CompiledGame) {
    this.sent = new InputPacketReader(game)
    this.received = new InputPacketReader(game)
  }

  onSend(bytes: Uint8Array, nowMs: number, nearTick: number): void {
    this.sent.each(bytes, nearTick, (tick) => {
      this.madeMs[tick] ??= nowMs
    })
  }

  onArrive(bytes: Uint8Array, nowMs: number, nearTick: number): void {
    this.received.each(bytes, nearTick, (tick) => {
      for (let leftOut = this.newestTick + 1; leftOut < Math.min(tick, this.holdEndTick); leftOut++)
        this.arrivedMs[leftOut] ??= this.arrivedMs[this.newestTick] ?? nowMs
      this.arrivedMs[tick] ??= nowMs
      this.newestTick = tick
      this.holdEndTick = tick + this.received.heldTicks(tick)
    })
  }
}

/**
 * Decodes input messages. A message may repeat recent inputs, in case an earlier message was lost. This class finds the
 * inputs that are new.
 */
class InputPacketReader {
  private readonly game: CompiledGame
  private readonly codec: InputCodec
  private readonly ring: InputRing
  private readonly head
  private readonly reader = new ByteReader()

  constructor(game: CompiledGame) {
    this.game = game
    this.codec = new InputCodec(game)
    this.ring = new InputRing(game, RING)
    this.head = createInputHead(game)
  }

  /** For how many ticks an input of the last message counts. */
  heldTicks(tick: number): number {
    return this.head.holds ? holdTicks(this.game, this.ring, this.ring.find(tick)) : 1
  }

  each(bytes: Uint8Array, nearTick: number, visit: (tick: number) => void): void {
    if (bytes[0] !== INPUT) return
    const { head } = this
    if (this.codec.decode(this.reader.start(bytes, 1), head, this.ring, nearTick) !== 'ok') return
    for (let age = head.count - 1; age >= 0; age--) if (((head.newMask >>> age) & 1) === 1) visit(head.newestTick - age)
  }
}
