/**
 * A standby's copy of a room: the match, and the room's players, timers, effects and so on. The room can be restored
 * from it.
 *
 * The owner sends each tick. Adding it here is fast, because `replay` computes it later. At most 10 s of ticks, or 8
 * MB, can wait.
 */

import { NetError } from '@tickmesh/shared'
import {
  assert,
  type CompiledGame,
  FORMER_STEP_RULES,
  type IncrementalWork,
  maxSnapshots,
  PackedEventLog,
  PHYSICS_REVISION,
  Replica,
  runToCompletion,
  useLevel,
  WorldHistory,
} from '@tickmesh/shared/internal'
import { markEndOfTick } from '../lifecycle/closing-state.ts'
import { readLevel } from '../match/level-packing.ts'
import type { Keyframe, StandbyReplica, TickRecord } from '../match/standby-stream.ts'
import type { ConversionReport, StateNote } from '../state/replicated-state-api.ts'
import { type StandbyHead, unpackHead } from './keyframe-header.ts'
import { ReplicaStateTables } from './replica-state-tables.ts'
import { unpackNotes } from './state-change-codec.ts'

interface Waiting {
  readonly tick: number
  readonly journal: Uint8Array
  readonly notes: readonly StateNote[]
  readonly bytes: number
}

interface ReplicaParts {
  readonly stateTables?: ReplicaStateTables
  /** The match and its level, in place of those in the keyframe. */
  readonly match?: Replica
  /** If true, the constructor leaves the world and the level to `reading`. */
  readonly readsLater?: boolean
}

const MAX_WAITING_MS = 10_000
const MAX_WAITING_BYTES = 8 * 1024 * 1024

export class RoomReplica implements StandbyReplica {
  readonly head: StandbyHead
  readonly game: CompiledGame
  /** The match at the newest replayed tick. */
  readonly match: Replica
  /** The room's players, timers, effects and so on, at the newest replayed tick. */
  readonly stateTables: ReplicaStateTables
  /** The first tick whose result differed from the owner's. Undefined: none did. */
  diverged: number | undefined
  /** True if a tick could not be read or computed. No room can be restored from this copy then. */
  isDamaged = false
  /** True if the copy was converted from another version of the game. The players' clients must reload then. */
  isUpgraded = false
  /** Only if `isUpgraded`. */
  conversion: ConversionReport | undefined
  /** If the room is idle after the newest tick that has arrived: the next tick that is sure to run. */
  restsUntil: number | undefined
  /** A journal may have skipped earlier ticks, so that their worlds differ from those that clients have got. */
  exactFromTick = 0
  /** Reads the keyframe's world and level. Until it is done, it counts as a waiting tick, and `replay` does its steps, too. */
  readonly reading: IncrementalWork
  private isRead = false
  private readonly hasLevel: boolean
  private readonly clock: { nowMs(): number }
  private readonly maxWaiting: number
  private queue: Waiting[] = []
  /** Index in `queue` of the next tick to compute. */
  private next = 0
  private bytes = 0
  private newest: number

  /** Throws GAME_MISMATCH, SCHEMA_MISMATCH, MALFORMED or a JournalError if this shard cannot use the keyframe. */
  constructor(game: CompiledGame, keyframe: Keyframe, clock: { nowMs(): number }, parts: ReplicaParts = {}) {
    const head = checkedHead(game, keyframe.about)
    this.head = head
    this.game = game
    this.clock = clock
    this.maxWaiting = Math.ceil((game.tickRate * MAX_WAITING_MS) / 1000)
    // The records of a later revision have states, so they need no physics.
    const physicsRevision = Math.min(head.physicsRevision ?? 1, PHYSICS_REVISION)
    this.match =
      parts.match ??
      new Replica(game, { ...head, physicsRevision, stepRules: head.stepRules ?? FORMER_STEP_RULES }, undefined, {
        history: new WorldHistory(head.historyTicks, game),
        events: new PackedEventLog(game),
      })
    this.hasLevel = keyframe.level !== undefined
    this.reading = this.read(keyframe)
    this.isRead = parts.match !== undefined
    if (!this.isRead && parts.readsLater !== true) runToCompletion(this.reading)
    this.stateTables = parts.stateTables ?? new ReplicaStateTables()
    const notes = unpackNotes(keyframe.session)
    if (notes === undefined || !this.stateTables.apply(notes)) throw malformed('the list of players in a keyframe')
    this.newest = keyframe.tick
    this.restsUntil = head.restsUntil
    if (head.hasOldOpaque === true) this.diverged = keyframe.tick
  }

  private *read({ tick, journal, level: bytes }: Keyframe): IncrementalWork {
    const { game, match } = this
    try {
      yield* match.loadInSteps(journal)
      const level = bytes && game.level && (yield* readLevel(game.level, bytes))
      if (level !== undefined) useLevel(match.sim.world, level.data)
      else if (game.level !== undefined && (tick > 0 || bytes)) throw malformed('the level in a keyframe')
      if (match.tick !== tick) throw malformed(`the keyframe of tick ${tick}`)
    } catch (error) {
      this.isDamaged = true
      this.diverged = tick
      throw error
    } finally {
      this.isRead = true
    }
  }

  get tick(): number {
    return this.newest
  }

  get replayed(): number {
    return this.match.tick
  }

