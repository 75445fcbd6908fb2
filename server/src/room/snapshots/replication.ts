/**
 * Encodes the snapshots of a room for its clients, and sends them. A packet contains only what has changed since an
 * earlier snapshot, its baseline.
 *
 * The middle part of a packet is the longest. Clients that have the same baseline and see the same entities share it.
 * The parts before and after it are written for each client. Spectators (seat 0) do not get the last part.
 */
import {
  type CompiledGame,
  createFrameHead,
  type EpochTriple,
  encodeFrameHead,
  epochTag,
  type InputMessageHead,
  PROVISIONAL_SNAPSHOT,
  packedLevelOf,
  SNAPSHOT,
  type SnapshotEncoder,
  type SnapshotSource,
  TAGGED_SNAPSHOT,
} from '@tickmesh/shared/internal'
import type { Interest } from '../../interest/interest.ts'
import type { CompressionPriorLearner } from '../connection/compression-prior-learner.ts'
import { type FragmentedPacket, FragmentSender } from '../connection/fragment-sender.ts'
import type { GameCodecs } from '../connection/game-codecs.ts'
import { BODY_AT, type PacketBuffer } from '../connection/packet-buffer.ts'
import type { RemoteInputSender } from '../connection/remote-input-sender.ts'
import { FULL, NO_SNAPSHOT } from '../connection/snapshot-ack-tracker.ts'
import type { RoomOptions } from '../match/room-options.ts'
import type { ServerPlayer } from '../players/player.ts'
import { BaselineSelector } from './baseline-selector.ts'
import { EncoderInput, type ReplicationSources } from './encoder-input.ts'
import { PacketBatch } from './packet-batch.ts'
import { differInPublic, hasSecrets } from './public-state.ts'
import { ShortLivedEntities } from './short-lived-entities.ts'

/** Called when a client reports that it computes the movement of some entities differently than the server. */
export type MotionMismatchListener = (type: string, player: ServerPlayer, wholeRoom: boolean) => void

export interface ReplicationCounts {
  framesSent: number
  framesSkipped: number
  bytesSent: number
  bodiesEncoded: number
}

/** A client whose connection loses packets gets snapshots at most this many times as often as usual. */
const MAX_EXTRA = 3
/** If this many clients compute an entity type's movement wrongly, snapshots carry that movement for all clients. */
const SUSPECTS_FOR_ROOM = 3
/** A client that needs a full snapshot at the end still gets the events of this many ticks. */
const LAST_TICKS = 2
/** A larger full snapshot goes in fragments. In one message, it would keep a slow link silent for too long. */
const LARGE_FULL_BYTES = 32_768
/** The same for other packets. It is higher, because a game may send such packets all the time over fast links. */
const LARGE_BYTES = 131_072
/** After an idle period, this many packets of a client differ from those of a client that a secret has kept awake. */
const WAKING_SNAPSHOTS = 3

export class Replication {
  readonly counts: ReplicationCounts = { framesSent: 0, framesSkipped: 0, bytesSent: 0, bodiesEncoded: 0 }
  private readonly game: CompiledGame
  private readonly encoder: SnapshotEncoder
  private readonly memory: PacketBuffer
  private readonly history: SnapshotSource
  private readonly world: ReplicationSources['world']
  private readonly lifetimes: ReplicationSources['lifetimes']
  private readonly missed: ReplicationSources['missed']
  private readonly stuckMs: number
  private readonly interest: Interest | undefined
  /** Used only with interest management: collects the packets of a tick and sends them together. */
  private readonly batch: PacketBatch | undefined
  private readonly baselines: BaselineSelector
  /** Not used with interest management: a prior would tell a client about the entities that are hidden from it. */
  private readonly learner: CompressionPriorLearner | undefined
  /**
   * In a game with secrets: for how many packets in a row the public world has changed. Only then does the learner see
   * them, because packets in a still world go only to the players whose secrets change.
   */
  private changingSnapshots: number | undefined
  private readonly onMotionMismatch: MotionMismatchListener
  private readonly body: EncoderInput
  /** Empty, except during `sendShortLived` and `foreseeShortLived`. */
  private readonly shortLived: ShortLivedEntities
  private readonly head = createFrameHead()
  /** Marks each packet, so that clients ignore those of earlier owners. Negative: there is no cluster. */
  private tag: number
  private readonly extraTicks: number
  /** For each entity type: 1 if snapshots send all movement. 0 if clients compute regular movement themselves. */
  private readonly plainTypes: Uint8Array
  /** For each entity type: how many clients compute the movement of such entities differently than the server. */
  private readonly motionMismatches: Uint16Array
  /** How many ticks the standbys are behind. If this shard died now, the room would continue without these ticks. */
  uncommittedTicks = 0
  /** How many ticks the room runs at once. Only the last of them has packets for players. */
  batchTicks = 1
  allowsExtras = true
  /** In a room that has resumed: no packet builds on an earlier snapshot from the room's previous owner. */
  oldestBaselineTick = 0
  /** How far the clients of the next `send` are behind the match. Only spectators are. */
  delayMs = 0
  /** Gets each packet after it was sent, while a console waits for a packet. `body` is valid only during the call. */
  tap: ((player: ServerPlayer, body: EncoderInput, bytes: number) => void) | undefined = undefined
  /** A copy of the body that was encoded last, for all clients that get it in fragments. */
  private keptBody: Uint8Array | undefined
  private hasLossyClients = false
  /** True while the last packets are sent, after which the connections close. */
  private isLast = false
  /** The tick for which `interest` was prepared. */
  private begunTick = -1

