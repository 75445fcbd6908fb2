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
import type { Expectations } from './expectations.ts'
import type { InterestGame, InterestTable } from './interest-game.ts'
import type { PastViews } from './past-views.ts'
import type { ViewList } from './view-list.ts'
import type { Viewer } from './viewer.ts'

export class Projection implements BodyPart {
  readonly baseline: Int32Array
  readonly current: Int32Array
  /** Undefined if the codec has to compute it from `baseline`, which then contains exactly what this client showed. */
  expected: Int32Array | undefined
  /**
   * For each seat: 1 if the client sees an entity of this player now, or saw one in the snapshot `baseline`. Always 1
   * for the client's own seat.
   */
  readonly stage: Uint8Array
  /** The seats that have a 1 in `stage`. Only the first `seatCount` entries are valid. */
  readonly seats: Int32Array
  seatCount = 0
  since: Int32Array
  private readonly setup: InterestGame
  private readonly list: ViewList
  private readonly history: SnapshotSource
  private readonly expectations: Expectations
  private readonly past: PastViews
  /** The memory for `expected`. */
  private readonly shown: Int32Array
  /** Like `stage`, but only for the snapshot `baseline`, and only for now. */
  private readonly before: Uint8Array
  private readonly after: Uint8Array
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
    setup: InterestGame,
    list: ViewList,
    history: SnapshotSource,
    expectations: Expectations,
    past: PastViews,
  ) {
    const { worldInts, seatRows } = setup.game
    this.setup = setup
    this.list = list
    this.history = history
    this.expectations = expectations
    this.past = past
    this.baseline = new Int32Array(worldInts)
    this.shown = new Int32Array(worldInts)
    this.current = new Int32Array(worldInts)
    this.stage = new Uint8Array(seatRows)
    this.seats = new Int32Array(seatRows)
    this.since = new Int32Array(seatRows)
    this.before = new Uint8Array(seatRows)
    this.after = new Uint8Array(seatRows)
    this.resetLevels(this.baseline)
    this.resetLevels(this.current)
  }

  /** Prepares a new snapshot. Call this once, before `fill` is called for each client. */
  begin(truth: Int32Array): void {
    this.truth = truth
    this.fillFrame(truth, this.current)
    this.presentAt = -1
  }

  /**
   * Fills `baseline`, `expected` and `current` for one client's message, as `list` describes it. `memory` is the
   * server's snapshot at `baselineTick`, or undefined for a full snapshot.
   */
  fill({ seat, sent, since }: Viewer, baselineTick: number, memory: Int32Array | undefined, now: number): void {
    const { list, truth } = this
    const { tables } = this.setup
    this.clearStage()
    this.nextBase = 0
    this.nextRow = 0
    this.expected = list.exact ? undefined : this.shown
    if (memory !== undefined) {
      if (list.exact) {
        this.past.fill(sent, baselineTick, this.baseline)
        this.resetLevels(this.baseline)
      }
      if (this.presentAt !== baselineTick) this.fillFrame(memory, this.baseline)
      this.presentAt = baselineTick
      this.show(seat, this.before)
      this.fillPresses(seat, memory, this.baseline)
    }
    this.show(seat, this.after)
    this.fillPresses(seat, truth, this.current)
    for (let index = 0; index < tables.length; index++) {
      const table = tables[index]
      if (table === undefined) continue
      const start = this.nextBase
      if (memory !== undefined) this.fillBaseline(table, seat, baselineTick, memory)
      this.fillCurrent(table, seat, start)
    }
    this.fillLevels(memory)
    this.noteShown(since, now)
  }

  wasShown(seat: number): boolean {
    return this.before[seat] === 1
  }

  isShown(seat: number): boolean {
    return this.after[seat] === 1
  }

  private noteShown(since: Int32Array, now: number): void {
    this.since = since
    for (let seat = 1; seat < since.length; seat++) {
      if (this.after[seat] === 0) since[seat] = -1
      else if ((since[seat] ?? -1) < 0) since[seat] = now
    }
  }

  private show(seat: number, when: Uint8Array): void {
    if (seat === 0 || when[seat] === 1) return
    when[seat] = 1
    if (this.stage[seat] === 1) return
    this.stage[seat] = 1
    this.seats[this.seatCount++] = seat
  }

  private clearStage(): void {
    const { levels } = this.setup.layout
    for (let n = 0; n < this.seatCount; n++) {
      const seat = this.seats[n] ?? 0
      this.before[seat] = 0
      this.after[seat] = 0
      this.stage[seat] = 0
      for (let l = 0; l < levels.length; l++) {
        const level = levels[l]
        if (level === undefined) continue
        this.baseline[level.offset + seat] = level.initial
        this.current[level.offset + seat] = level.initial
      }
    }
    this.seatCount = 0
  }

  /** Makes the buttons and directions of all players neutral. `fillLevels` adds those that the client may know. */
  private resetLevels(memory: Int32Array): void {
    const { levels } = this.setup.layout
    for (let l = 0; l < levels.length; l++) {
      const level = levels[l]
      if (level !== undefined) memory.fill(level.initial, level.offset, level.offset + this.stage.length)
    }
  }

  private fillLevels(memory: Int32Array | undefined): void {
    const { levels } = this.setup.layout
    for (let n = 0; n < this.seatCount; n++) {
      const seat = this.seats[n] ?? 0
      for (let l = 0; l < levels.length; l++) {
        const at = (levels[l]?.offset ?? 0) + seat
        if (memory !== undefined && this.before[seat] === 1) this.baseline[at] = memory[at] ?? 0
        if (this.after[seat] === 1) this.current[at] = this.truth[at] ?? 0
      }
    }
  }

  /** Copies the header of the world's memory and the list of players. All clients may know both. */
  private fillFrame(from: Int32Array, to: Int32Array): void {
    const { seatRows, seatBase } = this.setup.game
    for (let at = 0; at < HEADER_COUNTS; at++) to[at] = from[at] ?? 0
    const present = seatBase + SEAT_PRESENT * seatRows
    for (let seat = 0; seat < seatRows; seat++) to[present + seat] = from[present + seat] ?? 0
  }

  private fillPresses(own: number, from: Int32Array, to: Int32Array): void {
    const { seatRows, seatBase, levels, presses } = this.setup.game
    const first = seatBase + (SEAT_LEVELS + levels.length) * seatRows + own
    for (let p = 0; p < presses.length; p++) to[first + p * seatRows] = from[first + p * seatRows] ?? 0
  }

  private fillBaseline(table: InterestTable, seat: number, baselineTick: number, memory: Int32Array): void {
    const { baseline, list, shown } = this
    const { first, max, index, plan, columns, ownerColumns, steady } = table
    const { ids, owners, flags } = plan
    const start = this.nextBase
    let k = start
    let lag = -1
    let updated: Int32Array = memory
    for (; k < list.baseCount && (list.basePlace[k] ?? 0) < first + max; k++) {
      const to = k - start
      if (list.baseLag[k] !== lag) {
        lag = list.baseLag[k] ?? 0
        updated = this.expectations.from(baselineTick - lag)?.ints ?? memory
      }
      const row = (list.basePlace[k] ?? 0) - first
      const owner = memory[owners + row] ?? 0
      this.show(owner, this.before)
      baseline[ids + to] = memory[ids + row] ?? 0
      baseline[owners + to] = owner
      baseline[flags + to] = memory[flags + row] ?? 0
      copyColumns(columns, updated, (list.baseOrigin[k] ?? 0) - first, shown, to)
      if (owner === seat) copyColumns(ownerColumns, memory, row, baseline, to)
    }
    baseline[HEADER_COUNTS + index] = k - start
    this.nextBase = k
    // With `exact`, `past` has already set the positions.
    for (let n = 0; n < steady.length && !list.exact; n++) this.fillSteady(table, n, start, baselineTick, memory)
  }

  /**
   * Sets where the client showed entities with a steady movement at `baselineTick`. The client moves them with the
   * velocity from their last update, which may not be the current one.
   */
  private fillSteady(
    { first, plan, steady }: InterestTable,
    n: number,
    start: number,
    baselineTick: number,
    memory: Int32Array,
  ): void {
    const { baseline, list, shown, truth } = this
    const pair = steady[n]
    if (pair === undefined) return
    const { position, velocity } = pair
    const dt = 1 / this.setup.game.tickRate
    for (let k = start; k < this.nextBase; k++) {
      const to = k - start
      const lag = list.baseLag[k] ?? 0
      if (lag === 0) {
        const row = (list.basePlace[k] ?? 0) - first
        baseline[velocity.offset + to] = memory[velocity.offset + row] ?? 0
        baseline[position.offset + to] = memory[position.offset + row] ?? 0
        continue
      }
      const speed = shown[velocity.offset + to] ?? 0
      baseline[velocity.offset + to] = speed
      const now = (list.baseNow[k] ?? -1) - first
      // The codec reads the position only if the velocity has changed.
      if (now < 0 || truth[velocity.offset + now] === speed) continue
      const old = this.history.find(baselineTick - lag)
      const row = (list.baseOrigin[k] ?? 0) - first
      const isAsleep = ((old?.[plan.flags + row] ?? 0) & FLAG_ASLEEP) !== 0
      let place = old?.[position.offset + row] ?? 0
      for (let tick = 0; tick < lag && !isAsleep; tick++) place = linearTick(position, velocity, place, speed, dt)
      baseline[position.offset + to] = place
    }
  }

  /**
   * Fills `current` with the entities that the client has after this message: in their real state if the message
   * updates them, otherwise as the client moves them by itself. `start` is where the type begins in the baseline.
   */
  private fillCurrent(table: InterestTable, seat: number, start: number): void {
    const { list, truth, shown, current } = this
    const { first, max, index, plan, columns, ownerColumns } = table
    const { ids, owners, flags } = plan
    let count = 0
    let i = this.nextRow
    for (; i < list.count && (list.place[i] ?? 0) < first + max; i++) {
      const k = list.base[i] ?? -1
      const isUpdated = list.told[i] === 1
      if (k < 0 && !isUpdated) continue
      const row = (list.place[i] ?? 0) - first
      const owner = truth[owners + row] ?? 0
      this.show(owner, this.after)
      current[ids + count] = truth[ids + row] ?? 0
      current[owners + count] = owner
      current[flags + count] = truth[flags + row] ?? 0
      if (isUpdated) copyColumns(columns, truth, row, current, count)
      else copyColumns(columns, shown, k - start, current, count)
      if (owner === seat) copyColumns(ownerColumns, truth, row, current, count)
      count++
    }
    this.nextRow = i
    current[HEADER_COUNTS + index] = count
  }
}

function copyColumns(columns: Int32Array, from: Int32Array, row: number, to: Int32Array, at: number): void {
  for (let c = 0; c < columns.length; c++) {
    const offset = columns[c] ?? 0
    to[offset + at] = from[offset + row] ?? 0
  }
}
