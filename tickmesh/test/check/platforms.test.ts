import {
  bool,
  defineGame,
  defineRules,
  fixed,
  int,
  type LevelMesh,
  parentRef,
  platformRef,
  solidMesh,
  walk,
} from 'tickmesh'
import { expect, it } from 'vitest'
import { checkGame } from '../../src/testing/check/check-game.ts'

const FLOOR = { points: [-99, 0, -99, 0, 0, 99, 99, 0, -99], triangles: [0, 1, 2] }
const LIFT: LevelMesh = { ...FLOOR, platforms: [{ ...FLOOR, path: [0, 0, -9, 0, 1, 0, -8, 0, 2, 0, -9, 0] }] }

function problemsOf(mesh: LevelMesh, clock?: (tick: number) => number) {
  const n = fixed(-64, 64, 1 / 256)
  const game = defineGame({
    id: 'lifts',
    tickRate: 20,
    input: {},
    entities: {
      rider: {
        fields: {
          x: n,
          y: n,
          z: n,
          vx: n,
          vy: n,
          vz: n,
          grounded: bool(),
          tick: int(0, 2 ** 31 - 1),
          on: platformRef(() => mesh),
        },
        motion: (rider, _held, dt) => walk(rider, dt, solidMesh(mesh), { radius: 0.4, height: 1.8 }),
        step(rider, _input, ctx) {
          if (clock) rider.tick = clock(ctx.tick)
          ctx.move(rider)
        },
      },
    },
  })
  const rules = defineRules(game, { onJoin: (room, { seat }) => void room.spawn('rider', { owner: seat }) })
  return checkGame({ game, rules }, { seconds: 2 })
}

it('a walker whose step does not set `tick` is named, if the mesh has platforms', { tags: ['long'] }, async () => {
  expect(await problemsOf(LIFT)).toMatchObject([{ code: 'PLATFORMS_DIFFER', where: 'entities.rider.tick' }])
  expect(await problemsOf(FLOOR)).toEqual([])
})

it('walkers may share any clock', async () => {
  expect(await problemsOf(LIFT, (tick) => tick + 100)).toEqual([])
})

it.each([
  ['no reference', {}, ['PLATFORM_NOT_DECLARED']],
  ['a platformRef', { on: platformRef() }, []],
  ['a platformRef and a parentRef', { on: platformRef(), parent: parentRef() }, ['GROUNDED_NOT_DECLARED']],
] as const)('a walker with a `tick` and %s is told what to declare', { tags: ['long'] }, async (_, more, codes) => {
  const n = fixed(-64, 64, 1 / 256)
  const fields = { x: n, y: n, z: n, vx: n, vy: n, vz: n, grounded: bool(), tick: int(0, 99), ...more }
  const game = defineGame({ id: 'lifts', input: {}, entities: { rider: { fields } } })
  const problems = await checkGame({ game, rules: defineRules(game, {}) }, { seconds: 0.1 })
  expect(problems.map(({ code }) => code).filter((code) => code.endsWith('_DECLARED'))).toEqual(codes)
})
