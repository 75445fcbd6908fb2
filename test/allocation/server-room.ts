/**
 * A complete server in memory, with simulated players that send an input per tick and acknowledge snapshots. It
 * measures the server without sockets. The players allocate hardly any memory, so that nearly all allocations are those
 * of the server.
 */
import { type HostOptions, RoomHost } from '@tickmesh/server/host'
import type { CloseReason } from '@tickmesh/shared'
import {
  ByteWriter,
  CONTROL,
  type CompiledGame,
  createInputHead,
  encodeControl,
  INPUT,
  InputCodec,
  InputRing,
  type Lane,
  type Link,
  type LinkReceiver,
  type PackedLevel,
  PROTOCOL_VERSION,
  SNAPSHOT,
} from '@tickmesh/shared/internal'
import { ManualTimer } from './manual-timer.ts'

const FULL = 1
const LEAD_TICKS = 2
/**
 * All players send the inputs of 3 ticks at once, then the server runs these ticks. If players sent less often, the
 * server would think that the connections are congested.
 */
export const STRETCH_TICKS = 3
const VIEW_TICKS = 9
const INPUT_BYTES = 64
/** A player whose inputs hold changes them once in this many ticks. */
const HELD_TICKS = 5
/** A player that stalls sends nothing in the first `silent` stretches of each `cycle`. */
const STALL = { silent: 4, cycle: 20 }

interface Players {
  /** The room's level, which the players have already. */
  readonly level?: PackedLevel | undefined
  /** Makes the links unordered, as with WebRTC. A player acknowledges a snapshot this late, in whole stretches. */
  readonly roundTripMs?: (player: number) => number
  /** `holds`: the player leaves out unchanged inputs. `stalls`: once a second, its inputs are up to 200 ms late. */
  readonly habit?: (player: number) => 'holds' | 'stalls'
}

class FakeLink implements Link {
  readonly ordered: boolean
  readonly bufferedBytes = 0
  receiver: LinkReceiver | undefined
  frames = 0
  ackTick = -1
  ended: CloseReason | undefined
  /** What `ackTick` was at the start of each of the last stretches, the oldest first. */
  readonly acks: Int32Array

  constructor(roundTripMs: number | undefined, tickMs: number) {
    this.ordered = roundTripMs === undefined
    this.acks = new Int32Array(Math.floor((roundTripMs ?? 0) / (STRETCH_TICKS * tickMs)) + 1).fill(-1)
  }

  attach(receiver: LinkReceiver): void {
    this.receiver = receiver
  }

  send(_lane: Lane, bytes: Uint8Array): void {
    if (bytes[0] !== SNAPSHOT) return
    const low = (bytes[2] ?? 0) | ((bytes[3] ?? 0) << 8)
    if (((bytes[1] ?? 0) & FULL) !== 0) this.ackTick = low | ((bytes[4] ?? 0) << 16) | ((bytes[5] ?? 0) << 24)
    else this.ackTick += (((low - this.ackTick) & 0xffff) << 16) >> 16
    this.frames++
  }

  close(reason: CloseReason): void {
    this.ended = reason
  }
}

export class ServerRoom {
  readonly links: FakeLink[] = []
  readonly host: RoomHost
  private readonly game: CompiledGame
  private readonly timer = new ManualTimer()
  private readonly codec: InputCodec
  private readonly head
  private readonly writer = new ByteWriter()
  private readonly rings: InputRing[] = []
  /**
   * Views of one shared buffer, one for each possible length of a message. They are created in advance, so that sending
   * a message allocates nothing.
   */
  private readonly views: Uint8Array[] = []
  private readonly tickMs: number
  private readonly habit: Players['habit']
  private timeMs = 0
  private stretches = 0

  /** Each player gets `entitiesEach` entities of the first type, unless `rules` has another `onJoin`. */
  constructor(
    game: CompiledGame,
    players: number,
    entitiesEach: number,
    rooms = 1,
    rules: object = {},
    options: Partial<HostOptions> = {},
    { level, roundTripMs, habit }: Players = {},
  ) {
    this.habit = habit
    this.game = game
    this.tickMs = 1000 / game.tickRate
    this.codec = new InputCodec(game)
    this.head = createInputHead(game)
    this.head.interpolationDelayMs = 1500 / game.snapshotRate
    const name = game.entities[0]?.name ?? ''
    this.host = new RoomHost(
      game,
      {
        commands: {},
        onJoin(room, player) {
          for (let n = 0; n < entitiesEach; n++) {
            room.spawn(name, { owner: player.seat, x: (player.seat * 97 + n * 31) % 2000, y: (n * 61) % 2000 })
          }
        },
        ...rules,
      },
      { timer: this.timer, seed: 1, development: false, ...options },
    )
    const bytes = new Uint8Array(INPUT_BYTES)
    for (let length = 0; length <= INPUT_BYTES; length++) this.views.push(bytes.subarray(0, length))
    for (let player = 0; player < players * rooms; player++)
      this.join(`room-${player % rooms}`, level, roundTripMs?.(player))
    // With `authenticate`, the caller must first let promises run.
    if (options.authenticate === undefined) this.run(game.tickRate)
    const lost = this.links.find(({ ended }) => ended !== undefined)
    if (lost !== undefined)
      throw new Error(
        `the server dropped a simulated player. Fix the cause, then measure again: ${lost.ended?.code} ${lost.ended?.message}`,
      )
  }

