/** The players that fill up a party. Like people, they see the meadow and return what they would press. */
import { defineBots } from 'tickmesh'
import { game, isNear, PLAY, type Point } from './game.ts'

const NAMES = ['Bibi', 'Momo', 'Coco', 'Lulu', 'Tito', 'Kiki', 'Zaza']

export const bots = defineBots(game, {
  fill: 5,
  options: (index) => ({ name: NAMES[index % NAMES.length], bot: true }),
  play({ view, seat, index, seconds, random }) {
    const own = view.animal.ownedBy(seat)
    const [stage] = view.stage
    if (own === undefined || stage === undefined || stage.left > PLAY) return {}
    const others = [...view.animal].filter((animal) => animal !== own && !animal.isOut)
    const nearest = closest(own, others)
    const stroll = { x: Math.cos(seconds * 0.7 + index * 2) * 25, y: Math.sin(seconds * 0.9 + index) * 25 }
    if (stage.round === 'coins') return { move: towards(own, closest(own, [...view.coin]) ?? stroll, 0.7) }
    if (stage.round === 'bomb') {
      if (stage.bomb === own.id) return { move: towards(own, nearest ?? stroll, 0.95), dash: random() < 0.01 }
      const holder = others.find(({ id }) => id === stage.bomb)
      if (holder === undefined || !isNear(own, holder, 28)) return { move: towards(own, stroll, 0.5) }
      // Away from the bomb, but along the hedge rather than into it.
      return {
        move: towards(own, { x: own.x * 1.6 - holder.x - own.y * 0.5, y: own.y * 1.6 - holder.y + own.x * 0.5 }, 0.8),
      }
    }
    if (stage.round === 'ice') {
      const soon = { x: own.x + own.vx * 0.4, y: own.y + own.vy * 0.4 }
      const isSafe = isNear(soon, { x: 0, y: 0 }, stage.radius * 0.75)
      if (!isSafe || nearest === undefined) return { move: towards(soon, { x: 0, y: 0 }, 1) }
      return { move: towards(own, nearest, 0.8), dash: random() < 0.02 }
    }
    return { move: towards(own, stroll, 0.4) }
  },
})

function closest<Thing extends Point>(from: Point, things: readonly Thing[]): Thing | undefined {
  const distance = ({ x, y }: Point) => Math.hypot(x - from.x, y - from.y)
  return things.reduce<Thing | undefined>(
    (best, thing) => (best && distance(best) <= distance(thing) ? best : thing),
    undefined,
  )
}

function towards(from: Point, to: Point, strength: number): Point {
  const [x, y] = [to.x - from.x, to.y - from.y]
  const length = Math.hypot(x, y)
  return length < 1 ? { x: 0, y: 0 } : { x: (x / length) * strength, y: (y / length) * strength }
}