  constructor(
    game: CompiledGame,
    codecs: GameCodecs,
    sources: ReplicationSources,
    options: Pick<RoomOptions, 'stuckMs' | 'fullFramesPerSecond' | 'epoch'>,
    onMotionMismatch: MotionMismatchListener,
  ) {
    this.game = game
    this.encoder = codecs.encoder
    this.memory = codecs.memory
    this.history = sources.history
    this.world = sources.world
    this.lifetimes = sources.lifetimes
    this.missed = sources.missed
    this.stuckMs = options.stuckMs
    this.interest = sources.interest
    if (sources.interest !== undefined) this.batch = new PacketBatch(this.memory, game.maxPlayers)
    this.baselines = new BaselineSelector(game, sources.history, options)
    this.learner = sources.interest === undefined ? codecs.learner : undefined
    if (this.learner !== undefined && hasSecrets(game)) this.changingSnapshots = 0
    this.onMotionMismatch = onMotionMismatch
    this.tag = epochTag(options.epoch)
    this.plainTypes = sources.interest?.plainTypes ?? new Uint8Array(game.entities.length)
    this.motionMismatches = new Uint16Array(game.entities.length)
    this.shortLived = new ShortLivedEntities(game)
    this.body = new EncoderInput(sources, this.plainTypes)
    this.extraTicks = Math.ceil(game.ticksPerSnapshot / MAX_EXTRA)
  }

  /** Marks all later packets with this epoch, so that clients can tell them from those of an earlier owner. */
  retag(epoch: EpochTriple | undefined): void {
    this.tag = epochTag(epoch)
  }

  /** Returns whether any client gets a snapshot of this tick. Usually there is one every `everyTicks` ticks. */
  isDue(tick: number, everyTicks: number, overload: number): boolean {
    if (tick % this.batchTicks !== 0) return false
    // With interest management, each client needs its own encoding. So they are spread over all ticks, or batches.
    if (this.interest !== undefined || tick % everyTicks === 0) return true
    // Clients whose connection loses packets get extra snapshots between the usual ones, if the server has time.
    return overload === 0 && this.allowsExtras && this.hasLossyClients && tick % this.extraTicks === 0
  }

  /**
   * Interest management finds entities in the world itself, which `room.call` may change between two ticks. So call this
   * at the end of a tick whose packets may be sent later.
   */
  prepare(tick: number): void {
    if (this.interest === undefined || this.begunTick === tick) return
    const current = this.history.find(tick)
    if (current !== undefined) this.interest.begin(tick, current)
    this.begunTick = tick
  }

  /**
   * Call this at the end of each tick, with the `world` after it, and before its `prepare`. If `sendsExtra`, clients may get the previous tick's snapshot,
   * which was due at `dueMs`.
   */
  endTick(
    players: readonly ServerPlayer[],
    tick: number,
    world: Int32Array,
    sendsExtra: boolean,
    nowMs: number,
    dueMs: number,
  ): void {
    if (sendsExtra) this.sendShortLived(players, tick - 1, world, nowMs, dueMs)
    this.interest?.hiddenTeleports.endTick(tick)
    if (sendsExtra) this.foreseeShortLived(players, tick)
  }

