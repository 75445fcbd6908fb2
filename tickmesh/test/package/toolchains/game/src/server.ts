import { defineRules } from 'tickmesh'
import { game } from './game'

export { game }

/** Only the server sets attributes, so a page that shows `x` shows where the boat is on the server. */
export const rules = defineRules(game, {
  onCreate: (room) => void room.spawn('buoy', {}),
  onJoin: (room, { seat }) => void room.spawn('boat', { owner: seat, x: 100, y: 500 }),
  onTick(room) {
    for (const { owner, x } of room.world.boat) room.players.get(owner)?.setAttributes({ x: 100 * Math.round(x / 100) })
  },
})
