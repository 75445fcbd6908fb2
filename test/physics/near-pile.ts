/** A 3D match for the tests of `predict: 'near'`: two players walk through rows of crates. Lengths are in metres. */
import { defineGame, publicInput, type ShapeOf, stick } from '@tickmesh/shared'
import { physics3d } from 'tickmesh/physics3d'
import { Lab } from '../../bench/src/lab/lab.ts'

const physics = physics3d({
  scenery: [{ shape: { kind: 'box', width: 200, height: 1, depth: 200, at: { x: 0, y: -0.5, z: 0 } } }],
})

const pile = defineGame({
  id: 'pile',
  input: { move: publicInput(stick()) },
  entities: {
    player: {
      max: 4,
      fields: { ...physics.fields },
      body: physics.body({ shape: { kind: 'capsule', radius: 0.4, height: 1.8 }, mass: 80, turns: false, friction: 0 }),
      step(player, { move }) {
        player.vx = 3 * move.x
        player.vz = 3 * move.y
      },
    },
    crate: {
      fields: { ...physics.fields },
      body: physics.body({ shape: { kind: 'box', width: 1, height: 1, depth: 1 } }),
    },
  },
})

/** The crates stand ten in a row. The second player changes its direction three times a second. */
export async function joinPile(crates: number) {
  const lab = new Lab<ShapeOf<typeof pile>>({
    game: pile,
    seed: 1,
    development: false,
    rules: {
      onCreate(room) {
        for (let n = 0; n < crates; n++) room.spawn('crate', { x: 1.5 * (n % 10), y: 0.5, z: 1.5 * Math.floor(n / 10) })
      },
      onJoin(room, { seat }) {
        room.spawn('player', { owner: seat, x: 1.2 * seat, y: 0.9, z: -4 })
      },
    },
  })
  const path = { rttMs: 100, ordered: false }
  const room = await lab.join({ path, sample: () => ({ move: { x: 0, y: 0.6 } }) })
  const sway = () => (Math.floor(lab.scheduler.now() / 333) % 2 === 0 ? 0.7 : -0.7)
  await lab.join({ path, sample: () => ({ move: { x: sway(), y: 0.6 } }) })
  return { lab, room }
}