  /**
   * If the tick after `tick` has ended an entity that a client has never got, sends this client the snapshot of `tick`,
   * too. That comes in time, because screens show others in the past.
   */
  private sendShortLived(
    players: readonly ServerPlayer[],
    tick: number,
    world: Int32Array,
    nowMs: number,
    dueMs: number,
  ): void {
    const { shortLived, history, interest } = this
    const every = this.game.ticksPerSnapshot
    if (!shortLived.mayHaveEnded(tick + 1, world)) return
    if (tick % every === 0 && (interest === undefined || this.batchTicks === every)) return
    const earlier = history.find(tick - every + 1)
    const last = history.find(tick)
    const next = history.find(tick + 1)
    if (earlier === undefined || last === undefined || next === undefined) return
    shortLived.find(earlier, last, next)
    if (shortLived.count === 0) return
    interest?.begin(tick, last, true)
    this.begunTick = tick
    this.send(players, tick, nowMs, dueMs, 0, every)
    shortLived.count = 0
  }

  /**
   * The rules cannot say later who saw what in this tick. So this asks them now, for each client that will need
   * `sendShortLived` if the next tick ends an entity.
   */
  private foreseeShortLived(players: readonly ServerPlayer[], tick: number): void {
    const { shortLived, history, interest, batchTicks } = this
    if (interest?.setup.asksRules !== true) return
    const every = this.game.ticksPerSnapshot
    const earlier = history.find(tick - every + 1)
    const last = history.find(tick)
    if (every === 1 || earlier === undefined || last === undefined) return
    shortLived.findYoung(earlier, last)
    if (shortLived.count === 0) return
    this.prepare(tick)
    for (let i = 0; i < players.length; i++) {
      const player = players[i] as ServerPlayer
      const hasTurn = tick % batchTicks === 0 && (tick + player.seat * batchTicks) % every === 0
      // `Interest.sees` keeps what this client sees.
      if (!hasTurn) this.missesShortLived(player, tick)
    }
    shortLived.count = 0
  }

  private missesShortLived({ seat, snapshots }: ServerPlayer, tick: number): boolean {
    const { shortLived, interest } = this
    const { lastSentTick, wantsFull, idle } = snapshots
    const had = wantsFull || idle.linkTick >= tick ? undefined : this.history.find(lastSentTick)
    for (let n = 0; had !== undefined && n < shortLived.count; n++)
      if (!shortLived.isIn(had, n) && (interest?.sees(seat, shortLived.types[n] ?? 0, shortLived.rows[n] ?? 0) ?? true))
        return true
    return false
  }

  /** Sends the snapshot of `tick` to the clients whose turn it is. The snapshot must already be in the history. */
  send(
    players: readonly ServerPlayer[],
    tick: number,
    nowMs: number,
    dueMs: number,
    overload: number,
    everyTicks = 1,
  ): void {
    const current = this.history.find(tick)
    if (current === undefined) return
    const extra = overload === 0 && this.allowsExtras && tick % this.extraTicks === 0
    const spread = this.interest === undefined ? 0 : this.batchTicks
    const prior = this.learner?.priorAt(dueMs, this.delayMs)
    if (this.changingSnapshots !== undefined && tick % everyTicks === 0) {
      const moves = differInPublic(this.game, this.history.find(tick - everyTicks) ?? current, current)
      this.changingSnapshots = moves ? this.changingSnapshots + 1 : 0
    }
    this.baselines.begin()
    this.hasLossyClients = false
    for (let i = 0; i < players.length; i++) {
      const player = players[i]
      // A bot reads the room's history. It needs a turn only so that interest management finds what it sees.
      if (player === undefined || (player.input.direct !== undefined && this.interest === undefined)) continue
      const { snapshots, connection } = player
      if (snapshots.fragments !== undefined) this.sendFragments(player, nowMs)
      if (!connection.link.ordered && snapshots.quality.lossy) this.hasLossyClients = true
      const isDue =
        this.shortLived.count > 0
          ? this.missesShortLived(player, tick)
          : (tick + player.seat * spread) % everyTicks === 0 || (extra && this.baselines.wantsExtra(player, nowMs))
      const skipped = snapshots.framesSkipped
      if (connection.client.level?.isDone === false && !this.sendLevel(player, tick))
        snapshots.nextBaseline = NO_SNAPSHOT
      else if (this.isLast) snapshots.nextBaseline = this.baselines.lastBaselineOf(player, tick)
      else snapshots.nextBaseline = isDue ? this.baselines.baselineOf(player, tick, nowMs) : NO_SNAPSHOT
      snapshots.nextEarlier = this.baselines.earlierOf(player, tick)
      if (snapshots.nextBaseline !== NO_SNAPSHOT)
        snapshots.prior.update(prior, connection, snapshots.ackTick, tick, nowMs)
      this.counts.framesSkipped += snapshots.framesSkipped - skipped
    }
    this.head.overload = overload
    this.head.sendOffsetMs = nowMs - dueMs
    this.body.current = current
    this.body.level = this.world.level
    this.body.tick = tick
    if (this.interest !== undefined) return this.sendFilteredSnapshots(players, this.interest, nowMs)
    for (let i = 0; i < players.length; i++) {
      const player = players[i]
      if (player !== undefined && player.snapshots.nextBaseline !== NO_SNAPSHOT)
        this.sendShared(players, i, player, nowMs)
    }
  }

