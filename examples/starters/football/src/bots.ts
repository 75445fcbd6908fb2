/** The players that fill up the teams. Like people, they see the pitch, and answer with what they press. */
import { defineBots } from 'tickmesh'
import { game } from './game.ts'
import { pitch } from './pitch.ts'

interface Point {
  readonly x: number
  readonly y: number
}

const names = ['Pelota', 'Bouncer', 'Nutmeg', 'Volley', 'Header', 'Striker']
const distance = (a: Point, b: Point) => Math.hypot(a.x - b.x, a.y - b.y)
const isAtEdge = ({ x, y }: Point) => Math.abs(x) > pitch.halfLength - 50 || Math.abs(y) > pitch.halfWidth - 50

export const bots = defineBots(game, {
  fill: 6,
  options: (index) => ({ name: names[index % names.length], bot: true }),
  play({ view, seat, seconds: age }) {
    const me = view.player.ownedBy(seat)
    const ball = [...view.ball][0]
    if (!me || !ball) return {}
    const forward = me.team === 'blue' ? 1 : -1
    const ownGoal = { x: -forward * pitch.halfLength, y: 0 }
    const theirGoal = { x: forward * pitch.halfLength, y: Math.sin(age + seat) > 0 ? 85 : -85 }
    // Where the ball will be when the player gets there.
    const seconds = Math.min(0.5, distance(me, ball) / 500)
    const soon = { x: ball.x + seconds * ball.vx, y: ball.y + seconds * ball.vy }

    const team = [...view.player].filter(({ team }) => team === me.team)
    const isNearestTo = (place: Point) => team.every((other) => distance(me, place) <= distance(other, place))
    if (isNearestTo(soon)) return attack(me, soon, theirGoal)
    // The keeper stays close to the goal, the others halfway to the ball, each on their own side.
    const [part, side] = isNearestTo(ownGoal) ? [0.3, 0] : [0.6, seat % 4 < 2 ? 110 : -110]
    const place = { x: ownGoal.x + (soon.x - ownGoal.x) * part, y: soon.y * part + side }
    return { move: towards(me, place) }
  },
})

/** Runs behind the ball, as seen from the goal, then with the ball to the goal, and shoots. */
function attack(me: Point, ball: Point, goal: Point) {
  const toGoal = towards(ball, goal)
  const toBall = towards(me, ball)
  // 1 if the ball is exactly between the player and the goal, -1 if the player is on the wrong side of the ball.
  const line = toBall.x * toGoal.x + toBall.y * toGoal.y
  const toGo = distance(ball, goal)
  if (distance(me, ball) < 45 && (isAtEdge(ball) || toGo < 330 || toGo > 750)) {
    // A kick goes halfway between the direction to the ball and the one in which the player runs.
    const aim = { x: 2 * line * toGoal.x - toBall.x, y: 2 * line * toGoal.y - toBall.y }
    return { move: line > 0 ? aim : toGoal, kick: true }
  }
  if (line > 0.8 || isAtEdge(ball)) return { move: toBall }
  // Around the ball, not through it.
  const aside = line > 0 ? 0 : toBall.x * toGoal.y > toBall.y * toGoal.x ? 50 : -50
  const behind = { x: ball.x - 34 * toGoal.x + aside * toGoal.y, y: ball.y - 34 * toGoal.y - aside * toGoal.x }
  return { move: towards(me, behind) }
}

/** Full speed towards a place, and slower over the last steps. */
function towards(me: Point, place: Point): Point {
  const slow = Math.max(15, distance(me, place))
  return { x: (place.x - me.x) / slow, y: (place.y - me.y) / slow }
}
