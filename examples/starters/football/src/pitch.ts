/** The sizes of the pitch, and what the ball and the players bounce off: walls, nets and posts. */
import { cos, sin } from 'tickmesh'
import type { Scenery2, Vector2 } from 'tickmesh/physics2d'

/** The middle of the pitch is at 0, 0. Blue defends the left goal. All lengths are in centimetres. */
export const pitch = { halfLength: 520, halfWidth: 300, halfGoal: 105, net: 45, corner: 120 }
export const radius = { player: 20, ball: 12, post: 6 }

const { halfLength, halfWidth, halfGoal, net, corner } = pitch
const CORNER_STEPS = 8

/** The wall of one quarter of the pitch: from the middle line, around the corner, to the post. */
function wall(end: number, side: number): Vector2[] {
  const arc = Array.from({ length: CORNER_STEPS + 1 }, (_, step) => {
    const angle = ((step / CORNER_STEPS) * Math.PI) / 2
    return { x: halfLength - corner + corner * sin(angle), y: halfWidth - corner + corner * cos(angle) }
  })
  const points = [{ x: 0, y: halfWidth }, ...arc, { x: halfLength, y: halfGoal }]
  return points.map(({ x, y }) => ({ x: end * x, y: side * y }))
}

/** The net of one goal, from post to post. */
function goalNet(end: number): Vector2[] {
  const [line, back] = [end * halfLength, end * (halfLength + net)]
  return [
    { x: line, y: -halfGoal },
    { x: back, y: -halfGoal },
    { x: back, y: halfGoal },
    { x: line, y: halfGoal },
  ]
}

export const scenery = [-1, 1].flatMap((end): Scenery2[] => [
  { name: 'net', shape: { kind: 'line', points: goalNet(end) } },
  ...[-1, 1].flatMap((side): Scenery2[] => [
    { name: 'wall', bounce: 0.6, shape: { kind: 'line', points: wall(end, side) } },
    {
      name: 'post',
      bounce: 0.7,
      shape: { kind: 'circle', radius: radius.post, at: { x: end * halfLength, y: side * halfGoal } },
    },
  ]),
])