  /** Sends a client the next pieces of the level. Returns true if packets may follow. */
  private sendLevel({ seated, connection }: ServerPlayer, tick: number): boolean {
    const level = packedLevelOf(this.world)
    if (level !== undefined && seated && connection.isWelcomed)
      connection.client.level?.send(level, connection, (tick * 1000) / this.game.tickRate, this.stuckMs)
    return connection.isOpen && connection.client.level?.isDone === true
  }

  /** Sends connections that close now their last snapshot, reliably, because no later one can replace it. */
  sendLast(players: readonly ServerPlayer[], tick: number, nowMs: number, dueMs: number): void {
    this.isLast = true
    // A full snapshot contains no events. So clients that need one get an earlier one, and then what has changed since.
    const lost =
      this.interest === undefined
        ? players.filter((player) => this.baselines.lastBaselineOf(player, tick) === FULL)
        : []
    const earlierMs = (LAST_TICKS * 1000) / this.game.tickRate
    if (lost.length > 0) this.send(lost, tick - LAST_TICKS, nowMs, dueMs - earlierMs, 0)
    this.send(players, tick, nowMs, dueMs, 0)
    this.isLast = false
  }

  private sendFilteredSnapshots(players: readonly ServerPlayer[], interest: Interest, nowMs: number): void {
    const { tick } = this.body
    for (let i = 0; i < players.length; i++) {
      const player = players[i]
      if (player !== undefined && player.snapshots.nextBaseline !== NO_SNAPSHOT) interest.prefetch(player.seat)
    }
    for (let i = 0; i < players.length; i++) {
      const player = players[i]
      if (player === undefined || player.snapshots.nextBaseline === NO_SNAPSHOT) continue
      this.prepare(tick)
      this.sendFilteredSnapshot(player, interest, nowMs)
    }
    this.batch?.flush()
  }

  private sendFilteredSnapshot(player: ServerPlayer, interest: Interest, nowMs: number): void {
    const { body } = this
    const { snapshots, connection } = player
    const { nextBaseline: baselineTick, plainTypes: own } = snapshots
    const isNew = snapshots.sent.newest < 0 && interest.viewerOf(player) === undefined
    const viewer = interest.viewer(player.seat, player.forRules, isNew)
    const isBot = player.input.direct !== undefined
    const exact = isBot || (own !== undefined && !equalTypes(own, this.plainTypes))
    body.earlier = interest.fill(viewer, baselineTick, nowMs, exact, snapshots.nextEarlier)
    snapshots.nextBaseline = NO_SNAPSHOT
    if (isBot) {
      snapshots.snapshotSent(body.tick, nowMs, baselineTick)
      snapshots.ackTick = body.tick
      return interest.sent(viewer, 0)
    }
    body.baseline = baselineTick === FULL ? undefined : interest.part.baseline
    body.baselineTick = baselineTick === FULL ? body.tick : baselineTick
    body.current = interest.part.current
    body.plainTypes = own ?? this.plainTypes
    // A client that computes some movement wrongly needs its own encoding.
    let end = own === undefined ? interest.bodies.copy(this.memory.bytes, BODY_AT) : -1
    if (end < 0) {
      end = this.writeBody()
      if (own === undefined) interest.bodies.keep(this.memory.bytes, BODY_AT, end)
    }
    if (baselineTick === FULL) this.missed?.send(player, body.tick)
    // That list is not charged to the byte budget, or new entities would have to wait for it.
    const { bytesSent } = connection
    this.sendPacket(player, baselineTick, end, nowMs)
    this.keptBody = undefined
    interest.sent(viewer, connection.bytesSent - bytesSent)
  }

