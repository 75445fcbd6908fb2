import { defineGame, defineRules, fixed, float32, type Game, int, parentRef, type Rules, type Shape } from 'tickmesh'
import { physics2d } from 'tickmesh/physics2d'
import { expect, it } from 'vitest'
import { CorrectionMeter } from '../../src/commands/bench/network-grid/correction-meter.ts'
import { Lab } from '../../src/testing/lab.ts'

/** Returns what one player sees of each change that the server makes between two ticks. */
async function watch<S extends Shape>(game: Game<S>, rules: Rules<S>) {
  const lab = new Lab({ game, rules, seed: 1, development: false })
  const meter = new CorrectionMeter()
  const player = await lab.join({ path: { rttMs: 100 }, prediction: meter.prediction })
  await lab.run(600)
  player.onFrame(() => meter.onFrame(player))
  await lab.run(50)
  const room = lab.host.rooms.get('main')
  if (room === undefined) throw new Error('The room has ended.')
  const seen = async (change: () => unknown) => {
    room.call(change)
    await lab.run(250)
    return meter.corrections.splice(0)
  }
  return { player, world: room.world, seen }
}

function yard(predict: 'own' | 'all') {
  const fields = { x: fixed(0, 100, 1 / 4), y: float32(), health: int(0, 9), on: parentRef() }
  const game = defineGame({ id: 'yard', predict, input: {}, entities: { thing: { fields, max: 2 } } })
  const rules = defineRules(game, {
    onJoin(room, { seat }) {
      room.spawn('thing', { owner: seat })
      room.spawn('thing')
    },
  })
  return watch(game, rules)
}

it('a push is visible, but new health and a teleport are not', async () => {
  const { player, world, seen } = await yard('own')
  const me = world.thing.at(0)
  expect(await seen(() => Object.assign(me, { x: 3, y: 4 }))).toEqual([{ own: 5, others: 0 }])
  expect(await seen(() => Object.assign(me, { health: 9 }))).toEqual([])
  expect(await seen(() => Object.assign(me, { x: 90 }).teleported())).toEqual([])
  expect(player.stats.ownCorrections).toBe(3)
})

it('another entity counts apart from the own ones, and only if it is drawn from the prediction', async () => {
  const [all, own] = [await yard('all'), await yard('own')]
  expect(await all.seen(() => Object.assign(all.world.thing.at(1), { x: 7 }))).toEqual([{ own: 0, others: 7 }])
  expect(await own.seen(() => Object.assign(own.world.thing.at(1), { x: 7 }))).toEqual([])
})

it('a position with other names than x and y counts', async () => {
  const thing = { fields: { left: int(0, 99), top: int(0, 99) }, position: { x: 'left', y: 'top' } } as const
  const game = defineGame({ id: 'sheet', input: {}, entities: { thing } })
  const rules = defineRules(game, { onJoin: (room, { seat }) => void room.spawn('thing', { owner: seat }) })
  const { world, seen } = await watch(game, rules)
  expect(await seen(() => Object.assign(world.thing.at(0), { left: 6, top: 8 }))).toEqual([{ own: 10, others: 0 }])
})

it('a passenger counts only by its move on the vehicle', async () => {
  const { world, seen } = await yard('all')
  const [me, van] = [world.thing.at(0), world.thing.at(1)]
  await seen(() => Object.assign(me, { on: van.id }))
  expect(await seen(() => Object.assign(van, { x: 7 }))).toEqual([{ own: 0, others: 7 }])
  expect(await seen(() => Object.assign(me, { x: 9 }))).toEqual([{ own: 2, others: 0 }])
})

it("with predict: 'near', a body within reach counts, and a distant one does not", { tags: ['long'] }, async () => {
  const physics = physics2d({ reach: 100, topSpeed: 10 })
  const ball = { fields: physics.fields, body: physics.body({ shape: { kind: 'circle', radius: 1 } }), max: 3 }
  const game = defineGame({ id: 'balls', predict: 'near', input: {}, entities: { ball } })
  const rules = defineRules(game, {
    onJoin(room, { seat }) {
      room.spawn('ball', { owner: seat })
      room.spawn('ball', { x: 2.125 })
      room.spawn('ball', { x: 90 })
    },
  })
  const { world, seen } = await watch(game, rules)
  expect(await seen(() => Object.assign(world.ball.at(2), { y: 0.5 }))).toEqual([])
  expect(await seen(() => Object.assign(world.ball.at(1), { y: 0.5 }))).toEqual([{ own: 0, others: 0.5 }])
})
