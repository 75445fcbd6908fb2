/**
 * The timers of a room. They count ticks, not clock time, so they stop while the room is paused. Timers run before the
 * steps of their tick. Timers that are due in the same tick run in the order in which they were started. A repeating
 * timer counts as started again each time it runs.
 */
import { NetError } from '@tickmesh/shared'
import { cutText } from '@tickmesh/shared/internal'
import { isThenable } from '../../log/call-guarded.ts'
import type { NamedTimer, SessionNote } from '../backup/session-notes.ts'
import type { Hooks } from './hooks.ts'
import { LimitError } from './limit-error.ts'
import type { Timer } from './rules-api.ts'

interface Waiting extends Timer {
  dueTick: number
  readonly everyTicks: number
  readonly run: () => unknown
  cancelled: boolean
  /** As it was when it was started: `dueTick` may be old. */
  readonly named: NamedTimer | undefined
}

const MAX_TIMERS = 10_000
/** What the log calls a function that `room.after` or `room.every` has got. */
const UNNAMED = 'timers (a function of room.after or room.every)'

export class TickTimers {
  /** All timers, sorted by when they are due. The next one is at the end. */
  private readonly waiting: Waiting[] = []
  /** Changes of named timers that the standbys did not get yet. Undefined: the room has no standbys. */
  changes: SessionNote[] | undefined
  /** Grows when a named timer begins or ends. */
  revision = 0
  private readonly tickRate: number
  private readonly hooks: Hooks
  private readonly room: { wake(): void }
  private nextId = 1
  private isOver = false

  constructor(tickRate: number, hooks: Hooks, room: { wake(): void }) {
    this.room = room
    this.tickRate = tickRate
    this.hooks = hooks
  }

  /** The tick in which the next timer is due. */
  get nextTick(): number {
    return this.waiting.at(-1)?.dueTick ?? Number.POSITIVE_INFINITY
  }

  after(nowTick: number, ms: number, run: () => void): Timer {
    return this.add(nowTick + this.ticksOf(ms), 0, run)
  }

  every(nowTick: number, ms: number, run: () => void): Timer {
    const ticks = this.ticksOf(ms)
    return this.add(nowTick + ticks, ticks, run)
  }

  schedule(nowTick: number, ms: number, again: boolean, name: string, data: unknown): Timer {
    const ticks = this.ticksOf(ms)
    return this.addNamed({ id: this.nextId, dueTick: nowTick + ticks, everyTicks: again ? ticks : 0, name, data })
  }

  /** Restores a timer from another shard. Call this in the order of `named`. Overdue timers run in the next tick. */
  restore(timer: NamedTimer): void {
    this.addNamed(timer)
  }

  /** Returns all named timers, in the order in which they will run. */
  named(): NamedTimer[] {
    const timers: NamedTimer[] = []
    for (let i = this.waiting.length - 1; i >= 0; i--) {
      const { dueTick, everyTicks, named } = this.waiting[i] ?? {}
      if (named !== undefined && dueTick !== undefined) timers.push({ ...named, dueTick, everyTicks: everyTicks ?? 0 })
    }
    return timers
  }

  run(tick: number): void {
    for (;;) {
      const next = this.waiting.at(-1)
      if (next === undefined || next.dueTick > tick) return
      this.waiting.pop()
      if (next.cancelled) continue
      if (next.everyTicks > 0) {
        next.dueTick += next.everyTicks
        this.insert(next)
        this.noteStart(next)
      } else this.noteEnd(next)
      this.perform(next)
    }
  }

  private perform(timer: Waiting): void {
    const { hooks } = this
    try {
      const result = timer.run()
      if (!isThenable(result)) return
      const done = hooks.ended(result, nameOf(timer))
      if (timer.everyTicks > 0) hooks.checks.repeated(timer, done, () => functionOf(timer))
    } catch (error) {
      hooks.checks.caught(nameOf(timer), error)
    }
  }

  /** Stops all timers for good, because the room has ended. Later ones never run. */
  clear(): void {
    this.waiting.length = 0
    this.isOver = true
  }

  private ticksOf(ms: number): number {
    if (!(ms >= 0 && ms <= 2 ** 31)) {
      throw new NetError('BAD_ARGUMENT', `a timer cannot wait ${ms} ms.`, 'Use 0 to 2,147,483,648 ms.')
    }
    return Math.max(1, Math.round((ms * this.tickRate) / 1000))
  }

  private addNamed(named: NamedTimer): Timer {
    const { id, dueTick, everyTicks, name, data } = named
    const { hooks } = this
    const timer = this.add(dueTick, everyTicks, () => hooks.rules.timers?.[name]?.(hooks.room, data), named)
    this.revision++
    this.nextId = Math.max(this.nextId, id + 1)
    return timer
  }

  private add(dueTick: number, everyTicks: number, run: () => unknown, named?: Waiting['named']): Timer {
    if (this.isOver) return { cancel() {} }
    if (this.waiting.length >= MAX_TIMERS) {
      throw new LimitError(
        'BAD_STATE',
        `this room already has ${MAX_TIMERS} timers, so it cannot start another one.`,
        'Cancel timers that are not needed any more.',
      )
    }
    const timer: Waiting = {
      dueTick,
      everyTicks,
      run,
      named,
      cancelled: false,
      cancel: () => {
        timer.cancelled = true
        const at = this.waiting.indexOf(timer)
        if (at < 0) return
        // Standbys learn of it with a tick.
        this.room.wake()
        this.waiting.splice(at, 1)
        this.noteEnd(timer)
      },
    }
    this.insert(timer)
    this.noteStart(timer)
    return timer
  }

  private noteStart({ dueTick, everyTicks, named }: Waiting): void {
    if (named !== undefined)
      this.changes?.push(['timer', named.id, dueTick, everyTicks, named.name, named.data ?? null])
  }

  private noteEnd({ named }: Waiting): void {
    if (named === undefined) return
    this.revision++
    this.changes?.push(['timer-off', named.id])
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

function nameOf({ named }: Waiting): string {
  return named === undefined ? UNNAMED : `timers.${named.name}`
}

/** Names the function of a timer for the log. If it has no name, returns how its code begins. */
function functionOf({ run, named }: Waiting): string {
  if (named !== undefined) return `rules.timers.${named.name}`
  return run.name === '' ? `the function of room.every that begins with "${cutText(`${run}`, 60)}"` : `${run.name}()`
}
