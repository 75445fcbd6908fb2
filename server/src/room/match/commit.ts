/**
 * Decides when the output of a tick may leave its room. A tick is *logged* when the room's journal and standbys have it,
 * and *saved* when the database has it. docs/operations/durability.md lists what waits for which.
 */
import { assert } from '@tickmesh/shared/internal'
import type { StandbyStream } from './standby-stream.ts'

/** `isLogged` is false if the room has gone first. A room that resumes with that tick repeats the action. */
export type LoggedAction = (isLogged: boolean) => void

/** What a commit needs to know of the room's saves. */
export interface CommitSaves {
  /** Whether a room that fails within a tick is saved without that tick. */
  readonly savesFromWorld: boolean
  /** True while the room's logged ticks may be impossible to save. Its answers then wait for a save. */
  readonly mayRevert: boolean
  /** Set if a persistent world has changed since its last save began. */
  readonly dueTick: number | undefined
  readonly run: {
    readonly state: string
    readonly isUnsaved: boolean
    readonly ticks: { readonly saved: number; readonly reverted: number | undefined }
  }
}

const ALL = Number.POSITIVE_INFINITY

export class Commit {
  /**
   * - `ending`: the room's last hooks count as one more tick, whose output waits until that is logged.
   * - `over`: nothing waits for the log any more.
   * - `dropped`: nothing more leaves the room.
   */
  phase: 'between-ticks' | 'in-tick' | 'ending' | 'over' | 'dropped' = 'between-ticks'
  /** The newest complete tick. */
  tick = 0
  /** New output belongs to this tick: the one that runs now or, between two ticks, the next one. */
  openTick = 1
  /** Undefined if the room's game saves nothing. */
  saves: CommitSaves | undefined = undefined
  /** False if a crash loses the room, whatever it has answered. */
  readonly hasCopies: boolean
  readonly #log: Pick<StandbyStream, 'heldTick'> | undefined
  /** Oldest first. There is at most one for each tick's listing, and two for each player who is removed. */
  readonly #actions: { readonly tick: number; readonly action: LoggedAction }[] = []
  #isOpenTickUndone = false
  /** The newest idle period skipped the ticks after `#idleAfter`, up to and including `#skippedTo`. */
  #idleAfter = 0
  #skippedTo = 0

  /** Without a log, a tick counts as logged once it is complete. */
  constructor(log?: Pick<StandbyStream, 'heldTick' | 'isUncopied'>) {
    this.#log = log
    this.hasCopies = log !== undefined && log.isUncopied !== true
  }

  /** Never beyond `tick`, because a throw undoes a tick. The last tick before an idle period stands for the skipped ones. */
  get loggedTick(): number {
    let tick = this.tick
    if (this.#log !== undefined && this.#log.heldTick < tick) tick = this.#log.heldTick
    return tick >= this.#idleAfter ? Math.max(tick, this.#skippedTo) : tick
  }

  /** The effects of the ticks up to this one may start. A room that saves nothing waits only for its log. */
  get savedTick(): number {
    return this.saves === undefined ? this.loggedTick : this.saves.run.ticks.saved
  }

  /** Whether nothing has to wait for the copies of this tick. It may be a record of the room's end. */
  isLogged(tick: number): boolean {
    return this.#log === undefined || tick <= this.#log.heldTick || tick <= this.loggedTick
  }

  /** The answers to requests of the ticks up to this one wait no longer than other messages. */
  get answersUpTo(): number {
    const { saves } = this
    if (saves === undefined) return ALL
    const { reverted } = saves.run.ticks
    if (reverted !== undefined) return reverted
    if (!saves.mayRevert || !this.hasCopies) return ALL
    const isUpToDate = saves.run.state === 'open' && !saves.run.isUnsaved && saves.dueTick === undefined
    return isUpToDate ? this.tick : this.savedTick
  }

  /** Delays an action until the open tick is logged. It runs at once if nothing can undo that tick. */
  afterLogged(action: LoggedAction): void {
    const mayBeUndone = this.#log !== undefined || this.saves?.savesFromWorld === true
    if (this.#isOpenTickUndone || this.phase === 'dropped') action(false)
    else if (mayBeUndone && this.phase !== 'over') this.#actions.push({ tick: this.openTick, action })
    else action(true)
  }

  runLoggedActions(): void {
    const actions = this.#actions
    while (actions.length > 0 && (actions[0]?.tick ?? 0) <= this.loggedTick) actions.shift()?.action(true)
  }

  /** For a room that has resumed, or has loaded its world. */
  continueAfter(tick: number): void {
    assert(this.phase === 'between-ticks', 'a room takes a copy only between two ticks')
    this.#advanceTo(tick)
  }

  beginTick(tick: number): void {
    assert(this.phase === 'between-ticks' && tick > this.tick, 'a tick begins after the one before it has ended')
    this.phase = 'in-tick'
    this.openTick = tick
  }

  /** The log has been sent the open tick, so no throw undoes it. Its last messages still belong to it. */
  completeTick(): void {
    assert(this.phase !== 'between-ticks', 'only a tick that has begun can be complete')
    this.tick = this.openTick
  }

  endTick(): void {
    assert(this.tick === this.openTick, 'a tick ends once it is complete')
    this.#advanceTo(this.tick)
    // The rules may have stopped the server within this tick.
    if (this.phase === 'in-tick') this.phase = 'between-ticks'
  }

  /** An idle period has left out the ticks up to `tick`. */
  skipTo(tick: number): void {
    assert(this.phase !== 'in-tick', 'an idle room skips ticks only between two ticks')
    this.#idleAfter = this.tick
    this.#skippedTo = tick
    this.#advanceTo(tick)
  }

  /** The room ends without the tick that has failed, and without what its last hooks do. */
  undoOpenTick(): void {
    assert(this.phase !== 'ending', "a tick is undone before the room's end begins")
    this.#isOpenTickUndone = true
    const first = this.#actions.findIndex(({ tick }) => tick > this.tick)
    for (const { action } of first < 0 ? [] : this.#actions.splice(first)) action(false)
  }

  beginEnd(): void {
    assert(this.phase === 'between-ticks' || this.phase === 'in-tick', 'a room ends once')
    this.phase = 'ending'
  }

  /** Ends the wait of all actions. */
  close(isLogged: boolean): void {
    this.phase = isLogged ? 'over' : 'dropped'
    for (const { action } of this.#actions.splice(0)) action(isLogged)
  }

  #advanceTo(tick: number): void {
    this.tick = tick
    this.openTick = tick + 1
  }
}
