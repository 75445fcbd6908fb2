import { defineGame, int, press } from '@tickmesh/shared'
import type { ShapeOf } from '@tickmesh/shared/internal'
import { expect, it } from 'vitest'
import { Lab } from '../../bench/src/lab/lab.ts'
import { FrozenLink } from './frozen-link.ts'

interface Input {
  readonly fire: number
  readonly wave: number
}
type Step = (input: Input, roll: (purpose: 'idle' | 'shot') => void, tick: number) => unknown

/** Presses `fire` eight times, four of them while the uplink is stalled. Returns what server and client rolled. */
async function play(step: Step, { syncTest = false, isGameStep = false, maxInputWaitMs = 1_000 } = {}) {
  const server = { idle: new Map<number, number>(), shot: new Map<number, number>() }
  const predicted = new Set<number>()
  const run = (input: Input, ctx: { random(): number; tick: number; predicting: boolean }) =>
    step(
      input,
      (purpose) => {
        if (ctx.predicting) predicted.add(ctx.random())
        else server[purpose].set(ctx.tick, ctx.random())
      },
      ctx.tick,
    )
  const game = defineGame({
    id: 'rolls',
    predict: isGameStep ? 'all' : 'own',
    input: { fire: press(), wave: press() },
    entities: {
      // Its step runs first, and must not affect the miner's.
      pet: { fields: { tricks: int(0, 99) }, step: (pet, { fire }) => void Object.assign(pet, { tricks: fire }) },
      miner: { fields: { gold: int(0, 1) }, step: (_miner, input, ctx) => void (isGameStep || run(input, ctx)) },
    },
    step: (_world, ctx) => void (isGameStep && run(ctx.inputOf(1), ctx)),
  })
  const lab = new Lab<ShapeOf<typeof game>>({
    game,
    rules: {
      onJoin(room, { seat }) {
        room.spawn('pet', { owner: seat })
        room.spawn('miner', { owner: seat })
      },
    },
    seed: 1,
    syncTest,
    maxInputWaitMs,
  })
  const uplink = new FrozenLink(false)
  const room = await lab.join({
    path: { rttMs: 60, ordered: true },
    displayHz: 0,
    tapClient: (link) => uplink.tap(link),
  })
  await lab.run(500)
  for (let n = 0; n < 8; n++) {
    if (n === 1) uplink.freeze()
    if (n === 5) uplink.thaw()
    room.press('fire')
    await lab.run(50)
  }
  await lab.run(300)
  return { ...server, predicted }
}

async function outcome(step: Step, options = {}) {
  const { idle, shot, predicted } = await play(step, options)
  expect(idle.size).toBeGreaterThan(20)
  const all = [...idle.values(), ...shot.values()]
  return {
    repeats: all.length - new Set(all).size,
    predictedShots: [...shot.values()].filter((number) => predicted.has(number)).length,
  }
}

const rollThenShoot: Step = ({ fire }, roll) => {
  roll('idle')
  if (fire) roll('shot')
}

it('a late press keeps the numbers of its shot, and repeats no roll', async () => {
  expect(await outcome(rollThenShoot)).toMatchObject({ repeats: 0, predictedShots: 8 })
})

it.for([{ syncTest: true }, { isGameStep: true }, { maxInputWaitMs: 0 }])(
  'so it does with %o',
  { tags: ['long'] },
  async (options) => {
    expect(await outcome(rollThenShoot, options)).toMatchObject({ repeats: 0, predictedShots: 8 })
  },
)

it.for<[string, Step]>([
  ['reads no input', (_input, roll) => roll('idle')],
  ['reads no input and skips some ticks', (_input, roll, tick) => tick % 3 === 0 || roll('idle')],
  ['reads another press', ({ wave }, roll) => wave || roll('idle')],
  ['reads the press before its roll', (input, roll) => [input.fire, roll('idle')]],
  ['reads the press after its roll', (input, roll) => [roll('idle'), input.fire]],
])('a step that %s repeats no roll', { tags: ['long'] }, async ([, step]) => {
  expect(await outcome(step)).toMatchObject({ repeats: 0 })
})

it('a step that shoots and then rolls keeps its shots, and repeats no roll', { tags: ['long'] }, async () => {
  const step: Step = ({ fire }, roll) => [fire && roll('shot'), roll('idle')]
  expect(await outcome(step)).toMatchObject({ repeats: 0, predictedShots: 8 })
})
