/** What the join secret of a hello can do, and what it cannot. */
import { expect, it } from 'vitest'
import { TestServer } from '../raw-client.ts'
import { type Walkers, walkerRules, walkers } from '../test-game.ts'
import { SECOND, twoShards } from './two-shards.ts'

const joinSecret = 'what ann has drawn at random'
const LOST = { code: 'CONNECTION_LOST', message: '' } as const

function say(server: TestServer<Walkers>, more: object) {
  const client = server.connect()
  client.hello(more)
  server.run(50)
  return client
}

const start = () => new TestServer<Walkers>(walkers, walkerRules, { graceMs: 15_000 })

it('a retry gets the seat, a resume token of its own, and replaces the first connection', () => {
  const server = start()
  const first = say(server, { joinSecret })
  const retry = say(server, { joinSecret, repeats: 1 })
  expect([retry.welcome?.playerId, first.closed?.code]).toEqual([first.welcome?.playerId, 'REPLACED'])
  expect(say(server, { resume: retry.welcome?.resume }).welcome).toMatchObject({ seat: 1, resumed: true })
})

it('another secret, or a resume token in its place, gets another seat', () => {
  const server = start()
  const ann = say(server, { joinSecret })
  const token = ann.welcome?.resume ?? ''
  const others = [`${joinSecret}!`, token, token.split('.')[1]].map((joinSecret) => ({ joinSecret, repeats: 1 }))
  expect([others.map((hello) => say(server, hello).welcome?.seat), ann.closed]).toEqual([[2, 3, 4], undefined])
})

it('a secret is worthless once its client has played', () => {
  const server = start()
  const ann = say(server, { joinSecret })
  server.play([ann], 2)
  expect([say(server, { joinSecret, repeats: 1 }).welcome?.seat, ann.closed]).toEqual([2, undefined])
})

it('a hello that its retry has overtaken is refused', () => {
  const server = start()
  const retry = say(server, { joinSecret, repeats: 2 })
  const late = [0, 1, 2].map((repeats) => say(server, { joinSecret, repeats }).closed?.code)
  expect([late, retry.closed]).toEqual([['NOT_READY', 'NOT_READY', 'NOT_READY'], undefined])
})

it('a secret gets no welcome while onJoin runs, also in the form of a resume token', () => {
  const ids: string[] = []
  const server = new TestServer<Walkers>(walkers, {
    ...walkerRules,
    onJoin: (_room, { id }) => new Promise(() => ids.push(id)),
  })
  say(server, { joinSecret })
  const retries = [{ joinSecret, repeats: 1 }, { resume: `${ids[0]}.join ${joinSecret}` }]
  expect([retries.map((hello) => say(server, hello).welcome), ids.length]).toEqual([[undefined, undefined], 1])
})

it.each(['', 'short', 'x'.repeat(65), 7])('the secret %j is malformed', (joinSecret) => {
  expect(say(start(), { joinSecret }).closed?.code).toBe('MALFORMED')
})

it('a secret is in no log line, and in no copy of the room', () => {
  const { first, core, run } = twoShards()
  say(first, { joinSecret }).link.close(LOST)
  say(first, { joinSecret, repeats: 1 })
  say(first, { joinSecret })
  run(50)
  const keyframe = JSON.stringify(core.backup.keyframe(), (_key, value) =>
    value instanceof Uint8Array ? Buffer.from(value).toString('latin1') : value,
  )
  expect(first.lines.length).toBeGreaterThan(0)
  expect(JSON.stringify(first.lines) + keyframe).not.toContain(joinSecret)
})

it('a retry finds its seat after a failover, with the messages of onJoin', () => {
  const { first, second, replica, run, calls } = twoShards({
    onJoin(room, player) {
      calls.push('join')
      room.send(player, 'said', { text: 'hello', seat: 0 })
    },
  })
  const ann = say(first, { joinSecret })
  run(50)
  first.host.runner.dropRoom('main', LOST)
  second.host.runner.restoreRoom('main', { epoch: SECOND, created: {} }, replica)
  const retry = say(second, { joinSecret, repeats: 1 })
  second.run(500)
  expect(retry.welcome).toMatchObject({ playerId: ann.welcome?.playerId, resume: expect.stringContaining('.') })
  expect([retry.of('msg').map(({ v }) => v), calls]).toEqual([[['hello', 0]], ['create', 'join', 'restore']])
})
