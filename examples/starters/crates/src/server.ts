/** The rules, which only the server runs: teams, points and rounds. */
import { defineRules, nameOf } from 'tickmesh'
import { game, RELOAD } from './game.ts'
import { heightOf } from './stacks.ts'
import { pads, piles, TEAMS, type Team } from './yard.ts'

export { bots } from './bots.ts'
export { game }

/** Offers UDP through WebRTC, so that a lost packet delays no others. Where that fails, players use a WebSocket. */
export const options = { webrtc: 'auto' as const }

const ROUND_SECONDS = 90
const STILL = { vx: 0, vy: 0, vz: 0, spinX: 0, spinY: 0, spinZ: 0, qx: 0, qy: 0, qz: 0, qw: 1 }

/** Players start beside their pad, each seat in a place of its own. */
const startOf = (team: Team, seat: number) => ({ x: pads[team].x * 1.35, y: 0.75, z: seat - 3, reload: RELOAD })

export const rules = defineRules(game, {
  onCreate(room) {
    for (const place of piles) room.spawn('crate', place)
    room.spawn('clock', { left: ROUND_SECONDS })
  },

  onJoin(room, player) {
    player.setAttributes({ name: nameOf(player, { length: 12 }), isBot: player.isBot })
    const blues = [...room.world.player].filter(({ team }) => team === 'blue').length
    const team = 2 * blues > room.world.player.count ? 'red' : 'blue'
    room.spawn('player', { owner: player.seat, team, ...startOf(team, player.seat) })
  },

  // In each second, a team gets a point for each crate of its tower's height.
  onTick(room) {
    const { left } = room.world.clock.at(0)
    if (room.attributes.phase !== 'play' || !Number.isInteger(left)) return
    for (const team of TEAMS) room.setAttributes({ [team]: room.attributes[team] + heightOf(team, room.world.crate) })

    // When players have come or gone, a bot of the larger team changes sides.
    for (const team of TEAMS) {
      const members = [...room.world.player].filter((player) => player.team === team)
      const bot = members.find(({ owner }) => room.players.get(owner)?.attributes.isBot)
      if (bot && 2 * members.length > room.world.player.count + 1) bot.team = team === 'blue' ? 'red' : 'blue'
    }

    if (left > 0) return
    room.setAttributes({ phase: 'over' })
    room.schedule('newRound', 6000)
  },

  timers: {
    newRound(room) {
      room.setAttributes({ phase: 'play', blue: 0, red: 0 })
      room.world.clock.at(0).left = ROUND_SECONDS
      for (const ball of [...room.world.ball]) room.despawn(ball)
      for (const [index, crate] of [...room.world.crate].entries()) {
        Object.assign(crate, STILL, piles[index], { held: false, carrier: 0 })
        crate.teleported()
      }
      for (const player of room.world.player) {
        Object.assign(player, STILL, startOf(player.team, player.owner))
        player.teleported()
      }
    },
  },
})
