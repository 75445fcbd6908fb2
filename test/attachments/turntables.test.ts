/** Tests that a child keeps its place on a turning parent. */
import * as fc from 'fast-check'
import { angle, cos, defineGame, fixed, float32, NO_ENTITY, parentRef, press, sin } from 'tickmesh'
import { checkGame, testMatch } from 'tickmesh/testing'
import { Lab } from 'tickmesh/testing/advanced'
import { expect, it } from 'vitest'
import { rotate } from '../../shared/src/attachments/pose.ts'
import { rotateOnGrid, rotateQuaternionOnGrid } from '../../shared/src/attachments/reversible-rotation.ts'

const STEP = 1 / 256

/** How far a rider, 1 from the axis, is from its place after six seconds. */
async function drift({ turn = 0.1, speed = 0, place = fixed(-100, 100, STEP), is3d = false }) {
  const at = { x: place, y: place, ...(is3d && { z: place }) }
  const motion = (disc, _held, dt) =>
    void Object.assign(disc, { heading: disc.heading + turn * dt, x: disc.x + speed * dt })
  const entities = {
    disc: { fields: { ...at, heading: angle(16) }, motion },
    rider: { fields: { ...at, on: parentRef({ turns: true }) } },
  }
  const onJoin = (room, { seat }) => void room.spawn('rider', { owner: seat, x: 1, on: room.spawn('disc', {}).id })
  const match = testMatch(defineGame({ id: 'disc', input: {}, entities }), { onJoin })
  await match.join()
  await match.run(6_000)
  const [[disc], [{ x, y, z }]] = [match.state('disc'), match.state('rider')]
  return Math.hypot(x - disc.x - Math.cos(disc.heading), (is3d ? -z : y) - Math.sin(disc.heading))
}

it.each([
  ['slowly', {}],
  ['quickly, as it drives', { turn: -3, speed: 1.3 }],
  ['around the y axis', { turn: 0.4, is3d: true }],
  ['with float positions', { place: float32() }],
])('a rider keeps its place on a disc that turns %s', async (_, options) => {
  expect(await drift(options)).toBeLessThan(2 * STEP)
})

/** A disc that turns by its quaternion, at 0.1 radians a second, and a rider with a coarser one. */
function carousel() {
  const fieldsOf = (part) => ({ x: fixed(-2, 2, STEP), y: fixed(-2, 2, STEP), qx: part, qy: part, qz: part, qw: part })
  const turn = (disc, _input, { tick }) => void Object.assign(disc, { qz: sin(tick / 1200), qw: cos(tick / 1200) })
  const entities = {
    table: { fields: fieldsOf(fixed(-1, 1, 1 / 16384)), step: turn },
    cup: { fields: { ...fieldsOf(fixed(-1, 1, STEP)), on: parentRef({ turns: true }) } },
  }
  const onCreate = (room) => void room.spawn('cup', { x: 1, qw: 1, on: room.spawn('table', { qw: 1 }).id })
  return { game: defineGame({ id: 'carousel', input: {}, entities }), rules: { onCreate } }
}

async function afterSixSeconds({ game, rules }) {
  const match = testMatch(game, rules)
  await match.join()
  await match.run(6_000)
  return [...match.state('table'), ...match.state('cup')]
}

it("a child's quaternion follows a parent that turns by less than a step in each tick", async () => {
  const [table, cup] = await afterSixSeconds(carousel())
  expect(table.qz).toBeGreaterThan(0.25)
  expect(Math.hypot(cup.qx, cup.qy, cup.qz - table.qz, cup.qw - table.qw)).toBeLessThan(2 * STEP)
})

it('checkGame finds no problem with a child on a turning parent', { tags: ['long'] }, async () => {
  expect(await checkGame(carousel(), { seconds: 6 })).toEqual([])
})

