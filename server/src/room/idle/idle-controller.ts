/**
 * Lets the players of a still room go idle, and then the room itself: it leaves the tick loop until its next deadline, or
 * until something touches it. It then skips the ticks between, which would have changed nothing
 * (docs/decisions/033-still-rooms-rest.md).
 */

import { isMessageOnly, LOCKED_IDLE, ticksUntilTimerEnds, UNLOCKED } from '@tickmesh/shared/internal'
import type { UntypedRules } from '../api/check-rules.ts'
import type { StandbyBackup } from '../backup/standby-backup.ts'
import type { FeatureRegistry } from '../extension/feature-registry.ts'
import { LAST_TICK, type RoomClosePolicy } from '../lifecycle/room-close-policy.ts'
import type { Commit } from '../match/commit.ts'
import type { Match } from '../match/match.ts'
import type { RoomTickClock } from '../match/room-tick-clock.ts'
import { skipTicks } from '../match/skip-ticks.ts'
import type { RoomNotifier } from '../output/room-notifier.ts'
import type { ServerPlayer } from '../players/player.ts'
import { assumeSnapshotsAcked, beginIdle, endIdle, mayIdle } from '../players/player-idle-mode.ts'
import type { Seats } from '../seats/seats.ts'
import type { ReplicatedStateRegistry } from '../state/replicated-state-registry.ts'
import { IdleDetector, WORLD_CHANGES } from './idle-detector.ts'

export interface IdleParts {
  readonly match: Match
  readonly time: RoomTickClock
  readonly rules: UntypedRules
  readonly privateState?: { readonly now: object } | undefined
  readonly seats: Seats
  readonly states: ReplicatedStateRegistry
  readonly notifier: RoomNotifier
  readonly commit: Commit
  readonly backup: StandbyBackup
  readonly features: FeatureRegistry
  readonly closePolicy: RoomClosePolicy
}

/** An idle room runs a tick at least this often. So it also notices changes outside of it, such as in a module's variable. */
const MAX_IDLE_MS = 10_000
/**
 * For a room in which no game code runs in such a tick, since each costs a new journal file. A room with a deadline keeps
 * the shorter time, because a resumed room counts an outage as idle time, up to its next tick.
 */
const MAX_UNWATCHED_MS = 60_000

export class IdleController {
  /** True while the room is out of the tick loop. */
  isOn = false
  /** Why the room could not go idle after its newest tick; '' if it could. */
  awakeBecause = WORLD_CHANGES
  private readonly parts: IdleParts
  private readonly detector: IdleDetector
  private untilTick = 0
  private readonly onWoken = (tick: number): void => this.end(tick)
  /** The room's attributes after the last tick. `onTick` may react to their change in the next one. */
  private attributes: object | undefined
  /** The same for its private state. */
  private state: object | undefined

  constructor(parts: IdleParts) {
    this.parts = parts
    this.detector = new IdleDetector(parts.match)
    parts.match.sim.world.wake = () => parts.time.handle.wake()
  }

  /** Call this when the tick's snapshot is stored, before the tick goes to standbys and players. */
  endTick(tick: number): void {
    const { match, seats, commit, backup } = this.parts
    const movement = this.detector.check(this.idleBlocker())
    for (let i = 0; i < seats.players.length; i++) {
      const player = seats.players[i] as ServerPlayer
      const stillTick = this.detector.sinceFor(player.seat)
      if (stillTick === tick) endIdle(player, match)
      // A takeover must not undo the world that an idle client has.
      else if (player.snapshots.idle.tick < 0 && commit.isLogged(stillTick) && mayIdle(player, match, stillTick))
        beginIdle(player)
      if (player.snapshots.idle.tick >= 0) assumeSnapshotsAcked(player, match)
    }
    const { now } = match.attributes
    const mayReact =
      this.parts.rules.onTick !== undefined && (now !== this.attributes || this.parts.privateState?.now !== this.state)
    this.state = this.parts.privateState?.now
    this.attributes = now
    this.awakeBecause = movement || this.pendingWork() || (mayReact ? 'the attributes change' : '')
    if (this.awakeBecause !== '') return
    this.untilTick = this.deadline(tick)
    backup.idleUntil(this.untilTick)
  }

  /** Call this at the very end of a tick. */
  beginIfStill(): void {
    const { match, time } = this.parts
    // Sending the tick's output can have ended a connection.
    if (this.awakeBecause !== '' || match.isOver || this.pendingWork() !== '') return
    this.isOn = time.handle.idle(match.tick, this.untilTick, this.onWoken)
    if (!this.isOn) return
    this.parts.backup.recordDeferred()
    time.pace.relieve()
    this.lock(LOCKED_IDLE)
    this.parts.features.emit('idled')
  }

