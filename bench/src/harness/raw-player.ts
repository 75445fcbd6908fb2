/** What the players on raw sockets share, and the player of the hand-written server. It sends one input per tick. */
import { SeededRandom } from '@tickmesh/shared'
import { type CompiledGame, type InputRing, PROTOCOL_VERSION, packControl } from '@tickmesh/shared/internal'
import { HAND_INPUT_BYTES } from '../load/hand-written-rooms.ts'
import { RawSocket } from './raw-socket.ts'

/**
 * Produces the inputs of a player. It changes direction every 0.25 to 1.2 s, turns its aim constantly, and sometimes
 * fires or dashes.
 */
export class InputGenerator {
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

export type SocketClass = new (...args: ConstructorParameters<typeof RawSocket>) => Pick<RawSocket, 'send' | 'destroy'>

/** What all players on a `RawSocket` have in common. */
export abstract class RawPlayer implements LoadPlayer {
  playing = false
  states = 0
  bytesIn = 0
  failure: string | undefined
  protected readonly socket: InstanceType<SocketClass>
  readonly hand: InputGenerator

  /** `hello` is sent once the socket is open. */
  constructor(
    port: number,
    path: string,
    inputGenerator: InputGenerator,
    hello?: Uint8Array,
    Socket: SocketClass = RawSocket,
  ) {
    this.hand = inputGenerator
    this.socket = new Socket(port, path, this, () => hello && this.socket.send(hello))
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
  const who = { t: 'hello', protocol: PROTOCOL_VERSION, game: id, schema: schemaHash >>> 0 }
  return packControl({ ...who, ...more })
}

const handInput = Buffer.alloc(HAND_INPUT_BYTES)

export class HandWrittenPlayer extends RawPlayer {
  private sequence = 0
  private dashes = 0

  constructor(port: number, room: string, seed: number, hz: number) {
    super(port, `/${room}`, new InputGenerator(seed, hz))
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
    this.socket.send(handInput, HAND_INPUT_BYTES)
  }
}