it('a quaternion that is turned on the grid is near the true product, and can be turned back exactly', async () => {
  const parts = (max) => fc.array(fc.integer({ min: -max, max }), { minLength: 4, maxLength: 4 })
  const quaternions = fc.oneof(parts(1), parts(1000)).filter((all) => all.some(Boolean))
  const poseOf = (all) => Float64Array.of(0, 0, 0, ...all.map((part) => part / Math.hypot(...all)))
  const steps = new Float64Array(4).fill(1 / 4096)
  await fc.assert(
    fc.property(quaternions.map(poseOf), quaternions.map(poseOf), (turn, own) => {
      const start = own.slice(3).map((part) => Math.round(part * 4096) + 0)
      const turned = start.slice()
      rotateQuaternionOnGrid(turned, steps, turn, 3, 1)
      const [exact, found] = [Float64Array.of(1, 2, 3), Float64Array.of(1, 2, 3)]
      rotate(own, exact)
      rotate(turn, exact)
      rotate(poseOf(turned), found)
      expect(Math.hypot(...exact.map((value, n) => value - found[n]))).toBeLessThan(0.01)
      rotateQuaternionOnGrid(turned, steps, turn, 3, -1)
      expect(turned.map((value) => value + 0)).toEqual(start)
    }),
  )
})

it('any rotation on the grid is near the true one, and can be undone exactly', async () => {
  const ints = (max, length) => fc.array(fc.integer({ min: -max, max }), { minLength: length, maxLength: length })
  const quaternions = fc.oneof(ints(1, 4), ints(1000, 4)).filter((parts) => parts.some(Boolean))
  const steps = Float64Array.of(STEP, STEP / 4, STEP)
  await fc.assert(
    fc.property(quaternions, ints(100_000, 3), (quaternion, start) => {
      const pose = Float64Array.of(0, 0, 0, ...quaternion.map((part) => part / Math.hypot(...quaternion)))
      const point = Float64Array.from(start)
      const exact = point.map((value, n) => value * steps[n])
      rotate(pose, exact)
      rotateOnGrid(point, steps, pose, 3, 1)
      expect(Math.hypot(...exact.map((value, n) => value - point[n] * steps[n]))).toBeLessThan(4 * STEP)
      rotateOnGrid(point, steps, pose, 3, -1)
      expect([...point].map((value) => value + 0)).toEqual(start)
    }),
  )
})

it("a rider's quaternion turns smoothly as it boards, is corrected and leaves", async () => {
  const part = fixed(-1, 1, 1 / 16384)
  const at = { x: part, y: part, z: part }
  const game = defineGame({
    id: 'carousel',
    input: { use: press() },
    entities: {
      disc: {
        fields: { ...at, heading: angle(16) },
        motion(disc, _held, dt) {
          disc.heading += 3 * dt
        },
      },
      rider: {
        fields: { ...at, qx: part, qy: part, qz: part, qw: part, on: parentRef({ turns: true }) },
        step(rider, { use }, { world }) {
          if (use) rider.on = rider.on === NO_ENTITY ? world.disc.at(0).id : NO_ENTITY
        },
      },
    },
  })
  const riders = []
  const onJoin = (room, { seat }) => {
    room.spawn('disc', {})
    riders.push(room.spawn('rider', { owner: seat, qw: 1 }))
  }
  const lab = new Lab({ game, rules: { onJoin }, seed: 1 })
  const client = await lab.join({ path: { rttMs: 100 }, displayHz: 60 })
  await lab.run(1_000)
  const room = lab.host.rooms.get('main')
  const [real] = riders
  const drawn = []
  client.onFrame(({ rider }) => void drawn.push({ ...rider.at(0) }))
  const use = () => client.press('use')
  // This turns it by 0.57, and gives the quaternion the other sign.
  const correct = () =>
    room.call(() => Object.assign(real, { qy: -0.96 * real.qy - 0.28 * real.qw, qw: 0.28 * real.qy - 0.96 * real.qw }))
  for (const act of [use, correct, use, use, use, use, use]) {
    act()
    await lab.run(770)
  }
  const sines = drawn.slice(1).map(({ qy, qw }, n) => Math.abs(qy * drawn[n].qw - qw * drawn[n].qy))
  // The disc turns by 0.05 in a frame, and is drawn up to 0.75 behind. A slide covers a fifth in its first frame.
  expect(2 * Math.asin(Math.max(...sines))).toBeLessThan(0.2)
  for (const { qy, qw } of drawn) expect(Math.hypot(qy, qw)).toBeCloseTo(1, 2)
})
