/** Notices when the world of a persistent room changes, and packs it for the saves of its save session. */

import type { CloseReason } from '@tickmesh/shared'
import {
  type ConversionOutcome,
  type IncrementalWork,
  isSameWorld,
  KeyframeEncoder,
  messageOf,
  packedLevelOf,
  ticksUntilTimerEnds,
} from '@tickmesh/shared/internal'
import { functionsOf, type UntypedRules } from '../../room/api/check-rules.ts'
import { headOf, packHead, type StandbyHead } from '../../room/backup/keyframe-header.ts'
import { packNotes } from '../../room/backup/state-change-codec.ts'
import type { HeldOutput } from '../../room/connection/held-output.ts'
import type { SideEffectQueue } from '../../room/effects/side-effect-queue.ts'
import type { FeatureRegistry } from '../../room/extension/feature-registry.ts'
import { LAST_TICK, type RoomClosePolicy } from '../../room/lifecycle/room-close-policy.ts'
import type { Commit } from '../../room/match/commit.ts'
import type { Match } from '../../room/match/match.ts'
import type { RoomOptions } from '../../room/match/room-options.ts'
import type { TickTimers } from '../../room/rules/tick-timers.ts'
import { ASIDE } from '../../room/state/orphaned-data-state.ts'
import type { ConversionReport } from '../../room/state/replicated-state-api.ts'
import type { ReplicatedStateRegistry } from '../../room/state/replicated-state-registry.ts'
import { ReplicatedTable } from '../../room/state/replicated-table.ts'
import type { Content } from '../../store/store-api.ts'
import type { TimeSlicedJob } from '../../tick/time-sliced-jobs.ts'
import { removeInventory } from '../characters/saved-field-sync.ts'
import type { SavedField } from '../characters/saved-fields.ts'
import { WORLD_SAVE_AFTER_MS } from '../saves/save-session.ts'
import { type SaveSessionWorld, WORLD_ROW } from '../saves/save-session-api.ts'
import { peopleIn } from './erased-seats.ts'
import { bytesOfWorld, type PackedWorld, packForSave, withWayBack } from './stored-world.ts'
import { wakeOf } from './world-time.ts'

export interface WorldParts {
  readonly match: Match
  readonly rules: UntypedRules
  readonly states: ReplicatedStateRegistry
  readonly effects: SideEffectQueue
  readonly timers: Pick<TickTimers, 'namedDueTick' | 'hasOneOff'>
  readonly features: FeatureRegistry
  readonly players: readonly unknown[]
  readonly closePolicy: RoomClosePolicy
  readonly commit: Commit
  readonly held: HeldOutput | undefined
  readonly options: RoomOptions
}

/** A save waits 1 ms for this many bytes of the save before. So a small world frees a leaver's character at once. */
const BYTES_PER_MS = 1_000
const MAX_PAUSE_MS = 1_000
const UNFIT: CloseReason = {
  code: 'ROOM_LOST',
  message: 'The world of this room cannot be saved, so it and its players go back to an earlier state. Join again.',
}
const KEPT =
  'They stay with the saved world, and return under a version that can hold them. To delete them, list their places in rules.upgrade.dropped'
const CUT_LINES: readonly (readonly [readonly ConversionOutcome['fate'][], 'info' | 'warn', string, string])[] = [
  [
    ['aside', 'waiting'],
    'warn',
    'world-set-aside',
    `some things of the world do not fit this version. ${KEPT}. These are set aside`,
  ],
  [['evicted'], 'warn', 'seats-evicted', 'saved seats do not fit this version, so their players leave. These go'],
  [['dropped'], 'info', 'world-dropped', 'rules.upgrade has deleted things of the world'],
  [['returned'], 'info', 'world-returned', 'things that were set aside have returned'],
]

