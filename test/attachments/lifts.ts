/** A side view in which heroes jump between the floor and two endless lifts, with the frames that each screen has drawn. */
import { defineGame, fixed, groundedFlag, NO_ENTITY, parentRef, press, publicInput, stick, watchable } from 'tickmesh'
import { physics2d } from 'tickmesh/physics2d'
import { Lab } from 'tickmesh/testing/advanced'
import { expect } from 'vitest'

const number = fixed(-8000, 8000, 1 / 256)
const physics = physics2d({})
const ball = { fields: { ...physics.fields }, body: physics.body({ shape: { kind: 'circle', radius: 1 } }) }
/** How far the lower lift moves in a tick. The upper one goes the other way. A jump is 60 high, and a leap 120. */
export const LIFT_STEP = 3

export const MODES = {
  own: 'own',
  all: 'all',
  near: 'near',
  lifts: (entity, seat) => entity.type === 'lift' || entity.owner === seat,
  /** Heroes change their timeline as they move, also on a lift and in the air. */
  zones: (entity, seat) => entity.type === 'lift' || entity.owner === seat || (entity.x & 256) === 0,
}

export function liftsGame(mode, { place = number, ...options } = {}, onShot = (_seen) => {}) {
  return defineGame({
    id: 'lifts',
    predict: MODES[mode],
    watch: watchable({ maxMsAgo: 200 }),
    ...options,
    input: { move: publicInput(stick()), jump: press(), leap: press(), drop: press(), shoot: press() },
    entities: {
      ...(mode === 'near' && { ball }),
      lift: {
        fields: { x: place, y: place, vx: number },
        motion(lift, _held, dt) {
          lift.x += lift.vx * dt
        },
      },
      hat: { fields: { x: place, y: place, wearer: parentRef() } },
      hero: {
        fields: { x: place, y: place, vy: number, wind: number, grounded: groundedFlag(), on: parentRef() },
        step(hero, { move, jump, leap, drop, shoot }, ctx) {
          if (shoot && !ctx.predicting) onShot(ctx.seenBy(hero))
          if ((jump || leap) && hero.grounded) hero.vy = jump ? 390 : 550
          const before = hero.y
          hero.vy -= 1200 * ctx.dt
          hero.x += (move.x * 60 + hero.wind) * ctx.dt
          hero.y += hero.vy * ctx.dt
          Object.assign(hero, { on: NO_ENTITY, grounded: false })
          for (const { id, y } of [...(drop ? [] : ctx.world.lift), { id: NO_ENTITY, y: 0 }])
            if (before >= y && hero.y <= y) Object.assign(hero, { on: id, y, vy: 0, grounded: true })
        },
      },
    },
  })
}

const frameOf = ({ hero, hat, lift }) => {
  const { x, y, on } = hero.ownedBy(1) ?? {}
  const across = x - (lift.get(on)?.x ?? 0)
  return { x, y, on, across, lift: lift.at(0)?.x, hat: hat.at(0)?.x }
}

/**
 * The hopper starts on the lower lift, and the rival on the floor. `killCam` watches the rival, and `ownCam` the hopper.
 * `truth` is the server's frame of each tick.
 */
export async function playLifts(game, rttMs: number, ofClients = {}) {
  const rooms = []
  const truth = []
  const rules = {
    onCreate(room) {
      rooms.push(room)
      room.spawn('lift', { y: 40, vx: 60 * LIFT_STEP })
      room.spawn('lift', { y: 130, vx: -60 })
    },
    onJoin(room, { seat }) {
      const { id, y } = room.spawn('hero', { owner: seat, y: seat === 1 ? 40 : 0 })
      if (seat === 1) room.spawn('hat', { y, wearer: id })
    },
    onTick: (room) => void truth.push(frameOf(room.world)),
  }
  const lab = new Lab({ game, rules, seed: 1, spectators: {} })
  const move = { x: 0, y: 0 }
  const join = (options = {}) => lab.join({ path: { rttMs }, displayHz: 60, ...ofClients, ...options })
  const hopper = await join({ sample: () => ({ move }) })
  const clients = {
    hopper,
    rival: await join(),
    killCam: await join(),
    ownCam: await join(),
    spectator: await join({ spectateMs: 0 }),
  }
  const [room] = rooms
  room.call(() => {
    room.players.get(3).watch(room.players.get(2))
    room.players.get(4).watch(room.players.get(1), { msAgo: 200 })
  })
  await lab.run(1_500)
  const screens = { hopper: [], rival: [], killCam: [], ownCam: [], spectator: [] }
  for (const name in clients)
    clients[name].onFrame(
      (view, { tick, viewTick }) => void screens[name].push({ ...frameOf(view), lag: tick - viewTick }),
    )
  await lab.run(100)
  return { lab, room, move, truth, screens, ...clients }
}

export const stepsOf = (values: readonly number[]): number[] => values.slice(1).map((value, n) => value - values[n])

/** By how much a frame's step exceeds both of its neighbours. Of a slide's distance that is 4 %, and of a jump's all. */
export function longestJump(values: readonly number[]): number {
  const steps = stepsOf(values).map(Math.abs)
  return Math.max(...steps.slice(1, -1).map((step, n) => step - Math.max(steps[n], steps[n + 2])))
}

/** The share of its distance that a slide covers in one frame at 60 Hz. */
const SLIDE_SHARE = 1 - Math.exp(-1000 / 60 / 80)

/**
 * A continuous path is the server's path plus a slide. A slide bridges two timelines, or a misprediction, so it is no
 * longer than the greatest difference of `speeds` (per tick) over the `lag` ticks between the timelines.
 */
export function expectContinuous(path: readonly number[], speeds: readonly number[], lag: number, name: string): void {
  const fastest = Math.max(...speeds.map(Math.abs))
  const slide = (Math.max(0, ...speeds) - Math.min(0, ...speeds)) * lag
  expect(Math.max(...stepsOf(path).map(Math.abs)), name).toBeLessThanOrEqual(fastest + SLIDE_SHARE * slide)
  expect(longestJump(path), name).toBeLessThanOrEqual(fastest + SLIDE_SHARE ** 2 * slide)
}