  /** Encodes the snapshot for `model`, which is `players[first]`, and sends it to all who can share it. */
  private sendShared(players: readonly ServerPlayer[], first: number, model: ServerPlayer, nowMs: number): void {
    const { body, history } = this
    const { nextBaseline: baselineTick, nextEarlier: earlierTick } = model.snapshots
    const plainTypes = model.snapshots.plainTypes ?? this.plainTypes
    body.baseline = baselineTick === FULL ? undefined : history.find(baselineTick)
    body.earlier = earlierTick < 0 ? undefined : history.find(earlierTick)
    body.baselineTick = baselineTick === FULL ? body.tick : baselineTick
    body.plainTypes = plainTypes
    const prior = model.snapshots.prior.entries
    const mayTeach =
      this.head.overload === 0 && (this.changingSnapshots === undefined || this.changingSnapshots > WAKING_SNAPSHOTS)
    if (mayTeach) this.learner?.see(body, nowMs)
    const end = this.writeBody(prior)
    for (let i = first; i < players.length; i++) {
      const player = players[i]
      if (player === undefined) continue
      const { snapshots } = player
      if (snapshots.nextBaseline !== baselineTick || snapshots.nextEarlier !== earlierTick) continue
      if (snapshots.prior.entries !== prior || !equalTypes(snapshots.plainTypes ?? this.plainTypes, plainTypes))
        continue
      snapshots.nextBaseline = NO_SNAPSHOT
      if (baselineTick === FULL) this.missed?.send(player, body.tick)
      this.sendPacket(player, baselineTick, end, nowMs)
    }
    this.keptBody = undefined
  }

  /** Encodes the part of the packet that clients can share. Returns the offset at which it ends. */
  private writeBody(prior?: Uint8Array): number {
    this.counts.bodiesEncoded++
    for (;;) {
      const end = this.encoder.writeBody(this.body, this.memory.bytes, BODY_AT, prior)
      if (end >= 0) return end
      this.memory.grow()
    }
  }

  private writeTail(seat: number, bodyEnd: number): number {
    const { body, memory } = this
    for (;;) {
      const end = this.encoder.writeTail(seat, body.baseline, body.current, memory.bytes, bodyEnd, body.blocks)
      if (end >= 0) return end
      memory.grow()
    }
  }

  private writeLifetimes(player: ServerPlayer, at: number): number {
    const { lifetimes, memory } = this
    const length = lifetimes.write(player, this.body)
    const { bytes } = lifetimes
    while (at + length > memory.bytes.length) memory.grow()
    for (let i = 0; i < length; i++) memory.bytes[at + i] = bytes[i] as number
    return at + length
  }

  private sendPacket(player: ServerPlayer, baselineTick: number, bodyEnd: number, nowMs: number): void {
    const { memory, body } = this
    if (player.snapshots.remoteInputs !== undefined) this.sendRemoteInputs(player, player.snapshots.remoteInputs)
    const tailEnd = player.seat === 0 ? bodyEnd : this.writeTail(player.seat, bodyEnd)
    const end = this.writeLifetimes(player, tailEnd)
    this.head.lifetimeBytes = end - tailEnd
    const headBytes = this.writeHead(player, baselineTick, tailEnd > bodyEnd ? bodyEnd - BODY_AT : -1, nowMs)
    const start = BODY_AT - headBytes
    for (let i = 0; i < headBytes; i++) memory.bytes[start + i] = memory.head[i] ?? 0
    const lane = baselineTick === FULL || this.isLast ? 'reliable' : 'datagram'
    const isLarge = end - start > (baselineTick === FULL ? LARGE_FULL_BYTES : LARGE_BYTES)
    if (player.snapshots.fragments?.isInUse === true || isLarge) {
      this.keptBody ??= memory.bytes.slice(BODY_AT, bodyEnd)
      const parts = [memory.bytes.slice(start, BODY_AT), this.keptBody, memory.bytes.slice(bodyEnd, end)]
      this.addFragments(player, { tick: body.tick, parts, isLarge, madeMs: nowMs })
    } else if (this.batch?.take(player, lane, start, end) !== true)
      player.connection.link.send(lane, memory.view(start, end))
    player.snapshots.snapshotSent(body.tick, nowMs, baselineTick)
    player.connection.bytesSent += end - start
    this.counts.framesSent++
    this.counts.bytesSent += end - start
    this.tap?.(player, body, end - start)
  }

