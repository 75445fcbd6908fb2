/**
 * Rebuilds a past snapshot as one client had it. It contains only the entities that the client was sent, each in the
 * last state that it was sent, moved forward in the same way as on the client. The server judges shots by this, so the
 * result must equal the client's own, bit for bit.
 */
import {
  clearRows,
  copyRow,
  type Extrapolator,
  gatherRows,
  HEADER_COUNTS,
  type SnapshotSource,
  tablesBase,
} from '@tickmesh/shared/internal'
import type { CompiledInterest, InterestTable } from './compiled-interest.ts'
import type { DeadReckoningCache } from './dead-reckoning-cache.ts'
import { shiftedFlags } from './teleport-recount.ts'
import { type VisibleSetHistory, WAITING } from './visible-set-history.ts'

export class ClientSnapshotRewind {
  private readonly setup: CompiledInterest
  private readonly history: SnapshotSource
  private readonly deadReckoningCache: DeadReckoningCache
  private readonly extrapolator: Extrapolator
  private readonly carried: Int32Array
  private readonly rows: Int32Array

  constructor(
    setup: CompiledInterest,
    history: SnapshotSource,
    deadReckoningCache: DeadReckoningCache,
    extrapolator: Extrapolator,
  ) {
    this.setup = setup
    this.history = history
    this.deadReckoningCache = deadReckoningCache
    this.extrapolator = extrapolator
    this.carried = new Int32Array(setup.game.worldInts)
    this.rows = new Int32Array(setup.total)
  }

  /**
   * Rebuilds the snapshot of `tick` in `out`, as the client showed it. Returns false if the server no longer has that
   * snapshot, or an earlier one with an entity's last update.
   */
  fill(sent: VisibleSetHistory, tick: number, out: Int32Array): boolean {
    const record = sent.find(tick)
    const truth = record < 0 ? undefined : this.history.find(tick)
    if (truth === undefined) return false
    const { game } = this.setup
    const tables = tablesBase(game)
    for (let at = 0; at < HEADER_COUNTS; at++) out[at] = truth[at] ?? 0
    for (let at = game.seatBase; at < tables; at++) out[at] = truth[at] ?? 0
    const start = sent.start(record)
    const end = sent.end(record)
    this.fillRows(sent, start, end, truth, out)
    if (!sent.isPartial(record)) return true
    let isWhole = true
    for (let lag = nextLag(sent, start, end, WAITING); lag > 0; lag = nextLag(sent, start, end, lag)) {
      if (this.history.find(tick - lag) === undefined) isWhole = false
      this.continueRates(sent, start, end, tick, lag, out)
    }
    if (game.teams !== undefined) this.fillTeamFields(sent, start, end, truth, out)
    return isWhole
  }

  /** `fill` leaves the true counts of teleports, which lag compensation compares with the live world. This writes the client's. */
  shiftTeleports(sent: VisibleSetHistory, tick: number, out: Int32Array): void {
    const { rows, shifts } = sent
    const truth = shifts && this.history.find(tick)
    if (shifts === undefined || truth === undefined) return
    const { tables } = this.setup
    const record = sent.find(tick)
    for (let index = 0, n = sent.start(record), end = sent.end(record); index < tables.length; index++) {
      const { first, max, plan } = tables[index] as InterestTable
      for (let at = plan.flags; n < end && (rows[n] as number) < first + max; n++) {
        if (!sent.isThere(n)) continue
        // An entity that was left out has its old count in `out`, but the shift belongs to that of `tick`.
        out[at] = shiftedFlags(truth[plan.flags + (rows[n] as number) - first] as number, shifts[n] as number)
        at++
      }
    }
  }

  /** Like `fill`, but writes only the counts and the ids. */
  fillIds(sent: VisibleSetHistory, tick: number, out: Int32Array): boolean {
    const record = sent.find(tick)
    const truth = record < 0 ? undefined : this.history.find(tick)
    if (truth === undefined) return false
    const { tables } = this.setup
    const { rows, lags } = sent
    const isWhole = !sent.isPartial(record)
    for (let index = 0, n = sent.start(record), end = sent.end(record); index < tables.length; index++) {
      const { first, max, plan } = tables[index] as InterestTable
      let count = 0
      for (; n < end && (rows[n] as number) < first + max; n++)
        if (isWhole || lags[n] !== WAITING)
          out[plan.ids + count++] = truth[plan.ids + (rows[n] as number) - first] as number
      out[HEADER_COUNTS + index] = count
    }
    return true
  }

