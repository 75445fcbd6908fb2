/** A match with all that revision 4 has changed in `walk`. Each recording of it was made by the release in its name. */
import { bool, defineGame, fixed, level, press, solidMesh, stick, walk } from 'tickmesh'
import { testMatch } from 'tickmesh/testing'

const [place, speed] = [fixed(-256, 256, 1 / 256), fixed(-64, 64, 1 / 1024)]
const fields = { x: place, y: place, z: place, vx: speed, vy: speed, vz: speed, grounded: bool() }
const SIZE = { radius: 0.4, height: 1.8 }

/** Along x: a gully around -10, flat ground from -5, and a ramp from 0. */
const PROFILE = [-15, 8, -10, 0, -7, 5, -5, 0, 0, 0, 40, 28]
const MESH = {
  points: PROFILE.flatMap((x, at) => (at % 2 ? [] : [x, PROFILE[at + 1], -90, x, PROFILE[at + 1], 90])),
  triangles: [0, 1, 2, 3, 4].flatMap((n) => [0, 1, 3, 0, 3, 2].map((corner) => corner + 2 * n)),
}

export const game = defineGame({
  id: 'ravine',
  up: 'y',
  level: level(),
  input: { move: stick(), jump: press() },
  entities: {
    hero: {
      fields,
      motion(hero, { move }, dt, mesh) {
        hero.vx = 7 * move.x
        hero.vz = 7 * move.y
        walk(hero, dt, solidMesh(mesh), SIZE)
      },
      step(hero, { jump }, ctx) {
        if (jump && hero.grounded) hero.vy = 7
        ctx.move(hero)
      },
    },
    /** It walks as a plain object, and in a step. */
    hopper: {
      fields,
      step(hopper, _input, ctx) {
        const { x, y, z, vy, grounded } = hopper
        const copy = { x, y, z, vx: 5, vy: grounded ? 7 : vy, vz: 0, grounded }
        walk(copy, ctx.dt, solidMesh(ctx.level), SIZE)
        Object.assign(hopper, copy)
      },
    },
  },
})

export const rules = {
  onCreate(room) {
    room.setLevel(MESH)
    room.spawn('hopper', {})
    room.spawn('hero', { x: -2, y: -1.25 })
  },
  onJoin: (room, { seat }) => void room.spawn('hero', { owner: seat, x: -9.9, y: 2 }),
}

export async function recordRavine(): Promise<Uint8Array> {
  const match = testMatch(game, rules, { record: true })
  await match.join({ sample: () => ({ move: { x: 0, y: 1 } }) })
  await match.run(2000)
  return match.recording()
}