  private join(room: string, level: PackedLevel | undefined, roundTripMs: number | undefined): void {
    const link = new FakeLink(roundTripMs, this.tickMs)
    this.host.accept(link)
    const { game } = this
    const hello = {
      t: 'hello',
      protocol: PROTOCOL_VERSION,
      game: game.id,
      schema: game.schemaHash >>> 0,
      room,
      create: true,
      ...(level && { level: [level.hash, level.bytes.length] }),
    }
    link.receiver?.onMessage('reliable', Uint8Array.of(CONTROL, ...encodeControl(hello)))
    this.links.push(link)
    this.rings.push(new InputRing(game, 16))
  }

  run(ticks: number): void {
    for (let n = 0; n < ticks; n += STRETCH_TICKS) {
      this.sendInputs()
      this.tick()
    }
  }

  /** Every player sends the inputs of the next 3 ticks and acknowledges its newest snapshot. */
  sendInputs(): void {
    for (const { acks, ackTick } of this.links) acks.copyWithin(0, 1)[acks.length - 1] = ackTick
    for (let n = 0; n < STRETCH_TICKS; n++)
      for (let player = 0; player < this.links.length; player++) this.sendDue(player)
    this.stretches++
  }

  private sendDue(player: number): void {
    const phase = (this.stretches + player) % STALL.cycle
    if (this.habit?.(player) !== 'stalls' || phase > STALL.silent) this.sendInput(player)
    else if (phase === STALL.silent) for (let n = 0; n <= STALL.silent; n++) this.sendInput(player)
  }

  /** Advances all rooms by 3 ticks. */
  tick(): void {
    for (let n = 0; n < STRETCH_TICKS; n++) {
      this.timeMs += this.tickMs
      while (this.timer.runNext(this.timeMs));
    }
  }

  private sendInput(player: number): void {
    const link = this.links[player]
    const ring = this.rings[player]
    const { head, writer } = this
    const bytes = this.views[INPUT_BYTES]
    const ackTick = link?.acks[0] ?? -1
    if (link === undefined || ring === undefined || bytes === undefined || ackTick < 0) return
    const tick = ring.newestTick >= 0 ? ring.newestTick + 1 : link.ackTick + LEAD_TICKS
    // Sends no input if the player is already too far ahead of the newest snapshot that it received.
    if (tick > link.ackTick + LEAD_TICKS + 2 * STRETCH_TICKS) return
    head.holds = this.habit?.(player) === 'holds'
    // A held tick is open only until the next input has arrived, so this player sends just in time.
    if (head.holds && tick > link.ackTick + STRETCH_TICKS) return
    const slot = ring.slotFor(tick)
    if (slot < 0) return
    const row = ring.rowOffset(slot)
    const changedTick = head.holds ? tick - (tick % HELD_TICKS) : tick
    const beat = Math.floor((changedTick + player * 13) / 20)
    ring.rows[row] = ((beat % 3) - 1) * 127
    ring.rows[row + 1] = (((beat * 7) % 3) - 1) * 127
    ring.rows[row + 2] = ((changedTick * 3 + player * 50) & 1023) - 512
    ring.rows[row + 3] = beat & 1
    ring.rows[row + 4] = Math.floor((changedTick + player) / 200)
    if (changedTick < tick) return
    // With less lead, the same view is fewer ticks before the input.
    this.stamp(ring, slot, head.holds ? tick + STRETCH_TICKS + 1 : tick)
    head.newestTick = tick
    head.ackTick = ackTick
    head.ackHoldMs = 1
    writer.start(bytes).u8(INPUT)
    this.codec.encode(writer, ring, head)
    const view = this.views[writer.position]
    if (view !== undefined) link.receiver?.onMessage('reliable', view)
  }

  /** Tells the server between which two snapshots the player's screen interpolates. */
  private stamp(ring: InputRing, slot: number, tick: number): void {
    const { ticksPerSnapshot } = this.game
    const view = tick - VIEW_TICKS
    const older = view - (view % ticksPerSnapshot)
    if (older > 0)
      ring.setStamp(slot, 0, older, older + ticksPerSnapshot, Math.floor(((view - older) * 256) / ticksPerSnapshot))
  }

  get clampedStamps(): number {
    let clamped = 0
    for (const room of this.host.rooms.values())
      for (const player of room.players.values()) clamped += player.stats.clampedStamps
    return clamped
  }

  get framesSent(): number {
    return this.links.reduce((sum, { frames }) => sum + frames, 0)
  }
}
