/**
 * Lets the players of a still room rest, and then the room itself: it leaves the tick loop until its next deadline, or
 * until something touches it. It then skips the ticks between, which would have changed nothing
 * (docs/decisions/033-still-rooms-rest.md).
 */
import { LOCKED_RESTING, UNLOCKED } from '@tickmesh/shared/internal'
import type { UntypedRules } from '../api/rules.ts'
import type { Backup } from '../backup/backup.ts'
import type { Features } from '../extension/features.ts'
import type { RoomEnd } from '../lifecycle/room-end.ts'
import type { Match } from '../match/match.ts'
import type { RoomTime } from '../match/room-time.ts'
import type { RoomNews } from '../output/room-news.ts'
import type { RoomOutput } from '../output/room-output.ts'
import type { ServerPlayer } from '../players/player.ts'
import { assumeFrames, beginRest, endRest, mayRest } from '../players/resting-player.ts'
import type { Seats } from '../seats/seats.ts'
import type { RoomParts } from '../state/room-parts.ts'
import { Stillness, WORLD_CHANGES } from './stillness.ts'

export interface RestParts {
  readonly match: Match
  readonly time: RoomTime
  readonly rules: UntypedRules
  readonly seats: Seats
  readonly kept: RoomParts
  readonly news: RoomNews
  readonly output: RoomOutput
  readonly backup: Backup
  readonly features: Features
  readonly end: RoomEnd
}

/** A resting room runs a tick at least this often. So it also notices changes outside of it, such as in a module's variable. */
const LONGEST_REST_MS = 10_000

export class RoomRest {
  /** True while the room is out of the tick loop. */
  isOn = false
  /** Why the room could not rest after its newest tick; '' if it could. */
  awakeBecause = WORLD_CHANGES
  private readonly parts: RestParts
  private readonly stillness: Stillness
  private untilTick = 0
  private readonly onWoken = (tick: number): void => this.end(tick)
  /** The room's attributes after the last tick. `onTick` may react to their change in the next one. */
  private attributes: object | undefined

  constructor(parts: RestParts) {
    this.parts = parts
    this.stillness = new Stillness(parts.match)
    parts.match.sim.world.wake = () => parts.time.handle.wake()
  }

  /** Call this when the tick's snapshot is stored, before the tick goes to standbys and players. */
  endTick(tick: number): void {
    const { match, seats, output, backup } = this.parts
    const movement = this.stillness.look(this.forbidden())
    for (let i = 0; i < seats.players.length; i++) {
      const player = seats.players[i] as ServerPlayer
      const stillTick = this.stillness.sinceFor(player.seat)
      if (stillTick === tick) endRest(player, match)
      // A takeover must not undo the world that a resting client has.
      else if (player.snapshots.rest.tick < 0 && output.committedTick >= stillTick && mayRest(player, match, stillTick))
        beginRest(player)
      if (player.snapshots.rest.tick >= 0) assumeFrames(player, match)
    }
    const { now } = match.attributes
    const mayReact = this.parts.rules.onTick !== undefined && now !== this.attributes
    this.attributes = now
    this.awakeBecause = movement || this.workAhead() || (mayReact ? 'the attributes change' : '')
    if (this.awakeBecause !== '') return
    this.untilTick = this.deadline(tick)
    backup.rest(this.untilTick)
  }

  /** Call this at the very end of a tick. */
  beginIfStill(): void {
    const { match, time } = this.parts
    // Sending the tick's output can have ended a connection.
    if (this.awakeBecause !== '' || match.isOver || this.workAhead() !== '') return
    this.isOn = time.handle.rest(match.tick, this.untilTick, this.onWoken)
    if (!this.isOn) return
    this.lock(LOCKED_RESTING)
    this.parts.features.emit('idled')
  }

  /** Ends the rest. The ticks up to `tick` count as run. */
  end(tick: number): void {
    if (!this.isOn) return
    this.isOn = false
    this.lock(UNLOCKED)
    const { match, seats, features, output, backup, end } = this.parts
    const skipped = tick - match.tick
    if (skipped <= 0) return
    features.emit('skipped', match.tick, tick)
    match.skipTo(tick, seats.players.length > 0)
    for (const player of seats.players) {
      player.input.skip(skipped)
      if (player.snapshots.rest.tick >= 0) assumeFrames(player, match)
    }
    if (seats.absences.count > 0) seats.absences.countUpTo(tick)
    end.skip(skipped)
    output.skipTo(tick)
    backup.skipTo(tick)
  }

  /** Wakes the room and all its players. Call this between two ticks. */
  wakeAll(): void {
    const { match, time, seats } = this.parts
    time.handle.wake()
    for (const player of seats.players) endRest(player, match)
  }

  /** Rules can write to an entity that they have kept, at any time. The lock makes such a write wake the room first. */
  private lock(reason: number): void {
    const { world } = this.parts.match.sim
    world.viewsLocked = reason
    for (const { views } of world.tables) for (const view of views) if (view !== undefined) view.locked = reason
  }

  /** Returns why not even players may rest, or ''. */
  private forbidden(): string {
    const { rules, seats, news } = this.parts
    if (rules.rests === false) return 'rules.rests is false'
    if (news.isMoving) return 'the room is about to move'
    // The functions of `interest` can read anything, so what a player sees can change in a still world.
    const hasViewers = rules.interest !== undefined && seats.players.length > seats.absences.count
    return hasViewers ? 'the rules have interest' : ''
  }

  /** Returns why the next tick must run although the world is still, or ''. */
  private workAhead(): string {
    const { rules, match, time, seats, kept, features, backup, end } = this.parts
    if (time.state === 'paused') return 'the room is paused'
    if (rules.onTick !== undefined && rules.rests !== true) return 'the rules have onTick'
    for (let i = 0; i < seats.players.length; i++)
      if (!isIdle(seats.players[i] as ServerPlayer, match.tick)) return 'a player is awake'
    if (seats.absences.hasNews || time.groupTicks > 1) return 'a player is awake'
    if (kept.busyBecause !== '') return kept.busyBecause
    if (features.busyBecause !== '') return features.busyBecause
    if (end.reason !== undefined) return 'the room ends'
    if (time.pace.governor.level > 0) return 'the room is overloaded'
    return backup.mayRest ? '' : 'a copy of the room needs each tick'
  }

  /** Returns the next tick in which something is sure to happen. */
  private deadline(tick: number): number {
    const { time, seats, kept, end } = this.parts
    const { rate, tickZeroMs } = time.handle
    let untilMs = time.dueMs(tick) + LONGEST_REST_MS
    for (const player of seats.players) untilMs = Math.min(untilMs, seats.absences.of(player)?.untilMs ?? untilMs)
    for (const reservation of seats.free.reservations.values()) untilMs = Math.min(untilMs, reservation.untilMs)
    const byClock = Math.floor(((untilMs - tickZeroMs) * rate) / 1000)
    return Math.max(tick + 1, kept.dueBy(Math.min(byClock, tick + end.ticksLeft)))
  }
}

function isIdle({ away, leaveReason, connection, snapshots, input, messages }: ServerPlayer, tick: number): boolean {
  if (leaveReason !== undefined || connection.endReason !== undefined || messages.waiting > 0) return false
  return (away || snapshots.rest.tick >= 0) && input.buffer.isUsedUp(tick)
}
