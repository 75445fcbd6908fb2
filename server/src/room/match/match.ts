/** The state of one match: the world and its latest snapshots, random numbers, attributes, and how the lobby shows it. */

import { NetError } from '@tickmesh/shared'
import {
  type CompiledGame,
  DespawnLog,
  DeterminismGuard,
  HistoryLifetimes,
  LazyLagCompensation,
  PackedEventLog,
  Simulation,
  SyncTest,
  WorldHistory,
} from '@tickmesh/shared/internal'
import { firstListing, type KeptListing, seatsOf } from '../api/room-listing.ts'
import { AttributeSet } from './attribute-set.ts'
import { ReleaseLog } from './release-log.ts'
import type { RoomOptions } from './room-options.ts'
import { RoomRandom } from './room-random.ts'
import { RoomTimerReads } from './room-timer-reads.ts'
import { RoomWritePolicy } from './room-write-policy.ts'
import { ShotOriginValidator } from './shot-origin-validator.ts'
import { Transaction } from './transaction.ts'

const MAX_BLOCK_BYTES = 256 * 1024 * 1024

/** Limits for what the server believes that players saw. The room updates them in each tick. */
export interface RewindWindow {
  /** The oldest moment to which the server may go back to judge a shot, in ticks. */
  oldestView: number
  /** A client that claims to see a snapshot from before this tick is not believed. */
  oldestKept: number
}

/** Runs the steps of a tick. This is either the simulation itself, or a wrapper that also records or checks it. */
export interface Stepper {
  step(tick: number): void
}

/** What happens only once: a player's leave, the end of the match, or the answer of the effect with this id. */
export type Occasion =
  | {
      readonly player: string
      readonly seat: number
      readonly firstTick: number
      readonly account?: string | undefined
    }
  | { readonly answer: string }

/** How many ticks the room keeps for `player.watch`; 0 if the game is not `watchable`. */
export function watchedTicksOf({ game: { watch, tickRate }, history }: Match): number {
  return watch === undefined ? 0 : Math.ceil((watch.maxMsAgo * tickRate) / 1000) + history.capacity
}

export class Match {
  readonly game: CompiledGame
  readonly sim: Simulation
  readonly transaction: Transaction
  readonly writes: RoomWritePolicy
  readonly history: WorldHistory
  readonly lifetimes: HistoryLifetimes
  readonly origins: ShotOriginValidator
  private readonly releases: ReleaseLog | undefined
  readonly random: RoomRandom
  readonly attributes: AttributeSet
  readonly window: RewindWindow = { oldestView: 0, oldestKept: 0 }
  /** What all shards and clients need to compute the same `ctx.random`. */
  readonly seeds: { readonly publicSeed: number }
  /** Each change replaces the whole object. */
  listing: KeptListing | undefined
  /** Runs the steps of a tick: the simulation, or what records or checks it. */
  stepper: Stepper
  /** The tick that runs. Between two ticks: the newest that has run. */
  tick = 0
  inTick = false
  /** True once the match has ended here, or runs on another shard. */
  isOver = false
  private readonly maxRewindTicks: number
  private readonly keptTicks: number
  /** Made when a step first calls `ctx.seenBy`. */
  private past: LazyLagCompensation | undefined

  /** `staleTicks`: how long a client with interest management may have outdated entities. */
  constructor(game: CompiledGame, options: RoomOptions, staleTicks: number) {
    const { development, key, publicSeed, syncTest, maxRewindMs, created } = options
    this.game = game
    this.seeds = { publicSeed }
    this.random = new RoomRandom(key)
    this.maxRewindTicks = Math.floor((maxRewindMs * game.tickRate) / 1000)
    this.keptTicks = Math.max(this.maxRewindTicks, 64) + 2 * game.ticksPerSnapshot + 2
    this.history = new WorldHistory(this.keptTicks + staleTicks, game)
    const guard = development ? new DeterminismGuard() : undefined
    const events = new PackedEventLog(game)
    const secrets = this.random.steps
    this.sim = new Simulation(game, { side: 'server', development, guard, snapshots: this.history, events, secrets })
    this.transaction = new Transaction(this.sim.world, () => this.inTick && !this.isOver)
    this.sim.world.policy = this.writes = new RoomWritePolicy(this.sim)
    this.sim.context.past = {
      forget: () => this.past?.forget(),
      seenBy: (owner, views) => {
        this.past ??= new LazyLagCompensation(this.sim, this.history)
        return this.past.seenBy(owner, views)
      },
    }
    this.lifetimes = this.trackLifetimes()
    this.sim.publicSeed = publicSeed
    this.sim.world.mixesKeys = development
    // Commands run after the steps, when the world has the room's tick.
    if (game.entities.some(({ timers }) => timers))
      this.sim.world.timerReads = new RoomTimerReads(this.sim, () => this.inTick && this.sim.world.tick === this.tick)
    this.sim.world.blocks?.keepFor(this.history.capacity)
    this.stepper = syncTest ? new SyncTest(this.sim) : this.sim
    this.origins = new ShotOriginValidator(this)
    if (game.predict !== 'all')
      this.sim.world.releases = this.releases = new ReleaseLog(this, watchedTicksOf(this) || this.keptTicks)
    this.attributes = new AttributeSet(game.roomAttributes, 'room', this.transaction)
    this.listing = firstListing(created)
  }

  private trackLifetimes(): HistoryLifetimes {
    const { game, history } = this
    const { world, inputs } = this.sim
    const despawns = game.entities.map((type) => new DespawnLog(type, Math.max(history.capacity, watchedTicksOf(this))))
    const lifetimes = new HistoryLifetimes(game, history, despawns)
    world.onDespawn = (index, row) => despawns[index]?.add(this.openTick, world.ints, row)
    inputs.lifetimes = Array.from({ length: game.seatRows }, (_, seat) => ({
      game,
      find(type, id, isSpawn, tick) {
        // A replay rewinds without lifetimes, so it needs the result of this tick.
        inputs.isRepeatable = false
        return lifetimes.of(seat).find(type, id, isSpawn, tick)
      },
    }))
    return lifetimes
  }

  /** How many players the room takes. After the rules have lowered this, it may still have more. */
  get seats(): number {
    return seatsOf(this.listing, this.game.maxPlayers)
  }

  begin(tick: number): void {
    this.tick = tick
    this.inTick = true
    this.sim.inputs.isRepeatable = true
    this.origins.forget()
    this.random.beginTick()
    this.window.oldestView = Math.max(0, tick - this.maxRewindTicks)
    this.window.oldestKept = Math.max(0, tick - this.keptTicks)
  }

  /** Stores the snapshot of the tick that has just been computed. */
  store(): void {
    this.sim.settle()
    this.releases?.noteParents()
    const { ints, blocks } = this.sim.world
    if (this.tick <= this.history.newestTick) this.past?.snapshotChanged(this.tick)
    this.history.put(this.tick, ints)
    blocks?.age(ints)
    // Dropping writes instead would make the server differ from its clients and standbys.
    if (blocks !== undefined && blocks.bytes > MAX_BLOCK_BYTES) {
      throw new NetError(
        'WORLD_FULL',
        `the lists, texts and grids of this room take more than ${MAX_BLOCK_BYTES} bytes, with their recent past.`,
        'Change fewer of them in each tick. A lower `maxStalenessMs` of `interest`, or `maxRewindMs`, may also help.',
      )
    }
  }

  /** The tick to which a new effect belongs: the running tick, or else the next. After the end, the last tick. */
  get openTick(): number {
    return this.inTick || this.isOver ? this.tick : this.tick + 1
  }
}
