/** Names the saved rows on which a room's code runs at this moment. The watchdog asks in the middle of that code. */
import type { ServerRoom } from '../../features/server-room.ts'
import type { ServerPlayer } from '../../room/players/player.ts'
import { Culprit } from '../../room/rules/culprit.ts'
import { culpritOf } from '../../store/row-blame.ts'

export function rowsInUse(room: ServerRoom): string[] {
  const { run, characters } = room.saves ?? {}
  const player = playerOfCode(room)
  const character = player && run?.rows.get(characters?.keyOf(player.who.identity) ?? '')
  const world = run?.rows.get(run.world?.key ?? '')
  const strikes = [
    character && { key: character.key, hold: character.hold, isShared: false },
    world && { key: world.key, hold: world.hold, isShared: character !== undefined },
  ]
  return strikes.flatMap((strike) => (strike && culpritOf(strike)) ?? [])
}

/** The player of the hook or handler that runs, or else the one for whom an entity steps. */
function playerOfCode({ match, parts, seats }: ServerRoom): ServerPlayer | undefined {
  if (parts.hooks.player !== undefined) return parts.hooks.player
  const { stepping, touching } = match.sim.context
  if (stepping === 0 && touching === undefined) return undefined
  const { seat } = new Culprit().note(match.sim)
  return seats.players.find((player) => player.seat === seat)
}
