/**
 * A server in virtual time, and a test client for it. The client encodes and decodes messages, but does not predict
 * anything.
 */
import type { CloseReason, Game, ImpairmentOptions, Shape } from '@tickmesh/shared'
import {
  BEAT,
  ByteReader,
  ByteWriter,
  CONTROL,
  type CompiledGame,
  createFrameHead,
  createInputHead,
  createLinkPair,
  type DecodeStatus,
  decodeControl,
  decodeFrameHead,
  encodeMessage,
  epochTag,
  FRAGMENT_ACK,
  type FrameHead,
  Impairment,
  INPUT,
  InputCodec,
  InputRing,
  type Lane,
  type Link,
  PROTOCOL_VERSION,
  PROVISIONAL_SNAPSHOT,
  packControl,
  parseServerMessage,
  pressOffset,
  SERVER_CONTROL_LIMITS,
  type ServerMessage,
  SNAPSHOT,
  SNAPSHOT_FRAGMENT,
  SnapshotDecoder,
  SnapshotReassembler,
  SnapshotRing,
  TAGGED_SNAPSHOT,
  VirtualScheduler,
  type WelcomeMessage,
} from '@tickmesh/shared/internal'
import type { HostOptions } from '../src/host/host-options.ts'
import type { PeerInfo } from '../src/host/peer-info.ts'
import { RoomHost } from '../src/host/room-host.ts'
import type { LogLine, Room, Rules } from '../src/index.ts'

export class TestServer<S extends Shape> {
  readonly scheduler: VirtualScheduler
  readonly lines: LogLine[] = []
  readonly host: RoomHost<S>
  /** How far the server's clock is ahead of the virtual time, in ms. Tests increase it to simulate slow code. */
  spentMs = 0
  private readonly game: Game<S>

  constructor(game: Game<S>, rules: Rules<S>, options: Partial<HostOptions> = {}, scheduler = new VirtualScheduler()) {
    this.game = game
    this.scheduler = scheduler
    this.host = new RoomHost(game, rules, {
      timer: {
        nowMs: () => scheduler.now() + this.spentMs,
        wakeAt: (timeMs, run) => scheduler.at(timeMs - this.spentMs, run),
      },
      seed: 1,
      log: (line) => this.lines.push(line),
      ...options,
    })
  }

  run(ms: number): void {
    this.scheduler.runUntil(this.scheduler.now() + ms)
  }

  /** Changes a room, as a route does. */
  call<Result>(run: (room: Room<S>) => Result, id = 'main'): Result {
    const room = this.host.rooms.get(id)
    if (room === undefined) throw new Error(`there is no room "${id}"`)
    return room.call(() => run(room))
  }

  /** Opens a connection that has not joined a room yet. */
  connect(
    path: ImpairmentOptions = {},
    back: Impairment = new Impairment({ delayMs: path.delayMs ?? 0 }),
    ordered = true,
    info: PeerInfo = {},
  ): RawClient {
    const [near, far] = createLinkPair(this.scheduler, path, back, { ordered })
    this.host.accept(far, info)
    return new RawClient(this.game, near)
  }

  /** Returns the tick that the server computes next. */
  nextTick(client: RawClient): number {
    const { epochMs: tickZeroMs = 0, tickRate = 60 } = client.welcome ?? {}
    return Math.floor(((this.scheduler.now() - tickZeroMs) * tickRate) / 1000 + 1e-6) + 1
  }

  /** Runs some ticks. Each client sends an input for every tick. */
  play(clients: readonly RawClient[], ticks: number, levels: readonly number[] = [0]): void {
    for (let n = 0; n < ticks; n++) {
      for (const client of clients) client.input(this.nextTick(client), levels)
      this.run(1000 / (clients[0]?.welcome?.tickRate ?? 60))
    }
  }

  join(room = 'main', path: ImpairmentOptions = {}, more: object = {}): RawClient {
    const client = this.connect(path)
    client.hello({ room, ...more })
    this.run(200 + 4 * (path.delayMs ?? 0))
    // Stop halfway between two ticks, so that rounding errors cannot matter.
    const { epochMs: tickZeroMs = 0, tickRate = 60 } = client.welcome ?? {}
    const tickMs = 1000 / tickRate
    this.scheduler.runUntil(tickZeroMs + (Math.ceil((this.scheduler.now() - tickZeroMs) / tickMs) + 0.5) * tickMs)
    return client
  }
}

