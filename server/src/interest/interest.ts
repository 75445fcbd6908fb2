/**
 * Gives each client the part of the world that it may see, within its byte budget. For this, the server builds a
 * smaller world for each client, and encodes that. The client decodes it like any other world.
 *
 * An entity that is left out of a snapshot message stays visible, and the client may keep moving it by itself.
 * docs/decisions/016-interest-by-projection.md explains why.
 */
import {
  type BodyPart,
  type EventLog,
  Extrapolator,
  type SeatViews,
  type SnapshotLayout,
  type SnapshotSource,
} from '@tickmesh/shared/internal'
import { AudienceFinder } from './audience-finder.ts'
import { ClientInterest } from './client-interest.ts'
import { ClientSnapshotRewind } from './client-snapshot-rewind.ts'
import { type CompiledInterest, compileInterest } from './compiled-interest.ts'
import { DeadReckoningCache } from './dead-reckoning-cache.ts'
import { EntityViewers } from './entity-viewers.ts'
import { EventAudiences } from './event-audiences.ts'
import { EventFilter } from './event-filter.ts'
import { FilteredWorld } from './filtered-world.ts'
import type { InterestErrors } from './guard-interest.ts'
import { HiddenTeleports } from './hidden-teleports.ts'
import type { UntypedInterest } from './interest-api.ts'
import { LifetimeWitnesses, type WitnessSources } from './lifetime-witnesses.ts'
import { RewindCache } from './rewind-cache.ts'
import { SnapshotBodyCache } from './snapshot-body-cache.ts'
import { UpdatePrioritizer } from './update-prioritizer.ts'
import { VisibleSetFinder } from './visible-set-finder.ts'
import { WAITING } from './visible-set-history.ts'

export interface InterestSources extends Omit<WitnessSources, 'warn'> {
  readonly events: EventLog
  /** Called if the game's `center` function returns something that cannot be used. */
  readonly warn?: (problem: string) => void
  readonly errors?: InterestErrors
  /** For how many ticks the room keeps what players saw, to show it to others. */
  readonly watchedTicks?: number
}

export class Interest implements SeatViews {
  readonly setup: CompiledInterest
  readonly audiences: EventAudiences
  /** The events for the client of the last `fill`. */
  readonly events: EventFilter
  /** For each entity type: 1 if clients must not predict the movement of its entities between updates. */
  readonly plainTypes: Uint8Array
  /** What the codec needs for the client of the last `fill`: its part of the world, and the two worlds to read it from. */
  readonly part: BodyPart & Pick<FilteredWorld, 'baseline' | 'current'>
  /**
   * The main parts of the snapshot messages that were encoded in this tick. Clients that see the same can share such a part.
   */
  readonly bodies: SnapshotBodyCache
  readonly onlookers: EntityViewers
  readonly scope: InterestSources['scope']
  readonly hiddenTeleports: HiddenTeleports
  private readonly filteredWorld: FilteredWorld
  private readonly history: InterestSources['history']
  private readonly deadReckoning: DeadReckoningCache
  private readonly finder: VisibleSetFinder
  private readonly prioritizer: UpdatePrioritizer
  private readonly extrapolator: Extrapolator
  private readonly watchedTicks: number
  private readonly viewers: (ClientInterest | undefined)[]
  /** It remembers no snapshot, so `leaveRadius` does not apply, and each shard finds the same for the same tick. */
  private spectators: ClientInterest | undefined
  private readonly rewindCache: RewindCache
  /** `prefetch` stores what it has read here, so that the compiler does not remove the reads. */
  private readonly sink = new Int32Array(1)
  private now = -1
  private current: Int32Array = new Int32Array(0)
  private baselineTick = -1

  constructor(layout: SnapshotLayout, rule: UntypedInterest, sources: InterestSources) {
    const { history, events, world, warn = () => {}, watchedTicks = 0 } = sources
    const { capacity } = history
    const setup = compileInterest(layout, rule, world.blocks, sources.errors)
    const extrapolator = new Extrapolator(layout, world)
    this.setup = setup
    this.scope = sources.scope
    this.extrapolator = extrapolator
    this.watchedTicks = watchedTicks
    this.plainTypes = Uint8Array.from(setup.tables, ({ plan, goesOn }) => (plan.moves && !goesOn ? 1 : 0))
    this.history = history
    this.deadReckoning = new DeadReckoningCache(setup, history, capacity, extrapolator)
    this.finder = new VisibleSetFinder(setup, world, () => sources.room(), warn)
    this.prioritizer = new UpdatePrioritizer(setup, this.finder, this.deadReckoning, history)
    this.viewers = Array.from({ length: setup.game.seatRows }, () => undefined)
    const witnessed = { ...sources, warn }
    // Shots and kill cams look back, from ticks that may be late or old themselves.
    const keptTicks = Math.max(events.historyTicks, capacity) + watchedTicks
    this.onlookers = new EntityViewers(setup, witnessed, this.viewers)
    this.hiddenTeleports = new HiddenTeleports(setup, witnessed, this.onlookers, this.viewers)
    const witnesses = new LifetimeWitnesses(this.onlookers, witnessed, keptTicks)
    const audienceFinder = new AudienceFinder(setup, witnessed, this.onlookers, witnesses)
    this.audiences = new EventAudiences(setup.game, audienceFinder, events, this.onlookers.words, keptTicks)
    this.events = new EventFilter(setup.game, events, this.audiences)
    const past = this.viewsIn(history)
    this.filteredWorld = new FilteredWorld(setup, this.prioritizer, history, this.deadReckoning, past)
    this.part = this.filteredWorld
    this.rewindCache = new RewindCache(past, setup.game)
    this.bodies = new SnapshotBodyCache(setup.game.seatRows, this.finder, this.events)
  }

