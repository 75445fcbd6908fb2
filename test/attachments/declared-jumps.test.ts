/** Declarations decide whether a jump is drawn and hit relative to the parent that it started from. */
import {
  bool,
  defineGame,
  fixed,
  float32,
  groundedFlag,
  NO_ENTITY,
  ownerOnly,
  parentRef,
  press,
  serverOnly,
} from 'tickmesh'
import { checkGame } from 'tickmesh/testing'
import { Lab } from 'tickmesh/testing/advanced'
import { expect, it } from 'vitest'

const LONG = { tags: ['long'] }
const place = fixed(-4000, 4000, 1 / 256)

/** The carrier moves right by 3 in a tick. Once the flyer is let go, it moves left by 1. */
const gameOf = ({ flag = { stands: groundedFlag() }, fields = {}, ...carrier }, onShot = (_x) => {}) =>
  defineGame({
    id: 'throws',
    input: { shoot: press() },
    entities: {
      carrier: {
        ...carrier,
        fields: { x: place, y: place, ...fields },
        step(carrier, { shoot }, ctx) {
          carrier.x += 3
          if (shoot && !ctx.predicting) onShot(ctx.seenBy(carrier).world.flyer.at(0).x)
        },
      },
      flyer: {
        fields: { x: place, y: place, on: parentRef(), ...flag },
        step(flyer) {
          if (flyer.on === NO_ENTITY) flyer.x -= 1
        },
      },
    },
  })

/** How far from its own path the carrier's player sees and hits the flyer, when that is about 240 from the carrier. */
async function shiftsInFlight(setup): Promise<number[]> {
  const rooms = []
  let judged = Number.NaN
  const onJoin = (room, { seat: owner }) => {
    rooms.push(room)
    if (owner === 1) room.spawn('carrier', { owner })
    else room.spawn('flyer', { owner, x: room.world.carrier.at(0).x, on: room.world.carrier.at(0).id })
  }
  const game = gameOf(setup, (x) => {
    judged = x
  })
  const lab = new Lab({ game, rules: { onJoin }, seed: 1 })
  const ann = await lab.join({ path: { rttMs: 100 }, displayHz: 60 })
  await lab.join({ path: { rttMs: 100 } })
  await lab.run(500)
  const [room] = rooms
  room.call(() => (room.world.flyer.at(0).on = NO_ENTITY))
  const frames = []
  ann.onFrame(({ flyer }, { viewTick }) => void frames.push({ x: flyer.at(0).x, viewTick }))
  await lab.run(1_100)
  const { x, viewTick } = frames.at(-1)
  const onPath = room.world.flyer.at(0).x + room.tick - viewTick
  ann.press('shoot')
  await lab.run(200)
  return [x - onPath, judged - onPath].map(Math.abs)
}

it('a thrown fighter does not follow its thrower', async () => {
  expect(Math.max(...(await shiftsInFlight({ fields: { stands: groundedFlag() } })))).toBeLessThan(2)
})

const size = (initial: number) => ({ platformRadius: 'size', fields: { size: fixed(0, 999, 1 / 4, { initial }) } })

it.each([
  ['however far it heads away', {}],
  ['within the platformRadius', { platformRadius: 400 }],
  ['within the radius in a field', size(400)],
  ['that has a plain field `grounded`', { fields: { grounded: bool() } }],
])('a jump stays relative to its parent: %s', LONG, async (_, setup) => {
  expect(Math.min(...(await shiftsInFlight(setup)))).toBeGreaterThan(20)
})

it.each([
  ['beyond the platformRadius', { platformRadius: 50 }],
  ['beyond the radius in a field', size(50)],
  ['beyond a radius of 0 in a float32', { platformRadius: 'size', fields: { size: float32() } }],
  ['without a groundedFlag', { flag: { grounded: bool() } }],
])('a jump follows its own path: %s', LONG, async (_, setup) => {
  expect(Math.max(...(await shiftsInFlight(setup)))).toBeLessThan(2)
})

it.each([
  ['more than one groundedFlag: a, b', { flag: { a: groundedFlag(), b: groundedFlag() } }],
  ['groundedFlag that is ownerOnly', { flag: { a: ownerOnly(groundedFlag()) } }],
  ['groundedFlag that is serverOnly', { flag: { a: serverOnly(groundedFlag()) } }],
  ...[0, -1, Number.NaN, null, true].map((radius) => [`platformRadius is ${radius}`, { platformRadius: radius }]),
  ['"size", which does not exist', { platformRadius: 'size' }],
  ['"size", which is not public', { platformRadius: 'size', fields: { size: ownerOnly(place) } }],
  ['"size", which is of kind bool', { platformRadius: 'size', fields: { size: bool() } }],
])('a wrong declaration is refused: %s', (text, setup) => {
  expect(() => gameOf(setup)).toThrow(text)
})

it('declaring the flag does not change the schema', () => {
  const games = [bool(), groundedFlag()].map((grounded) => gameOf({ flag: { grounded } }))
  expect(new Set(games.map(({ schemaHash }) => schemaHash)).size).toBe(1)
})

it.each([
  [bool, ['entities.flyer.fields.grounded']],
  [groundedFlag, []],
])('the check names `grounded: %o` only if it is ignored', LONG, async (field, places) => {
  const game = gameOf({ flag: { grounded: field() } })
  const problems = await checkGame({ game, rules: {} }, { seconds: 1 })
  expect(problems.filter(({ code }) => code === 'GROUNDED_NOT_DECLARED').map(({ where }) => where)).toEqual(places)
})
