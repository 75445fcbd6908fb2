/** What an id could tell a rival: who has laid a trap, when, and how many hidden entities were spawned. */
import { bool, defineGame, int, press } from 'tickmesh'
import { testMatch, testSecret } from 'tickmesh/testing'
import { describe, expect, it } from 'vitest'

const LONG = { tags: ['long'] }
const TRAPS = 120

/** The rules reveal a trap only after it has lost its owner, so only its id could tell who laid it. */
const LAYS = {
  'without an owner': (ctx) => ctx.spawn('trap', { owner: 0 }),
  'and disowns': (ctx) => Object.assign(ctx.spawn('trap', {}), { owner: 0 }),
  'and the rules disown': (ctx) => ctx.spawn('trap', {}),
}

const gameOf = (predict = 'own', lay: (ctx) => unknown = () => {}) =>
  defineGame({
    id: 'traps',
    maxPlayers: 3,
    predict,
    input: { lay: press() },
    entities: {
      hero: { fields: { tint: int(0, 9) }, step: (_hero, input, ctx) => void (input.lay && lay(ctx)) },
      trap: { max: 256, fields: { isShown: bool() } },
      coin: { max: 256, fields: { isShown: bool() } },
    },
  })
const rules = {
  onJoin: (room, { seat }) => void room.spawn('hero', { owner: seat }),
  interest: { visible: (_room, _viewer, entity) => entity.isShown === true },
}

/** Returns the ids that the rival gets, in the order in which the traps were laid. */
async function layTraps(predict: string, lay, layer: number) {
  const [predicted, laid] = [new Set<number>(), new Set<number>()]
  const game = gameOf(predict, (ctx) => (ctx.predicting ? predicted : laid).add(lay(ctx).id))
  const match = testMatch(game, rules, { network: { rttMs: 60 } })
  const players = [await match.join(), await match.join()]
  const rival = await match.join()
  await match.run(500)
  for (let n = 0; n < TRAPS; n++) {
    players[layer].press('lay')
    await match.run(34)
  }
  await match.run(300)
  match.room.call(() => {
    for (const trap of match.room.world.trap) Object.assign(trap, { owner: 0, isShown: true })
  })
  await match.run(300)
  expect(new Set(rival.state('trap').map(({ id }) => id))).toEqual(laid)
  expect(predicted).toEqual(laid)
  expect(laid.size).toBe(TRAPS)
  return [...laid]
}

const shareOf = (ids: number[], has: (id: number) => boolean) => ids.filter(has).length / ids.length

describe.each(['own', 'all'])("with predict: '%s', the id of a trap that a press lays", (predict) => {
  for (const [how, lay] of Object.entries(LAYS))
    it(`${how} is predicted, and tells neither who laid it nor when`, LONG, async () => {
      for (const layer of [0, 1]) {
        const ids = await layTraps(predict, lay, layer)
        // With 120 fair bits, 0.2 is more than four standard deviations.
        for (let bit = 0; bit < 30; bit++) {
          const share = shareOf(ids, (id) => ((id >> bit) & 1) === 1)
          // Bit 18 is always set, and four seats need only bits 19 and 20.
          if (bit === 18 || bit > 20) expect(share).toBe(bit === 18 ? 1 : 0)
          else expect(Math.abs(share - 0.5), `bit ${bit}`).toBeLessThan(0.2)
        }
        // Traps follow each other by two or three ticks. An id that had the tick would grow by only a few amounts.
        const growths = new Set(ids.map((id, n) => (id - (ids.at(n - 1) ?? 0)) & (2 ** 18 - 1)))
        expect(growths.size).toBeGreaterThan(0.9 * TRAPS)
      }
    })
})

it('2,000 hidden spawns change no id of another type, also not in its later ranges', LONG, () =>
  testSecret(gameOf(), rules, {
    secrets: [0, 2_000],
    async play(match, hidden) {
      const rival = await match.join()
      const { room } = match
      async function churn(type: string, count: number) {
        for (let round = 0; round < 10; round++) {
          room.call(() => {
            for (let n = 0; n < count / 10; n++) room.despawn(room.spawn(type, {}))
          })
          await match.run(34)
        }
      }
      for (let round = 0; round < 2; round++) {
        await churn('trap', hidden)
        await churn('coin', 1_100)
        room.call(() => room.spawn('coin', { isShown: true }))
      }
      await match.run(300)
      expect(rival.state('coin')).toHaveLength(2)
      return { rival }
    },
  }),
)

it('the key of an entity that has gone stays in use for a while, because another seat may draw it', LONG, async () => {
  const laid = []
  const game = gameOf('own', (ctx) => {
    const trap = ctx.spawn('trap', {})
    if (!ctx.predicting) laid.push({ id: trap.id, referred: ctx.referred })
    ctx.despawn(trap)
  })
  const match = testMatch(game, rules)
  const player = await match.join()
  await match.run(500)
  player.press('lay')
  await match.run(500)
  const [{ id, referred }] = laid
  expect([referred.has(id), referred.has(id + 1)]).toEqual([true, false])
  await match.run(70_000)
  expect(referred.has(id)).toBe(false)
})
