/** Each viewer has its own count of an entity's teleports. test/secrets has the tests that it tells of no hidden one. */
import { defineGame, defineRules, fixed, int, SeededRandom, serverOnly } from 'tickmesh'
import { testMatch } from 'tickmesh/testing'
import { expect, it } from 'vitest'

const place = fixed(0, 4_000, 1 / 16)
const game = defineGame({
  id: 'bats',
  entities: {
    bat: { max: 200, fields: { x: place, y: place, speed: serverOnly(int(1, 9)), hides: serverOnly(int(0, 1)) } },
  },
})
const visible = (_room: unknown, _viewer: unknown, { hides }: { hides: number }) => hides === 0

it.each([1, 2, 3])(
  'an entity that has teleported %i times out of sight glides, and then jumps, on every screen',
  async (times) => {
    const match = testMatch(game, defineRules(game, { interest: { visible } }))
    const clients = [await match.join(), await match.spectate()]
    const { id } = match.room.call(() => match.room.spawn('bat', { hides: 1 }))
    const change = (values: object, teleports = 0) =>
      match.room.call(() => {
        const bat = match.room.world.bat.get(id) ?? expect.unreachable()
        for (let n = 0; n < teleports; n++) bat.teleported()
        Object.assign(bat, values)
      })
    const drawn = clients.map(({ room }) => {
      const xs: number[] = []
      room.onFrame(({ bat }) => void xs.push(bat.get(id)?.x ?? 0))
      return xs
    })
    for (const step of [
      () => change({}, times),
      () => change({ hides: 0 }),
      () => change({ x: 1_000 }),
      () => change({ x: 2_000 }, 1),
    ]) {
      step()
      await match.run(400)
    }
    for (const xs of drawn) {
      expect(xs.filter((x) => x > 0 && x < 1_000)).not.toEqual([])
      expect(new Set(xs.filter((x) => x > 1_000))).toEqual(new Set([2_000]))
    }
  },
)

// The default budget makes this swarm a horde, whose packets build on two snapshots. The small one leaves updates out.
it.each([{}, { budgetBytesPerSecond: 1_000 }])(
  'clients decode a swarm that teleports in and out of sight, with loss and %o',
  { tags: ['long'] },
  async (budget) => {
    const random = new SeededRandom(1)
    const rules = defineRules(game, {
      interest: { visible, ...budget },
      onCreate(room) {
        for (let n = 0; n < 200; n++) room.spawn('bat', { x: 10 * n, speed: 1 + (n % 9) })
      },
      onTick(room) {
        for (const bat of room.world.bat) {
          bat.y = (bat.y + bat.speed) % 4_000
          if (random.int(0, 99) === 0) bat.teleported()
          if (random.int(0, bat.hides ? 5 : 99) === 0) bat.hides = 1 - bat.hides
        }
      },
    })
    const match = testMatch(game, rules, { network: { rttMs: 150, jitterMs: 30, loss: 0.1, link: 'webrtc' } })
    const clients = [await match.join(), await match.spectate()]
    await match.run(3_000)
    for (const client of clients) {
      expect(client.room.stats.checkFailures).toBe(0)
      expect(client.state('bat').length).toBeGreaterThan(100)
    }
  },
)

it('clients that see the same, but not since the same time, do not share a snapshot with a count', async () => {
  const rules = defineRules(game, {
    interest: { visible },
    onJoin: (room, { seat }) => void room.spawn('bat', { owner: seat }),
  })
  const match = testMatch(game, rules, { network: { rttMs: 0 } })
  const clients = [await match.join()]
  const bat = match.room.call(() => match.room.spawn('bat', { x: 9 }))
  await match.run(100)
  match.room.call(() => bat.teleported())
  while (clients.length < 4) clients.push(await match.join())
  await match.run(500)
  expect(clients.map(({ room }) => room.stats.checkFailures)).toEqual([0, 0, 0, 0])
})
