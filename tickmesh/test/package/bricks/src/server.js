import { defineRules } from 'tickmesh'
import { game } from './game.js'
import { COINS, START, TILES } from './level.js'

export { game }

function startRound(room) {
  for (const [y, row] of TILES.entries()) for (const [x, tile] of row.entries()) room.world.tiles.set(x, y, tile)
  for (const coin of COINS) room.spawn('coin', coin)
  for (const hero of room.world.hero) hero.score = 0
  room.setAttributes({ finalScores: null })
}

export const rules = defineRules(game, {
  onCreate: startRound,
  onJoin(room, { seat }) {
    if (room.attributes.finalScores) startRound(room)
    room.spawn('hero', { ...START, owner: seat })
  },
  onTick(room) {
    if (room.world.coin.count > 0 || room.attributes.finalScores) return
    const scores = [...room.world.hero].map(({ owner, score }) => [owner, score])
    room.setAttributes({ finalScores: Object.fromEntries(scores) })
  },
})
