/**
 * Builds a world that contains only what one client may see. The codec makes the client's snapshot message from it, so
 * nothing hidden can get into the message. There are three versions of this world:
 * - `baseline`: an earlier snapshot, as the client had it
 * - `expected`: what the client shows now if it gets no update
 * - `current`: what the client has after this message
 */
import {
  type BodyPart,
  FLAG_ASLEEP,
  HEADER_COUNTS,
  linearTick,
  SEAT_LEVELS,
  SEAT_PRESENT,
  type SnapshotSource,
} from '@tickmesh/shared/internal'
import type { ClientInterest } from './client-interest.ts'
import type { ClientSnapshotRewind } from './client-snapshot-rewind.ts'
import type { CompiledInterest, InterestTable } from './compiled-interest.ts'
import type { DeadReckoningCache } from './dead-reckoning-cache.ts'
import { InputChangeTracker } from './input-change-tracker.ts'
import { InputRelevancyFilter } from './input-relevancy-filter.ts'
import { shiftedFlags } from './teleport-recount.ts'
import type { UpdatePrioritizer } from './update-prioritizer.ts'
import { SHOWN_AFTER, SHOWN_BEFORE, VisiblePlayers } from './visible-players.ts'

export class FilteredWorld implements BodyPart {
  readonly baseline: Int32Array
  readonly current: Int32Array
  /** Undefined if the codec has to compute it from `baseline`, which then contains exactly what this client showed. */
  expected: Int32Array | undefined
  readonly asExpected: Uint8Array
  readonly stage: Uint8Array
  readonly seats: Int32Array
  seatCount = 0
  since: Int32Array
  readonly takenBelow: Int32Array
  hasSamePlayers = false
  readonly players: VisiblePlayers
  private readonly staged: InputRelevancyFilter
  private readonly changes: InputChangeTracker
  private readonly setup: CompiledInterest
  private readonly list: UpdatePrioritizer
  private readonly history: SnapshotSource
  private readonly deadReckoningCache: DeadReckoningCache
  private readonly past: ClientSnapshotRewind
  /** For each entity of one type in `current`: its row in the server's snapshot, and its index in `list`. */
  private readonly rows: Int32Array
  private readonly listed: Int32Array
  /** The memory for `expected`. It contains only the entities that are not `asExpected`. */
  private readonly shown: Int32Array
  /** The memory for `fillEarlier`. Empty until a client sees a horde. */
  private earlier = new Int32Array(0)
  /** The server's current snapshot. */
  private truth: Int32Array = new Int32Array(0)
  /**
   * The tick whose list of players is in `baseline`; -1: none. If the next client needs the same tick, the list is not
   * copied again.
   */
  private presentAt = -1
  /** How many entities of `list` are already in `baseline`, and in `current`. */
  private nextBase = 0
  private nextRow = 0

  constructor(
    setup: CompiledInterest,
    list: UpdatePrioritizer,
    history: SnapshotSource,
    deadReckoningCache: DeadReckoningCache,
    past: ClientSnapshotRewind,
  ) {
    const { worldInts, seatRows } = setup.game
    this.setup = setup
    this.list = list
    this.history = history
    this.deadReckoningCache = deadReckoningCache
    this.past = past
    this.baseline = new Int32Array(worldInts)
    this.shown = new Int32Array(worldInts)
    this.current = new Int32Array(worldInts)
    this.asExpected = new Uint8Array(worldInts)
    this.rows = new Int32Array(setup.total)
    this.listed = new Int32Array(setup.total)
    this.changes = new InputChangeTracker(setup.layout, history)
    this.staged = new InputRelevancyFilter(seatRows, this.changes)
    this.stage = this.staged.has
    this.seats = this.staged.seats
    this.since = new Int32Array(seatRows)
    this.takenBelow = this.changes.takenBelow
    this.players = new VisiblePlayers(setup.layout)
    this.players.resetHeldInputs(this.baseline)
    this.players.resetHeldInputs(this.current)
  }

  /** Prepares a new snapshot. Call this once, before `fill` is called for each client. */
  begin(tick: number, truth: Int32Array): void {
    this.changes.begin(tick, truth)
    this.truth = truth
    this.fillSnapshot(truth, this.current)
    this.presentAt = -1
  }