export class PersistentWorld implements SaveSessionWorld {
  readonly key: string
  notBeforeMs = Number.NEGATIVE_INFINITY
  /** The tick after which the changed world must be saved. Undefined if it has not changed. */
  dueTick: number | undefined
  /** Stands for the world in its save session. Its data is the name of the room's last conversion, so that standbys know it, too. */
  row = WORLD_ROW
  /** True if a release that is rolled back could not save the room's copies, because it lacks `upgrade.back`. */
  readonly needsWayBack: boolean
  readonly #parts: WorldParts
  readonly #savedFields: readonly SavedField[]
  /** Undefined without a journal or standby, because a crash then undoes answers anyway. */
  readonly #held: HeldOutput | undefined
  #attributes: object | undefined
  #revision = 0
  #hadPlayers = false
  #isAsked = false
  #hasWarned = false
  /** The tick of the newest save that has begun. */
  #packedTick = Number.NEGATIVE_INFINITY
  /** The ids of the pending effects that the save puts into the outbox. */
  #leftOut: readonly string[] | 'all' = []
  #last: IncrementalWork<Content> | 'unfit' | undefined
  #packer: KeyframeEncoder | undefined
  #packing: TimeSlicedJob<Content> | undefined

  constructor(key: string, parts: WorldParts, savedFields: readonly SavedField[]) {
    this.key = key
    this.#parts = parts
    parts.match.writes.addSavedWorld()
    this.#savedFields = savedFields
    this.#held = parts.commit.hasCopies ? parts.held : undefined
    this.needsWayBack = parts.commit.hasCopies && functionsOf(parts.rules).back !== undefined
    parts.states.add(new ReplicatedTable(ASIDE))
  }

  /** Call this when the room has taken a converted copy. Later saves make the database keep the world as it was before. */
  converted({ hasChanged, cuts }: ConversionReport): void {
    const { match, options } = this.#parts
    const { id, build, schemaHash } = match.game
    const version = build?.replace(/\s/g, '-') || (schemaHash >>> 0).toString(16)
    if (hasChanged) this.row = { ...WORLD_ROW, data: `${id}@${version}` }
    for (const [fates, level, event, lead] of CUT_LINES) {
      const meant = cuts.filter(({ fate }) => fates.includes(fate))
      const list = meant.map(({ place, count, cause }) => `${count} × ${place}${cause && ` (${cause})`}`)
      if (list.length > 0) options.log({ level, event, message: `${lead}: ${list.join('; ')}.`, room: options.id })
    }
  }

  /** True if a logged tick may be impossible to save, as after a rollback. */
  get mayRevert(): boolean {
    return this.needsWayBack || this.#parts.closePolicy.reason === UNFIT
  }