  /**
   * Returns what the server remembers about the client in a seat. Set `fresh` if this client was not sent anything yet:
   * the server then forgets what it knows about the seat's previous client.
   */
  viewer(seat: number, forRules: object, fresh: boolean): ClientInterest {
    const known = this.viewers[seat]
    if (known !== undefined && !fresh) return known
    const viewer = new ClientInterest(this.setup, seat, forRules, this.watchedTicks)
    this.viewers[seat] = viewer
    this.rewindCache.forget(seat)
    return viewer
  }

  /** Returns what the server remembers about this very player. Undefined before its first snapshot. */
  viewerOf({ seat, forRules }: Pick<ClientInterest, 'seat' | 'forRules'>): ClientInterest | undefined {
    const viewer = this.viewers[seat]
    return viewer?.forRules === forRules ? viewer : undefined
  }

  /** Returns what rebuilds the snapshots of clients from the room's snapshots in `history`. */
  viewsIn(history: SnapshotSource): ClientSnapshotRewind {
    return new ClientSnapshotRewind(this.setup, history, this.deadReckoning, this.extrapolator)
  }

  /**
   * Call this once per snapshot, before the next tick runs and before messages to clients are made. Set `isEarlier` to
   * return to the tick before the newest. That serves only clients for which `sees` was true in that tick.
   */
  begin(tick: number, current: Int32Array, isEarlier = false): void {
    if (isEarlier) this.finder.beginEarlier(current)
    else this.finder.begin()
    this.now = tick
    this.current = current
    this.deadReckoning.begin(tick, current)
    this.filteredWorld.begin(tick, current)
    this.bodies.begin()
    this.rewindCache.trim(tick - this.history.capacity)
  }

  /** True if the client in this seat may see an entity of the snapshot that has begun. */
  sees(seat: number, type: number, row: number): boolean {
    const viewer = this.viewers[seat]
    if (viewer === undefined) return false
    const at = (this.setup.tables[type]?.first ?? 0) + row
    return this.finder.sees(viewer, this.deadReckoning.mapFrom(viewer.sent.newest), at)
  }

  /** Finds the entities of the snapshot that has begun which spectators may see. The next search overwrites the result. */
  findForSpectators(): Pick<VisibleSetFinder, 'place' | 'count'> {
    this.spectators ??= new ClientInterest(this.setup, 0, undefined)
    this.finder.find(this.spectators, undefined)
    return this.finder
  }

  /**
   * Call this when several clients compute the movement of this entity type differently than the server. From the next
   * tick on, clients no longer move these entities by themselves between updates.
   */
  disableDeadReckoning(type: number): void {
    this.deadReckoning.goPlain(type)
  }

  /**
   * Prepares a client's snapshot message. `baselineTick` is below 0 for a full snapshot. Set `exact` if this client
   * predicts the movement of some entities wrongly: the message then updates every visible entity.
   *
   * `earlierTick` is the baseline's own baseline, or -1. For a horde, this returns that snapshot as the client has it. The
   * codec then sends only how each velocity has changed, which takes far fewer bits than each step.
   */
  fill(
    viewer: ClientInterest,
    baselineTick: number,
    nowMs: number,
    exact: boolean,
    earlierTick = -1,
  ): Int32Array | undefined {
    const { finder, prioritizer, filteredWorld, events: filter, now, current } = this
    const { newest } = viewer.sent
    const memory = baselineTick < 0 ? undefined : this.history.find(baselineTick)
    this.baselineTick = memory === undefined ? -1 : baselineTick
    viewer.allow(nowMs)
    finder.find(viewer, newest < 0 ? undefined : this.deadReckoning.mapFrom(newest))
    prioritizer.fill(viewer, this.baselineTick, now, current, exact)
    const earlier = prioritizer.hasHorde && !exact ? filteredWorld.fillEarlier(viewer, earlierTick) : undefined
    if (earlier !== undefined) prioritizer.exact = true
    filteredWorld.fill(viewer, this.baselineTick, memory, now)
    // A full snapshot has no events.
    filter.show(viewer.seat, memory === undefined ? now : baselineTick, now)
    if (prioritizer.exact) this.bodies.skip()
    else this.bodies.describe(viewer, prioritizer, filteredWorld.players, this.baselineTick, now)
    return earlier
  }

  /** Call this after a client's snapshot message was sent. `bytes` is its size. */
  sent(viewer: ClientInterest, bytes: number): void {
    const { prioritizer, now, baselineTick } = this
    const { count, place } = this.finder
    const { sent } = viewer
    viewer.spent(bytes, prioritizer)
    const start = sent.push(now, count)
    const { rows } = sent
    for (let i = 0; i < count; i++) rows[start + i] = place[i] ?? 0
    sent.noteShifts(prioritizer.shifts)
    for (let i = 0; i < count && prioritizer.isPartial; i++) {
      if (prioritizer.told[i] === 1) continue
      const k = prioritizer.base[i] ?? -1
      if (k < 0) sent.leaveOut(start + i, WAITING, prioritizer.ages[i] ?? 0)
      else sent.leaveOut(start + i, (prioritizer.baseLag[k] ?? 0) + now - baselineTick, prioritizer.baseOrigin[k] ?? 0)
    }
  }

  /**
   * Call this for all clients that are due, before the first `fill`. The processor then fetches their data side by side,
   * instead of waiting for each piece in turn. It changes nothing.
   */
  prefetch(seat: number): void {
    this.sink[0] = this.viewers[seat]?.touch() ?? 0
  }

  of(seat: number): RewindCache {
    return this.rewindCache.of(seat, this.viewers[seat]?.sent)
  }
}
