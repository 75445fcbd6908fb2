/** A runner, and one round platform on flat ground that may spin, rise or sink. Units are metres. */
import {
  angle,
  defineGame,
  fixed,
  groundedFlag,
  hypot,
  NO_ENTITY,
  parentRef,
  press,
  publicInput,
  stick,
  watchable,
} from 'tickmesh'
import { Lab } from 'tickmesh/testing/advanced'
import { MODES } from './lifts.ts'

const number = fixed(-100, 100, 1 / 1024)
const place = { x: number, y: number, z: number, vy: number }
export const RADIUS = 5
export const RUN_STEP = 5 / 60

const courseGame = (mode, spin, onShot) =>
  defineGame({
    id: 'course',
    up: 'y',
    predict: MODES[mode],
    watch: watchable(),
    input: { move: publicInput(stick()), jump: press(), shoot: press() },
    entities: {
      lift: {
        fields: { ...place, yaw: angle(16) },
        platformRadius: RADIUS,
        motion(lift, _held, dt) {
          lift.yaw += spin * dt
          lift.y += lift.vy * dt
        },
      },
      hero: {
        fields: { ...place, grounded: groundedFlag(), on: parentRef({ turns: true }) },
        step(hero, { move, jump, shoot }, ctx) {
          if (shoot && !ctx.predicting) onShot({ ...ctx.seenBy(hero).world.hero.ownedBy(1) })
          hero.vy = jump && hero.grounded ? 8 : hero.vy - 24 * ctx.dt
          hero.x += move.x * RUN_STEP
          hero.z += move.y * RUN_STEP
          hero.y += hero.vy * ctx.dt
          const { id, y } = hypot(hero.x, hero.z) < RADIUS ? ctx.world.lift.at(0) : { id: NO_ENTITY, y: 0 }
          Object.assign(hero, hero.y <= y ? { on: id, y, vy: 0, grounded: true } : { on: NO_ENTITY, grounded: false })
        },
      },
    },
  })

/** The runner starts `from` the middle. `run(1)` heads outwards, and `run(-1)` inwards. `judged` has the rival's shots. */
export async function playCourse(mode: string, { spin = 0, climb = 0, from = RADIUS - 0.5, rttMs = 100 }) {
  const rooms = []
  const judged = []
  const y = Math.max(0, -3 * climb)
  const rules = {
    onCreate(room) {
      rooms.push(room)
      room.spawn('lift', { y, vy: climb })
    },
    onJoin: (room, { seat }) => void room.spawn('hero', { owner: seat, x: seat === 1 ? from : 50 }),
  }
  const lab = new Lab({ game: courseGame(mode, spin, (seen) => judged.push(seen)), rules, seed: 1 })
  const move = { x: 0, y: 0 }
  const join = (options = {}) => lab.join({ path: { rttMs }, displayHz: 60, ...options })
  const clients = { runner: await join({ sample: () => ({ move }) }), rival: await join(), killCam: await join() }
  const [room] = rooms
  const { players, world } = room
  room.call(() => players.get(3).watch(players.get(2)))
  await lab.run(1_000)
  const screens = { runner: [], rival: [], killCam: [] }
  for (const name in clients)
    clients[name].onFrame(({ hero, lift }) => void screens[name].push({ ...hero.ownedBy(1), top: lift.at(0).y }))
  const run = (sign: number) => {
    const { x, z } = world.hero.ownedBy(1)
    Object.assign(move, { x: (sign * x) / hypot(x, z), y: (sign * z) / hypot(x, z) })
  }
  return { lab, run, screens, judged, ...clients }
}

export const longestStride = (frames): number =>
  Math.max(...frames.slice(1).map(({ x, z }, n) => Math.hypot(x - frames[n].x, z - frames[n].z)))
