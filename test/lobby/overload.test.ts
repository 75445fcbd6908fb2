import { expect, it } from 'vitest'
import { overloaded } from '../../server/src/lobby/matchmaking/quick-match-flow-control.ts'
import { LobbyShards, Tab } from './lobby-shards.ts'

/** The matchmaker refuses so many searches with this time to retry, and then has a room. */
async function start(refusals: number, retryAfterMs: number) {
  const net = new LobbyShards(2)
  const hall = await net.open(new Tab(), [1])
  const askedMs: number[] = []
  for (const { services } of net.shards)
    services.calls.handle('match', (_body, _from, nowMs, answer) => {
      const found = { ok: true, body: { room: 'den', url: 'ws://a', tickets: [''] } } as const
      answer(askedMs.push(nowMs) > refusals ? found : overloaded(retryAfterMs))
    })
  return { net, hall, askedMs }
}

it('a client repeats a refused quick match after the time that the matchmaker has named', async () => {
  const { net, hall, askedMs } = await start(2, 3_000)
  expect(await net.get(hall.quickMatch())).toMatchObject({ room: 'den' })
  const gaps = askedMs.slice(1).map((atMs, n) => atMs - (askedMs[n] ?? 0))
  expect(gaps.map((ms) => ms >= 3_000 && ms < 4_600)).toEqual([true, true])
})

it('after 15 s of refusals, quickMatch rejects with the time to retry', async () => {
  const { net, hall, askedMs } = await start(9, 8_000)
  await expect(net.get(hall.quickMatch())).rejects.toMatchObject({ code: 'NOT_READY', retryAfterMs: 8_000 })
  expect(askedMs).toHaveLength(2)
})

it('a client that closes the lobby while it waits does not ask again', async () => {
  const { net, hall, askedMs } = await start(1, 2_000)
  const failed = hall.quickMatch().catch(({ code }) => code)
  await net.run(500)
  hall.close()
  await net.run(4_000)
  expect([await failed, askedMs.length]).toEqual(['LEFT', 1])
})

it('the search of a client that leaves before its turn never reaches the matchmaker', async () => {
  const net = new LobbyShards(1)
  const [stays, leaves] = [await net.open(new Tab(), [0]), await net.open(new Tab(), [0])]
  const asked: unknown[] = []
  for (const { services } of net.shards) {
    services.calls.handle('match', (body) => asked.push(body))
    const seeker = { players: [], attributes: {}, skill: undefined, skillRange: 0 }
    for (let n = 0; n < 256; n++) services.matchmaker.seek(seeker, net.scheduler.now(), () => {})
  }
  for (const hall of [leaves, stays]) hall.quickMatch().catch(() => {})
  await net.run(200)
  leaves.close()
  await net.run(1_000)
  expect(asked.slice(256)).toMatchObject([{ players: [{ id: stays.you }] }])
})