export class RawClient {
  readonly link: Link
  readonly messages: ServerMessage[] = []
  readonly heads: FrameHead[] = []
  readonly behinds: number[] = []
  readonly statuses: DecodeStatus[] = []
  readonly bodies: Uint8Array[] = []
  /** Everything that has arrived. */
  readonly received: Uint8Array[] = []
  readonly ring: InputRing
  readonly frames: SnapshotRing
  closed: CloseReason | undefined
  /** The tick of the newest frame that this client has decoded. */
  newest = -1
  interpolationDelayMs = 0
  acknowledges = true
  private readonly game: CompiledGame
  private readonly codec: InputCodec
  private readonly decoder: SnapshotDecoder
  private readonly reader = new ByteReader()
  private readonly presses: number[]
  private suspects = 0
  private readonly pieces = new SnapshotReassembler()
  private prior: Uint8Array | undefined
  private readonly builtOn = new Map<number, number>()

  constructor(game: CompiledGame, link: Link) {
    this.game = game
    this.link = link
    this.ring = new InputRing(game)
    this.codec = new InputCodec(game)
    this.decoder = new SnapshotDecoder(game)
    this.frames = new SnapshotRing(128, game.worldInts)
    this.presses = game.presses.map(() => 0)
    link.attach({
      onMessage: (lane, bytes) => this.take(lane, bytes),
      onClose: (reason) => {
        this.closed = reason
      },
    })
  }

  /**
   * Continues as the same player as `before`, over a new link. Copies the newest inputs and the press counters from
   * `before`.
   */
  goOnAs(before: RawClient): void {
    const { ring, presses } = before
    presses.forEach((count, i) => {
      this.presses[i] = count
    })
    for (let tick = Math.max(0, ring.newestTick - 100); tick <= ring.newestTick; tick++) {
      const from = ring.find(tick)
      if (from < 0) continue
      const slot = this.ring.slotFor(tick)
      this.ring.rows.set(ring.rows.subarray(from * ring.width, (from + 1) * ring.width), slot * ring.width)
    }
  }

  /** Sends the inputs of all ticks after `tick` again. */
  sendAgain(tick: number): void {
    for (let at = tick + 1; at <= this.ring.newestTick; at++) if (this.ring.find(at) >= 0) this.sendInput(at)
  }

  get welcome(): WelcomeMessage | undefined {
    return this.messages.find((message) => message.t === 'welcome')
  }

  of<T extends ServerMessage['t']>(t: T): Extract<ServerMessage, { t: T }>[] {
    return this.messages.filter((message): message is Extract<ServerMessage, { t: T }> => message.t === t)
  }

  control(message: object): void {
    this.link.send('reliable', packControl(message))
  }

  hello(more: object = {}): void {
    const { id, schemaHash } = this.game
    this.control({
      t: 'hello',
      protocol: PROTOCOL_VERSION,
      game: id,
      schema: schemaHash,
      ...more,
    })
  }

  say(message: string, values: Record<string, unknown>): void {
    const declared = this.game.toServer.find(({ name }) => name === message)
    if (declared !== undefined) this.control({ t: 'msg', i: declared.index, v: encodeMessage(declared, values) })
  }

  /** Sends the input of one tick. `presses` says how often each press happened in this tick. */
  input(
    tick: number,
    levels: readonly number[],
    presses: readonly number[] = [],
    stamp?: readonly [number, number, number],
  ): void {
    this.keepInput(tick, levels, presses, stamp)
    this.sendInput(tick)
  }

  /** Stores an input without sending it. */
  keepInput(
    tick: number,
    levels: readonly number[],
    presses: readonly number[] = [],
    stamp?: readonly [number, number, number],
  ): void {
    const slot = this.ring.slotFor(tick)
    const row = this.ring.rowOffset(slot)
    presses.forEach((n, i) => {
      this.presses[i] = (this.presses[i] ?? 0) + n
    })
    levels.forEach((raw, i) => {
      this.ring.rows[row + i] = raw
    })
    this.presses.forEach((count, i) => {
      this.ring.rows[row + this.ring.levels + i] = count
    })
    if (stamp !== undefined) this.ring.setStamp(slot, 0, ...stamp)
  }

