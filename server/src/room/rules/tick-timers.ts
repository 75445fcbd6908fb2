/**
 * The timers of a room. They count ticks, not clock time, so they stop while the room is paused. Timers run before the
 * steps of their tick. Timers that are due in the same tick run in the order in which they were started. A repeating
 * timer counts as started again each time it runs.
 */

import { NetError } from '@tickmesh/shared'
import { cutText, equalPlain, hash32 } from '@tickmesh/shared/internal'
import { isThenable } from '../../log/catch-game-errors.ts'
import { LimitError } from '../api/limit-error.ts'
import type { Timer } from '../api/rules-api.ts'
import type { RoomOptions } from '../match/room-options.ts'
import type { ResumeContext, StateNote, StateOwner } from '../state/replicated-state-api.ts'
import { ReplicatedTable, table } from '../state/replicated-table.ts'
import { ANY_DATA, COUNT, NAME } from '../state/state-change-validators.ts'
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

/** A function of `room.after` or `room.every` has the id 0, and no name. */
interface Waiting extends NamedTimer {
  dueTick: number
  readonly run: () => unknown
}

/** Asked about each timer that is due. */
export interface TimerFilter {
  /** True if the timer counts as run, without running. */
  skips(timer: NamedTimer): boolean
  /** The first tick in which the timer may run. */
  earliestTick(timer: NamedTimer): number
}

export interface TimersOptions extends Pick<RoomOptions, 'id' | 'publicSeed' | 'log'> {
  /** By room: the timers that rooms of this process have taken over, and still run. */
  readonly adoptedTimers?: Map<string, TickTimers>
}

