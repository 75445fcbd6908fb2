/** The rules deal out teams when players join. Each player must still have its team in every later tick. */
import type { MakeFeature } from '../feature.ts'
import { teamOf } from '../schema.ts'
import { indexOf } from './core.ts'

export const teams: MakeFeature = (stage) => ({
  rules: () => ({
    onJoin(_room, player) {
      player.team = teamOf(indexOf(player))
    },
    onTick(room) {
      for (const player of room.players.values())
        if (player.team !== teamOf(indexOf(player)))
          stage.accuse('player changed its team', `${room.id}: player ${indexOf(player)} is in team ${player.team}`)
    },
  }),
})
