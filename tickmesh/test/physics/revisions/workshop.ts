/**
 * A game that does all that revision 2 of the physics computes differently: a fast kinematic bat, floors with seams, small
 * forces, slow platforms, and teleports of jointed bodies. Releases have recorded the files beside this one
 * with `recordWorkshop`, so this game must not change.
 */
import { defineGame, entityRef, stick } from 'tickmesh'
import { physics2d } from 'tickmesh/physics2d'
import { physics3d } from 'tickmesh/physics3d'
import { testMatch } from 'tickmesh/testing'

const STEPS = [-6, -5, -4, -3, -2, -1, 0, 1, 2, 3, 4, 5, 6]

function floors(dimensions: 2 | 3) {
  const depth = dimensions === 3 ? { depth: 4 } : {}
  const point = (x: number, y: number, z = 0) => (dimensions === 3 ? { x, y, z } : { x, y })
  const tiles = STEPS.map((x) => ({ shape: { kind: 'box', width: 1, height: 1, ...depth, at: point(x, -0.5) } }))
  const line = { kind: 'line', points: STEPS.map((x) => point(x, 10)) }
  const mesh = {
    kind: 'mesh',
    points: STEPS.flatMap((x) => [point(x, 10, -2), point(x, 10, 2)]),
    triangles: STEPS.slice(1).flatMap((_x, n) => [0, 1, 2, 2, 1, 3].map((corner) => 2 * n + corner)),
  }
  return { depth, gravity: point(0, -10), scenery: [...tiles, { shape: dimensions === 3 ? mesh : line }] }
}

export function makeWorkshop(dimensions: 2 | 3) {
  const { depth, ...options } = floors(dimensions)
  const physics = (dimensions === 3 ? physics3d : physics2d)(options)
  const { fields } = physics
  const z = dimensions === 3 ? [0] : []
  const box = { kind: 'box', width: 0.8, height: 0.8, ...(dimensions === 3 && { depth: 0.8 }) }
  const round = { kind: dimensions === 3 ? 'sphere' : 'circle', radius: 0.1 }
  const game = defineGame({
    id: 'workshop',
    input: { move: stick() },
    entities: {
      walker: {
        fields,
        body: physics.body({ shape: box, turns: false }),
        step(walker) {
          walker.vx = 3
        },
      },
      barge: {
        fields,
        body: physics.body({ shape: box, mass: 1000, gravity: 0, drag: 0.01 }),
        step: (barge, { move }) => physics.force(barge, 25 + 75 * move.x, 0, ...z),
      },
      platform: { fields, body: physics.body({ shape: box, kind: 'kinematic' }) },
      bat: { fields, body: physics.body({ shape: { ...box, width: 0.1, ...depth }, kind: 'kinematic' }) },
      ball: { fields, body: physics.body({ shape: round, gravity: 0 }) },
      link: {
        fields: { ...fields, to: entityRef() },
        body: physics.body({ shape: round, gravity: 0, joints: [{ kind: 'rope', to: 'to', length: 1 }] }),
      },
    },
  })
  const rules = {
    onCreate(room) {
      room.spawn('walker', { x: -6, y: 0.4 })
      room.spawn('walker', { x: -6, y: 10.4 })
      room.spawn('barge', { y: 20 })
      room.spawn('platform', { y: 30, vx: 0.05 })
      for (let n = 0; n < 4; n++) {
        room.spawn('ball', { x: 5 + n / 8, y: 40 + 2 * n })
        room.spawn('bat', { y: 40 + 2 * n, vx: 30 })
      }
      room.spawn('link', { x: 1, y: 60, to: room.spawn('link', { y: 60 }).id })
    },
    onJoin: (room, { seat }) => void room.spawn('barge', { owner: seat, y: 20 + 2 * seat }),
    onTick(room) {
      if (room.tick === 60) room.world.link.at(0).x = -50
    },
  }
  return { game, rules }
}

export async function recordWorkshop(dimensions: 2 | 3): Promise<Uint8Array> {
  const { game, rules } = makeWorkshop(dimensions)
  const match = testMatch(game, rules, { record: true })
  await match.join({ sample: () => ({ move: { x: 1, y: 0 } }) })
  await match.run(2000)
  return match.recording()
}
