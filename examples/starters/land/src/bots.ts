/** The players that fill up a room. They run loops, hurry home when an enemy comes, and cut trails that are near. */
import { defineBots, type ReadonlyGrid } from 'tickmesh'
import { game } from './game.ts'
import { type Point, SIZE } from './ground.ts'

const names = 'Acre Birch Clover Dune Elm Fern Glen Heath Ivy Juniper Kelp Loam Moss Nettle'.split(' ')
const distance = (a: Point, b: Point) => Math.hypot(a.x - b.x, a.y - b.y)
const direction = (from: Point, to: Point) => Math.atan2(to.y - from.y, to.x - from.x)
const steer = (angle: number) => ({ move: { x: Math.cos(angle), y: Math.sin(angle) } })

export const bots = defineBots(game, {
  fill: 14,
  options: (index) => ({ name: names[index % names.length] }),
  play({ view, seat, index, random }) {
    const me = view.runner.ownedBy(seat)
    if (me?.state !== 'running') return steer(2 * Math.PI * random())
    const enemies = [...view.runner].filter(
      (other) => other.owner !== seat && other.state === 'running' && distance(me, other) < 60,
    )

    // Some bots see further than others.
    const sight = 6 + 4 * (index % 4)
    for (const { trail } of enemies) {
      const prey = trail.find((point) => distance(me, point) < sight)
      if (prey) return steer(direction(me, prey))
    }

    const start = me.trail.at(0)
    const centre = { x: SIZE / 2, y: SIZE / 2 }
    if (!start) return steer(distance(me, centre) > 0.4 * SIZE ? direction(me, centre) : me.heading + random() - 0.5)

    // A loop is a circle: the runner first goes away from its start, and turns more and more towards it.
    const points = 50 + 25 * (index % 5)
    const side = Math.floor(start.x) % 2 ? 1 : -1
    const isAfraid = enemies.some((other) => distance(me, other) < 25)
    if (me.trail.length < 3) return steer(me.heading)
    if (me.trail.length < points && !isAfraid)
      return steer(direction(start, me) + (side * Math.PI * me.trail.length) / points)
    return steer(wayHome(view.ground, seat, me) ?? direction(me, start))
  },
})

/** The direction of the nearest own land, as far as a look in 24 directions finds some. */
function wayHome(ground: ReadonlyGrid<number>, seat: number, { x, y }: Point): number | undefined {
  for (let far = 2; far < 100; far += 2) {
    for (let angle = 0; angle < 2 * Math.PI; angle += Math.PI / 12) {
      if (ground.get(x + far * Math.cos(angle), y + far * Math.sin(angle)) === seat) return angle
    }
  }
  return undefined
}