/** Standbys keep the timers, too. */
const MAX_TIMERS = 10_000
/** What the log calls a function that `room.after` or `room.every` has got. */
const UNNAMED = 'timers (a function of room.after or room.every)'
const NO_NAME = { id: 0, name: '', data: null }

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
  /** It stays if the timer throws. */
  running: Waiting | undefined = undefined
  /** Set while the room leaves out timers that have thrown. */
  filter: TimerFilter | undefined = undefined
  /** All timers, sorted by when they are due. The next timer is at the end. */
  private readonly waiting: Waiting[] = []
  private readonly named = new ReplicatedTable<NamedTimer, Waiting>(TIMERS)
  private readonly tickRate: number
  private readonly hookRunner: HookRunner
  private readonly room: { wake(): void }
  private readonly options: TimersOptions
  private draws = 0
  /** `kept`: the room has stopped here, but its named timers go on in its copy or its saved world. */
  private phase: 'running' | 'kept' | 'ended' = 'running'

  constructor(tickRate: number, hookRunner: HookRunner, room: { wake(): void }, options: TimersOptions) {
    this.room = room
    this.tickRate = tickRate
    this.hookRunner = hookRunner
    this.options = options
  }

  get dueTick(): number | undefined {
    return this.waiting.at(-1)?.dueTick
  }

  /** How many timers wait, and the `max` that are due first. */
  upcoming(max: number): { count: number; next: NamedTimer[] } {
    const next = this.waiting.slice(-max).map((timer) => ({ ...timer, name: timer.name || `${timer.run}` }))
    return { count: this.waiting.length, next: next.reverse() }
  }

  get revision(): number {
    return this.named.revision
  }

  after(nowTick: number, ms: number, run: () => void): Timer {
    return this.start({ ...NO_NAME, dueTick: nowTick + this.ticksOf(ms), everyTicks: 0 }, run)
  }

  every(nowTick: number, ms: number, run: () => void): Timer {
    const everyTicks = this.ticksOf(ms)
    return this.start({ ...NO_NAME, dueTick: nowTick + everyTicks, everyTicks }, run)
  }

  schedule(nowTick: number, ms: number, again: boolean, name: string, data: unknown): Timer {
    const ticks = this.ticksOf(ms)
    let id = 0
    while (id === 0 || this.named.get(id) !== undefined)
      id = hash32(this.options.publicSeed, nowTick, this.draws++, 0) >>> 1
    return this.startNamed({ id, dueTick: nowTick + ticks, everyTicks: again ? ticks : 0, name, data })
  }

  /** See `room.unschedule`. */
  unschedule(name: string, data: unknown): boolean {
    const isMeant = (timer: Waiting) => timer.name === name && (data === undefined || equalPlain(timer.data, data))
    const meant = [...this.named.values()].filter(isMeant)
    for (const timer of meant) this.cancel(timer)
    return meant.length > 0
  }

  /** Copies keep the timers in the order of their notes, which must be that in which they run. */
  note(notes: StateNote[], which: 'all' | 'changes'): void {
    if (which === 'changes') return this.named.note(notes, which)
    for (const timer of this.waiting.toReversed()) if (timer.id !== 0) notes.push(TIMERS.noteOf(timer))
  }

  /** Overdue timers run in the next tick. */
  adopt({ stateTables }: ResumeContext): void {
    for (const timer of stateTables.rowsOf(TIMERS)) this.startNamed(timer)
    this.options.adoptedTimers?.set(this.options.id, this)
  }

  run(tick: number): void {
    while (this.phase === 'running') {
      const next = this.waiting.at(-1)
      if (next === undefined || next.dueTick > tick) return
      this.waiting.pop()
      const isSkipped = this.filter?.skips(next) === true
      const earliestTick = this.filter?.earliestTick(next) ?? tick
      if (!isSkipped && earliestTick > tick) {
        this.requeue(next, earliestTick)
        continue
      }
      if (next.everyTicks > 0) this.requeue(next, next.dueTick + next.everyTicks)
      else this.named.delete(next.id)
      this.running = next
      if (!isSkipped) this.perform(next)
      this.running = undefined
    }
  }

  private requeue(timer: Waiting, dueTick: number): void {
    timer.dueTick = dueTick
    this.insert(timer)
    if (timer.id !== 0) this.named.touch(timer.id)
  }

  private perform(timer: Waiting): void {
    const { hookRunner } = this
    try {
      const result = hookRunner.transact(undefined, timer.run)
      if (!isThenable(result)) return
      const done = hookRunner.ended(result, nameOf(timer))
      if (timer.everyTicks > 0) hookRunner.checks.repeated(timer, done, () => functionOf(timer))
    } catch (error) {
      // Any other error than a limit undoes the whole tick.
      hookRunner.checks.caught(nameOf(timer), error)
    }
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
    return Math.max(1, Math.round((ms * this.tickRate) / 1000))
  }

  private startNamed(timer: NamedTimer): Timer {
    const { hookRunner } = this
    return this.start(timer, () => hookRunner.rules.timers?.[timer.name]?.(hookRunner.room, timer.data))
  }

  private start({ id, dueTick, everyTicks, name, data }: NamedTimer, run: () => unknown): Timer {
    if (this.phase !== 'running') return { cancel() {} }
    if (this.waiting.length >= MAX_TIMERS) {
      throw new LimitError(
        'BAD_STATE',
        `this room already has ${MAX_TIMERS} timers, so it cannot start another one.`,
        'Cancel timers that are not needed any more.',
      )
    }
    const timer = { id, dueTick, everyTicks, name, data, run }
    this.insert(timer)
    if (id !== 0) this.named.set(timer)
    return { cancel: () => this.cancel(timer) }
  }

  private cancel(timer: Waiting): void {
    const at = this.waiting.indexOf(timer)
    if (at < 0 || this.phase === 'ended') return
    if (this.phase === 'kept') return this.cancelInNextRoom(timer)
    // Standbys learn of it with a tick.
    this.room.wake()
    this.waiting.splice(at, 1)
    this.named.delete(timer.id)
  }

  /** Rules may keep a `Timer` in a variable, while the match resumes in a new room of this process. */
  private cancelInNextRoom({ id, name }: Waiting): void {
    if (id === 0) return
    const { id: room, adoptedTimers, log } = this.options
    const next = adoptedTimers?.get(room)
    const timer = next?.named.get(id)
    if (timer !== undefined) next?.cancel(timer)
    if (next !== undefined) return
    const message = `cancel() cannot stop the timer "${name}", because its room sleeps or runs in another process. Call room.unschedule("${name}") in a function of the rules instead.`
    log({ level: 'error', event: 'timer-not-cancelled', message, room })
  }

  private insert(timer: Waiting): void {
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

function nameOf({ id, name }: Waiting): string {
  return id === 0 ? UNNAMED : `timers.${name}`
}

/** Names the function of a timer for the log. If it has no name, returns how its code begins. */
function functionOf({ id, name, run }: Waiting): string {
  if (id !== 0) return `rules.timers.${name}`
  return run.name === '' ? `the function of room.every that begins with "${cutText(`${run}`, 60)}"` : `${run.name}()`
}
