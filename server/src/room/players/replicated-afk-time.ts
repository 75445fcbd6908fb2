/** Lets `player.idleMs` count on in a new room. Otherwise each migration would save an idle player from being kicked. */
import { is } from '@tickmesh/shared/internal'
import type { Match } from '../match/match.ts'
import type { StateOwner } from '../state/replicated-state-api.ts'
import { ReplicatedTable, table } from '../state/replicated-table.ts'
import { COUNT, isSeat } from '../state/state-change-validators.ts'
import type { ServerPlayer } from './player.ts'

/** Has a row from the first second on, so that players who play cause no notes. */
export const IDLE_TIMES = table<{ readonly seat: number; readonly sinceTick: number }>({
  kind: 'idle',
  lasts: 'session',
  mayWait: true,
  fields: { seat: is(isSeat), sinceTick: COUNT },
  max: 1_000,
})

export function idleTimeState(match: Match, players: readonly ServerPlayer[]): StateOwner {
  const rows = new ReplicatedTable(IDLE_TIMES)
  return {
    state: IDLE_TIMES,
    note(notes, which) {
      for (let i = 0; i < players.length; i++) {
        const { seat, input } = players[i] as ServerPlayer
        const sinceTick = Math.max(0, match.tick - input.idle.ticks)
        if (input.idle.ticks < match.game.tickRate) rows.delete(seat)
        else if (rows.get(seat)?.sinceTick !== sinceTick) rows.set({ seat, sinceTick })
      }
      rows.note(notes, which)
    },
    adopt({ stateTables }) {
      for (const { seat, input } of players) {
        // This takes the restored input as the last change.
        input.idle.update(match.sim, seat, false)
        input.idle.ticks = match.tick - (stateTables.of(IDLE_TIMES).get(seat)?.sinceTick ?? match.tick)
      }
    },
  }
}
