/**
 * Only a room's earlier owner knew what each player saw. A room that resumes finds this again from its last snapshots, so
 * that players get the events which the earlier owner has not delivered.
 */
import { COLUMN_ID, type CompiledGame, findRow, HEADER_COUNTS, type SnapshotSource } from '@tickmesh/shared/internal'
import type { ClientInterest } from './client-interest.ts'
import type { Interest } from './interest.ts'
import type { EntityRows } from './visible-set-finder.ts'

/** Covers the snapshot that was due, and a few that were lost on their way. */
const RECALLED_SNAPSHOTS = 4

/** The live world must be that of `tick`. */
export function recallViews(
  interest: Interest,
  history: SnapshotSource,
  players: readonly Pick<ClientInterest, 'seat' | 'forRules'>[],
  tick: number,
  nowMs: number,
): void {
  const { game, rule } = interest.setup
  const current = history.find(tick)
  if (current === undefined) return
  // These functions answer only for the present, so they may judge no further back than in a running room.
  const asksRules = rule.visible !== undefined || rule.center !== undefined || rule.hears !== undefined
  const every = game.ticksPerSnapshot
  let nextTick = Math.max(0, tick - every * (asksRules ? 1 : RECALLED_SNAPSHOTS))
  for (let at = nextTick; at < tick; at++) {
    const earlier = at < nextTick ? undefined : history.find(at)
    if (earlier === undefined) continue
    nextTick = at + every
    interest.beginEarlier(at, earlier, endedRows(game, earlier, current))
    for (const player of players) interest.listen(player, nowMs)
  }
  interest.begin(tick, current)
  for (const player of players) interest.listen(player, nowMs)
}

function endedRows({ entities }: CompiledGame, earlier: Int32Array, current: Int32Array): EntityRows {
  const types: number[] = []
  const rows: number[] = []
  for (const [index, type] of entities.entries()) {
    const ids = type.base + COLUMN_ID * type.rows
    for (let row = 0; row < (earlier[HEADER_COUNTS + index] ?? 0); row++) {
      if (findRow(type, current, current[HEADER_COUNTS + index] ?? 0, earlier[ids + row] ?? 0) >= 0) continue
      types.push(index)
      rows.push(row)
    }
  }
  return { count: rows.length, types: Uint16Array.from(types), rows: Uint16Array.from(rows) }
}
