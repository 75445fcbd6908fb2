/**
 * The short way to a client's snapshot message, for the usual case: the client had the real state of all its entities in
 * the baseline, and its budget is enough for all updates. The encoder then reads the server's own snapshots, and needs
 * only a list of what the client sees. `ViewList` and `Projection` handle all cases, and lead to the same bytes.
 */
import {
  type BodyPart,
  SEAT_PRESENT,
  SelectedRows,
  type Selection,
  SHOWN_AFTER,
  SHOWN_BEFORE,
} from '@tickmesh/shared/internal'
import { CLEAN, type Expectations, type Expected, freshEighths } from './expectations.ts'
import type { InterestGame, InterestTable } from './interest-game.ts'
import type { SeatChanges } from './seat-changes.ts'
import { ShownPlayers } from './shown-players.ts'
import { Stage } from './stage.ts'
import type { ViewFinder } from './view-finder.ts'
import type { Viewer } from './viewer.ts'

export class DirectView implements BodyPart {
  expected: Int32Array | undefined
  readonly stage: Uint8Array
  readonly seats: Int32Array
  seatCount = 0
  since: Int32Array
  readonly takenBelow: Int32Array
  hasSamePlayers = false
  readonly selection: Selection
  readonly players: ShownPlayers
  /** Estimated size of all updates in this message, in bits. */
  rowBits = 0
  private readonly setup: InterestGame
  private readonly finder: ViewFinder
  private readonly expectations: Expectations
  private readonly changes: SeatChanges
  private readonly staged: Stage
  /** The server's snapshots of now, and of the baseline's tick. */
  private current: Int32Array = new Int32Array(0)
  private baseline: Int32Array = new Int32Array(0)
  private baselineTick = -1
  /** Where the next type begins in `finder.place`, and in the baseline's part of `sent.rows`; and where that ends. */
  private nextSeen = 0
  private nextSent = 0
  private endSent = 0
  /** `rowBits` in eighths of a bit. */
  private eighths = 0

  constructor(setup: InterestGame, finder: ViewFinder, expectations: Expectations, changes: SeatChanges) {
    const { seatRows } = setup.game
    this.setup = setup
    this.finder = finder
    this.expectations = expectations
    this.changes = changes
    this.staged = new Stage(seatRows, changes)
    this.stage = this.staged.has
    this.seats = this.staged.seats
    this.since = new Int32Array(seatRows)
    this.takenBelow = changes.takenBelow
    this.players = new ShownPlayers(setup.layout)
    this.selection = {
      entities: finder.place,
      types: setup.tables.map(({ first, max }) => new SelectedRows(first, max)),
      players: this.players,
    }
  }

  /** Call this once per snapshot, before `fill` is called for each client. */
  begin(current: Int32Array): void {
    this.current = current
  }

  /**
   * Selects what the finder has found for this client. Returns false, and changes nothing in `viewer`, if this is not
   * the usual case. `baseline` is the server's snapshot at `baselineTick`.
   */
  fill(viewer: Viewer, baselineTick: number, baseline: Int32Array, now: number): boolean {
    const { sent, seat, since } = viewer
    const { expectations, players } = this
    const record = sent.find(baselineTick)
    if (record < 0 || sent.isPartial(record) || expectations.turnedPlainAfter(baselineTick)) return false
    const expected = expectations.from(baselineTick)
    if (expected === undefined) return false
    this.baseline = baseline
    this.baselineTick = baselineTick
    this.nextSeen = 0
    this.nextSent = sent.start(record)
    this.endSent = sent.end(record)
    this.eighths = 0
    this.since = since
    players.clear()
    players.add(seat, SHOWN_BEFORE + SHOWN_AFTER)
    const { tables } = this.setup
    for (let index = 0; index < tables.length; index++) {
      const table = tables[index]
      const selected = this.selection.types[index]
      if (table === undefined || selected === undefined) continue
      if (!this.select(table, selected, sent.rows, expected)) return false
    }
    this.rowBits = this.eighths / 8
    if (this.rowBits >= viewer.allowedBits) return false
    players.remember(viewer, now)
    this.staged.fill(players, since, baselineTick, false)
    this.seatCount = this.staged.count
    this.expected = expected.ints
    this.hasSamePlayers = this.changes.playersChangedAt <= baselineTick
    return true
  }

