/**
 * Keeps the records of all matches in a simulation. A match may be lost only if its owner and all standbys are lost.
 * Then a new match may begin in the same room.
 */
import type { RoomEpoch } from '@tickmesh/server/cluster'
import type { CompiledGame } from '@tickmesh/shared/internal'
import { epochText, type Invariants } from '../invariants.ts'
import { type Excuse, Excuses } from './excuses.ts'
import { type Continued, Match } from './match.ts'
import type { Beginning } from './match-versions.ts'

export class Matches {
  readonly all: Match[] = []
  /** How often a match has lost ticks that were final, and the ids that those matches had in the database. */
  setBacks = 0
  readonly runsSetBack = new Set<string>()
  /** Until then, no new match may take a match's name, because a shard that boots late has its journal. */
  readonly awaitedUntilMs = new Map<Match, number>()
  readonly excuses: Excuses
  readonly keepsMatches: boolean
  /** Whether a match that was given up still has to pay, because its journal returns. */
  readonly #paysLost: boolean
  readonly #invariants: Invariants
  readonly #whoHasIt: (room: string, match: Match) => string | undefined

  readonly #onSetBack: (room: string) => void

  constructor(
    invariants: Invariants,
    { keepsMatches, paysLost }: { readonly keepsMatches: boolean; readonly paysLost: boolean },
    whoHasIt: (room: string, match: Match) => string | undefined,
    onSetBack: (room: string) => void,
  ) {
    this.#onSetBack = (room) => {
      this.setBacks++
      onSetBack(room)
    }
    this.excuses = new Excuses(invariants.nowMs)
    this.keepsMatches = keepsMatches
    this.#paysLost = paysLost
    this.#invariants = invariants
    this.#whoHasIt = whoHasIt
  }

  of(room: string): Match | undefined {
    return this.all.findLast((match) => match.room === room)
  }

  withKey(key: string): Match | undefined {
    return this.all.findLast((match) => match.key === key)
  }

  /** Gives an excuse to all matches so far. */
  excuseAll(excuse: Excuse): void {
    for (const { key } of this.all) this.excuses.add(key, excuse)
  }

  /** Why the match with this key need not pay. Ask this after the faults. */
  excuseForPayouts(key: string, isOwned: (room: string) => boolean): Excuse | undefined {
    return this.hasLostAllCopies(key, isOwned) ? 'lost match' : this.excuses.for(key, 'payouts')
  }

  /** Ask this after the faults. A journal that is refused is not lost. */
  hasLostAllCopies(key: string, isOwned: (room: string) => boolean): boolean {
    if (this.keepsMatches) return false
    const { room = '', over } = this.withKey(key) ?? {}
    // A cluster reports a lost room only if a shard remembers it.
    return over === 'lost' || over === 'followed' || (over === undefined && !isOwned(room))
  }

  opened(room: string, epoch: RoomEpoch, first: Beginning): void {
    const before = this.of(room)
    if (before !== undefined && before.over === undefined) this.lost(room, epoch)
    this.#add(room, epoch, first)
  }

  /** Ask this in `onRestore`: whether the room comes from the database. */
  isWaking(room: string): boolean {
    return this.of(room)?.newestTick === 0
  }

  #add(room: string, epoch: RoomEpoch, first: Beginning): Match {
    const match = new Match(room, epoch, first, this.#invariants, () => this.#onSetBack(room))
    this.all.push(match)
    return match
  }

  /**
   * Whether a copy may rightly have a state to which the room's record does not lead. A journal on disk may lack ticks, or
   * be of an earlier match. A standby may have its copy from before the room woke.
   */
  isBeyondRecord(room: string, publicSeed: number, tick: number, how: Continued, hasEnded: boolean): boolean {
    const match = this.of(room)
    if (match === undefined) return false
    // On a slow disk, the journal of the match before stays until the new match has committed a tick.
    // And a standby may have missed the message to drop an ended match.
    if ((this.keepsMatches || hasEnded) && match.first.head.publicSeed !== publicSeed && !match.hasFinalTicksAfter(0))
      return true
    if (how !== 'restart') return tick < match.first.base.tick && match.committedTick <= tick
    const isSame = match.first.head.publicSeed === publicSeed && match.over === undefined
    return !isSame || match.hasFinalTicksAfter(tick) || tick < match.first.base.tick || tick > match.newestTick
  }

  /** Ends the room's record, and begins another with the state that the room has now. */
  beginAnew(room: string, epoch: RoomEpoch, first: Beginning, how: Continued): void {
    const before = this.of(room)
    const match = this.#add(room, epoch, first)
    if (before === undefined) return
    match.follow(before, how)
    before.over ??= 'followed'
    if (how === 'wake' || (how !== 'restart' && !before.hasFinalTicksAfter(first.base.tick))) return
    match.setBacks++
    this.#onSetBack(room)
  }

  /** `game` is undefined if the copy was converted from another version. */
  restored(
    room: string,
    epoch: RoomEpoch,
    game: CompiledGame | undefined,
    tick: number,
    how: Continued,
    skippedTo = tick,
  ): void {
    const match = this.of(room)
    if (match === undefined) return this.#invariants.accuse('restored a match that never began', room)
    if (match.over === 'lost') this.#invariants.accuse('continues after its end', `${room}: lost`)
    if (game !== undefined) match.versions.continued(game, tick)
    match.restored(epoch, tick, how)
    const stillTicks = skippedTo - match.newestTick
    if (stillTicks > 0) match.record(epoch, { tick: skippedTo, stillTicks })
  }

  /** Call this when the room has thrown, and continues after `tick`. */
  rewound(room: string, tick: number): void {
    const match = this.of(room)
    match?.refused.rewound()
    // A persistent room that throws in its first tick goes back to the world with which it woke, which `lasting` checks.
    if (tick !== match?.newestTick && !this.isWaking(room))
      this.#invariants.accuse('not the last good tick', `${room}: ${tick} instead of ${match?.newestTick}`)
  }

  ended(room: string, why: string): void {
    const match = this.of(room)
    if (match === undefined || match.over !== undefined) return
    match.over = why
    if (why === 'lost' && !this.#paysLost) this.excuses.add(match.key, 'lost match')
  }

  /**
   * Call this when the external service has stored an effect, such as a score. The effect's id tells which match it
   * belongs to.
   */
  tookEffect(room: string, id: string, number: number): void {
    const match = this.all.findLast((other) => other.room === room && id.startsWith(other.effects.prefix))
    if (match === undefined) this.#invariants.accuse('effect of an unknown match', id)
    else match.effects.stored(id, number, this.#sentTickOf(match))
  }

  /** The newest tick whose effects may be sent. After an excused set-back, the saved world may have effects of lost ticks. */
  #sentTickOf({ key, over, sentTick }: Match): number {
    if (over === undefined || this.excuses.for(key, 'ticks') === undefined) return sentTick
    const records = this.all.filter((record) => record.key === key)
    return Math.max(sentTick, ...records.map((record) => Math.min(record.sentTick, record.newestTick)))
  }

  lost(room: string, epoch: RoomEpoch): void {
    const match = this.of(room)
    if (match === undefined || match.over !== undefined) return
    this.ended(room, 'lost')
    const who = this.#whoHasIt(room, match)
    if (who !== undefined)
      this.#invariants.accuse('match lost despite a standby', `${room} at ${epochText(epoch)}: ${who}`)
  }
}
