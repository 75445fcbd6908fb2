/** Copies what a client was sent into a crash file, and back. Lag compensation rewinds only to what the shooter had. */
import { STAMP_INTS } from '@tickmesh/shared/internal'
import type { Interest } from './interest.ts'

/** One snapshot of one client. The lists are those of `VisibleSetHistory`. The last two are empty if it left nothing out. */
export interface SentView {
  readonly seat: number
  readonly tick: number
  readonly rows: readonly number[]
  readonly lags: readonly number[]
  readonly origins: readonly number[]
}

type Players = readonly { readonly seat: number; readonly forRules: object }[]

/** Returns the snapshots that each player's view stamp names, oldest first. */
export function sentViewsOf(interest: Interest, players: Players, stamps: Int32Array): SentView[] {
  return players.flatMap((player) => {
    const { seat } = player
    const sent = interest.viewerOf(player)?.sent
    return [...new Set(stamps.subarray(seat * STAMP_INTS, seat * STAMP_INTS + 2))].flatMap((tick) => {
      const record = tick < 0 ? -1 : (sent?.find(tick) ?? -1)
      if (sent === undefined || record < 0) return []
      const copy = (list: Uint16Array) => [...list.subarray(sent.start(record), sent.end(record))]
      const [lags, origins] = sent.isPartial(record) ? [copy(sent.lags), copy(sent.origins)] : [[], []]
      return [{ seat, tick, rows: copy(sent.rows), lags, origins }]
    })
  })
}

export function restoreSentViews(interest: Interest, players: Players, views: readonly SentView[]): void {
  for (const { seat, forRules } of players) {
    const own = views.filter((view) => view.seat === seat)
    if (own.length === 0) continue
    const { sent } = interest.viewer(seat, forRules, true)
    for (const { tick, rows, lags, origins } of own) {
      const start = sent.push(tick, rows.length)
      sent.rows.set(rows, start)
      for (const [at, lag] of lags.entries()) if (lag > 0) sent.leaveOut(start + at, lag, origins[at] ?? 0)
    }
  }
}
