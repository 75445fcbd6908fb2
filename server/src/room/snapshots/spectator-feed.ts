/**
 * Shows a room's match to spectators, each with the delay that it has chosen. This continues after the room has ended,
 * until the last spectator has seen the end.
 *
 * To a spectator, the delayed match looks like a live one, because the server shifts all times by the delay. The game's
 * server code does not know about spectators.
 */
import type { CloseReason } from '@tickmesh/shared'
import {
  type CompiledGame,
  type EpochTriple,
  type Link,
  MAX_WINDOW_TICKS,
  readInputHead,
  type Simulation,
} from '@tickmesh/shared/internal'
import { rosterOf } from '../attributes/attribute-broadcast.ts'
import { welcomeOf } from '../output/welcome.ts'
import type { Participant } from '../players/participant.ts'
import { ServerPlayer } from '../players/player.ts'
import { packToClient } from '../players/player-connection.ts'
import type { Newcomer } from '../players/resume-token.ts'
import type { RoomOptions } from '../room-options.ts'
import { type BroadcastChange, BroadcastLog } from './broadcast-log.ts'
import { DelayedPast } from './delayed-past.ts'
import { TREND_TICKS } from './frame-plan.ts'
import { Replication, type SuspectListener } from './replication.ts'
import type { SpectatorLimits } from './spectator-limits.ts'
import type { WireTools } from './wire-tools.ts'

export const NOBODY_WATCHES = { stats: { spectators: 0, spectatorMessagesIgnored: 0 } }

/** While the server is overloaded, spectators get only every 4th snapshot. */
const OVERLOAD_DIVISOR = 4

export class Spectator implements Participant {
  readonly player: ServerPlayer
  readonly roomId: string
  readonly delayTicks: number
  /** Sequence number of the next message from the room that this spectator has to get. */
  nextMessage = 0
  private readonly feed: SpectatorFeed

  constructor(feed: SpectatorFeed, player: ServerPlayer, delayTicks: number, roomId: string) {
    this.feed = feed
    this.player = player
    this.delayTicks = delayTicks
    this.roomId = roomId
  }

  get ended(): boolean {
    return !this.player.connection.isOpen
  }

  welcomeReceived(): void {}

  serverMs(): number {
    return this.feed.serverMs()
  }

  receiveInput(bytes: Uint8Array): boolean {
    return !this.player.seated || this.feed.receiveAck(this, bytes)
  }

  /** Spectators only watch, so their messages are counted and ignored. */
  receiveMessage(): boolean {
    this.feed.ignoredMessages++
    return true
  }

  requestFull(nowMs: number): void {
    this.feed.replication.requestFull(this.player, nowMs)
  }

  end(reason: CloseReason): void {
    this.player.connection.end(reason)
  }

  leave(): void {
    this.player.connection.detach()
  }
}

/** Spectators with the same delay. They share encoded snapshots. */
interface Audience {
  readonly delayTicks: number
  readonly spectators: Spectator[]
  /** The `player` objects of these spectators, in the same order. */
  readonly players: ServerPlayer[]
}

export class SpectatorFeed {
  /** Returns notices about the server that a new spectator gets after its welcome. */
  withWelcome: () => readonly Uint8Array[] = () => []
  readonly replication: Replication
  ignoredMessages = 0
  private readonly game: CompiledGame
  private readonly tools: WireTools
  private readonly options: RoomOptions
  private readonly world: Simulation['world']
  private readonly limits: SpectatorLimits
  private readonly past: DelayedPast
  private readonly log: BroadcastLog
  private readonly audiences: Audience[] = []
  private readonly maxDelayTicks: number
  private newestTick = 0
  /** Why the room has ended. Undefined while it runs. */
  private endReason: CloseReason | undefined
  /** When spectators have seen this tick, they are told that the room has ended. */
  private endTick = -1

  constructor(
    game: CompiledGame,
    tools: WireTools,
    sim: Simulation,
    options: RoomOptions,
    limits: SpectatorLimits,
    onPlainType: SuspectListener,
  ) {
    this.game = game
    this.world = sim.world
    this.tools = tools
    this.options = options
    this.limits = limits
    this.maxDelayTicks = this.ticksOf(limits.maxDelayMs)
    const ticks = this.maxDelayTicks + Math.max(MAX_WINDOW_TICKS, TREND_TICKS) + 2 * game.ticksPerSnapshot
    this.past = new DelayedPast(game, sim, ticks)
    this.log = new BroadcastLog(game.roomAttributes)
    const { held, events } = this.past
    this.replication = new Replication(
      game,
      tools,
      { history: this.past, held, events, world: sim.world },
      options,
      onPlainType,
    )
  }