  /** Teammates get `teamOnly` fields with each snapshot, even if it leaves out the entity's other fields. */
  private fillTeamFields(
    sent: VisibleSetHistory,
    start: number,
    end: number,
    truth: Int32Array,
    out: Int32Array,
  ): void {
    let n = start
    for (const { first, max, teamColumns } of this.setup.tables) {
      for (let row = 0; n < end && (sent.rows[n] ?? 0) < first + max; n++) {
        if (sent.lags[n] === WAITING) continue
        for (let c = 0; c < teamColumns.length; c++) {
          const offset = teamColumns[c] ?? 0
          out[offset + row] = truth[offset + (sent.rows[n] ?? 0) - first] ?? 0
        }
        row++
      }
    }
  }

  /** Copies the entities that the client had in this snapshot. `continueRates` replaces those that it got earlier. */
  private fillRows(sent: VisibleSetHistory, start: number, end: number, truth: Int32Array, out: Int32Array): void {
    const { tables } = this.setup
    let n = start
    for (let index = 0; index < tables.length; index++) {
      const table = tables[index]
      if (table === undefined) continue
      const { type } = table.plan
      const last = table.first + table.max
      const before = out[HEADER_COUNTS + index] ?? 0
      let row = 0
      for (; n < end && (sent.rows[n] ?? 0) < last; n++) {
        if (sent.lags[n] !== WAITING) this.rows[row++] = (sent.rows[n] ?? 0) - table.first
      }
      gatherRows(type, truth, this.rows, row, out)
      out[HEADER_COUNTS + index] = row
      clearRows(type, out, row, before)
    }
  }

  /**
   * Adds the entities whose last update was `lag` ticks before `tick`, and moves them forward to `tick`, as the client
   * does.
   */
  private continueRates(
    sent: VisibleSetHistory,
    start: number,
    end: number,
    tick: number,
    lag: number,
    out: Int32Array,
  ): void {
    const asOf = tick - lag
    const old = this.history.find(asOf)
    if (old === undefined) return
    const { carried, setup, deadReckoningCache } = this
    this.exchange(sent, start, end, lag, old, carried, true)
    for (let index = 0; index < setup.tables.length; index++) {
      const goesOn = setup.tables[index]?.goesOn === true
      if (goesOn && (carried[HEADER_COUNTS + index] ?? 0) > 0) {
        this.extrapolator.advance(carried, asOf, tick, this.history, deadReckoningCache.movesFrom(asOf))
        break
      }
    }
    this.exchange(sent, start, end, lag, carried, out, false)
  }

  /**
   * Copies the entities whose last update was `lag` ticks before this snapshot.
   * - `gather` is true: from a complete snapshot into `to`, which then contains only these entities.
   * - `gather` is false: from such a reduced snapshot to their places in the client's snapshot.
   */
  private exchange(
    sent: VisibleSetHistory,
    start: number,
    end: number,
    lag: number,
    from: Int32Array,
    to: Int32Array,
    gather: boolean,
  ): void {
    const { tables } = this.setup
    let n = start
    for (let index = 0; index < tables.length; index++) {
      const table = tables[index]
      if (table === undefined) continue
      const { type } = table.plan
      const last = table.first + table.max
      let row = 0
      let side = 0
      for (; n < end && (sent.rows[n] ?? 0) < last; n++) {
        if (sent.lags[n] === WAITING) continue
        if (sent.lags[n] === lag) {
          if (gather) copyRow(type, from, (sent.origins[n] ?? 0) - table.first, to, side)
          else copyRow(type, from, side, to, row)
          side++
        }
        row++
      }
      if (gather) to[HEADER_COUNTS + index] = side
    }
  }
}

function nextLag(sent: VisibleSetHistory, start: number, end: number, below: number): number {
  let largest = 0
  for (let n = start; n < end; n++) {
    const lag = sent.lags[n] ?? 0
    if (lag < below && lag > largest) largest = lag
  }
  return largest
}
