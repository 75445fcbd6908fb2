import { beforeAll, expect, it } from 'vitest'
import { defineGame, defineRules, int, press } from '../../src/index.ts'
import { testMatch, testUpgrade } from '../../src/testing/index.ts'

function counters(max: number, perPress = 1) {
  return defineGame({
    id: 'counters',
    input: { add: press() },
    entities: {
      counter: {
        fields: { count: int(0, max) },
        step(counter, { add }) {
          counter.count = Math.min(max, counter.count + add * perPress)
        },
      },
    },
  })
}

const from = counters(100)
const recordings: Uint8Array[] = []

/** One of two players presses 20 times in two seconds. */
beforeAll(async () => {
  const rules = defineRules(from, { onJoin: (room, { seat }) => void room.spawn('counter', { owner: seat }) })
  const match = testMatch(from, rules, { record: true })
  const ann = await match.join()
  await match.join()
  for (let n = 0; n < 20; n++) {
    ann.press('add')
    await match.run(100)
  }
  recordings.push(match.recording())
})

it('the recorded players come back to their seats after each upgrade, and play on', { tags: ['long'] }, async () => {
  const game = counters(1_000)
  let [away, max] = [0, 0]
  const rules = defineRules(game, {
    upgrade: true,
    onDisconnect: () => away++,
    onTick(room) {
      max = Math.max(max, room.world.counter.ownedBy(2)?.count ?? 0)
    },
  })
  expect(await testUpgrade(game, rules, { from, recordings, times: 4 })).toEqual({ tried: 4, failed: 0, failures: [] })
  expect(away).toBe(0)
  // The second player has never pressed in the recording.
  expect(max).toBeGreaterThan(0)
})

it('names the ticks at which a value does not fit', async () => {
  const { failed, failures } = await testUpgrade(counters(12), { upgrade: true }, { from, recordings, times: 4 })
  expect(failed).toBe(2)
  expect(failures[0]).toMatchObject({ during: 'upgrade', message: expect.stringContaining('int(0, 12) cannot hold') })
})

it('in a rollback, the way back of the recorded version converts the match', async () => {
  const fromRules = defineRules(from, {
    upgrade: {
      back: { to: 'any', entities: { counter: ({ count }, earlier) => Object.assign(earlier, { count: count >> 1 }) } },
    },
  })
  const result = await testUpgrade(counters(12), { upgrade: true }, { from, fromRules, recordings, times: 2 })
  expect(result).toEqual({ tried: 2, failed: 0, failures: [] })
})

it('reports once what the new rules throw after an upgrade', async () => {
  const game = counters(1_000)
  const rules = defineRules(game, {
    upgrade: true,
    onRestore() {
      throw new Error('no map')
    },
  })
  const { failed, failures } = await testUpgrade(game, rules, { from, recordings, times: 1 })
  expect([failed, failures]).toEqual([
    1,
    [expect.objectContaining({ during: 'play', message: expect.stringContaining('no map') })],
  ])
})

it('says so if the recordings are of another version than `from`', async () => {
  const { failures } = await testUpgrade(from, { upgrade: true }, { from: counters(100, 2), recordings, times: 1 })
  expect(failures).toEqual([expect.objectContaining({ during: 'replay' })])
})
