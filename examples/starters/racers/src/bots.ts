/** The drivers that fill up a race. Like people, they see the road and return what they would press. */
import { clamp, defineBots } from 'tickmesh'
import { type Car, game, progress, SEATS } from './game.ts'
import { pieceAt, steerAlong } from './track.ts'

const NAMES = ['Mika', 'Juno', 'Otto', 'Pia', 'Remy', 'Suki', 'Tove']

export const bots = defineBots(game, {
  fill: SEATS - 2,
  options: (index) => ({ name: NAMES[index % NAMES.length], bot: true }),
  play({ view, seat, index, seconds }) {
    const car = view.car.ownedBy(seat)
    if (car === undefined) return {}
    const speed = Math.sqrt(car.vx * car.vx + car.vy * car.vy)
    // Each has a line of its own, wavers a little, and keeps away from a car right in front.
    const side = (index % 3) - 1 + Math.sin(seconds * 0.7 + index * 2)
    const inFront = [...view.car].find((other) => other !== car && isInFront(car, other))
    const evade = inFront === undefined ? 0 : index % 2 === 0 ? 3 : -3
    const steer = steerAlong(car, 3 + Math.round(speed / 7), side + evade)
    // Good drivers brake late. Those ahead of all people take it easier.
    const bend = Math.abs(bendAhead(car.piece, Math.round(speed / 3)))
    const people = [...view.car].filter(({ bot }) => !bot).map(progress)
    const lead = progress(car) - Math.max(...people, 0)
    const courage = 34 - index * 0.8 - clamp(lead / 8, 0, 6)
    const safe = courage - Math.max(0, bend - 0.9) * 9
    return { steer, brake: speed > safe, drift: bend > 1.3 && Math.abs(steer) > 0.8 && speed > 22 }
  },
})

function isInFront(car: Pick<Car, 'x' | 'y' | 'piece'>, other: Pick<Car, 'x' | 'y' | 'piece'>): boolean {
  const { dirX, dirY } = pieceAt(car.piece)
  const [x, y] = [other.x - car.x, other.y - car.y]
  const ahead = x * dirX + y * dirY
  return ahead > 1 && ahead < 9 && Math.abs(y * dirX - x * dirY) < 2
}

/** By how much the road turns within the next pieces, in radians. */
function bendAhead(piece: number, pieces: number): number {
  const [from, to] = [pieceAt(piece), pieceAt(piece + pieces)]
  return Math.atan2(from.dirX * to.dirY - from.dirY * to.dirX, from.dirX * to.dirX + from.dirY * to.dirY)
}
