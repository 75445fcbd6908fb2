import { defineGame, defineRules, int } from 'tickmesh'
import { expect, it } from 'vitest'
import { findIdleBlockers } from '../../src/testing/check/find-room-idle-blockers.ts'

type Step = (dot: { x: number }, ctx: { tick: number; random(): number }) => unknown

function noteFor(step: Step, more: object = {}) {
  const game = defineGame({
    id: 'waiting',
    tickRate: 20,
    input: {},
    entities: { dot: { fields: { x: int(0, 9) }, step: (dot, _, ctx) => void step(dot, ctx) } },
  })
  const rules = defineRules(game, { onJoin: (room, { seat }) => void room.spawn('dot', { owner: seat }), ...more })
  return findIdleBlockers({ game, rules, page: game, seed: 1, id: 'idle', roomOptions: undefined } as never)
}

it.each<[string, Step, object, string]>([
  ['a step reads ctx.tick', (_, ctx) => ctx.tick, {}, 'entities.dot.step'],
  ['a step draws a random number', (_, ctx) => ctx.random(), {}, 'entities.dot.step'],
  ['the world changes: dot', (dot) => Object.assign(dot, { x: (dot.x + 1) % 10 }), {}, 'match'],
  ['the rules have onTick', () => {}, { onTick() {} }, 'rules.onTick'],
])('says that a room stays awake because %s', async (reason, step, more, where) => {
  expect(await noteFor(step, more)).toMatchObject({ level: 'note', where, message: expect.stringContaining(reason) })
})

it('says nothing of a room that rests, or that is not meant to', async () => {
  expect(await noteFor(() => {})).toBeUndefined()
  expect(await noteFor(() => {}, { onTick() {}, rests: true })).toBeUndefined()
  expect(await noteFor(() => {}, { rests: false })).toBeUndefined()
})
