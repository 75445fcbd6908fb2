/**
 * Records one simulated match: every tick, which ticks all standbys have, and which effects, such as saving a score,
 * were carried out. A *standby* is another shard with a live copy of the match. Once all standbys have a tick, it is
 * *committed*: it must not be lost, and no shard may run it again.
 */
import { compareEpochs, type RoomEpoch } from '@tickmesh/server/cluster'
import { epochText, type Invariants } from '../invariants.ts'
import { MatchEffects } from './match-effects.ts'
import { MatchRecords, type Recorded } from './match-records.ts'
import { type Beginning, MatchVersions } from './match-versions.ts'
import { RefusedPresses } from './refused-presses.ts'

/**
 * `failover`: the match's shard died, and another one continued the match. `move`: the match was moved to another
 * shard. `return`: a move failed, and the old shard continued. `upgrade`: it moved on to another version.
 * `restart`: it came back from a journal on disk. `wake`: it came back from the database.
 * `deploy`: a single server stopped it, and the next one continued it.
 */
export type Continued = 'failover' | 'move' | 'return' | 'upgrade' | 'restart' | 'wake' | 'deploy'

export class Match {
  readonly room: string
  readonly versions: MatchVersions
  readonly records: MatchRecords
  /** The state with which the match's record begins. */
  readonly first: Beginning
  newestTick: number
  /** The newest tick that every standby has received. A standby is a shard with a live copy of the match. */
  committedTick = -1
  /** Identifies the match's owner. Each new owner gets a greater epoch than the one before. */
  epoch: RoomEpoch
  readonly continued: Record<Continued, number> = {
    failover: 0,
    move: 0,
    return: 0,
    upgrade: 0,
    restart: 0,
    wake: 0,
    deploy: 0,
  }
  /** How often the match lost ticks because its shard died and no other shard had a complete copy. */
  setBacks = 0
  /** Why the match has ended, or undefined while it is played. */
  over: string | undefined
  effects: MatchEffects
  readonly refused = new RefusedPresses()
  readonly #invariants: Invariants
  readonly #onSetBack: () => void
  /** False while the room may run without standbys. Every tick is then final at once. */
  #isProtected = true
  #finalTick = -1
  #sentTick = -1
  /** The rest that this owner has skipped at its start. It changes nothing, so no copy needs it until a later tick. */
  #skipped: { readonly after: number; readonly to: number } | undefined
  /**
   * A standby cannot know whether a dead owner has finished the end of a match. So it may restore a match that has
   * ended, but must end it again with this tick, its first.
   */
  #closingTick = Number.POSITIVE_INFINITY

  constructor(room: string, epoch: RoomEpoch, first: Beginning, invariants: Invariants, onSetBack: () => void) {
    this.room = room
    this.epoch = epoch
    this.versions = new MatchVersions(room, first, invariants)
    this.records = new MatchRecords(room, this.versions, invariants)
    this.first = first
    this.newestTick = first.base.tick
    this.effects = new MatchEffects(room, first.head.publicSeed, invariants, first.effects)
    this.#invariants = invariants
    this.#onSetBack = onSetBack
  }

  /** See `matchKey`. */
  get key(): string {
    return this.effects.prefix
  }

  /** Call this when a new owner continues the match from a copy at `tick`. */
  restored(epoch: RoomEpoch, tick: number, how: Continued): void {
    if (tick < this.committedTick) {
      const what = `continues after tick ${tick} in ${epochText(epoch)}, but tick ${this.committedTick} was committed`
      this.#invariants.accuse('committed ticks lost', `${this.room} ${what}`)
    } else if (tick > this.newestTick) {
      this.#invariants.accuse(
        'continues after a tick that never ran',
        `${this.room}: ${tick}, but the newest is ${this.newestTick}`,
      )
    }
    if (tick < this.#finalTick) {
      this.setBacks++
      this.#finalTick = tick
      this.#onSetBack()
    }
    // A room without standbys ends at once, so an older copy may lack the end.
    if (this.over === 'ended' && tick < this.newestTick) this.over = undefined
    if (this.over !== undefined) this.#closingTick = tick + 1
    const { vacated } = this.versions
    for (const after of vacated.keys()) if (after >= tick) vacated.delete(after)
    this.continued[how]++
    this.#isProtected = true
    this.#skipped = undefined
    this.#sentTick = Math.max(this.#sentTick, tick)
    this.epoch = epoch
    this.newestTick = tick
  }

  /** Call this when a server finishes the match from a copy that cannot resume. The effects of all its ticks then run. */
  finishedAt(tick: number): void {
    this.#sentTick = Math.max(this.#sentTick, tick)
  }

  /** Whether players have seen ticks after this one as final. */
  hasFinalTicksAfter(tick: number): boolean {
    return tick < Math.max(this.committedTick, this.#finalTick)
  }

  /** Call this if the room has come to its first tick in one of these ways, after the record `before`. */
  follow(before: Match, how: Continued): void {
    this.continued[how]++
    this.#sentTick = this.first.base.tick
    if (how === 'wake') this.#isProtected = before.#isProtected
  }

  /** A rest that a new owner has skipped has no `journal`. */
  record(epoch: RoomEpoch, recorded: Recorded): void {
    if (compareEpochs(epoch, this.epoch) < 0) return
    const { tick: last, journal, stillTicks } = recorded
    const tick = last - (stillTicks ?? 1) + 1
    if (stillTicks !== undefined && journal === undefined) this.#skipped = { after: tick - 1, to: last }
    if (tick <= this.committedTick) {
      const what = `tick ${tick} runs in ${epochText(epoch)}, but tick ${this.committedTick} was committed`
      this.#invariants.accuse('committed tick runs again', `${this.room}: ${what}`)
    } else if (tick !== this.newestTick + 1) {
      this.#invariants.accuse('tick left out', `${this.room}: ${tick} after ${this.newestTick} in ${epochText(epoch)}`)
    }
    if (tick > this.#closingTick) this.#invariants.accuse('continues after its end', `${this.room}: ${this.over}`)
    this.newestTick = last
    if (!this.#isProtected && stillTicks === undefined) this.#finalTick = tick
    this.records.add(epoch, tick, recorded)
  }

  /**
   * Call this when every standby has received all ticks up to `tick`. An infinite `tick` means that the room may run
   * without standbys. `isByAnybody` is false if there is no standby.
   */
  committed(epoch: RoomEpoch, tick: number, isByAnybody: boolean): void {
    if (compareEpochs(epoch, this.epoch) !== 0) return
    this.#isProtected = Number.isFinite(tick)
    if (!this.#isProtected) {
      this.#finalTick = this.newestTick
      return
    }
    this.#sentTick = Math.max(this.#sentTick, tick)
    if (!isByAnybody) return
    if (tick > this.newestTick)
      this.#invariants.accuse('tick committed that never ran', `${this.room}: ${tick} in ${epochText(epoch)}`)
    const { after = tick, to = -1 } = this.#skipped ?? {}
    this.committedTick = Math.max(this.committedTick, tick > to ? tick : Math.min(tick, after))
  }

  /** The newest tick whose effects, such as saving a score, may be carried out. */
  get sentTick(): number {
    return this.#isProtected ? this.#sentTick : Number.POSITIVE_INFINITY
  }
}