  private sendRemoteInputs({ connection }: ServerPlayer, asked: RemoteInputSender): void {
    // With interest management, `body.current` lacks these inputs.
    const snapshot = this.history.find(this.body.tick)
    const bytes = snapshot === undefined ? 0 : asked.send(connection.link, snapshot, this.body.part?.since)
    connection.bytesSent += bytes
    this.counts.bytesSent += bytes
  }

  private addFragments(player: ServerPlayer, packet: FragmentedPacket): void {
    const { snapshots } = player
    snapshots.fragments ??= new FragmentSender()
    snapshots.fragments.add(packet)
    this.sendFragments(player, packet.madeMs)
  }

  private sendFragments({ snapshots, connection }: ServerPlayer, nowMs: number): void {
    if (connection.isOpen) snapshots.fragments?.send(connection.link, nowMs, this.isLast)
    else snapshots.fragments = undefined
  }

  /** Writes the beginning of a packet, which is different for each client. Returns how many bytes it takes. */
  private writeHead(player: ServerPlayer, baselineTick: number, bodyBytes: number, nowMs: number): number {
    const { head, memory } = this
    head.tick = this.body.tick
    head.baselineTick = baselineTick
    head.usedCount = this.body.tick - player.snapshots.lastSentTick
    player.input.report(head, nowMs)
    // The inputs have been used up to the tick after this packet's.
    if (this.shortLived.count > 0) head.usedMask >>>= 1
    // A packet that waits behind others would tell the client a wrong round trip.
    if (player.snapshots.fragments?.isThrough === false) head.echo = -1
    head.bodyBytes = bodyBytes
    head.prior = player.snapshots.prior.announced
    const writer = memory.writer.start(memory.head)
    const isProvisional = this.uncommittedTicks > 0 && this.tag >= 0
    writer.u8(isProvisional ? PROVISIONAL_SNAPSHOT : this.tag < 0 ? SNAPSHOT : TAGGED_SNAPSHOT)
    if (this.tag >= 0) writer.u8(this.tag)
    if (isProvisional) writer.u8(this.uncommittedTicks < 255 ? this.uncommittedTicks : 255)
    encodeFrameHead(writer, head, this.game.ticksPerSnapshot)
    return writer.position
  }

  /** Call this when a client reports that it cannot decode packets without a new full snapshot. */
  requestFull(player: ServerPlayer, nowMs: number): void {
    this.baselines.requestFull(player, nowMs)
  }

  /**
   * Lets the first packet on a new connection build on a snapshot that the client has from the room's earlier owner. A
   * full snapshot would be larger. `hasWelcome` is false for inputs that were sent in advance.
   */
  adoptBaseline({ snapshots }: ServerPlayer, ackTick: number, hasWelcome: boolean): void {
    const { idle, firstTick, sent } = snapshots
    // With interest management, only the earlier owner knew what the client has.
    if (sent.newest > idle.linkTick || this.interest !== undefined) return
    if (ackTick < firstTick || ackTick < this.oldestBaselineTick || !sent.has(ackTick)) return
    if (hasWelcome) snapshots.ackTick = ackTick
    snapshots.lastSentTick = ackTick
    snapshots.wantsFull = false
  }

  /**
   * Learns from an input message whether the client needs a full snapshot, and which entity types it computes differently
   * than the server: `suspectTypes` has one bit for each.
   */
  readHead(player: ServerPlayer, { needsFull, suspectTypes: bits }: InputMessageHead): void {
    const { snapshots, input } = player
    if (needsFull) this.baselines.requestFull(player, input.receivedAtMs)
    for (let type = 0; type < this.motionMismatches.length; type++) {
      if ((((bits[type >> 3] ?? 0) >> (type & 7)) & 1) === 0) continue
      snapshots.plainTypes ??= this.plainTypes.slice()
      if (snapshots.plainTypes[type] === 1) continue
      snapshots.plainTypes[type] = 1
      const count = (this.motionMismatches[type] ?? 0) + 1
      this.motionMismatches[type] = count
      const wholeRoom = count >= SUSPECTS_FOR_ROOM
      if (wholeRoom) {
        this.plainTypes[type] = 1
        this.interest?.disableDeadReckoning(type)
      }
      this.onMotionMismatch(this.game.entities[type]?.name ?? '', player, wholeRoom)
    }
  }
}

function equalTypes(a: Uint8Array, b: Uint8Array): boolean {
  if (a === b) return true
  for (let i = 0; i < a.length; i++) if (a[i] !== b[i]) return false
  return true
}
