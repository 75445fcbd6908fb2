/**
 * A player that speaks the protocol of Tickmesh without the client SDK, so that hundreds can share a core. It
 * acknowledges each snapshot after reading only its head. Its input changes in each tick, so the real client would leave
 * out none either. Its seed picks its round trip. Keep this code fast.
 */
import {
  ByteWriter,
  CONTROL,
  type CompiledGame,
  createFrameHead,
  createInputHead,
  decodeControl,
  INPUT,
  InputCodec,
  InputRing,
  LEVEL_ACK_BYTES,
  LEVEL_HEAD_BYTES,
  LEVEL_PIECE,
  MAX_BATCH_TICKS,
  packControl,
} from '@tickmesh/shared/internal'
import { roundTripMsOf } from '../../../tickmesh/src/commands/bench/round-trips.ts'
import { helloOf, InputGenerator, RawPlayer, type SocketClass } from '../harness/raw-player.ts'
import { DelayedAcks } from './delayed-acks.ts'
import { isSnapshot, readHead } from './snapshot-head.ts'

/** A player that is this far beyond its lead waits for the server. */
const SLACK_TICKS = 2
const MAX_INPUTS_A_DATAGRAM = 12
const VIEW_TICKS = 1.5
const writer = new ByteWriter()
const packet = new Uint8Array(1024)

/** What the players of one bench share. Each bench overrides what its workload needs. */
export function wireOf(game: CompiledGame) {
  return {
    game,
    codec: new InputCodec(game),
    head: createInputHead(game),
    hello: { create: true } as object,
    /** How far ahead of the newest snapshot the inputs are. */
    leadTicks: 2,
    viewDelayMs: (VIEW_TICKS * 1000) / game.tickRate,
    /** Whether inputs say which snapshots are on the screen, for lag compensation. */
    hasViewStamps: true,
    /** Replaces the WebSocket by another ordered connection. */
    orderedSocket: undefined as SocketClass | undefined,
    /** Replaces the WebSocket. Each message then repeats the inputs that the server has not confirmed. */
    datagramSocket: undefined as SocketClass | undefined,
    steer: (inputGenerator: InputGenerator, ring: InputRing, tick: number, _ackTick: number) =>
      inputGenerator.writeInto(ring, ring.slotFor(tick)),
  }
}

export type Wire = Readonly<ReturnType<typeof wireOf>>

interface Place {
  readonly port: number
  readonly seed: number
  readonly path?: string
  readonly room?: string
  readonly options?: object
}

export class WirePlayer extends RawPlayer {
  /** Inputs that it made on time, without those that fill a gap. */
  inputs = 0
  /** Snapshots of ticks that lacked this player's input. */
  lateStates = 0
  /** True if the room runs on another shard than the one that the player asked. */
  isRedirected = false
  readonly #wire: Wire
  readonly #ring: InputRing
  readonly #snapshot = createFrameHead()
  readonly #acks: DelayedAcks
  #snapshotMs = 0
  #groupTicks = 1
  #sentTick = -1

  constructor(wire: Wire, { port, seed, path = '/tickmesh', ...own }: Place) {
    const { game } = wire
    const hello = helloOf(game, { ...wire.hello, ...own })
    super(port, path, new InputGenerator(seed, game.tickRate), hello, wire.datagramSocket ?? wire.orderedSocket)
    this.#wire = wire
    this.#ring = new InputRing(game, 32)
    this.#acks = new DelayedAcks(roundTripMsOf(seed))
  }

  onMessage(bytes: Uint8Array, from: number, to: number): void {
    this.bytesIn += to - from
    if (bytes[from] === CONTROL) this.#control(bytes.slice(from + 1, to))
    if (bytes[from] === LEVEL_PIECE) this.#acknowledgePiece(Buffer.from(bytes.subarray(from, to)))
    if (!isSnapshot(bytes[from])) return
    const head = this.#snapshot
    if (readHead(this.#wire.game, head, bytes, from) < 0)
      return this.onEnd('a snapshot is malformed. Client and server must use the same game definition.')
    if (head.usedMask >>> 0 !== 2 ** head.usedCount - 1) this.lateStates++
    this.#snapshotMs = performance.now()
    this.#acks.add(head.tick, head.newestInputTick, this.#snapshotMs)
    this.states++
    this.playing = true
  }

  #acknowledgePiece(piece: Buffer): void {
    const have = piece.readUInt32LE(LEVEL_HEAD_BYTES - 4) + piece.length - LEVEL_HEAD_BYTES
    if (have % LEVEL_ACK_BYTES === 0) this.send(packControl({ t: 'level', have }))
  }

  send(message: Uint8Array): void {
    this.socket.send(message)
  }

  #control(bytes: Uint8Array): void {
    const decoded = decodeControl(bytes)
    if (!decoded.ok) return
    const { t, ticks, message } = decoded.value as Readonly<Record<string, unknown>>
    if (t === 'group') this.#groupTicks = Number(ticks)
    else if (t === 'moved') this.isRedirected = true
    else if (t === 'refused' || t === 'bye') this.onEnd(`${t}: ${message}`)
  }

  /** Makes the next input. Like the real client, it sends the inputs of a group together if the server asks for that. */
  sendInput(nowMs: number): void {
    this.#acks.advance(nowMs)
    const { tick: ackTick, confirmedTick } = this.#acks
    if (!this.playing || ackTick < 0) return
    const { game, leadTicks, hasViewStamps, steer } = this.#wire
    const isOrdered = this.#wire.datagramSocket === undefined
    const ring = this.#ring
    const due = this.#snapshot.tick + leadTicks + Math.floor(((nowMs - this.#snapshotMs) * game.tickRate) / 1000)
    const newest = Math.max(due, ring.newestTick + 1)
    if (newest > due + SLACK_TICKS) return
    const maxCount = isOrdered ? MAX_BATCH_TICKS : MAX_INPUTS_A_DATAGRAM
    const count = this.#sentTick < 0 ? 1 : Math.min(maxCount, newest - this.#sentTick)
    for (let tick = Math.max(ring.newestTick, newest - count) + 1; tick <= newest; tick++) {
      this.hand.move()
      steer(this.hand, ring, tick, ackTick)
      // There is no screen here, so the stamp names the two newest ticks.
      if (hasViewStamps) ring.setStamp(ring.find(tick), 0, ackTick - 1, ackTick, 0)
      // The server would take a skipped datagram for packet loss.
      if (!isOrdered && tick % this.#groupTicks === 0)
        this.#sendUpTo(tick, confirmedTick < 0 ? 1 : Math.min(maxCount, tick - confirmedTick), nowMs)
    }
    this.inputs++
    if (isOrdered && Math.floor(newest / this.#groupTicks) !== Math.floor(this.#sentTick / this.#groupTicks))
      this.#sendUpTo(newest, count, nowMs)
  }

  #sendUpTo(newest: number, count: number, nowMs: number): void {
    const { head, codec, viewDelayMs } = this.#wire
    this.#sentTick = newest
    head.count = Math.max(1, count)
    head.confirmedTick = this.#acks.confirmedTick
    head.newestTick = newest
    head.ackTick = this.#acks.tick
    head.ackHoldMs = nowMs - this.#acks.arrivedAtMs
    head.interpolationDelayMs = viewDelayMs
    writer.start(packet).u8(INPUT)
    codec.encode(writer, this.#ring, head)
    this.socket.send(packet, writer.position)
  }
}
