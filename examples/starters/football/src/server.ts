/** What only the server decides: teams, goals and the clock. */
import { defineRules, nameOf } from 'tickmesh'
import { game } from './game.ts'
import { pitch } from './pitch.ts'

export { bots } from './bots.ts'
export { game }

export const options = {
  // Offers UDP through WebRTC, so that a lost packet delays no others. Where that fails, players use a WebSocket.
  webrtc: 'auto' as const,
  // Beside the open matches, players can queue for a ranked one. With `size: 3`, it is three against three.
  lobby: { queues: { ranked: { teams: 2, size: 1 } } },
}

const MATCH_SECONDS = 180
/** Where the players of a team stand at a kick-off: how far from the middle line, and how far to the side. */
const places = [
  [130, 0],
  [480, 0],
  [250, -150],
  [250, 150],
  [370, 0],
] as const

export const rules = defineRules(game, {
  onCreate(room) {
    room.spawn('ball')
    room.spawn('clock')
    if (room.ranked) room.setAttributes({ phase: 'wait' })
    else room.schedule('newMatch', 0)
  },

  onRankedStart: (room) => room.schedule('newMatch', 0),

  // The other team has left, and the server has rated the match already.
  onForfeit(room, winner) {
    room.setAttributes({ phase: 'over', blue: winner === 1 ? 3 : 0, red: winner === 2 ? 3 : 0 })
    room.world.clock.at(0).left = 0
  },

  onJoin(room, player) {
    player.setAttributes({ name: nameOf(player, { length: 12 }), isBot: player.isBot })
    const blues = [...room.world.player].filter(({ team }) => team === 'blue').length
    const isRed = room.ranked ? player.team === 2 : 2 * blues > room.world.player.count
    const team = isRed ? 'red' : 'blue'
    room.spawn('player', { owner: player.seat, team, x: team === 'blue' ? -300 : 300, y: 400 * room.random() - 200 })
  },

  messages: {
    rename: (_room, player, { name }) => player.setAttributes({ name: nameOf(player, { given: name, length: 12 }) }),
  },

  onTick(room) {
    const { phase, blue, red } = room.attributes
    const ball = room.world.ball.at(0)
    if (phase === 'play' && Math.abs(ball.x) > pitch.halfLength) {
      const team = ball.x > 0 ? 'blue' : 'red'
      room.setAttributes({ phase: 'goal', [team]: room.attributes[team] + 1 })
      room.emit('goal', { team, by: ball.lastKick })
      room.schedule('kickOff', 3000)
    } else if (phase === 'play' && room.world.clock.at(0).left === 0 && blue !== red) {
      // After a draw, play goes on until the next goal.
      room.setAttributes({ phase: 'over' })
      if (room.ranked) room.rate(blue > red ? [1, 2] : [2, 1])
      else room.schedule('newMatch', 8000)
    }
    if (room.ranked) return

    // When players have left, one of the larger team changes sides: a bot if there is one.
    const blues = [...room.world.player].filter(({ team }) => team === 'blue')
    const reds = [...room.world.player].filter(({ team }) => team === 'red')
    if (Math.abs(blues.length - reds.length) > 1) {
      const larger = blues.length > reds.length ? blues : reds
      const mover = larger.find(({ owner }) => room.players.get(owner)?.attributes.isBot) ?? larger.at(-1)
      if (mover) mover.team = larger === blues ? 'red' : 'blue'
    }
  },

  timers: {
    newMatch(room) {
      if (room.ranked?.state === 'over') return
      room.setAttributes({ blue: 0, red: 0 })
      room.world.clock.at(0).left = MATCH_SECONDS
      room.schedule('kickOff', 0)
    },
    kickOff(room) {
      if (room.ranked?.state === 'over') return
      room.setAttributes({ phase: 'play' })
      const ball = room.world.ball.at(0)
      // The ball is nearer to the team that let it into its goal.
      Object.assign(ball, { x: 40 * Math.sign(ball.x), y: 0, vx: 0, vy: 0, lastKick: 0 })
      ball.teleported()
      for (const [team, side] of [
        ['blue', -1],
        ['red', 1],
      ] as const) {
        const players = [...room.world.player].filter((player) => player.team === team)
        for (const [x, y] of places) {
          const player = players.pop()
          if (!player) break
          Object.assign(player, { x: side * x, y: side * y + 60 * room.random() - 30, vx: 0, vy: 0 })
          player.teleported()
        }
      }
    },
  },
})