  /** Ends the idle period. The ticks up to `tick` count as run. */
  end(tick: number): void {
    if (!this.isOn) return
    this.isOn = false
    this.lock(UNLOCKED)
    const { match, seats, features, commit, backup, closePolicy } = this.parts
    const skipped = tick - match.tick
    if (skipped <= 0) return
    features.emit('skipped', match.tick, tick)
    skipTicks(match, tick, seats.players.length > 0)
    for (const player of seats.players) {
      player.input.skip(skipped)
      if (player.snapshots.idle.tick >= 0) assumeSnapshotsAcked(player, match)
    }
    if (seats.disconnected.count > 0) seats.disconnected.updateAwayTicks(tick)
    closePolicy.skip(skipped)
    commit.skipTo(tick)
    backup.skipTo(tick)
  }

  /** Wakes the room and all its players. Call this between two ticks. */
  wakeAll(): void {
    const { match, time, seats } = this.parts
    time.handle.wake()
    for (const player of seats.players) endIdle(player, match)
  }

  /** Rules can write to an entity that they have kept, at any time. The lock makes such a write wake the room first. */
  private lock(reason: number): void {
    const { world } = this.parts.match.sim
    world.viewsLocked = reason
    for (const { views } of world.tables) for (const view of views) if (view !== undefined) view.locked = reason
  }

  /** Returns why not even players may go idle, or ''. */
  private idleBlocker(): string {
    const { rules, seats, notifier } = this.parts
    if (rules.rests === false) return 'rules.rests is false'
    if (notifier.isMigrating) return 'the room is about to move'
    // The functions of `interest` can read anything, so what a player sees can change in a still world.
    const hasViewers = rules.interest !== undefined && seats.players.length > seats.disconnected.count
    return hasViewers ? 'the rules have interest' : ''
  }

  /** Returns why the next tick must run although the world is still, or ''. */
  private pendingWork(): string {
    const { rules, match, time, seats, states, features, backup, closePolicy } = this.parts
    if (time.state === 'paused') return 'the room is paused'
    if (rules.onTick !== undefined && rules.rests !== true) return 'the rules have onTick'
    for (let i = 0; i < seats.players.length; i++)
      if (!isIdle(seats.players[i] as ServerPlayer, match.tick)) return 'a player is awake'
    if (seats.disconnected.hasChanges || time.batchTicks > 1) return 'a player is awake'
    if (states.busyBecause !== '') return states.busyBecause
    if (features.busyBecause !== '') return features.busyBecause
    if (closePolicy.reason !== undefined) return 'the room ends'
    return backup.mayRest ? '' : 'a copy of the room needs each tick'
  }

  /** Returns the next tick in which something is sure to happen. */
  private deadline(tick: number): number {
    const { match, time, rules, seats, states, closePolicy } = this.parts
    const { rate, tickZeroMs } = time.handle
    const runsNoCode = isMessageOnly(match.game) && match.game.step === undefined && rules.onTick === undefined
    const hasDeadline = seats.disconnected.count > 0 || states.dueBy(LAST_TICK) < LAST_TICK
    let untilMs = time.dueMs(tick) + (runsNoCode && !hasDeadline ? MAX_UNWATCHED_MS : MAX_IDLE_MS)
    for (const player of seats.players) untilMs = Math.min(untilMs, seats.disconnected.of(player)?.untilMs ?? untilMs)
    for (const reservation of seats.free.reservations.values()) untilMs = Math.min(untilMs, reservation.untilMs)
    const byClock = Math.floor(((untilMs - tickZeroMs) * rate) / 1000)
    // A timer that has run out in this tick counts, too, because `onTick` sees that in the next one.
    const byTimer = tick - 1 + (ticksUntilTimerEnds(match.sim.world, tick - 1) || Number.POSITIVE_INFINITY)
    return Math.max(tick + 1, states.dueBy(Math.min(byClock, byTimer, tick + closePolicy.ticksLeft)))
  }
}

function isIdle({ away, leaveReason, connection, snapshots, input, messages }: ServerPlayer, tick: number): boolean {
  if (leaveReason !== undefined || connection.endReason !== undefined || messages.waiting > 0) return false
  return (away || snapshots.idle.tick >= 0) && input.buffer.isDrained(tick)
}