  /**
   * Fills `baseline`, `expected` and `current` for one client's message, as `list` describes it. `memory` is the
   * server's snapshot at `baselineTick`, or undefined for a full snapshot.
   */
  fill(viewer: ClientInterest, baselineTick: number, memory: Int32Array | undefined, now: number): void {
    const { seat, sent } = viewer
    const { list, truth, players } = this
    const { tables } = this.setup
    players.hideHeldInputs(this.baseline, this.current)
    players.clear()
    this.nextBase = 0
    this.nextRow = 0
    this.expected = list.exact ? undefined : this.shown
    if (memory !== undefined) {
      if (list.exact) {
        this.past.fill(sent, baselineTick, this.baseline)
        players.resetHeldInputs(this.baseline)
      }
      if (this.presentAt !== baselineTick) this.fillSnapshot(memory, this.baseline)
      this.presentAt = baselineTick
      players.add(seat, SHOWN_BEFORE)
      this.fillPresses(seat, memory, this.baseline)
    }
    players.add(seat, SHOWN_AFTER)
    this.fillPresses(seat, truth, this.current)
    for (let index = 0; index < tables.length; index++) {
      const table = tables[index]
      if (table === undefined) continue
      const start = this.nextBase
      if (memory !== undefined) this.fillBaseline(table, seat, memory)
      const count = this.fillCurrent(table, seat)
      if (memory !== undefined) this.fillExpected(table, count, start, baselineTick, memory)
    }
    if (memory !== undefined) players.copyHeldInputs(SHOWN_BEFORE, memory, this.baseline)
    players.copyHeldInputs(SHOWN_AFTER, truth, this.current)
    players.remember(viewer, now)
    this.since = viewer.since
    this.hasSamePlayers = memory !== undefined && this.changes.playersChangedAt <= baselineTick
    this.staged.fill(players, this.since, baselineTick, list.exact)
    this.seatCount = this.staged.count
  }

  /**
   * Rebuilds the snapshot of `tick` as the client had it. Returns undefined if that is not possible. The next call
   * overwrites the result.
   */
  fillEarlier({ sent }: ClientInterest, tick: number): Int32Array | undefined {
    if (tick < 0 || this.deadReckoningCache.turnedPlainAfter(tick)) return undefined
    if (this.earlier.length === 0) this.earlier = new Int32Array(this.setup.game.worldInts)
    if (!this.past.fill(sent, tick, this.earlier)) return undefined
    this.past.shiftTeleports(sent, tick, this.earlier)
    return this.earlier
  }

  /**
   * Copies the header of the world's memory and the list of players, which all clients may know. Also copies the teams,
   * of which the codec sends each client only its own.
   */
  private fillSnapshot(from: Int32Array, to: Int32Array): void {
    const { seatRows, seatBase, teams } = this.setup.game
    for (let at = 0; at < HEADER_COUNTS; at++) to[at] = from[at] ?? 0
    const present = seatBase + SEAT_PRESENT * seatRows
    for (let seat = 0; seat < seatRows; seat++) to[present + seat] = from[present + seat] ?? 0
    for (let seat = 0; teams !== undefined && seat < seatRows; seat++) to[teams.base + seat] = teams.of(from, seat)
  }

  private fillPresses(own: number, from: Int32Array, to: Int32Array): void {
    const { seatRows, seatBase, levels, presses } = this.setup.game
    const first = seatBase + (SEAT_LEVELS + levels.length) * seatRows + own
    for (let p = 0; p < presses.length; p++) to[first + p * seatRows] = from[first + p * seatRows] ?? 0
  }

  /** Fills `baseline` with the ids, owners and flags of the entities that the client had, and with its private fields. */
  private fillBaseline(table: InterestTable, seat: number, memory: Int32Array): void {
    const { baseline } = this
    const { teams } = this.setup.game
    const { basePlace, baseCount, baseShift } = this.list
    const { first, max, index, plan, ownerColumns } = table
    const { ids, owners, flags } = plan
    const start = this.nextBase
    let to = 0
    for (; start + to < baseCount; to++) {
      const row = (basePlace[start + to] ?? 0) - first
      if (row >= max) break
      const owner = memory[owners + row] ?? 0
      baseline[ids + to] = memory[ids + row] ?? 0
      baseline[owners + to] = owner
      baseline[flags + to] = shiftedFlags(memory[flags + row] ?? 0, baseShift[start + to] ?? 0)
      if (owner !== 0) this.players.add(owner, SHOWN_BEFORE)
      if (owner === seat) copyColumns(ownerColumns, memory, row, baseline, to)
      else if (teams?.together(memory, seat, owner)) copyColumns(table.teamColumns, memory, row, baseline, to)
    }
    baseline[HEADER_COUNTS + index] = to
    this.nextBase = start + to
  }