  /**
   * Goes through the entities of one type that the client sees now and those that it had, side by side. Returns false if
   * the client may have moved one of them differently than other clients.
   */
  private select(table: InterestTable, selected: SelectedRows, had: Uint16Array, expected: Expected): boolean {
    const { endSent } = this
    const { place, count } = this.finder
    const { map } = expected
    const end = table.first + table.max
    const firstSent = this.nextSent
    let i = this.nextSeen
    let n = firstSent
    selected.start = i
    selected.removedCount = 0
    selected.notableCount = 0
    for (;;) {
      const quiet = countQuiet(expected.quiet, had, n, place, i, Math.min(count - i, endSent - n), end)
      i += quiet
      n += quiet
      const at = i < count ? Math.min(end, place[i] ?? 0) : end
      const old = n < endSent ? (had[n] ?? 0) : end
      const oldNow = old < end ? (map[old] ?? -1) : end
      if (oldNow < at) this.remove(table, selected, n++ - firstSent, old)
      else if (at < oldNow) this.enter(table, selected, i++, at)
      else if (at === end) break
      else if (this.keep(table, selected, i++, at, old, expected)) n++
      else return false
    }
    selected.end = i
    selected.known = n - firstSent
    this.nextSeen = i
    this.nextSent = n
    return true
  }

  /** The client no longer sees the `position`th entity that it had. `old` is its index in the server's baseline. */
  private remove({ plan, first }: InterestTable, selected: SelectedRows, position: number, old: number): void {
    selected.removed[selected.removedCount++] = position
    this.players.add(this.baseline[plan.owners + old - first] ?? 0, SHOWN_BEFORE)
  }

  /** The entity `at` is new to the client. `position` is its index in `finder.place`. */
  private enter(table: InterestTable, selected: SelectedRows, position: number, at: number): void {
    const row = at - table.first
    selected.notable[selected.notableCount] = position
    selected.sources[selected.notableCount++] = -1
    this.players.add(this.current[table.plan.owners + row] ?? 0, SHOWN_AFTER)
    this.eighths += freshEighths(table, row, this.current)
  }

  /** The client already had this entity. Returns false if it has another owner now, or one that was hidden meanwhile. */
  private keep(
    table: InterestTable,
    selected: SelectedRows,
    position: number,
    at: number,
    old: number,
    expected: Expected,
  ): boolean {
    const { current, baselineTick } = this
    const { owners } = table.plan
    const source = old - table.first
    const owner = current[owners + at - table.first] ?? 0
    if (this.baseline[owners + source] !== owner) return false
    if (owner !== 0) {
      const { seatBase, seatRows } = this.setup.game
      const from = this.since[owner] ?? -1
      if (from < 0 || from > baselineTick || current[seatBase + SEAT_PRESENT * seatRows + owner] === 0) return false
      this.players.add(owner, SHOWN_BEFORE + SHOWN_AFTER)
    }
    if (expected.state[old] !== CLEAN) this.eighths += expected.bits[old] ?? 0
    else if ((this.changes.changedAt[owner] ?? 0) <= baselineTick) return true
    selected.notable[selected.notableCount] = position
    selected.sources[selected.notableCount++] = source
    return true
  }
}

/** Counts the entities from `had[n]` and `place[i]` on that are the same in both lists, quiet, and below `end`. */
function countQuiet(
  quiet: Int32Array,
  had: Uint16Array,
  n: number,
  place: Int32Array,
  i: number,
  most: number,
  end: number,
): number {
  let count = 0
  for (; count < most; count++) {
    const at = place[i + count] ?? 0
    if (quiet[had[n + count] ?? 0] !== at || at >= end) break
  }
  return count
}
