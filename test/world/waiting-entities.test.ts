import { defineGame, defineRules, entityRef, int, textField } from 'tickmesh'
import { testMatch } from 'tickmesh/testing'
import { expect, it } from 'vitest'

const place = int(0, 99)
const game = defineGame({
  id: 'signs',
  input: {},
  entities: {
    reader: { fields: { x: place, y: place } },
    sign: { fields: { x: place, y: place, words: textField(200) } },
  },
})

it('an entity that a player has got stays, although the budget is used up and the player has not acknowledged it yet', async () => {
  const rules = defineRules(game, {
    onJoin: (room, { seat }) => void room.spawn('reader', { owner: seat }),
    interest: { grid: { around: ['reader'], radius: 50 }, budgetBytesPerSecond: 500 },
  })
  const match = testMatch(game, rules, { network: { rttMs: 200, link: 'webrtc' } })
  const ann = await match.join()
  await match.run(500)
  match.room.call(() => {
    for (let n = 0; n < 20; n++)
      match.room.spawn('sign', { x: n, words: `Sign number ${n} says: ${n ** 9}.`.repeat(4) })
  })
  const counts = []
  for (let n = 0; n < 40; n++) {
    await match.run(25)
    counts.push(ann.room.debug.server.sign.count)
  }
  expect(counts).toEqual(counts.toSorted((a, b) => a - b))
  expect(counts.at(-1)).toBe(20)
})

it.each([
  ['distance', undefined],
  ['`visible`', (_room, _viewer, { x }) => x < 90],
])(
  'an entity that ends while it waits for the budget has its last events, unless %s hides it',
  { tags: ['long'] },
  async (_, visible) => {
    const game = defineGame({
      id: 'mines',
      input: {},
      events: { burst: { x: place }, cleared: { mine: entityRef(), x: place } },
      commands: { clear: { mine: entityRef(), x: place } },
      entities: {
        reader: { fields: { x: place, y: place } },
        mine: {
          fields: { x: place, y: place, age: place, words: textField(200) },
          step(mine, _input, ctx) {
            if (++mine.age < 1 + (mine.x % 10)) return
            ctx.emit('burst', mine)
            ctx.command('clear', { mine: mine.id, x: mine.x })
            ctx.despawn(mine)
          },
        },
      },
    })
    const match = testMatch(game, {
      onJoin: (room, { seat }) => void room.spawn('reader', { owner: seat }),
      commands: { clear: (room, values) => room.emit('cleared', values) },
      interest: { grid: { around: ['reader'], radius: visible ? 200 : 50 }, visible, budgetBytesPerSecond: 500 },
    })
    const ann = await match.join()
    const heard = { burst: [], cleared: [] }
    for (const name of ['burst', 'cleared']) ann.room.onEvent(name, ({ x }) => void heard[name].push(x))
    await match.run(500)
    const seen = Array.from({ length: 20 }, (_, x) => x).filter((x) => x % 10 > 0)
    for (const x of [...seen, 93, 98])
      match.room.call(() => match.room.spawn('mine', { x, words: `Mine number ${x} says: ${x ** 7}.`.repeat(4) }))
    const got = new Set()
    for (let n = 0; n < 60; n++) {
      await match.run(15)
      for (const { x } of ann.room.debug.server.mine) got.add(x)
    }
    expect(got.size).toBeLessThan(seen.length / 2)
    for (const places of Object.values(heard)) expect(places.toSorted((a, b) => a - b)).toEqual(seen)
  },
)
