/**
 * The simulated players of the load bench. One class speaks the protocol of Tickmesh, the other that of the
 * hand-written server. Each player sends one input message per tick: its aim changes in each, so the real client would
 * leave out none either.
 */
import { SeededRandom } from '@tickmesh/shared'
import {
  ByteWriter,
  type CompiledGame,
  createInputHead,
  decodeControl,
  INPUT,
  InputCodec,
  InputRing,
  PROTOCOL_VERSION,
  packControl,
  SNAPSHOT,
} from '@tickmesh/shared/internal'
import { HAND_INPUT_BYTES } from './hand-written-rooms.ts'
import { RawSocket } from './raw-socket.ts'

/**
 * Produces the inputs of a player. It changes direction every 0.25 to 1.2 s, turns its aim constantly, and sometimes
 * fires or dashes.
 */
export class Hand {
  x = 0
  y = 0
  /** The direction of the aim, in 1/1024 of a turn. */
  aim = 0
  fire = false
  dashes = 0
  private steerIn = 0
  private readonly random: SeededRandom
  private readonly hz: number

  constructor(seed: number, hz: number) {
    this.random = new SeededRandom(seed)
    this.hz = hz
  }

  move(): void {
    const { random } = this
    this.aim = (this.aim + 1 + (random.uint32() & 7)) & 1023
    if (this.steerIn-- > 0) return
    this.steerIn = Math.round(this.hz * (0.25 + 0.95 * random.next()))
    this.x = (random.uint32() % 3) - 1
    this.y = (random.uint32() % 3) - 1
    this.fire = (random.uint32() & 3) === 0
    if ((random.uint32() & 7) === 0) this.dashes++
  }

  /** For games with the inputs `move`, `aim`, a button and a press. */
  writeInto(ring: InputRing, slot: number): void {
    const row = ring.rowOffset(slot)
    ring.rows[row] = this.x * 127
    ring.rows[row + 1] = this.y * 127
    ring.rows[row + 2] = this.aim - 512
    ring.rows[row + 3] = this.fire ? 1 : 0
    ring.rows[row + 4] = this.dashes
  }
}

export interface LoadPlayer {
  /** True once the player receives the game's state. */
  readonly playing: boolean
  readonly states: number
  readonly bytesIn: number
  readonly failure: string | undefined
  sendInput(nowMs: number): void
  leave(): void
}

const FULL = 1
/** Players send each input for a tick that is at least this far ahead of the newest state they received. */
const LEAD_TICKS = 2
const VIEW_TICKS = 1.5

/** Codecs and buffers that all players of a game share. */
export class TickmeshWire {
  readonly game: CompiledGame
  readonly codec: InputCodec
  readonly head
  readonly writer = new ByteWriter()
  readonly bytes = new Uint8Array(125)

  constructor(game: CompiledGame, viewDelayMs = (VIEW_TICKS * 1000) / game.tickRate) {
    this.game = game
    this.codec = new InputCodec(game)
    this.head = createInputHead(game)
    this.head.interpolationDelayMs = viewDelayMs
  }
}

/** What all players on a `RawSocket` have in common. */
export abstract class RawPlayer implements LoadPlayer {
  playing = false
  states = 0
  bytesIn = 0
  failure: string | undefined
  protected readonly socket: RawSocket
  protected readonly hand: Hand

  /** `hello` is sent once the socket is open. */
  constructor(port: number, path: string, hand: Hand, hello?: Uint8Array) {
    this.hand = hand
    this.socket = new RawSocket(port, path, this, () => hello && this.socket.send(hello))
  }

  abstract onMessage(bytes: Uint8Array, from: number, to: number): void
  abstract sendInput(nowMs: number): void

  onEnd(why: string): void {
    this.failure ??= why
    this.playing = false
    this.socket.destroy()
  }

  leave(): void {
    this.socket.destroy()
  }
}

export function helloOf({ id, schemaHash }: CompiledGame, more: object): Uint8Array {
  return packControl({ t: 'hello', protocol: PROTOCOL_VERSION, game: id, schema: schemaHash >>> 0, ...more })
}

export class TickmeshPlayer extends RawPlayer {
  private readonly wire: TickmeshWire
  private readonly ring: InputRing
  private ackTick = -1
  private ackAtMs = 0
  private sentTick = -1

  constructor(wire: TickmeshWire, port: number, room: string, seed: number) {
    const hello = helloOf(wire.game, { room, create: true, holdsInputs: true, takesPriors: true })
    super(port, '/tickmesh', new Hand(seed, wire.game.tickRate), hello)
    this.wire = wire
    this.ring = new InputRing(wire.game, 16)
  }

  onMessage(bytes: Uint8Array, from: number, to: number): void {
    this.bytesIn += to - from
    if (bytes[from] === SNAPSHOT) {
      const flags = bytes[from + 1] ?? 0
      const low = (bytes[from + 2] ?? 0) | ((bytes[from + 3] ?? 0) << 8)
      if ((flags & FULL) !== 0) this.ackTick = low | ((bytes[from + 4] ?? 0) << 16) | ((bytes[from + 5] ?? 0) << 24)
      else this.ackTick += (((low - this.ackTick) & 0xffff) << 16) >> 16
      this.ackAtMs = performance.now()
      this.states++
      this.playing = true
    } else if (!this.playing) {
      const decoded = decodeControl(bytes.slice(from + 1, to))
      const value = decoded.ok ? (decoded.value as { t?: unknown; message?: unknown }) : {}
      if (value.t === 'refused' || value.t === 'bye') this.onEnd(`${value.t}: ${String(value.message)}`)
    }
  }

  sendInput(nowMs: number): void {
    if (!this.playing) return
    const { wire, ring, hand } = this
    const { head, writer } = wire
    const due = this.ackTick + LEAD_TICKS
    // Sends at most one input per tick, and never runs too far ahead of the server.
    const tick = due > this.sentTick ? due : this.sentTick + 1
    if (tick > due + LEAD_TICKS) return
    const slot = ring.slotFor(tick)
    if (slot < 0) return
    this.sentTick = tick
    hand.move()
    hand.writeInto(ring, slot)
    // The server wants to know which snapshots are on the player's screen. There is no screen here, so this names the
    // two newest.
    ring.setStamp(slot, 0, this.ackTick - 1, this.ackTick, 0)
    head.newestTick = tick
    head.ackTick = this.ackTick
    head.ackHoldMs = nowMs - this.ackAtMs
    writer.start(wire.bytes).u8(INPUT)
    wire.codec.encode(writer, ring, head)
    this.socket.sendShort(wire.bytes, writer.position)
  }
}

const handInput = Buffer.alloc(HAND_INPUT_BYTES)

export class HandWrittenPlayer extends RawPlayer {
  private sequence = 0
  private dashes = 0

  constructor(port: number, room: string, seed: number, hz: number) {
    super(port, `/${room}`, new Hand(seed, hz))
  }

  onMessage(_bytes: Uint8Array, from: number, to: number): void {
    this.bytesIn += to - from
    this.states++
    this.playing = true
  }

  sendInput(): void {
    if (!this.playing) return
    const { hand } = this
    hand.move()
    handInput.writeUInt32LE(++this.sequence, 0)
    handInput[4] = hand.x * 127
    handInput[5] = hand.y * 127
    handInput.writeFloatLE(((hand.aim - 512) / 1024) * 2 * Math.PI, 6)
    handInput[10] = hand.fire ? 1 : 0
    handInput[11] = hand.dashes - this.dashes
    this.dashes = hand.dashes
    this.socket.sendShort(handInput, HAND_INPUT_BYTES)
  }
}
