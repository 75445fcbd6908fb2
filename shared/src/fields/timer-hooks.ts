/** The engine reaches all code for timers through the fields that need it, so the clients of other games do not load it. */

import type { BlockPlace } from './block-field-hooks.ts'
import type { RowView } from './row-view.ts'

/**
 * The field's `rawMin`, `rawMax` and `step` describe the time left in ms, which saves and upgrades use. A world stores
 * timers differently (timers/stored-timer.ts), and `rawMin` and `rawMax` below are the range of those stored values.
 */
export interface TimerHooks {
  readonly rawMin: number
  readonly rawMax: number
  /** Defines the property through which game code reaches the field. */
  define(proto: object, name: string, where: BlockPlace): void
  /** `type` has the `name`, `fields`, `index`, `base` and `rows` of a `CompiledEntity`. */
  compile(type: object): EntityTimers
}

export interface TimerColumn extends BlockPlace {
  /** True once this process knows that the game calls `ranOut` for the field. */
  isAwaited: boolean
}

/** The timers of one entity type. */
export interface EntityTimers {
  /** Where each timer's column starts in a world's memory. */
  readonly offsets: readonly number[]
  /** By the field's name. */
  readonly columns: ReadonlyMap<string, TimerColumn>
  /** True if one of the row's timers runs out in the world's tick. */
  endsNow(ints: Int32Array, row: number): boolean
  /**
   * Pauses the timers of entities that are asleep, and resumes the others. `tick` is the last one that has run.
   */
  beginTick(ints: Int32Array, tick: number): void
  /**
   * Gives row `to` of `out` the time left at the moment `fraction`/256 of the way from world `a` to world `b`. Either can
   * be the newer one. `rowB` is -1 if `b` lacks the entity.
   */
  interpolate(
    a: Int32Array,
    rowA: number,
    b: Int32Array,
    rowB: number,
    fraction: number,
    out: Int32Array,
    to: number,
  ): void
  /** Gives a row that was copied from a world of `tick` the time left `ticks` later, which may have a fraction. */
  advanceRow(ints: Int32Array, row: number, tick: number, ticks: number): void
  /** Lets one tick pass for all rows of a drawn or rewound world. */
  advance(ints: Int32Array): void
}

/** What a server's room needs to know about the timers that its game code reads. */
export interface TimerReads {
  /** Set when game code reads the time left of a running timer. */
  hasReadTimeLeft: boolean
  /** True unless a step or a command is running. */
  isInRules(): boolean
  /** A step or a command has marked a timer's end as seen. */
  seenBySteps(entity: RowView, column: TimerColumn, tick: number): void
  /** True if other steps have seen the end in `tick`, or in the ticks that the running step has missed just before it. */
  wasSeenWithout(entity: RowView, column: TimerColumn, tick: number): boolean
  /** Notes that the step of an entity, or `GAME_STEP`, was left out of a tick, or undone. */
  stepMissed(id: number, tick: number): void
  /** Notes that a step runs the ticks from `tick` on again. */
  stepGoesBack(id: number, tick: number): void
  /** While a command runs: the step that has sent it, for which `ranOut` answers. Otherwise 0. */
  commandSender: number
  /** Set while the commands of a late tick run. The world then has the present tick. */
  late?: LateTimerClock | undefined
}

export interface LateTimerClock {
  /** The late tick, for which `ranOut` answers. */
  readonly tick: number
  /** The tick from which an entity's timers count: a past one if it has late ticks left to run, or else the present. */
  tickOf(entity: RowView): number
}