  /** Fills `current` with the entities that the client has after this message, in their real state. Returns how many. */
  private fillCurrent(table: InterestTable, seat: number): number {
    const { list, truth, current, rows, listed } = this
    const { first, max, index, plan, columns, ownerColumns } = table
    const { ids, owners, flags } = plan
    const { place, isPartial } = list
    const { shifts } = list
    const { teams } = this.setup.game
    let count = 0
    let i = this.nextRow
    for (; i < list.count; i++) {
      const row = (place[i] ?? 0) - first
      if (row >= max) break
      const owner = truth[owners + row] ?? 0
      rows[count] = row
      listed[count] = i
      current[ids + count] = truth[ids + row] ?? 0
      current[owners + count] = owner
      current[flags + count] = shiftedFlags(truth[flags + row] ?? 0, shifts[i] ?? 0)
      // The next entity takes the place of an entity that still waits to be sent.
      if (isPartial && list.told[i] === 0 && (list.base[i] ?? -1) < 0) continue
      if (owner !== 0) this.players.add(owner, SHOWN_AFTER)
      if (owner === seat) copyColumns(ownerColumns, truth, row, current, count)
      else if (teams?.together(truth, seat, owner)) copyColumns(table.teamColumns, truth, row, current, count)
      count++
    }
    this.nextRow = i
    current[HEADER_COUNTS + index] = count
    for (let c = 0; c < columns.length; c++) copyRows(columns[c] ?? 0, truth, rows, count, current)
    return count
  }

  /**
   * Looks up how the client has moved each entity by itself. If the message updates the entity, the codec needs this in
   * `expected`. If not, it replaces the real state in `current`. `start` is where the type begins in the baseline.
   */
  private fillExpected(
    table: InterestTable,
    count: number,
    start: number,
    baselineTick: number,
    memory: Int32Array,
  ): void {
    const { list, listed, asExpected } = this
    const { clean } = list
    const { first, plan, columns } = table
    for (let row = 0; row < count; row++) {
      const i = listed[row] ?? 0
      const isClean = clean[i] ?? 0
      asExpected[plan.ids + row] = isClean
      if (isClean === 1) continue
      const k = list.base[i] ?? -1
      if (k < 0) continue
      const moved = this.deadReckoningCache.from(baselineTick - (list.baseLag[k] ?? 0))?.ints ?? memory
      const origin = (list.baseOrigin[k] ?? 0) - first
      if (list.told[i] === 0) {
        copyColumns(columns, moved, origin, this.current, row)
        asExpected[plan.ids + row] = 1
      } else if (!list.exact) {
        copyColumns(columns, moved, origin, this.shown, k - start)
        if (table.steady.length > 0) this.fillSteady(table, k, k - start, baselineTick, memory)
      }
    }
  }

  /**
   * Sets where the client showed an entity with a steady movement at `baselineTick`. The client moves it with the
   * velocity from its last update, which may not be the current velocity. `k` is the entity's index in `list`, `to` its
   * row in `baseline`.
   */
  private fillSteady(
    { first, plan, steady }: InterestTable,
    k: number,
    to: number,
    baselineTick: number,
    memory: Int32Array,
  ): void {
    const { baseline, list, shown } = this
    const dt = 1 / this.setup.game.tickRate
    const lag = list.baseLag[k] ?? 0
    const old = lag === 0 ? memory : this.history.find(baselineTick - lag)
    const row = (list.baseOrigin[k] ?? 0) - first
    const isAsleep = ((old?.[plan.flags + row] ?? 0) & FLAG_ASLEEP) !== 0
    for (let n = 0; n < steady.length; n++) {
      const pair = steady[n]
      if (pair === undefined) continue
      const { position, velocity } = pair
      const speed = (lag === 0 ? memory[velocity.offset + row] : shown[velocity.offset + to]) ?? 0
      let place = old?.[position.offset + row] ?? 0
      for (let tick = 0; tick < lag && !isAsleep; tick++) place = linearTick(position, velocity, place, speed, dt)
      baseline[velocity.offset + to] = speed
      baseline[position.offset + to] = place
    }
  }
}

/** Copies the values of one field, which begin at `offset`, from the first `count` of `rows` to the rows from 0 on. */
function copyRows(offset: number, from: Int32Array, rows: Int32Array, count: number, to: Int32Array): void {
  for (let at = 0; at < count; at++) to[offset + at] = from[offset + (rows[at] ?? 0)] ?? 0
}

function copyColumns(columns: Int32Array, from: Int32Array, row: number, to: Int32Array, at: number): void {
  for (let c = 0; c < columns.length; c++) {
    const offset = columns[c] ?? 0
    to[offset + at] = from[offset + row] ?? 0
  }
}
