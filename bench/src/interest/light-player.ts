/**
 * A cheap simulated player: it acknowledges each snapshot after reading only the message's header, and makes one input
 * per tick. Like the real client, it sends the inputs of a group together if the server asks for that. A few players
 * also decode whole snapshots, to check them. Keep this code fast, because 200 players share one core.
 */
import {
  ByteReader,
  ByteWriter,
  CONTROL,
  type CompiledGame,
  createFrameHead,
  createInputHead,
  decodeControl,
  decodeFrameHead,
  INPUT,
  InputCodec,
  InputRing,
  MAX_GROUP_TICKS,
  PROTOCOL_VERSION,
  packControl,
  SNAPSHOT,
} from '@tickmesh/shared/internal'
import { Hand } from '../load/player.ts'
import { RawSocket } from '../load/raw-socket.ts'
import type { FrameSample } from './frame-sample.ts'

/** Players send each input for a tick that is at least this far ahead of the server, so that it arrives in time. */
const LEAD_TICKS = 3
const SLACK_TICKS = 2
const VIEW_DELAY_MS = 75

/** Codecs and buffers that all players of a game share. */
export class LightWire {
  readonly game: CompiledGame
  readonly inputs: InputCodec
  readonly inputHead
  readonly frameHead = createFrameHead()
  readonly reader = new ByteReader()
  readonly writer = new ByteWriter()
  readonly bytes = new Uint8Array(125)

  constructor(game: CompiledGame) {
    this.game = game
    this.inputs = new InputCodec(game)
    this.inputHead = createInputHead(game)
    this.inputHead.interpolationDelayMs = VIEW_DELAY_MS
  }
}

export class LightPlayer {
  playing = false
  seat = 0
  frames = 0
  bytesIn = 0
  inputs = 0
  failure: string | undefined
  private readonly wire: LightWire
  private readonly socket: RawSocket
  private readonly ring: InputRing
  private readonly hand: Hand
  private readonly sample: FrameSample | undefined
  private ackTick = -1
  private ackAtMs = 0
  private madeTick = -1
  private sentTick = -1
  private groupTicks = 1

  constructor(wire: LightWire, port: number, seed: number, sample?: FrameSample) {
    const { game } = wire
    this.wire = wire
    this.sample = sample
    this.hand = new Hand(seed, game.tickRate)
    this.ring = new InputRing(game, 16)
    // Its aim changes in each tick, so the real client would leave out no input either.
    const hello = {
      t: 'hello',
      protocol: PROTOCOL_VERSION,
      game: game.id,
      schema: game.schemaHash >>> 0,
      holdsInputs: true,
      takesGroups: true,
    }
    this.socket = new RawSocket(port, '/tickmesh', this, () => this.socket.send(packControl(hello)))
  }

  onMessage(bytes: Uint8Array, from: number, to: number): void {
    this.bytesIn += to - from
    if (bytes[from] === SNAPSHOT) this.takeFrame(bytes, from, to)
    else if (bytes[from] === CONTROL) this.takeControl(bytes.slice(from + 1, to))
  }

  private takeFrame(bytes: Uint8Array, from: number, to: number): void {
    const { reader, frameHead, game } = this.wire
    reader.start(bytes, from + 1)
    if (!decodeFrameHead(reader, frameHead, game.ticksPerSnapshot, Math.max(0, this.ackTick)))
      return this.onEnd(
        'the head of a frame could not be decoded. Client and server must use the same game definition.',
      )
    const problem = this.sample?.take(frameHead, bytes, reader.position, to, this.seat)
    if (problem !== undefined) return this.onEnd(problem)
    this.ackTick = frameHead.tick
    this.ackAtMs = performance.now()
    this.frames++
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

  onEnd(why: string): void {
    this.failure ??= why
    this.playing = false
    this.socket.destroy()
  }

  /**
   * Makes the next input, if it is due. The player makes one input per tick, at a constant rate even if few snapshots
   * arrive.
   */
  sendInput(nowMs: number): void {
    if (!this.playing) return
    const { wire, ring, hand } = this
    const { inputHead: head, writer } = wire
    const due = this.ackTick + LEAD_TICKS + Math.floor(((nowMs - this.ackAtMs) * wire.game.tickRate) / 1000)
    const tick = due > this.madeTick ? due : this.madeTick + 1
    if (tick > due + SLACK_TICKS) return
    const slot = ring.slotFor(tick)
    if (slot < 0) return
    this.madeTick = tick
    hand.move()
    const row = ring.rowOffset(slot)
    ring.rows[row] = hand.x * 127
    ring.rows[row + 1] = hand.y * 127
    ring.rows[row + 2] = hand.aim - 512
    ring.rows[row + 3] = hand.fire ? 1 : 0
    ring.rows[row + 4] = hand.dashes
    this.inputs++
    // A player who has skipped the last tick of a group sends at once.
    if (Math.floor(tick / this.groupTicks) === Math.floor(this.sentTick / this.groupTicks)) return
    head.count = this.groupTicks === 1 ? 1 : Math.min(MAX_GROUP_TICKS, tick - this.sentTick)
    this.sentTick = tick
    head.newestTick = tick
    head.ackTick = this.ackTick
    head.ackHoldMs = nowMs - this.ackAtMs
    writer.start(wire.bytes).u8(INPUT)
    wire.inputs.encode(writer, ring, head)
    this.socket.sendShort(wire.bytes, writer.position)
  }

  leave(): void {
    this.socket.destroy()
  }
}
