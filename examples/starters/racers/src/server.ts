/** The rules, which only the server runs: who starts where, who wins, and when the next race begins. */
import { defineRules, nameOf, type RulesRoomOf } from 'tickmesh'
import { cones, game, progress, putOnRoad } from './game.ts'
import { PIECES, pieceAt } from './track.ts'

export { bots } from './bots.ts'
export { game }

/** Offers UDP through WebRTC, so that a lost packet delays no others. Where that fails, players use a WebSocket. */
export const options = { webrtc: 'auto' as const }

type Room = RulesRoomOf<typeof game>

export const rules = defineRules(game, {
  onCreate(room) {
    room.spawn('race')
    for (const _place of cones) room.spawn('cone')
    setUpCones(room)
  },

  onJoin(room, player) {
    player.setAttributes({ name: nameOf(player, { fallback: 'Racer', length: 12 }) })
    const others = [...room.world.car]
    const car = room.spawn('car', { owner: player.seat, bot: player.isBot, lap: -1 })
    if (!car.bot && others.every((other) => other.bot)) return startRace(room)
    // Others race already: the new driver starts behind the last one.
    const last = others.filter(({ time }) => time === 0).sort((a, b) => progress(a) - progress(b))[0]
    car.lap = last?.lap ?? -1
    putOnRoad(car, (last?.piece ?? PIECES - 4) - 3, others.length % 2 === 0 ? 2 : -2)
    if (car.piece > (last?.piece ?? PIECES)) car.lap = Math.max(-1, car.lap - 1)
  },

  commands: {
    finish(room, { seat }) {
      const race = room.world.race.at(0)
      if (race.next === 0) {
        const winner = room.players.get(seat)
        winner?.setAttributes({ wins: winner.attributes.wins + 1 })
        race.next = 30
      }
      // People who have finished need not wait for bots.
      if ([...room.world.car].every(({ time, bot }) => time > 0 || bot)) race.next = Math.min(race.next, 12)
    },
    nextRace: (room) => startRace(room),
  },
})

/** Puts all cars on the grid: who was last starts first. */
function startRace(room: Room): void {
  setUpCones(room)
  const race = room.world.race.at(0)
  race.clock = -5 * game.tickRate
  race.next = 0
  const order = [...room.world.car].sort((a, b) => progress(a) - progress(b))
  for (const [place, car] of order.entries()) {
    car.lap = -1
    car.time = 0
    car.boost = 0
    car.charge = 0
    putOnRoad(car, PIECES - 3 - 2 * place, place % 2 === 0 ? -2.5 : 2.5)
  }
}

function setUpCones(room: Room): void {
  for (const [index, { piece, side }] of cones.entries()) {
    const { x, y, dirX, dirY } = pieceAt(piece)
    const cone = room.world.cone.at(index)
    Object.assign(cone, { x: x - dirY * side, y: y + dirX * side, vx: 0, vy: 0, spin: 0, fallen: false })
    cone.teleported()
  }
}
