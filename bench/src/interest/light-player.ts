/**
 * A cheap simulated player: it acknowledges each snapshot after reading only the message's header, and makes one input
 * per tick. Like the real client, it sends the inputs of a group together if the server asks for that. A few players
 * also decode whole snapshots, to check them. Keep this code fast, because 200 players share one core.
 */
import {
  ByteReader,
  CONTROL,
  createFrameHead,
  decodeControl,
  decodeFrameHead,
  INPUT,
  InputRing,
  MAX_GROUP_TICKS,
  SNAPSHOT,
} from '@tickmesh/shared/internal'
import { Hand, helloOf, RawPlayer, type TickmeshWire } from '../load/player.ts'
import type { FrameSample } from './frame-sample.ts'

/** Players send each input for a tick that is at least this far ahead of the server, so that it arrives in time. */
const LEAD_TICKS = 3
const SLACK_TICKS = 2
export const VIEW_DELAY_MS = 75

const frameHead = createFrameHead()
const reader = new ByteReader()

export class LightPlayer extends RawPlayer {
  seat = 0
  inputs = 0
  private readonly wire: TickmeshWire
  private readonly ring: InputRing
  private readonly sample: FrameSample | undefined
  private ackTick = -1
  private ackAtMs = 0
  private madeTick = -1
  private sentTick = -1
  private groupTicks = 1

  constructor(wire: TickmeshWire, port: number, seed: number, sample?: FrameSample) {
    // Its aim changes in each tick, so the real client would leave out no input either.
    const hello = helloOf(wire.game, { holdsInputs: true, takesGroups: true })
    super(port, '/tickmesh', new Hand(seed, wire.game.tickRate), hello)
    this.wire = wire
    this.sample = sample
    this.ring = new InputRing(wire.game, 16)
  }

  onMessage(bytes: Uint8Array, from: number, to: number): void {
    this.bytesIn += to - from
    if (bytes[from] === SNAPSHOT) this.takeFrame(bytes, from, to)
    else if (bytes[from] === CONTROL) this.takeControl(bytes.slice(from + 1, to))
  }

  private takeFrame(bytes: Uint8Array, from: number, to: number): void {
    const { game } = this.wire
    reader.start(bytes, from + 1)
    if (!decodeFrameHead(reader, frameHead, game.ticksPerSnapshot, Math.max(0, this.ackTick)))
      return this.onEnd(
        'the head of a frame could not be decoded. Client and server must use the same game definition.',
      )
    const problem = this.sample?.take(frameHead, bytes, reader.position, to, this.seat)
    if (problem !== undefined) return this.onEnd(problem)
    this.ackTick = frameHead.tick
    this.ackAtMs = performance.now()
    this.states++
    this.playing = true
  }

  private takeControl(bytes: Uint8Array): void {
    const decoded = decodeControl(bytes)
    if (!decoded.ok) return
    const { t, seat, ticks, message } = decoded.value as Readonly<Record<string, unknown>>
    if (t === 'welcome') this.seat = Number(seat)
    else if (t === 'group') this.groupTicks = Number(ticks)
    else if (t === 'refused' || t === 'bye') this.onEnd(`${t}: ${String(message)}`)
  }

  /**
   * Makes the next input, if it is due. The player makes one input per tick, at a constant rate even if few snapshots
   * arrive.
   */
  sendInput(nowMs: number): void {
    if (!this.playing) return
    const { wire, ring, hand } = this
    const { head, writer } = wire
    const due = this.ackTick + LEAD_TICKS + Math.floor(((nowMs - this.ackAtMs) * wire.game.tickRate) / 1000)
    const tick = due > this.madeTick ? due : this.madeTick + 1
    if (tick > due + SLACK_TICKS) return
    const slot = ring.slotFor(tick)
    if (slot < 0) return
    this.madeTick = tick
    hand.move()
    hand.writeInto(ring, slot)
    this.inputs++
    // A player who has skipped the last tick of a group sends at once.
    if (Math.floor(tick / this.groupTicks) === Math.floor(this.sentTick / this.groupTicks)) return
    head.count = this.groupTicks === 1 ? 1 : Math.min(MAX_GROUP_TICKS, tick - this.sentTick)
    this.sentTick = tick
    head.newestTick = tick
    head.ackTick = this.ackTick
    head.ackHoldMs = nowMs - this.ackAtMs
    writer.start(wire.bytes).u8(INPUT)
    wire.codec.encode(writer, ring, head)
    this.socket.sendShort(wire.bytes, writer.position)
  }
}
