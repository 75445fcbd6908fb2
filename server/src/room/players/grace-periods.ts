/** How long each player keeps its seat after a disconnect: by its own setting, the room's, or the server's. */
import type { CompiledGame } from '@tickmesh/shared/internal'
import type { RoomOptions } from '../match/room-options.ts'
import { ReplicatedTable, table } from '../state/replicated-table.ts'
import { NAME, TIME } from '../state/state-change-validators.ts'

/** Long enough for a phone call. No match runs away from its player meanwhile, as one with inputs would. */
const WITHOUT_INPUTS_MS = 300_000

export const ROOM_GRACE = table<{ readonly ms: number }>({
  kind: 'room-grace',
  lasts: 'world',
  fields: { ms: TIME },
  keyOf: () => 0,
  max: 1,
})

export const PLAYER_GRACES = table<{ readonly player: string; readonly ms: number }>({
  kind: 'player-grace',
  lasts: 'session',
  fields: { player: NAME, ms: TIME },
  // A copy also has rows of players whose `onJoin` was interrupted.
  max: 2_000,
  forgetsOldest: true,
})

export class GracePeriods {
  readonly ofRoom = new ReplicatedTable(ROOM_GRACE)
  readonly ofPlayers = new ReplicatedTable(PLAYER_GRACES)
  readonly #defaultMs: number

  constructor(
    { levels, presses }: CompiledGame,
    { graceMs, isGraceChosen }: Pick<RoomOptions, 'graceMs' | 'isGraceChosen'>,
  ) {
    this.#defaultMs = isGraceChosen === false && levels.length + presses.length === 0 ? WITHOUT_INPUTS_MS : graceMs
  }

  /** `player` is a player's id. */
  of(player: string): number {
    return this.setByRules(player) ?? this.#defaultMs
  }

  /** Undefined if the default applies. */
  setByRules(player: string): number | undefined {
    return (this.ofPlayers.get(player) ?? this.ofRoom.get(0))?.ms
  }

  /** Without a `player`, sets the room's grace period. */
  set(player: string | undefined, ms: number | undefined): void {
    const [rows, key] = player === undefined ? [this.ofRoom, 0] : [this.ofPlayers, player]
    if (rows.get(key)?.ms === ms) return
    if (ms === undefined) rows.delete(key)
    else if (player === undefined) this.ofRoom.set({ ms })
    else this.ofPlayers.set({ player, ms })
  }
}
