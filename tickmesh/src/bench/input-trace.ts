/**
 * Observes both ends of a client's link, and records when the client sent the input of each tick and when the server
 * received it.
 */
import { ByteReader, type CompiledGame, createInputHead, INPUT, InputCodec, InputRing } from '@tickmesh/shared/internal'

const RING = 256

export class InputTrace {
  /** When the client sent its input for each tick. The index is the tick. Undefined if it sent none. */
  readonly madeMs: number[] = []
  /** An input that was left out arrives with the earlier one that holds. */
  readonly arrivedMs: number[] = []
  /** The tick of the newest input that has arrived, if it holds. */
  private heldTick = Number.POSITIVE_INFINITY
  private readonly sent: Reading
  private readonly received: Reading

  constructor(game: CompiledGame) {
    this.sent = new Reading(game)
    this.received = new Reading(game)
  }

  onSend(bytes: Uint8Array, nowMs: number, nearTick: number): void {
    this.sent.each(bytes, nearTick, (tick) => {
      this.madeMs[tick] ??= nowMs
    })
  }

  onArrive(bytes: Uint8Array, nowMs: number, nearTick: number): void {
    this.received.each(bytes, nearTick, (tick) => {
      for (let leftOut = this.heldTick + 1; leftOut < tick; leftOut++)
        this.arrivedMs[leftOut] ??= this.arrivedMs[this.heldTick] ?? nowMs
      this.arrivedMs[tick] ??= nowMs
      this.heldTick = this.received.head.holds ? tick : Number.POSITIVE_INFINITY
    })
  }
}

/**
 * Decodes input messages. A message may repeat recent inputs, in case an earlier message was lost. This class finds the
 * inputs that are new.
 */
class Reading {
  private readonly codec: InputCodec
  private readonly ring: InputRing
  readonly head
  private readonly reader = new ByteReader()

  constructor(game: CompiledGame) {
    this.codec = new InputCodec(game)
    this.ring = new InputRing(game, RING)
    this.head = createInputHead(game)
  }

  each(bytes: Uint8Array, nearTick: number, visit: (tick: number) => void): void {
    if (bytes[0] !== INPUT) return
    const { head } = this
    if (this.codec.decode(this.reader.start(bytes, 1), head, this.ring, nearTick) !== 'ok') return
    for (let age = head.count - 1; age >= 0; age--) if (((head.newMask >>> age) & 1) === 1) visit(head.newestTick - age)
  }
}
