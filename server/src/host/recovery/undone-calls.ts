/**
 * What the process does about throws after which their room goes on: it counts them, keeps crash files, and weighs them as
 * evidence against the release.
 */
import type { ServerRoom } from '../../features/server-room.ts'
import { RepeatFilter } from '../../log/repeat-filter.ts'
import { bugOf, kindOf, type ThrownCall } from '../../log/thrown-call.ts'
import type { TickTimer } from '../../tick/tick-timer.ts'
import { type CrashKeeper, causeOf, crashReportOf, liveReportOf } from './crash-report.ts'
import { isOfTick, RecentThrows } from './recent-throws.ts'
import { RECOVERED_SECONDS } from './recovery-machine.ts'
import { ThrowingRooms } from './throwing-rooms.ts'

export interface UndoneCallOptions {
  readonly timer: TickTimer
  readonly crashFolder?: CrashKeeper | undefined
  readonly crashIdentity?: readonly string[]
}

interface RoomThrows {
  readonly recent: RecentThrows
  readonly reported: RepeatFilter
  /** When a step, command, timer, player's view or `onTick` has last thrown. */
  lastMs: number
}

export class UndoneCalls {
  /** Without those of interest functions. */
  count = 0
  /** How many of them were steps, commands, timers, players' views or `onTick`. */
  countOfTicks = 0
  readonly #options: UndoneCallOptions
  readonly #rooms: { readonly size: number }
  readonly #isNewBug: (bug: string) => boolean
  readonly #throwingRooms = new ThrowingRooms()
  readonly #ofRoom = new WeakMap<ServerRoom, RoomThrows>()

  /** `isNewBug` records a bug, and returns whether it may be this release's fault. */
  constructor(options: UndoneCallOptions, rooms: { readonly size: number }, isNewBug: (bug: string) => boolean) {
    this.#options = options
    this.#rooms = rooms
    this.#isNewBug = isNewBug
  }

  /** Returns whether the throw points to the release. */
  add(room: ServerRoom, call: ThrownCall): boolean {
    const throws = this.#throwsOf(room)
    const nowMs = this.#options.timer.nowMs()
    const bug = bugOf(call)
    // An interest function may have interrupted a step, which goes on. So its crash file waits for the end of the tick.
    const isInterest = kindOf(call) === 'interest'
    if ((isInterest || room.backup.hasLastGood) && throws.reported.pass(bug, nowMs) !== undefined)
      this.#report(room, call.error, room.match.inTick && !isInterest)
    if (isInterest) return this.#hitsManyRooms(room, bug)
    this.count++
    if (!isOfTick(call)) return false
    this.countOfTicks++
    throws.lastMs = nowMs
    const { match, seats } = room
    const people = seats.players.filter(({ who }) => who.isBot !== true).length
    const keepsThrowing = throws.recent.add(call, { tick: match.tick, tickRate: match.game.tickRate, people })
    const hitsManyRooms = this.#hitsManyRooms(room, bug)
    // This counts as a bug of its own, because a release can make a rare old bug constant.
    return (keepsThrowing && this.#isNewBug(`constant ${bug}`)) || hitsManyRooms
  }

  /** Whether a step, command, timer, player's view or `onTick` of the room has thrown lately. */
  isFailing(room: ServerRoom): boolean {
    const lastMs = this.#ofRoom.get(room)?.lastMs ?? Number.NEGATIVE_INFINITY
    return this.#options.timer.nowMs() - lastMs < RECOVERED_SECONDS * 1000
  }

  #throwsOf(room: ServerRoom): RoomThrows {
    const known = this.#ofRoom.get(room)
    if (known !== undefined) return known
    const throws = { recent: new RecentThrows(), reported: new RepeatFilter(), lastMs: Number.NEGATIVE_INFINITY }
    this.#ofRoom.set(room, throws)
    return throws
  }

  #hitsManyRooms({ id }: ServerRoom, bug: string): boolean {
    if (!this.#isNewBug(bug)) return false
    this.#throwingRooms.add(id, this.#options.timer.nowMs())
    return this.#throwingRooms.areMany(this.#rooms.size)
  }

  #report(room: ServerRoom, error: unknown, repeatsTick: boolean): void {
    const { crashFolder, crashIdentity, timer } = this.#options
    if (crashFolder === undefined || room.match.isOver) return
    const cause = causeOf(error)
    if (repeatsTick) return void crashFolder.keep(room.id, cause, () => crashReportOf(room, cause, crashIdentity))
    // The room may be in the middle of a snapshot or a record.
    timer.wakeAt(timer.nowMs(), () => {
      if (room.match.isOver || !room.backup.hasLastGood) return
      crashFolder.keep(room.id, cause, () => liveReportOf(room, cause, crashIdentity))
    })
  }
}
