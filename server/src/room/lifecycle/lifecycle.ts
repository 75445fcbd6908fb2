/**
 * Decides whether a room's ticks run. They wait
 *
 * - while an `async` `onCreate` or `onRestore` runs, but not for long: then the room closes,
 * - while the room is idle, which idle/idle-controller.ts decides,
 * - while the room is stopped for a migration to another shard,
 * - while the author has paused the room in the console,
 * - while the database checks a stored copy or loads its first characters, or the room is suspended for a rollback,
 * - after a takeover or a failed migration, for a short time, until the players have connected again.
 *
 * After a failed migration, the room has a new epoch. Clients learn it only when they connect, so all connections are closed,
 * and clients connect again at once.
 */
import { type CloseReason, NetError } from '@tickmesh/shared'
import { type EpochTriple, hashTick } from '@tickmesh/shared/internal'
import type { FeatureRegistry } from '../extension/feature-registry.ts'
import type { InputPacketQueue } from '../inputs/input-packet-queue.ts'
import type { Match } from '../match/match.ts'
import type { RoomOptions } from '../match/room-options.ts'
import type { RoomTickClock } from '../match/room-tick-clock.ts'
import type { RoomNotifier } from '../output/room-notifier.ts'
import type { RoomOutput } from '../output/room-output.ts'
import { packMigrationInputs } from '../players/migration-inputs.ts'
import type { ServerPlayer } from '../players/player.ts'
import { UpgradeInputBarrier } from '../players/upgrade-input-barrier.ts'
import type { HookRunner } from '../rules/hook-runner.ts'
import type { LifecycleHooks } from '../rules/lifecycle-hooks.ts'
import type { Seats } from '../seats/seats.ts'

/** The state of a room at the moment when it was stopped for a migration. */
export interface StoppedRoom {
  readonly tick: number
  /** Hash of the match at this tick. The next shard compares it with its own copy. */
  readonly hash: number
  /** Inputs that the room has received but not used, packed for the next shard. */
  readonly late: Uint8Array
}

export interface LifecycleParts {
  readonly match: Match
  readonly time: RoomTickClock
  readonly hooks: HookRunner
  readonly lifecycleHooks: LifecycleHooks
  readonly seats: Seats
  readonly inputQueue: InputPacketQueue
  readonly output: RoomOutput
  readonly notifier: RoomNotifier
  readonly features: FeatureRegistry
  readonly idle: { readonly isOn: boolean; readonly awakeBecause: string; wakeAll(): void }
}

/** An `async` `onCreate` or `onRestore` that has not been dealt with yet. */
interface Preparation {
  state: 'running' | 'done' | 'failed'
  error: unknown
  /** The first tick that was due meanwhile, and has to run later. */
  firstTick: number | undefined
  cancelLimit: (() => void) | undefined
}

/** Why a restored room must not tick yet, even when its players are back. */
type Blocker = 'database' | 'characters' | 'held'

export const MAX_PREPARATION_MS = 10_000
/** If a snapshot was due at most this many ms ago, stop the room at once, and otherwise after the next one. */
const FRESH_MS = 5
/** A tick has usually finished this long after it was due, in ms. */
const RUN_MS = 1
/** While the room's ticks are late, look again after this many ms for a good moment to stop it. */
const LATE_MS = 2

/** While the room waits for its clients to stop, it looks again after this many ms. */
const POLL_MS = 10

const UPGRADING = 'The match is paused, because it moves on to a new version.'
const USUAL = 'This is normal after a move or a takeover'
const MIGRATING: CloseReason = { code: 'NOT_READY', message: 'the room is moving to another server. Try again.' }
const RENEWED: CloseReason = {
  code: 'STALE_EPOCH',
  message: 'The room continues under a new epoch. The client reconnects by itself.',
}

export class Lifecycle {
  /** Set while the author has paused the room in the console. A migration ends that pause. */
  pause: { endTick(): void; refuseNewcomer(): never; end(): void } | undefined
  /** Whether the match began in another process. */
  hasResumed = false
  private readonly parts: LifecycleParts
  private readonly options: RoomOptions
  private preparation: Preparation | undefined
  /** True until the first tick of a room that another shard ran before. `onRestore` runs then. */
  private isRestored = false
  /** Set while clients are paused for an upgrade. */
  private upgradeInputBarrier: UpgradeInputBarrier | undefined
  private readonly blockers = new Set<Blocker>()
  /** True if the room waits for nothing but its blockers. */
  private isOnlyBlocked = false

  constructor(parts: LifecycleParts, options: RoomOptions) {
    this.parts = parts
    this.options = options
  }

  get idle(): LifecycleParts['idle'] {
    return this.parts.idle
  }

  /** Whether the room is suspended for a rollback. */
  get isHeld(): boolean {
    return this.blockers.has('held')
  }

  /** How many `async` functions of the rules run, and for how many of them players wait. */
  get calls(): { readonly running: number; readonly awaited: number } {
    const { hooks, seats } = this.parts
    const isPreparing = this.preparation?.state === 'running'
    return { running: hooks.calls.running, awaited: seats.pendingJoins.pending + (isPreparing ? 1 : 0) }
  }

