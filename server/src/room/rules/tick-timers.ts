/**
 * The timers of a room. They count ticks, not clock time, so they stop while the room is paused. A world with saved seats
 * skips the ticks of its sleep. Timers run before the
 * steps of their tick. Timers that are due in the same tick run in the order in which they were started. A repeating
 * timer counts as started again each time it runs, and so does a timer that has thrown.
 */

import { NetError } from '@tickmesh/shared'
import { copyPlain, equalPlain, hash32 } from '@tickmesh/shared/internal'
import type { Timer } from '../api/rules-api.ts'
import type { Match } from '../match/match.ts'
import type { RoomOptions } from '../match/room-options.ts'
import type { ResumeContext, StateNote, StateOwner } from '../state/replicated-state-api.ts'
import { ReplicatedTable, table } from '../state/replicated-table.ts'
import { ANY_DATA, COUNT, NAME } from '../state/state-change-validators.ts'
import { BackOff } from './back-off.ts'
import type { HookRunner } from './hook-runner.ts'

/** A timer that runs a function of `rules.timers`. */
export interface NamedTimer {
  /** Differs from those of earlier timers, also of earlier rooms with this id. So a kept `Timer` cancels no other. */
  readonly id: number
  readonly dueTick: number
  /** The timer runs again each time after this many ticks. 0: it runs only once. */
  readonly everyTicks: number
  readonly name: string
  readonly data: unknown
}

interface LiveTimer extends NamedTimer {
  dueTick: number
  readonly run: () => unknown
}

/** A deadline of Tickmesh's own code. It is in no copy of the room, so its owner must set it again there. */
interface Alarm {
  readonly dueTick: number
  readonly run: () => void
}

export interface TimersOptions extends Pick<RoomOptions, 'id' | 'publicSeed' | 'log'> {
  /** By room: the timers that rooms of this process have taken over, and still run. */
  readonly adoptedTimers?: Map<string, TickTimers>
}

/** Standbys keep the timers, too. */
const MAX_TIMERS = 10_000

export const TIMERS = table<NamedTimer>({
  kind: 'timer',
  lasts: 'world',
  fields: { id: COUNT, dueTick: COUNT, everyTicks: COUNT, name: NAME, data: ANY_DATA },
  max: MAX_TIMERS,
  refusal(timers, { rules }) {
    const name = timers.find(({ name }) => rules.timers?.[name] === undefined)?.name
    return name && `the timer "${name}" runs, but there is no rules.timers.${name} any more`
  },
})

export class TickTimers implements StateOwner {
  readonly state = TIMERS
  /** Sorted by when they are due. The next timer is at the end. */
  private readonly waiting: LiveTimer[] = []
  /** One-off timers whose `async` function waits. They have changed nothing yet, so journals and standbys keep them. */
  private readonly awaited = new Set<LiveTimer>()
  /** The timers in `waiting` and `awaited`. */
  private readonly byId = new Map<number, LiveTimer>()
  /** What the copies have. A call's changes get here when it commits, so an undo cannot reorder the copies. */
  private readonly rows = new ReplicatedTable<NamedTimer, LiveTimer>(TIMERS)
  private readonly alarms = new Set<Alarm>()
  private readonly backOff: BackOff<LiveTimer>
  private readonly match: Match
  private readonly hooks: HookRunner
  private readonly room: { wake(): void }
  private readonly options: TimersOptions
  private draws = 0
  /** `kept`: the room has stopped here, but its timers go on in its copy or its saved world. */
  private phase: 'running' | 'kept' | 'ended' = 'running'

  constructor(match: Match, hooks: HookRunner, room: { wake(): void }, options: TimersOptions) {
    this.match = match
    this.hooks = hooks
    this.room = room
    this.options = options
    this.backOff = new BackOff(match.game.tickRate)
  }

  get dueTick(): number | undefined {
    let first = this.waiting.at(-1)?.dueTick
    if (this.alarms.size > 0) for (const { dueTick } of this.alarms) first = Math.min(dueTick, first ?? dueTick)
    return first
  }

  /** When the rules' next timer is due. One whose function waits is overdue. */
  get namedDueTick(): number | undefined {
    return this.awaited.size > 0 ? 0 : this.waiting.at(-1)?.dueTick
  }

