import { defineGame, defineRules, fixed, int, level, parentRef, stick } from 'tickmesh'
import { expect, it } from 'vitest'
import { lateInputPath, lateInputText } from '../../src/commands/check/late-input-path.ts'
import { checkGame, checkWithCopies } from '../../src/testing/check/check-game.ts'

const place = { x: fixed(-500, 500, 1 / 64), y: fixed(-500, 500, 1 / 64) }
const gameWith = (more) => defineGame({ id: 'pond', input: {}, entities: {}, ...more })
const pathOf = (more, maxInputWaitMs?: number) => lateInputPath(gameWith(more), maxInputWaitMs, new Set())

it.each([
  ['predict', { predict: 'all' }, undefined],
  ['parentRef', { entities: { hat: { fields: { ...place, on: parentRef() } } } }, undefined],
  ['maxInputWaitMs', {}, 0],
])('names `%s` as the reason why late inputs are guessed', (obstacle, more, maxInputWaitMs) => {
  const path = pathOf(more, maxInputWaitMs)
  expect(path).toEqual({ game: 'pond', runInOwnTicks: false, obstacle, withoutMotion: [] })
  expect(lateInputText(path)).toMatch(new RegExp(`^"pond" guesses a late input for good, because .*\`${obstacle}`))
})

it('names the types that glide without a motion, and no others', async () => {
  function glide(me, { move }) {
    me.x += Math.sign(move.x)
  }
  const entities = {
    duck: { fields: place, motion: glide },
    frog: { fields: place, step: glide },
    pawn: { fields: { x: int(-500, 500) }, step: glide },
    nest: { fields: place, step() {} },
  }
  const game = gameWith({ tickRate: 10, input: { move: stick() }, entities })
  const rules = defineRules(game, {
    onJoin(room, { seat }) {
      for (const type of Object.keys(entities)) room.spawn(type, { owner: seat })
    },
  })
  const changed = new Set<string>()
  const copies = { forServer: async () => ({ game, rules }), forPage: async () => game }
  await checkWithCopies({ game, rules }, copies, { seconds: 1, changed }, false)
  expect([...changed].sort()).toEqual(['duck.x', 'frog.x', 'pawn.x'])
  const path = lateInputPath(game, undefined, changed)
  expect(path).toEqual({ game: 'pond', runInOwnTicks: true, withoutMotion: ['frog'] })
  expect(lateInputText(path)).toMatch(
    /^"pond" runs late inputs in their own ticks.*\n {2}"frog" moves without a `motion`/,
  )
})

it('finds no mistake in a motion that reads the level, or in a step that a guess ends', async () => {
  const game = gameWith({
    tickRate: 10,
    level: level(),
    input: { move: stick() },
    events: { croak: {} },
    entities: {
      duck: {
        fields: place,
        motion(me, { move }, _dt, pond) {
          me.x += move.x * pond.speed
        },
      },
      frog: { fields: place, step: (_me, _input, ctx) => ctx.emit('croak', {}) },
    },
  })
  const rules = defineRules(game, {
    onCreate: (room) => room.setLevel({ speed: 1 }),
    onJoin(room, { seat }) {
      for (const type of ['duck', 'frog']) room.spawn(type, { owner: seat })
    },
  })
  expect(await checkGame({ game, rules }, { seconds: 1 })).toEqual([])
})