  /** True while `onCreate` is not done, and has not set the number of seats yet. */
  get awaitsSeats(): boolean {
    const { tick, listing } = this.parts.match
    return tick === 0 && listing?.seats === undefined && (this.isRestored || this.preparation?.state === 'running')
  }

  /** Calls the game's `onCreate`. If that is `async`, the first tick waits for it. */
  create(): void {
    // A persistent room knows only at its first tick whether it is new.
    if (this.parts.features.services.saves?.isWaking === true) this.isRestored = true
    else this.prepare(this.parts.lifecycleHooks.onCreate(), 'onCreate')
  }

  /** Returns the first tick to run now that `tick` is due, if any. Throws if `onCreate` or `onRestore` has failed. */
  firstTick(tick: number): number | undefined {
    if (this.isRestored) this.restore(tick)
    const { preparation } = this
    if (preparation === undefined) return tick
    if (preparation.state === 'failed') throw preparation.error
    preparation.firstTick ??= tick
    if (preparation.state === 'running') {
      this.parts.time.handle.pause()
      return undefined
    }
    this.preparation = undefined
    return preparation.firstTick
  }

  /** Calls the game's `onRestore`, or `onCreate` if no tick of the room has run on any shard. */
  private restore(tick: number): void {
    const { match, lifecycleHooks } = this.parts
    this.isRestored = false
    if (match.tick === 0) return this.create()
    const lastTick = match.tick
    match.tick = tick
    match.inTick = true
    const result = lifecycleHooks.onRestore()
    match.inTick = false
    // If the first tick has to wait, copies for standbys must name the tick that they contain.
    if (result !== undefined) match.tick = lastTick
    this.prepare(result, 'onRestore')
  }

  /** Holds the ticks while `rules[name]` waits. */
  private prepare(result: Promise<void> | undefined, name: string): void {
    if (result === undefined) return
    const { time } = this.parts
    const { timer } = this.options
    const preparation: Preparation = {
      state: 'running',
      error: undefined,
      firstTick: undefined,
      cancelLimit: undefined,
    }
    const end = (state: 'done' | 'failed', error?: unknown): void => {
      if (preparation.state !== 'running' || this.preparation !== preparation) return
      preparation.state = state
      preparation.error = error
      preparation.cancelLimit?.()
      // If the room is stopped or waits for its players, that lets ticks run again.
      if (time.state === 'stopped' || time.state === 'waiting') return
      const skipped = time.handle.open(true)
      if (skipped > 0 && preparation.firstTick !== undefined) this.postponed(skipped, `rules.${name}`)
    }
    this.preparation = preparation
    time.handle.pause()
    preparation.cancelLimit = timer?.wakeAt(timer.nowMs() + MAX_PREPARATION_MS, () => end('failed', tooSlow(name)))
    result.then(
      () => end('done'),
      (error: unknown) => end('failed', error),
    )
  }

  /**
   * Returns the best time to stop the room for a migration: right after a snapshot, so that the next shard has the most time
   * until the next one. While ticks are late, it is not known: call this again at the returned time.
   */
  bestStopMs(nowMs: number): number {
    if (this.isHeld) return nowMs
    this.pause?.end()
    this.parts.idle.wakeAll()
    const { match, time } = this.parts
    const { ticksPerSnapshot } = match.game
    const ticksSince = match.tick % ticksPerSnapshot
    if (ticksSince === 0 && nowMs - time.dueMs(match.tick) < FRESH_MS) return nowMs
    const nextMs = time.dueMs(match.tick - ticksSince + ticksPerSnapshot) + RUN_MS
    return nextMs > nowMs ? nextMs : nowMs + LATE_MS
  }

  /** Returns whether a planned migration has to wait for `async` functions of the rules, but at most for `maxMs` in all. */
  awaitsCalls(nowMs: number, maxMs?: number): boolean {
    return this.parts.hooks.calls.delayMigration(nowMs, maxMs)
  }

  /**
   * Prepares an upgrade. Reloaded clients cannot send their inputs again, so the room pauses the clients, waits for the inputs
   * that are under way, and uses them up. Returns `nowMs` when that is done, or else when to call this again.
   */
  closeInputs(nowMs: number): number {
    const { match, time, seats, inputQueue, notifier, hooks } = this.parts
    if (this.isHeld) return nowMs
    this.pause?.end()
    this.parts.idle.wakeAll()
    if (this.upgradeInputBarrier === undefined) {
      this.upgradeInputBarrier = new UpgradeInputBarrier(seats.players, nowMs)
      notifier.pauseClients(UPGRADING)
    }
    if (!time.areInputsClosed && !this.upgradeInputBarrier.haveArrived(seats.players, nowMs)) return nowMs + POLL_MS
    inputQueue.drain()
    time.areInputsClosed = true
    const isOpen = ({ input: { buffer }, messages }: ServerPlayer) =>
      buffer.ring.newestTick > match.tick ||
      buffer.state.hasLatePresses ||
      (messages.waiting > 0 && !hooks.calls.areAwaited)
    return seats.players.some(isOpen) ? Math.max(time.dueMs(match.tick + 1) + RUN_MS, nowMs + LATE_MS) : nowMs
  }

