/** In a room with interest management, an id tells nothing of other spawns, and is still unique and predicted. */
import { bool, button, defineGame, int, openJournal, press, Replay } from 'tickmesh'
import { testMatch, testSecret } from 'tickmesh/testing'
import { describe, expect, it } from 'vitest'

const gameOf = (more = {}) =>
  defineGame({
    id: 'traps',
    input: { lay: press(), shoot: press(), bluff: press(), drop: button(), burst: press() },
    entities: {
      hero: {
        fields: { roll: int(0, 999_999) },
        step(hero, { lay, shoot, bluff, drop, burst }, ctx) {
          if (lay) ctx.spawn('trap', {})
          if (shoot) ctx.spawn('coin', {})
          if (shoot) hero.roll = Math.floor(999_999 * ctx.random())
          if (bluff) ctx.spawn('coin', { isHidden: true })
          if (drop) ctx.spawn('coin', { owner: 0 })
          for (let n = 0; n < 40 * burst; n++) ctx.spawn('coin', {})
        },
      },
      trap: { fields: { power: int(0, 9) } },
      coin: { max: 64, fields: { isHidden: bool() } },
    },
    ...more,
  })

async function start(options = {}, game = gameOf()) {
  const rules = {
    onJoin: (room, { seat }) => void room.spawn('hero', { owner: seat }),
    interest: { visible: (_room, _viewer, entity) => entity.type !== 'trap' && entity.isHidden !== true },
  }
  const match = testMatch(game, rules, options)
  const [ann, bob] = [await match.join(), await match.join()]
  await match.run(500)
  const spawn = (type, fields = {}) => match.room.call(() => match.room.spawn(type, fields).id)
  return { match, ann, bob, spawn }
}

const HIDDEN = {
  'traps of the rules': ({ spawn }) => [spawn('trap'), spawn('trap'), spawn('trap')],
  "a rival's hidden coin": ({ spawn }) => spawn('coin', { owner: 1, isHidden: true }),
  'a trap by a press': ({ ann }) => ann.press('lay'),
  'a hidden coin by a press': ({ ann }) => ann.press('bluff'),
}

describe.each(['own', 'all'])("with predict: '%s'", (predict) => {
  it.each(Object.entries(HIDDEN))('%s changes no id or roll that the rival sees', async (name, hide) => {
    const seen = []
    for (const hides of [false, true]) {
      const played = await start({}, gameOf({ predict }))
      const { match, ann, bob, spawn } = played
      if (hides) hide(played)
      await match.run(100)
      // In the same tick, a step's hidden coin would take the key of its visible one.
      if (hides && name !== 'a hidden coin by a press') hide(played)
      spawn('coin')
      ann.press('shoot')
      await match.run(500)
      expect(bob.state('coin')).toHaveLength(2)
      seen.push([bob.state('coin'), bob.state('hero')])
    }
    expect(seen[1]).toEqual(seen[0])
  })
})

it("an event's key tells neither hidden presses nor hidden events, nor whose step it came from", async () => {
  const step = (hero, { sneak, shout }, ctx) => {
    if (sneak) ctx.emit('noise', { isLoud: false })
    if (shout) ctx.emit('noise', { isLoud: true })
    hero.noises += sneak + shout
  }
  const game = defineGame({
    id: 'noises',
    input: { sneak: press(), shout: press() },
    events: { noise: { isLoud: bool() } },
    entities: { hero: { fields: { noises: int(0, 9) }, step } },
  })
  const rules = {
    onJoin: (room, { seat }) => void room.spawn('hero', { owner: seat }),
    interest: { visible: () => false, hears: (_room, _viewer, _name, { isLoud }) => isLoud },
  }
  await testSecret(game, rules, {
    secrets: [0, 1],
    async play(match, culprit) {
      const [ann, cat, bob] = [await match.join(), await match.join(), await match.join()]
      await match.run(500)
      for (let round = 0; round < 2; round++) {
        if (culprit === 0) ann.press('shout')
        else for (const name of ['sneak', 'shout']) cat.press(name)
        await match.run(200)
      }
      expect(bob.events('noise')).toHaveLength(2)
      return { bob }
    },
  })
})

it("a deck's ids are not in the order of its cards, and differ between matches", async () => {
  const decks = []
  for (const seed of [1, 2]) {
    const { spawn } = await start({ seed })
    decks.push(Array.from({ length: 52 }, () => spawn('coin')))
  }
  const rises = decks[0].filter((id, n) => id > decks[0][n - 1]).length
  expect(Math.abs(rises - 25)).toBeLessThan(9)
  expect(decks[0].filter((id, n) => id === decks[1][n]).length).toBeLessThan(3)
})

it("what a step drops without a press has neither its player's seat nor its tick in its id", async () => {
  const { match, ann } = await start()
  ann.hold({ drop: true })
  await match.run(300)
  ann.release()
  await match.run(300)
  const ids = match.state('coin').map(({ id }) => id)
  expect(new Set(ids.map((id) => (id >> 19) & 1023))).toEqual(new Set([0]))
  expect(ids.at(-1) - ids[0]).toBeGreaterThan(2 ** 17)
})

it.each([
  ['on time', { rttMs: 100 }],
  ['late', { rttMs: 100, jitterMs: 120 }],
])('a predicted spawn has the id that the server gives it, if its press is %s', async (_when, network) => {
  const { match, ann } = await start({ network, server: { maxInputWaitMs: 0 } })
  const predicted = new Set()
  ann.room.onFrame((view) => {
    for (const { id } of view.coin) predicted.add(id)
  })
  for (let n = 0; n < 30; n++) {
    ann.press('shoot')
    await match.run(100)
  }
  await match.run(1_000)
  expect(match.state('coin')).toHaveLength(30)
  expect(predicted).toEqual(new Set(match.state('coin').map(({ id }) => id)))
})

it('the rules never get an id twice, also after the first block of ids', async () => {
  const { match } = await start()
  const ids = new Set()
  for (let round = 0; round < 100; round++) {
    match.room.call(() => {
      for (const coin of [...match.room.world.coin]) match.room.despawn(coin)
      for (let n = 0; n < 30; n++) ids.add(match.room.spawn('coin', {}).id)
    })
    await match.run(17)
  }
  expect(ids.size).toBe(3_000)
})

it('more spawns than a tick has keys get the same ids when the steps run again, and the recording replays', async () => {
  const game = gameOf()
  const { match, ann } = await start({ record: true }, game)
  ann.press('burst')
  await match.run(300)
  ann.press('shoot')
  await match.run(300)
  const ids = match.state('coin').map(({ id }) => id)
  expect(new Set(ids).size).toBe(41)
  const replay = new Replay(openJournal(match.recording(), game))
  while (replay.step()) if (replay.world.byName.coin.count === 41) break
  expect([...replay.world.byName.coin].map(({ id }) => id)).toEqual(ids)
})
