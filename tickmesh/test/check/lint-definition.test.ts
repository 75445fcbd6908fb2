import { defineCharacter, defineGame, defineRules, fixed, int } from 'tickmesh'
import { testMatch } from 'tickmesh/testing'
import { expect, it, onTestFinished, vi } from 'vitest'
import { checkGame, checkWithCopies } from '../../src/testing/check/check-game.ts'
import { adviseOnSavedTicks } from '../../src/testing/check/lint-saved-ticks.ts'
import { ProblemCollector } from '../../src/testing/check/problem.ts'

function gameWith(rates: { tickRate: number; snapshotRate?: number }) {
  const game = defineGame({ id: 'rates', ...rates, input: {}, entities: { dot: { fields: { x: int(0, 9) } } } })
  return { game, rules: defineRules(game, { onJoin: (room, { seat }) => void room.spawn('dot', { owner: seat }) }) }
}

it.each([
  [25, 5, 'tickRate: 25, snapshotRate: 25'],
  [29, 1, 'tickRate: 29, snapshotRate: 29'],
  [61, 61, 'tickRate: 60, snapshotRate: 20'],
])(
  'check warns that a tickRate of %i alone gives the snapshotRate %i',
  { tags: ['long'] },
  async (tickRate, snapshotRate, pair) => {
    const checked = gameWith({ tickRate })
    expect(await checkGame(checked, { seconds: 3 })).toMatchObject([
      { level: 'warning', code: 'SNAPSHOT_RATE', where: 'snapshotRate', remedy: expect.stringContaining(pair) },
    ])
    const written = gameWith({ tickRate, snapshotRate })
    expect(await checkGame(written, { seconds: 3 })).toEqual([])
    expect(checked.game.schemaHash).toBe(written.game.schemaHash)
  },
)

it('each pair that the warning names is allowed, and the usual tick rates get no warning', () => {
  for (let tickRate = 1; tickRate <= 240; tickRate++) {
    const advice = gameWith({ tickRate }).game.advice?.[0]
    if (tickRate <= 20 || tickRate % 10 === 0 || tickRate % 16 === 0) expect(advice).toBeUndefined()
    if ([23, 25, 29, 35, 239].includes(tickRate)) expect(advice).toBeDefined()
    if (advice === undefined) continue
    const [, ticks, snapshots] = /tickRate: (\d+), snapshotRate: (\d+)/.exec(advice.remedy) ?? []
    const { game } = gameWith({ tickRate: Number(ticks), snapshotRate: Number(snapshots) })
    expect(game.snapshotRate).toBeGreaterThanOrEqual(15)
  }
})

it('a room in development warns once', async () => {
  const warn = vi.spyOn(console, 'warn').mockImplementation(() => {})
  onTestFinished(() => warn.mockRestore())
  const { game, rules } = gameWith({ tickRate: 25 })
  const match = testMatch(game, rules)
  await match.join()
  expect(warn.mock.calls).toEqual([[expect.stringContaining('tickRate: 25, snapshotRate: 25')]])
})

const place = fixed(0, 99, 1 / 16)

async function positionRemedies(hero: object, coin: object = {}) {
  const game = defineGame({
    id: 'places',
    input: {},
    entities: {
      hero: {
        fields: { posX: place, posY: place },
        step: (self, _input, ctx) => void ctx.seenBy(self).world.coin.count,
        ...hero,
      },
      coin: { fields: { x: place, y: place }, ...coin },
    },
  })
  const rules = defineRules(game, {
    interest: { visible: () => false, hitsHidden: true },
    onJoin: (room, { seat }) => void room.spawn('hero', { owner: seat }),
  })
  const problems = await checkGame({ game, rules }, { seconds: 1 })
  return problems.filter(({ code }) => code === 'POSITION_NOT_DECLARED').map(({ remedy }) => remedy)
}

it('check says which position to declare, for sliding and for hidden targets', { tags: ['long'] }, async () => {
  expect(await positionRemedies({})).toEqual([
    expect.stringContaining("position: { x: 'posX', y: 'posY' }"),
    expect.stringContaining("position: { x: 'x', y: 'y' }"),
  ])
  expect(await positionRemedies({ position: { x: 'posX', y: 'posY' } }, { position: { x: 'x', y: 'y' } })).toEqual([])
  expect(await positionRemedies({ position: false }, { position: false })).toEqual([])
})

const roar = defineGame({
  id: 'roar',
  input: {},
  entities: {
    beast: {
      fields: { readyAt: int(0, 2 ** 31 - 1), hitAt: int(0, 2 ** 31 - 1) },
      step(beast, _input, { tick }) {
        if (tick >= beast.readyAt) beast.readyAt = tick + 200
      },
    },
  },
})
const roarRules = defineRules(roar, {
  character: defineCharacter({ initial: { readyAt: 0 } }),
  savedFields: { beast: ['readyAt'] },
})

it.each([
  ['beast.readyAt = ctx.tick + 200', true],
  ['roar && (beast.readyAt = tick + 10 * RATE)', true],
  ['beast.readyAt = COOLDOWN + room.tick\n', true],
  ['beast.readyAt = room.tick;', true],
  ['beast.hitAt = ctx.tick + 200', false],
  ['beast.readyAt = ctx.tick - beast.hitAt', false],
  ['beast.readyAt = ctx.tick + 1 - beast.hitAt', false],
  ['beast.readyAt = ctx.tick % 60', false],
  ['beast.readyAt = tickets + stick', false],
  ['beast.readyAt === ctx.tick + 1', false],
  ['// beast.readyAt = ctx.tick + 200', false],
])('whether %j saves a tick number: %s', (source, isFound) => {
  const problems = new ProblemCollector()
  adviseOnSavedTicks(roar, roarRules as never, source, problems)
  expect(problems.list.map(({ where }) => where)).toEqual(isFound ? ['entities.beast.fields.readyAt'] : [])
})

it('only the command warns of a saved tick number, so released tests still pass', { tags: ['long'] }, async () => {
  const checked = { game: roar, rules: roarRules as never }
  const copies = { forServer: async () => checked, forPage: async () => roar }
  const savedTick = expect.objectContaining({ code: 'SAVED_TICK', level: 'warning' })
  expect(await checkWithCopies(checked, copies, { seconds: 1 })).toContainEqual(savedTick)
  expect(await checkGame(checked, { seconds: 1 })).not.toContainEqual(savedTick)
})