  get waiting(): number {
    return this.queue.length - this.next + (this.isRead ? 0 : 1)
  }

  /** Adds the next tick, to compute it later. Throws TOO_LARGE if too many wait, and MALFORMED if it does not fit. */
  append({ tick, journal, session, stillTicks = 1, restsUntil }: TickRecord): void {
    if (this.isDamaged) throw malformed('an earlier record of this room')
    if (tick !== this.newest + stillTicks)
      throw malformed(`the record of tick ${tick}, after that of tick ${this.newest},`)
    if (this.game.level !== undefined && !this.hasLevel) throw malformed('a tick without a level')
    const bytes = journal.length + session.length
    if (this.waiting >= this.maxWaiting || this.bytes + bytes > MAX_WAITING_BYTES) {
      const problem = `${this.waiting} ticks with ${this.bytes} bytes already wait to be replayed.`
      throw new NetError('TOO_LARGE', problem, 'Replay some of them, or start from a new keyframe.')
    }
    const notes = session.length === 0 ? NO_NOTES : unpackNotes(session)
    if (notes === undefined) throw malformed(`the list of player changes in tick ${tick}`)
    this.queue.push({ tick, journal, notes, bytes })
    this.bytes += bytes
    this.newest = tick
    this.restsUntil = restsUntil
  }

  /**
   * If the room is idle, skips the ticks that were due before `clusterMs`, as its owner would on waking. Stops before the
   * next tick that is sure to run.
   */
  skipRest(clusterMs: number): void {
    assert(this.waiting === 0 || this.isDamaged, 'a copy skips ticks only after it has applied all records')
    const { match, restsUntil = 0 } = this
    const dueTick = Math.floor(((clusterMs - match.book.epochMs) * this.game.tickRate) / 1000)
    const tick = Math.min(dueTick, restsUntil - 1)
    if (tick <= match.tick || this.isDamaged) return
    match.skipTo(tick)
    this.newest = tick
  }

  /** Computes waiting ticks, so that the room can continue from this copy. Returns false if there are more. */
  catchUp(maxMs: number): boolean {
    this.replay(maxMs)
    return this.waiting === 0 || this.isDamaged
  }

  replay(maxMs: number): void {
    const untilMs = maxMs === Number.POSITIVE_INFINITY ? maxMs : this.clock.nowMs() + maxMs
    while (this.waiting > 0 && !this.isDamaged) {
      if (untilMs !== Number.POSITIVE_INFINITY && this.clock.nowMs() >= untilMs) break
      if (this.isRead) this.replayNext()
      else this.readNext()
    }
    if (this.next * 2 < this.queue.length) return
    this.queue = this.queue.slice(this.next)
    this.next = 0
  }

  private readNext(): void {
    try {
      this.reading.next()
    } catch {
      // The copy counts as damaged now.
    }
  }

  private replayNext(): void {
    const record = this.queue[this.next]
    if (record === undefined) return
    const { tick } = record
    try {
      if (!this.match.apply(record.journal)) this.diverged ??= tick
      if (this.match.tick !== tick || !this.stateTables.apply(record.notes))
        throw malformed(`the record of tick ${tick}`)
      if (record.notes.length > 0) markEndOfTick(this.stateTables)
      this.next++
      this.bytes -= record.bytes
    } catch {
      this.isDamaged = true
      this.diverged ??= tick
    }
  }

  hash(): number {
    return this.match.hash()
  }

  /** Gives up the world. With `updating-tables`, `stateTables` still gets the changes of the ticks that wait. */
  close(how?: 'updating-tables'): void {
    if (how === 'updating-tables') {
      for (const { notes } of this.queue.slice(this.next)) this.stateTables.apply(notes)
      this.diverged ??= this.replayed + 1
    }
    this.reading.return()
    this.isRead = true
    this.isDamaged = true
    this.queue = []
    this.next = 0
    this.bytes = 0
  }
}

const NO_NOTES: readonly StateNote[] = []

function malformed(what: string): NetError {
  return new NetError(
    'MALFORMED',
    `${what} is damaged or out of order.`,
    'The standby asks the shard that runs the room for a new copy.',
  )
}

function buildText(schema: number, { worldInts, tickRate }: { readonly worldInts: number; readonly tickRate: number }) {
  return `schema ${schema.toString(16)} with ${worldInts * 4} bytes of state and ${tickRate} ticks per second`
}

function checkedHead(game: CompiledGame, about: Uint8Array): StandbyHead {
  const head = unpackHead(about)
  if (head === undefined) throw malformed('the head of a keyframe')
  if (head.game !== game.id) {
    throw new NetError(
      'GAME_MISMATCH',
      `the room runs the game "${head.game}", but this shard runs "${game.id}".`,
      'Run the same game on all shards.',
    )
  }
  if (head.schema !== game.schemaHash || head.worldInts !== game.worldInts || head.tickRate !== game.tickRate) {
    const problem = `the room runs ${buildText(head.schema, head)}, but this shard runs ${buildText(game.schemaHash, game)}.`
    throw new NetError('SCHEMA_MISMATCH', problem, 'Run the same version of the game on both shards.')
  }
  if (head.historyTicks < 1 || head.historyTicks > maxSnapshots(game.worldInts))
    throw malformed('the head of a keyframe')
  return head
}