  private sendInput(tick: number): void {
    const head = createInputHead(this.game)
    head.newestTick = tick
    head.count = 1
    head.ackTick = this.acknowledges ? this.newest : -1
    head.suspectTypes[0] = this.suspects
    head.interpolationDelayMs = this.interpolationDelayMs
    const bytes = new Uint8Array(512)
    const writer = new ByteWriter().start(bytes)
    writer.u8(INPUT)
    this.codec.encode(writer, this.ring, head)
    this.link.send('datagram', bytes.subarray(0, writer.position))
  }

  /** Sends an input in which the client reports that it computes movements differently than the server. */
  suspect(tick: number): void {
    this.suspects = 1
    this.input(tick, [0])
    this.suspects = 0
  }

  private take(_lane: Lane, bytes: Uint8Array): void {
    this.received.push(bytes.slice())
    this.read(bytes)
  }

  private read(bytes: Uint8Array): void {
    if (bytes[0] === SNAPSHOT_FRAGMENT) {
      if ((bytes[1] ?? 0) & FRAGMENT_ACK) this.control({ t: 'took' })
      const packet = this.pieces.add(bytes)
      if (packet !== undefined) this.read(packet)
    } else if (bytes[0] === CONTROL) {
      const decoded = decodeControl(bytes.subarray(1), SERVER_CONTROL_LIMITS)
      const parsed = decoded.ok ? parseServerMessage(decoded.value) : undefined
      if (parsed?.ok !== true)
        throw new Error(`the server sent an invalid control message: ${JSON.stringify(parsed ?? decoded)}`)
      this.messages.push(parsed.message)
    } else if (bytes[0] === SNAPSHOT || bytes[0] === TAGGED_SNAPSHOT || bytes[0] === PROVISIONAL_SNAPSHOT) {
      const isTagged = this.welcome?.epoch !== undefined
      if (isTagged === (bytes[0] === SNAPSHOT))
        throw new Error('snapshots must have a tag exactly if the welcome has an epoch')
      if (isTagged && bytes[1] !== epochTag(this.welcome?.epoch))
        throw new Error('the tag of the snapshot belongs to another epoch')
      const isProvisional = bytes[0] === PROVISIONAL_SNAPSHOT
      this.behinds.push(isProvisional ? (bytes[2] ?? 0) : 0)
      this.takeFrame(bytes, isProvisional ? 3 : isTagged ? 2 : 1)
    } else if (bytes[0] !== BEAT) throw new Error(`the server sent a message of the unknown kind ${bytes[0]}`)
    // A room that the console has paused sends beats that ask for an answer.
    else if (bytes.length === 1 && this.of('rest').length === 0) throw new Error('only an idle client gets plain beats')
  }

  private takeFrame(bytes: Uint8Array, headAt: number): void {
    const head = createFrameHead()
    const reader = this.reader.start(bytes, headAt)
    if (!decodeFrameHead(reader, head, this.game.ticksPerSnapshot, Math.max(0, this.newest)))
      throw new Error('the frame head is invalid')
    const { tick, baselineTick } = head
    const baseline = this.frames.find(baselineTick)
    const at = reader.position
    const tailEnd = bytes.length - (head.lifetimeBytes ?? 0)
    const bodyBytes = head.bodyBytes < 0 ? tailEnd - at : head.bodyBytes
    if (head.prior > 0) this.prior = this.of('prior').at(-1)?.entries
    const out = new Int32Array(this.game.worldInts)
    const from = baselineTick < 0 ? tick : baselineTick
    const earlier = this.frames.find(this.builtOn.get(baselineTick) ?? -1)
    let status = this.decoder.decodeBody(
      bytes,
      at,
      bodyBytes,
      baseline,
      from,
      tick,
      out,
      undefined,
      earlier,
      this.prior,
    )
    const tailAt = at + bodyBytes
    const seat = this.welcome?.seat ?? 0
    if (status === 'ok') status = this.decoder.decodeTail(bytes, tailAt, tailEnd - tailAt, seat, baseline, out)
    this.heads.push(head)
    this.statuses.push(status)
    this.bodies.push(bytes.slice(at, at + bodyBytes))
    if (status !== 'ok') return
    // A new player's presses count on from those of its seat.
    if (this.newest < 0 && this.ring.newestTick < 0 && this.welcome?.resumed !== true)
      for (const i of this.presses.keys()) this.presses[i] = out[pressOffset(this.game, i) + seat] ?? 0
    this.frames.put(tick, out)
    this.builtOn.set(tick, baselineTick)
    this.newest = tick
  }
}