  serverMs(): number {
    return this.options.clock.nowMs() + (this.options.clusterOffsetMs ?? 0)
  }

  /** Converts a delay to ticks, rounded up to whole snapshots, so that spectators see nothing newer than intended. */
  private ticksOf(delayMs: number): number {
    const { tickRate, ticksPerSnapshot } = this.game
    return Math.ceil((delayMs * tickRate) / 1000 / ticksPerSnapshot - 1e-9) * ticksPerSnapshot
  }

  get stats() {
    return { spectators: this.count, spectatorMessagesIgnored: this.ignoredMessages }
  }

  get count(): number {
    let count = 0
    for (const { spectators } of this.audiences) count += spectators.length
    return count
  }

  /** Adds a spectator, who gets the welcome in the next tick. Returns undefined if there are too many. */
  admit(link: Link, newcomer: Newcomer, delayMs: number): Spectator | undefined {
    if (this.count >= this.limits.max) return undefined
    const delayTicks = this.ticksOf(delayMs)
    const { clock, id } = this.options
    const window = { oldestView: 0, oldestKept: 0 }
    const player = new ServerPlayer(this.game, 0, newcomer, link, { tick: 0, window, maxRewindMs: 0, clock })
    const spectator = new Spectator(this, player, delayTicks, id)
    let audience = this.audiences.find((known) => known.delayTicks === delayTicks)
    if (audience === undefined) {
      audience = { delayTicks, spectators: [], players: [] }
      this.audiences.push(audience)
    }
    audience.spectators.push(spectator)
    audience.players.push(player)
    return spectator
  }

  /** Keeps a message that was sent to all players, so that spectators get it after their delay. */
  send(bytes: Uint8Array, change?: BroadcastChange): void {
    this.log.add(this.newestTick + 1, bytes, change)
  }

  /** Reads which snapshots a spectator has. Returns false if the message is malformed. */
  receiveAck(spectator: Spectator, bytes: Uint8Array): boolean {
    const { inputHead: head, reader: readers } = this.tools
    const { player } = spectator
    const reader = readers.start(bytes, 1)
    const near = Math.max(0, this.newestTick - spectator.delayTicks)
    if (!readInputHead(reader, head, near) || !reader.ok) return false
    player.input.readHead(head, player.connection.link.ordered)
    this.replication.readHead(player, head)
    return true
  }

  /** Call this when a restored room continues after `tick`. Spectators see nothing from before this tick. */
  startAfter(tick: number): void {
    this.newestTick = tick - 1
  }

  /** Lets all spectators connect again, because the room has a new epoch. */
  redial(reason: CloseReason, epoch: EpochTriple): void {
    this.replication.retag(epoch)
    this.abandon(reason)
  }

  /** Closes the connections of all spectators, because another shard runs the room now, or because the room is lost. */
  abandon(reason: CloseReason): void {
    for (const { players } of this.audiences) for (const { connection } of players) connection.end(reason)
    this.audiences.length = 0
  }

  /** Adds the tick that has just run to the past that spectators will see. */
  keep(tick: number): void {
    this.newestTick = tick
    this.past.keep(tick)
  }

  /** Adds the ticks after `from` up to `to`, which a rest has left out. */
  skip(from: number, to: number): void {
    for (let tick = from + 1; tick <= to; tick++) this.keep(tick)
  }

  /** Sends each spectator what it may see now. Call `keep` for this tick first. */
  tick(tick: number, dueMs: number, tickZeroMs: number, overload: number): void {
    this.show(tick, dueMs, tickZeroMs, overload)
    this.log.forget(tick - this.maxDelayTicks)
  }

  /** Call this instead of `tick` after the room has ended. Returns false once no spectator is left. */
  playOn(tick: number, dueMs: number, tickZeroMs: number): boolean {
    this.show(tick, dueMs, tickZeroMs, 0)
    return this.audiences.length > 0
  }