  /** Call this when clients have been sent a tick's messages, except for the answers that wait for a save. */
  published(): void {
    const held = this.#held
    if (held !== undefined && this.mayRevert && held.answerTick > this.#parts.commit.answersUpTo)
      this.#saveSoon(held.answerTick)
  }

  /** Call this when the tick's snapshot is stored. Returns true once when a save becomes due. */
  endTick(tick: number): boolean {
    const { match, players } = this.#parts
    // At the last tick, even an unchanged world is saved, so that it wakes with a new count.
    if (this.dueTick === undefined && (tick >= LAST_TICK || this.#hasChanged(tick)))
      this.dueTick = tick + Math.round((WORLD_SAVE_AFTER_MS * match.game.tickRate) / 1000)
    // An empty room ends soon, and then has no standbys. A new world is saved at once, so that `onCreate` runs only once.
    const isUrgent = (this.#hadPlayers && players.length === 0 && this.dueTick !== undefined) || tick === 1
    this.#hadPlayers = players.length > 0
    if (this.#isAsked || !(isUrgent || (this.dueTick !== undefined && tick >= this.dueTick))) return false
    this.#isAsked = true
    return true
  }

  /** Call this when an answer waits for a save of `tick`. Answers cause at most one save a second. */
  #saveSoon(tick: number): void {
    if (tick <= this.#packedTick) return
    const { match } = this.#parts
    const dueTick = Math.max(match.tick, this.#packedTick + match.game.tickRate)
    this.dueTick = Math.min(dueTick, this.dueTick ?? dueTick)
  }

  #hasChanged(tick: number): boolean {
    const { match, states, timers, players, features } = this.#parts
    const { game, history, sim, attributes } = match
    if (attributes.now !== this.#attributes || states.worldRevision !== this.#revision) return true
    if (game.opaque !== undefined) return true
    // A running timer changes no memory, but it has less time left after each tick.
    if (ticksUntilTimerEnds(sim.world, tick - 1) > 0) return true
    // With saved seats, the database counts the time since the save.
    if (players.length > 0 && features.services.savedSeats?.size === 0 && timers.hasOneOff) return true
    const before = history.find(tick - 1)
    return before === undefined || !isSameWorld(game, before, sim.world.ints)
  }

  /** Call this when the world equals its row. */
  markSaved(): void {
    const { match, states } = this.#parts
    this.dueTick = undefined
    this.#isAsked = false
    this.#attributes = match.attributes.now
    this.#revision = states.worldRevision
  }

  /** Keeps the world as it is now for the last save. Returns false if that is not possible. */
  freeze(): boolean {
    const { closePolicy, match } = this.#parts
    if (closePolicy.reason === UNFIT) return false
    const { world } = match.sim
    const { tick } = world
    closePolicy.savedTick ??= tick
    world.tick = closePolicy.savedTick
    this.#last = this.#tried(() => {
      match.sim.settle()
      return this.#capture()
    })
    world.tick = tick
    return this.#last !== 'unfit'
  }

  pack(done: (content: Content | 'unfit') => void, leftOut: readonly string[] | 'all'): void {
    this.#leftOut = leftOut
    const work = this.#last ?? this.#tried(() => this.#capture())
    if (work === 'unfit') return done(work)
    this.markSaved()
    this.#packedTick = this.#parts.match.tick
    this.#packing = this.#parts.options.slicedJobs.start(work, ({ result }) => done(this.#tried(result)))
  }

  /** Call this when the room is dropped without an end. Its save would never be sent. */
  cancelPacking(): void {
    this.#packing?.cancel()
  }

  /** Copies the world now, and returns the work that packs the copy. */
  #capture(): IncrementalWork<Content> {
    const { match, rules, options } = this.#parts
    const { sim, attributes } = match
    // The last save replaces the one before it.
    this.#packing?.cancel()
    this.#packer ??= new KeyframeEncoder(sim)
    // The formats of a saved world have a secret seed, which no room uses.
    const head = { ...headOf(match, rules, options, 'for-upgrade'), secretSeed: 0 }
    const journal = this.#packer.capture(attributes.now, (ints) => removeInventory(sim, this.#savedFields, ints))
    return this.#packed(sim.world.tick, options.clock.nowMs(), head, journal)
  }

  /** The first step takes the timers and effects. So the last save leaves out the effects that are done when it begins. */
  *#packed(
    tick: number,
    tickAtMs: number,
    head: StandbyHead,
    packing: IncrementalWork<Uint8Array>,
  ): IncrementalWork<Content> {
    const { match, rules, states, effects, timers, options } = this.#parts
    const leftOut = new Set<unknown>(this.#leftOut === 'all' ? effects.pending.map(({ id }) => id) : this.#leftOut)
    const notes = states.notes('world').filter(([kind, id]) => kind !== 'effect' || !leftOut.has(id))
    const packed = { about: packHead(head), session: packNotes(notes) }
    const people = peopleIn(notes)
    const wake = wakeOf({ seats: people.seats, tick, tickRate: match.game.tickRate }, timers.namedDueTick)
    const level = packedLevelOf(match.sim.world)?.bytes
    const keyframe = { tick, ...packed, journal: yield* packing, ...(level && { level }) }
    const world = yield* withWayBack({ game: match.game, rules }, keyframe)
    const content: PackedWorld = { ...(yield* packForSave(world)), people, wake, tickAtMs }
    this.notBeforeMs = options.clock.nowMs() + Math.min(MAX_PAUSE_MS, bytesOfWorld(world) / BYTES_PER_MS)
    this.#warnIfOld(world.tick)
    return { ...content, ...(this.row.data !== '' && { conversion: this.row.data }) }
  }

  /** Closes the room if `run` throws. */
  #tried<Result>(run: () => Result): Result | 'unfit' {
    try {
      return run()
    } catch (error) {
      const { closePolicy, options } = this.#parts
      const message = `the room closes, and goes back to an earlier tick, because its world cannot be saved: ${messageOf(error)}`
      options.log({ level: 'error', event: 'world-not-saved', message, room: options.id })
      closePolicy.reason = UNFIT
      return 'unfit'
    }
  }

  #warnIfOld(tick: number): void {
    if (this.#hasWarned || tick < LAST_TICK / 2) return
    this.#hasWarned = true
    const { log, id } = this.#parts.options
    const message = `the world has run ${tick} of ${LAST_TICK} ticks, after which its room closes once, and room.tick begins anew.`
    log({ level: 'warn', event: 'world-near-limit', message, room: id })
  }
}