  get hasOneOff(): boolean {
    for (let i = 0; i < this.waiting.length; i++) if (this.waiting[i]?.everyTicks === 0) return true
    return false
  }

  /** How many timers wait, and the `max` that are due first. */
  upcoming(max: number): { count: number; next: NamedTimer[] } {
    return { count: this.waiting.length, next: this.waiting.slice(-max).reverse() }
  }

  get revision(): number {
    return this.rows.revision
  }

  /** Runs code of Tickmesh `ms` after `fromTick`, and wakes the room for it. No rollback takes an alarm back. */
  setAlarm(fromTick: number, ms: number, run: () => void): Timer {
    const alarm = { dueTick: fromTick + this.ticksOf(ms), run }
    this.alarms.add(alarm)
    return { cancel: () => void this.alarms.delete(alarm) }
  }

  schedule(nowTick: number, ms: number, again: boolean, name: string, data: unknown): Timer {
    const { transaction } = this.match
    const ticks = this.ticksOf(ms)
    if (this.phase !== 'running') return { cancel() {} }
    transaction.beforeWrite()
    if (this.byId.size >= MAX_TIMERS) {
      throw new NetError(
        'BAD_STATE',
        `this room already has ${MAX_TIMERS} timers, so it cannot start another one.`,
        'Cancel timers that are not needed any more.',
      )
    }
    const { draws } = this
    let id = 0
    while (id === 0 || this.byId.has(id)) id = hash32(this.options.publicSeed, nowTick, this.draws++, 0) >>> 1
    const timer = this.add({ id, dueTick: nowTick + ticks, everyTicks: again ? ticks : 0, name, data })
    transaction.onCommit(() => this.rows.set(timer))
    transaction.onUndo(() => {
      this.waiting.splice(this.waiting.indexOf(timer), 1)
      this.byId.delete(id)
      this.draws = draws
    })
    return { cancel: () => this.cancel(timer) }
  }

  /** See `room.unschedule`. */
  unschedule(name: string, data: unknown): boolean {
    // What a function does to a replaced room is lost. This half of it must not reach the next room either.
    if (this.phase === 'kept') return false
    const isMeant = (timer: LiveTimer) => timer.name === name && (data === undefined || equalPlain(timer.data, data))
    const meant = [...this.byId.values()].filter(isMeant)
    for (const timer of meant) this.cancel(timer)
    return meant.length > 0
  }

  /** Copies keep the timers in the order of their notes, which must be that in which they run. */
  note(notes: StateNote[], which: 'all' | 'changes'): void {
    if (which === 'changes') return this.rows.note(notes, which)
    for (const timer of [...this.awaited, ...this.waiting.toReversed()]) notes.push(TIMERS.noteOf(timer))
  }

  /** Overdue timers run in the next tick. */
  adopt({ stateTables }: ResumeContext): void {
    for (const timer of stateTables.rowsOf(TIMERS)) this.rows.set(this.add(timer))
    this.options.adoptedTimers?.set(this.options.id, this)
  }

  /** Runs, in `tick`, the timers that are due by `dueBy`. */
  run(tick: number, dueBy = tick): void {
    if (this.alarms.size > 0 && this.phase === 'running') this.runAlarms(tick)
    while (this.phase === 'running') {
      const next = this.waiting.at(-1)
      if (next === undefined || next.dueTick > dueBy) return
      this.waiting.pop()
      if (next.everyTicks > 0) this.requeue(next, tick + next.everyTicks)
      this.perform(next, next.run)
    }
  }

  private runAlarms(tick: number): void {
    for (const alarm of this.alarms) if (alarm.dueTick <= tick && this.alarms.delete(alarm)) alarm.run()
  }

  private perform(timer: LiveTimer, run: () => unknown): void {
    const isOneOff = timer.everyTicks === 0
    if (isOneOff) this.forget(timer)
    try {
      const result = this.hooks.transact(undefined, run)
      if (result instanceof Promise) this.defer(timer, result)
      else this.backOff.forget(timer)
    } catch (error) {
      this.hooks.failed(`timers.${timer.name}`, error, undefined, { culprit: timer.id })
      if (isOneOff) this.keep(timer)
      this.retry(timer, this.match.tick)
    }
  }