  /** Takes inputs and messages again, because the migration or the upgrade was called off. */
  openInputs(): void {
    this.parts.hooks.calls.stopWaiting()
    if (this.upgradeInputBarrier !== undefined) this.parts.notifier.resumeClients()
    this.upgradeInputBarrier = undefined
    this.parts.time.areInputsClosed = false
  }

  /** Stops the room for a planned migration. Call this between two ticks. If the migration fails, call `stay`. */
  stop(): StoppedRoom {
    const { match, time, seats, output } = this.parts
    this.pause?.end()
    this.parts.idle.wakeAll()
    seats.reconnecting.cancel()
    this.parts.inputQueue.stop()
    time.handle.pause()
    output.stop()
    seats.refuseJoining(MIGRATING)
    const late = packMigrationInputs(seats.players)
    // Inputs that arrive from now on are not in `late`. Clients send them again, here or to the next shard.
    time.state = 'stopped'
    return { tick: match.tick, hash: hashTick(match.sim, match.tick), late }
  }

  /** Continues the room on this shard under a new epoch, because its migration has failed. */
  stay(epoch: EpochTriple): void {
    const { match, time, seats, output, notifier } = this.parts
    if (time.state !== 'stopped' || match.isOver) return
    this.options.epoch = epoch
    notifier.migrationFailed()
    this.openInputs()
    output.renew(epoch, RENEWED)
    seats.redial(RENEWED)
    this.waitForPlayers()
    output.committed()
  }

  /** Call this when the room's state was restored from a copy. Then call `waitForPlayers` or `goOn`. */
  restored(): void {
    for (const { messages } of this.parts.seats.players) messages.inherited = messages.applied
    this.hasResumed = true
    this.isRestored = true
    this.parts.time.state = 'waiting'
    const first = this.parts.features.services.saves?.characters?.first
    this.setBlocked('characters', first !== undefined)
    first?.whenLoaded(() => this.setBlocked('characters', false))
  }

  /** Lets ticks run, on a later schedule, when the players are back, or after `waitMs` without them. */
  waitForPlayers(waitMs?: number): void {
    const { time, seats } = this.parts
    time.state = 'waiting'
    this.isOnlyBlocked = false
    // Clients learn the schedule from the welcome, which they get during the wait. So postpone it now.
    if (seats.reconnecting.missing.size > 0) time.handle.shift()
    seats.reconnecting.wait(this.options.timer, () => this.goOn(true), waitMs)
  }

  /** Lets ticks run. Without `postpones`, the room catches up with its schedule. */
  goOn(postpones = false): void {
    const { match, time, seats } = this.parts
    if (match.isOver || time.state === 'stopped') return
    this.isOnlyBlocked = this.blockers.size > 0
    if (this.isOnlyBlocked) return
    time.state = 'running'
    const skipped = time.handle.open(postpones)
    seats.endReconnectWait()
    if (skipped > 0) this.postponed(skipped, `its players. ${USUAL}`)
  }

  /** Only a restored room can be blocked, before its first tick. */
  setBlocked(blocker: Blocker, isBlocked: boolean): void {
    const { time } = this.parts
    if (!isBlocked) {
      if (this.blockers.delete(blocker) && this.isOnlyBlocked) this.goOn(true)
      return
    }
    this.blockers.add(blocker)
    if (time.state !== 'running') return
    this.isOnlyBlocked = true
    time.state = 'waiting'
    time.handle.pause()
  }

  /** Call this when so many ticks were overdue that all later ones are due `skippedTicks` ticks later. */
  shifted(skippedTicks: number): void {
    if (this.parts.features.services.saves?.isWaking === true) return
    if (this.isRestored) return this.postponed(skippedTicks, `its way to this shard. ${USUAL}`)
    this.parts.time.pace.log.shifted(skippedTicks)
    this.parts.notifier.notify({ t: 'notice', kind: 'timeline' }, true)
  }

  /** If the server `isStopping`, messages that were held back for `async` functions stay so. They could not finish. */
  cancel(isStopping = false): void {
    if (!isStopping) this.parts.hooks.calls.stopWaiting()
    this.parts.seats.reconnecting.cancel()
    this.preparation?.cancelLimit?.()
    this.preparation = undefined
  }

  private postponed(skippedTicks: number, why: string): void {
    const { id, log } = this.options
    const ms = Math.round((skippedTicks * 1000) / this.parts.match.game.tickRate)
    const message = `the room continues ${ms} ms later than planned, because it waited for ${why}.`
    log({ level: 'warn', event: 'timeline-shifted', message, room: id })
    this.parts.notifier.notify({ t: 'notice', kind: 'timeline' }, true)
  }
}

export function tooSlow(name: string): NetError {
  return new NetError(
    'TIMED_OUT',
    `rules.${name} did not finish within ${MAX_PREPARATION_MS / 1000} s.`,
    'Players wait for it. Load less there, or load it before the server starts.',
  )
}