  private show(tick: number, dueMs: number, tickZeroMs: number, overload: number): void {
    const { ticksPerSnapshot } = this.game
    // Overload makes snapshots rarer. But after more than MAX_WINDOW_TICKS, one would have to contain the whole world.
    const divisor = overload > 0 ? Math.min(OVERLOAD_DIVISOR, Math.floor(MAX_WINDOW_TICKS / ticksPerSnapshot)) : 1
    const every = ticksPerSnapshot * divisor
    for (let a = this.audiences.length - 1; a >= 0; a--) {
      const audience = this.audiences[a]
      if (audience === undefined) continue
      const seen = tick - audience.delayTicks
      this.replication.delayMs = Math.ceil((audience.delayTicks * 1000) / this.game.tickRate)
      if (this.endReason !== undefined && seen >= this.endTick) this.showEnd(audience, seen, dueMs)
      this.talk(audience, seen, tickZeroMs)
      if (audience.spectators.length === 0) this.audiences.splice(a, 1)
      else if (seen >= 0 && seen % every === 0) {
        this.replication.send(audience.players, seen, this.options.clock.nowMs(), dueMs, overload)
      }
    }
  }

  private showEnd({ players }: Audience, seen: number, dueMs: number): void {
    const last = this.endTick - 1
    const lastDueMs = dueMs - ((seen - last) * 1000) / this.game.tickRate
    this.replication.sendLast(players, last, this.options.clock.nowMs(), lastDueMs)
  }

  /** Sends all messages up to tick `seen`, and removes spectators whose connection has ended. */
  private talk(audience: Audience, seen: number, tickZeroMs: number): void {
    const { spectators, players } = audience
    for (let i = spectators.length - 1; i >= 0; i--) {
      const spectator = spectators[i]
      if (spectator === undefined) continue
      const { seated, connection } = spectator.player
      if (connection.isOpen && !seated) this.welcome(spectator, seen, tickZeroMs)
      else if (connection.isOpen) this.receive(spectator, seen)
      if (this.endReason !== undefined && seen >= this.endTick) connection.end(this.endReason)
      if (connection.isOpen) continue
      spectators.splice(i, 1)
      players.splice(i, 1)
    }
  }

  private receive(spectator: Spectator, seen: number): void {
    const { log } = this
    if (spectator.nextMessage < log.first) {
      const message = 'this room sends more messages than it can keep for your delay. Choose a shorter delay.'
      return spectator.player.connection.end({ code: 'TOO_SLOW', message })
    }
    for (;;) {
      const bytes = log.at(spectator.nextMessage, seen)
      if (bytes === undefined) return
      spectator.nextMessage++
      spectator.player.connection.send(bytes)
    }
  }

  private welcome(spectator: Spectator, seen: number, tickZeroMs: number): void {
    const { player, delayTicks } = spectator
    const { state, next } = this.log.stateAt(seen)
    const roster = rosterOf(Math.max(0, seen), [...state.players])
    const before = Math.max(0, seen - 1)
    const welcome = welcomeOf(this.options, this.world, player, {
      attributes: state.room,
      tick: before + 1,
      tickZeroMs: this.shifted(tickZeroMs, delayTicks),
      nowMs: this.serverMs(),
    })
    player.connection.greet(packToClient({ ...welcome, ...roster.first }), [...roster.more, ...this.withWelcome()])
    spectator.nextMessage = next
    player.snapshots.lastFrameTick = before
    player.seated = true
  }

  private shifted(tickZeroMs: number, delayTicks: number): number {
    return tickZeroMs + (delayTicks * 1000) / this.game.tickRate
  }

  /** Sends a notice without the spectators' delay. Pass `tickZeroMs` if the room's schedule has changed. */
  sendNow(notice: object, tickZeroMs?: number): void {
    for (const { delayTicks, players } of this.audiences) {
      const time = tickZeroMs === undefined ? {} : { epochMs: this.shifted(tickZeroMs, delayTicks) }
      const bytes = packToClient({ ...notice, ...time })
      for (const { seated, connection } of players) if (seated) connection.send(bytes)
    }
  }

  /**
   * Returns whether spectators still have to see the end. If the room has failed or the server stops, they are
   * disconnected at once. `world` is the state at the end.
   */
  roomEnds(reason: CloseReason, world?: Int32Array): boolean {
    if (reason.code === 'ROOM_CLOSED' && this.endReason === undefined) {
      this.endReason = reason
      this.endTick = this.newestTick + 1
      if (world !== undefined) this.past.keepLast(this.newestTick, world)
      return this.audiences.some(({ players }) => players.some(({ connection }) => connection.isOpen))
    }
    this.abandon(reason)
    return false
  }
}