  /** The timer lives on while its function waits. So a crash runs it again, and a cancel drops the rest. */
  private defer(timer: LiveTimer, promise: Promise<unknown>): void {
    if (timer.everyTicks === 0) {
      this.keep(timer)
      this.awaited.add(timer)
    }
    this.hooks.defer(promise, {
      name: `timers.${timer.name}`,
      isWanted: () => this.byId.get(timer.id) === timer,
      resume: (continuation) => {
        this.awaited.delete(timer)
        this.perform(timer, continuation)
      },
    })
  }

  private retry(timer: LiveTimer, failedTick: number): void {
    const at = this.waiting.indexOf(timer)
    if (at >= 0) this.waiting.splice(at, 1)
    this.requeue(timer, this.backOff.threw(timer, failedTick))
  }

  private requeue(timer: LiveTimer, dueTick: number): void {
    timer.dueTick = dueTick
    this.insert(timer)
    this.rows.touch(timer.id)
  }

  private keep(timer: LiveTimer): void {
    this.byId.set(timer.id, timer)
    this.rows.set(timer)
  }

  private forget({ id }: LiveTimer): void {
    this.byId.delete(id)
    this.rows.delete(id)
  }

  /** Runs no more timers, because the room has stopped here. `goesOn`: the match continues elsewhere, or later. */
  stop(goesOn: boolean): void {
    this.phase = goesOn ? 'kept' : 'ended'
    const { id, adoptedTimers } = this.options
    if (adoptedTimers?.get(id) === this) adoptedTimers.delete(id)
  }

  private ticksOf(ms: number): number {
    if (!(ms >= 0 && ms <= 2 ** 31)) {
      throw new NetError('BAD_ARGUMENT', `a timer cannot wait ${ms} ms.`, 'Use 0 to 2,147,483,648 ms.')
    }
    return Math.max(1, Math.round((ms * this.match.game.tickRate) / 1000))
  }

  private add({ id, dueTick, everyTicks, name, data }: NamedTimer): LiveTimer {
    const { hooks } = this
    // Each run gets its own copy of the data, which it may change.
    const run = () => hooks.rules.timers?.[name]?.(hooks.room, copyPlain(data ?? null))
    const timer = { id, dueTick, everyTicks, name, data, run }
    this.insert(timer)
    this.byId.set(id, timer)
    return timer
  }

  private cancel(timer: LiveTimer): void {
    const { transaction } = this.match
    if (this.byId.get(timer.id) !== timer || this.phase === 'ended') return
    if (this.phase === 'kept') return this.cancelInNextRoom(timer)
    // Standbys learn of it with a tick.
    this.room.wake()
    transaction.beforeWrite()
    this.byId.delete(timer.id)
    const at = this.waiting.indexOf(timer)
    const wasAwaited = this.awaited.delete(timer)
    if (at >= 0) this.waiting.splice(at, 1)
    transaction.onCommit(() => {
      this.rows.delete(timer.id)
      this.backOff.forget(timer)
    })
    transaction.onUndo(() => {
      this.byId.set(timer.id, timer)
      if (at >= 0) this.waiting.splice(at, 0, timer)
      if (wasAwaited) this.awaited.add(timer)
    })
  }

  /** Rules may keep a `Timer` in a variable, while the match resumes in a new room of this process. */
  private cancelInNextRoom({ id, name }: LiveTimer): void {
    const { id: room, adoptedTimers, log } = this.options
    const next = adoptedTimers?.get(room)
    const timer = next?.byId.get(id)
    if (timer !== undefined) next?.cancel(timer)
    if (next !== undefined) return
    const message = `cancel() cannot stop the timer "${name}", because its room sleeps or runs in another process. Call room.unschedule("${name}") in a function of the rules instead.`
    log({ level: 'error', event: 'timer-not-cancelled', message, room })
  }

  private insert(timer: LiveTimer): void {
    const { waiting } = this
    let low = 0
    let high = waiting.length
    while (low < high) {
      const middle = (low + high) >> 1
      if ((waiting[middle]?.dueTick ?? 0) >= timer.dueTick) low = middle + 1
      else high = middle
    }
    // The last of the list runs first. Of those that are due in one tick, the newest must run last.
    while (low > 0 && waiting[low - 1]?.dueTick === timer.dueTick) low--
    waiting.splice(low, 0, timer)
  }
}
