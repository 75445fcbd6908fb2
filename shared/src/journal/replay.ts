/**
 * Replays a journal: computes each tick again, and checks that the result equals the recording. Throws JournalError if
 * it does not. After an error, `seek` can still go to another part of the match.
 */

import type { Seat } from '../game/inferred-types.ts'
import { EVENT_KEY } from '../world/event-log.ts'
import { readEvent } from '../world/event-values.ts'
import { seatOfKey } from '../world/spawn-key.ts'
import { World } from '../world/world.ts'
import { gameAsRecorded, hidesFields } from './former-rules/game-as-recorded.ts'
import { JournalError } from './journal-error.ts'
import type { ReplayPlayer } from './journal-metadata.ts'
import { type Journal, type RecordPlace, recordAt } from './open-journal.ts'
import { Replica } from './replica.ts'

/** An event that the game emitted, such as a shot. */
export interface ReplayEvent {
  readonly name: string
  readonly values: Readonly<Record<string, unknown>>
}

export class Replay {
  readonly journal: Journal
  /** The world at the end of the current tick. */
  readonly world: World
  private readonly replica: Replica
  /** The last error. After an error, the world is not valid until a keyframe (a complete world) is loaded. */
  private failure: JournalError | undefined

  constructor(journal: Journal) {
    this.journal = journal
    this.replica = new Replica(gameAsRecorded(journal), journal.head, 'the journal')
    const { world } = this.replica.sim
    // Only the steps of an old recording get the entities of its time.
    this.world = hidesFields(journal) ? new World(journal.game) : world
    this.world.physicsRevision = world.physicsRevision
    this.world.level = world.level = journal.level
    this.load(this.keyframeAt(journal.firstTick))
  }

  get tick(): number {
    return this.replica.tick
  }

  get firstTick(): number {
    return this.journal.firstTick
  }

  get lastTick(): number {
    return this.journal.lastTick
  }

  /** The room's level. Undefined if the game has none. */
  get level(): object | undefined {
    return this.journal.level
  }

  get players(): ReadonlyMap<Seat, ReplayPlayer> {
    return this.replica.book.players
  }

  get attributes(): Readonly<Record<string, unknown>> {
    return this.replica.book.attributes
  }

  /** @internal Grows whenever `players` or `attributes` may have changed. Both change in place. */
  get attributeChanges(): number {
    return this.replica.book.changes
  }

  /**
   * The time of tick 0 in milliseconds, on the server's clock. In a cluster, on the clock that all shards share.
   * @internal
   */
  get epochMs(): number {
    return this.replica.book.epochMs
  }

  /**
   * Goes to a tick of the match. If the journal does not contain it, goes to the first or last tick instead.
   * Resimulates at most ten seconds of the match, from the nearest earlier keyframe.
   */
  seek(tick: number): void {
    const wanted = Math.min(this.lastTick, Math.max(this.firstTick, Math.floor(tick)))
    const keyframe = this.keyframeAt(wanted)
    const jumps = this.failure !== undefined || wanted < this.tick || keyframe.tick > this.tick
    const takeBack = jumps ? setObjectsAside(this.world) : undefined
    try {
      if (jumps) this.load(keyframe)
      while (this.tick < wanted) this.advance(wanted)
    } finally {
      takeBack?.()
    }
  }

  /** Simulates the next tick. Returns false at the end of the journal. */
  step(): boolean {
    if (this.failure !== undefined) throw this.failure
    if (this.tick === this.lastTick) return false
    this.advance(this.tick + 1)
    return true
  }

  /** Computes the next tick. In an idle period, skips ticks up to `maxTick`. */
  private advance(maxTick: number): void {
    this.guarded(() => {
      const isSame = this.applyNext(maxTick)
      const { tick } = this
      if (!isSame) throw this.explain(tick)
      const keyframe = this.keyframeAt(tick)
      const difference = keyframe.tick === tick ? this.differenceTo(keyframe) : undefined
      if (difference !== undefined)
        throw new JournalError('diverged', `tick ${tick} differs from its keyframe in ${difference}.`, { tick })
    })
  }

  /** The events of a tick, in order. Only those of recent ticks are kept. */
  events(tick: number): ReplayEvent[] {
    const { events, game } = this.replica.sim
    return Array.from({ length: events.count(tick) }, (_, n) => readEvent(game, events.ints, events.at(tick, n)))
  }

  /** @internal The seat whose entity or input caused the event number `n` of a recent tick; 0 if no player did. */
  causeOf(tick: number, n: number): Seat {
    const { events } = this.replica.sim
    return seatOfKey(events.ints[events.at(tick, n) + EVENT_KEY] ?? 0)
  }

  private keyframeAt(tick: number): RecordPlace {
    const { keyframes } = this.journal
    return keyframes[Math.max(0, countUpTo(keyframes, tick) - 1)] as RecordPlace
  }

  private load(keyframe: RecordPlace): void {
    this.failure = undefined
    this.guarded(() => this.replica.load(recordAt(this.journal, keyframe), keyframe.offset))
  }

  /** Returns false if the result differs from the recording. */
  private applyNext(maxTick: number): boolean {
    const { ticks } = this.journal
    const place = ticks[countUpTo(ticks, this.tick)] as RecordPlace
    if (place.stillTicks === undefined) return this.replica.apply(recordAt(this.journal, place), place.offset)
    this.replica.skipTo(Math.min(place.tick, maxTick))
    return true
  }

  private differenceTo(keyframe: RecordPlace): string | undefined {
    return this.replica.differenceTo(recordAt(this.journal, keyframe), keyframe.offset)
  }

  /**
   * Makes the error for a tick that gave another result than the recording. Continues to the next keyframe, to find the
   * field that differs.
   */
  private explain(tick: number): JournalError {
    const problem = `replaying tick ${tick} gave another result than the recording`
    const next = this.journal.keyframes.find((keyframe) => keyframe.tick >= tick)
    if (next === undefined)
      return new JournalError('diverged', `${problem}. No keyframe follows that could show the difference.`, { tick })
    try {
      while (this.tick < next.tick) this.applyNext(next.tick)
      const difference = this.differenceTo(next) ?? 'none any more'
      return new JournalError(
        'diverged',
        `${problem}. Difference at the keyframe of tick ${next.tick}: ${difference}.`,
        { tick },
      )
    } catch {
      return new JournalError('diverged', `${problem}, and the ticks after it could not be computed.`, { tick })
    }
  }

  private guarded(run: () => void): void {
    try {
      run()
      const { world } = this.replica.sim
      if (this.world !== world) this.world.load(world.ints)
    } catch (error) {
      if (error instanceof JournalError) this.failure = error
      throw error
    }
  }
}

/** Returns how many of these records are of `tick` or of an earlier one. They must be sorted by tick. */
function countUpTo(places: readonly RecordPlace[], tick: number): number {
  let low = 0
  let high = places.length
  while (low < high) {
    const middle = (low + high) >> 1
    if ((places[middle]?.tick ?? 0) <= tick) low = middle + 1
    else high = middle
  }
  return low
}

/**
 * A seek passes through a keyframe that may lack entities which are there before and after it. So their objects wait
 * until the returned function is called.
 */
function setObjectsAside(world: World): () => void {
  const before = world.ints.slice()
  const aside = world.tables.map(({ views }) => views.splice(0))
  for (const [index, views] of aside.entries()) for (const view of views) if (view) world.blocks?.keepLast(view, index)
  return () => {
    for (const [index, views] of aside.entries()) {
      const now = world.table(index).views
      now.length = 0
      for (const view of views) now.push(view)
    }
    world.follow(before)
  }
}
