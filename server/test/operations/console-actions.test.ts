/** Tests where the console's actions run, who may run them, what is recorded, and the figures of the first page. */
import { NetError } from '@tickmesh/shared'
import { expect, it } from 'vitest'
import type { Member } from '../../src/core/membership.ts'
import type { LocateAnswer } from '../../src/core/room-location.ts'
import type { Actions, Args, ConsoleParts } from '../../src/operations/dashboard/admin-action.ts'
import { AdminActionRunner } from '../../src/operations/dashboard/admin-action-runner.ts'
import { ConsoleTokens } from '../../src/operations/dashboard/console-tokens.ts'
import { LastMinuteCounters } from '../../src/operations/dashboard/last-minute-counters.ts'
import { OPERATOR_ACTIONS } from '../../src/operations/dashboard/operator-actions.ts'
import { OVERVIEW_ACTIONS } from '../../src/operations/dashboard/overview-actions.ts'
import { PLAYER_ACTIONS } from '../../src/operations/dashboard/player-actions.ts'
import { SEARCH_ACTIONS } from '../../src/operations/dashboard/search-actions.ts'
import { accountOf } from '../../src/store/account.ts'
import { TestServer } from '../raw-client.ts'
import { walkerRules, walkers } from '../test-game.ts'

const [READS, CHANGES] = ['a-token-that-only-reads', 'a-token-that-also-changes']
const tokens = new ConsoleTokens({
  readTokens: [{ name: 'ann', token: READS }],
  changeTokens: [{ name: 'bob', token: CHANGES }],
})
const ACTIONS: Actions = {
  ...OVERVIEW_ACTIONS,
  ...OPERATOR_ACTIONS,
  ...PLAYER_ACTIONS,
  ...SEARCH_ACTIONS,
  poke: { needs: 'change', at: 'room', run: (_, { room, who }) => `${who} in ${room.id}` },
  kick: { needs: 'change', at: 'room', run: () => ({ account: 'eve' }) },
  shout: { needs: 'change', at: 'all', run: () => {} },
  pause: { needs: 'dev', run: () => {} },
  broken: { needs: 'read', at: 'room', run: () => Promise.reject(new Error('a secret')) },
}

/** The shards `a` and `b`, each with one player in a room of its own. All actions are sent to `a`. */
function twoShards() {
  const recorded: string[] = []
  const cluster = { isCut: false, found: { kind: 'there', place: { owner: 'b' } } as LocateAnswer }
  const shard = (name: string) => {
    const server = new TestServer(walkers, walkerRules)
    server.join(`room-${name}`)
    const health = { lateInputs: 0, corrections: 0, errors: 0, seconds: 60, events: [], outsideCluster: false }
    const add = async (entry: Args) =>
      void recorded.push(`${name}: ${entry.by} ${entry.action} ${entry.account ?? entry.detail}`)
    const parts = {
      host: server.host,
      log: server.lines.push.bind(server.lines),
      health: () => health,
      record: { add },
      bans: { ban: async (subject: string) => void recorded.push(`banned ${subject}`) },
    }
    const ask = async (_: unknown, call: object) => {
      if (cluster.isCut) throw new NetError('NOT_READY', 'b is silent.')
      return JSON.parse(JSON.stringify(await b.runner.answer(call, tokens)))
    }
    const runner: AdminActionRunner = new AdminActionRunner(ACTIONS, parts as unknown as ConsoleParts, {
      operator: { name, locate: async () => cluster.found },
      calls: { others: () => [{ name: 'b', life: 'b' } as Member], ask },
    })
    return { server, health, runner }
  }
  const [a, b] = [shard('a'), shard('b')]
  const run = (name: string, args: Args = {}, token = CHANGES) =>
    a.runner.run({ name, args, operator: tokens.operatorOf(token) ?? expect.unreachable() })
  return { a, b, cluster, recorded, run }
}

it("an action for a room runs on that room's shard, and is recorded once, also if it fails", async () => {
  const { run, cluster, recorded } = twoShards()
  expect([await run('poke', { room: 'room-a' }), await run('poke', { room: 'room-b' })]).toEqual([
    'bob in room-a',
    'bob in room-b',
  ])
  await expect(run('poke', { room: 'moved' })).rejects.toMatchObject({ code: 'ROOM_NOT_FOUND' })
  cluster.found = { kind: 'unknown', why: 'no lease' }
  await expect(run('poke', { room: 'room-b' })).rejects.toMatchObject({ code: 'NOT_READY' })
  await expect(run('poke', { room: 7 })).rejects.toMatchObject({ code: 'BAD_ARGUMENT' })
  await run('rooms')
  expect(recorded.slice(0, 2)).toEqual(['a: bob poke {"room":"room-a"}', 'a: bob poke {"room":"room-b"}'])
  expect(recorded.slice(2)).toEqual(Array(3).fill(expect.stringContaining('failed')))
})

it('an action for all runs on the shards that answer, and names the others', async () => {
  const { run, cluster, recorded } = twoShards()
  cluster.isCut = true
  expect(await run('shout')).toEqual([
    { shard: 'a', result: null },
    { shard: 'b', error: 'b is silent.' },
  ])
  expect(recorded).toEqual([expect.stringContaining('b is silent.')])
  expect(await run('rooms')).toMatchObject({ count: 1, missing: [{ shard: 'b' }] })
})

it('each shard checks token and right itself, and no token has the right of the author', async () => {
  const { run, b } = twoShards()
  await expect(run('shout', {}, READS)).rejects.toMatchObject({ code: 'REQUEST_REFUSED' })
  await expect(run('pause')).rejects.toThrow('only under "tickmesh dev"')
  const calls = [...[READS, '', undefined].map((token) => ({ name: 'shout', token })), 'rubbish']
  const answers = await Promise.all(calls.map((call) => b.runner.answer(call, tokens)))
  expect(answers.map((answer) => 'code' in answer && answer.code)).toEqual([
    'REQUEST_REFUSED',
    'BAD_STATE',
    'BAD_STATE',
    'BAD_ARGUMENT',
  ])
})

it('a fault in an action goes to the log of its shard, and not to the operator', async () => {
  const { run, b } = twoShards()
  await expect(run('broken', { room: 'room-b' })).rejects.toThrow('the action failed on the shard b. Its log says why.')
  expect(b.server.lines.at(-1)).toMatchObject({ event: 'console-failed', message: expect.stringContaining('a secret') })
})

it('the first page and the list of rooms count the same people, and bots apart', async () => {
  const { run, b } = twoShards()
  b.server.connect({}, undefined, true, { isBot: true }).hello({ room: 'room-b' })
  b.server.run(100)
  expect(await run('overview')).toMatchObject({ verdict: 'fine', reasons: [], players: 2, bots: 1, rooms: 2 })
  expect(await run('rooms', { search: 'M-B' })).toMatchObject({
    rooms: [{ id: 'room-b', shard: 'b', players: 1, bots: 1 }],
  })
})

it.each([
  [{ lateInputs: 20, corrections: 5 }, 'fine'],
  [{ lateInputs: 1_000 }, 'warn'],
  [{ errors: 1 }, 'warn'],
  [{ outsideCluster: true, errors: 1 }, 'bad'],
])('with %j on another shard, the verdict is %s', async (health, verdict) => {
  const { run, b } = twoShards()
  const { lateInputs, corrections, errors } = Object.assign(b.health, health)
  expect(await run('overview')).toMatchObject({ verdict, lateInputs, corrections, errors })
})

it('a player of another shard is found by name, and only a known id, an address or a forced id is banned', async () => {
  const { run, b, cluster, recorded } = twoShards()
  b.server.connect().hello({ room: 'room-b', options: { name: 'Eve' } })
  b.server.run(100)
  const account = accountOf(b.server.host.runner.roomNamed('room-b')?.seats.players.at(-1)?.who.identity)
  const eve = { account, name: 'Eve', isNameUnverified: true }
  expect(await run('account.find', { text: 'eVe' })).toMatchObject({
    found: [{ ...eve, rooms: ['room-b'] }],
    only: eve,
  })
  expect(await run('account.names', { accounts: [account, 'id-8'] })).toEqual(['Eve (unverified)', ''])
  await expect(run('ban', { subject: 'Eve' })).rejects.toThrow('no one was banned')
  for (const args of [{ subject: account }, { subject: '203.0.113.7' }, { subject: 'id-8', force: true }])
    await run('ban', args)
  expect(recorded).toEqual([`banned ${account}`, 'banned 203.0.113.7', 'banned id-8'])
  cluster.isCut = true
  expect(await run('account.find', { text: 'Eve' })).toMatchObject({ count: 0, missing: [{ shard: 'b' }] })
  await expect(run('ban', { subject: account })).rejects.toThrow('b is silent.')
})

it('the first page lists the notice to all once, and those to the rooms of all shards', async () => {
  const { run } = twoShards()
  await run('notice.all', { text: 'Soon', minutes: 30 })
  await run('room.notice', { room: 'room-b', text: 'Here' })
  expect(await run('overview')).toMatchObject({
    notices: [
      { room: null, message: 'Soon' },
      { room: 'room-b', message: 'Here' },
    ],
  })
})

it('troubles count for a minute', () => {
  const minute = new LastMinuteCounters(() => ({ lateInputs: 3, corrections: 2, errors: 1 }), 0)
  for (let ms = 10_000; ms <= 50_000; ms += 10_000) minute.note(ms)
  expect(minute.read(59_000)).toEqual({ lateInputs: 3, corrections: 2, errors: 1, seconds: 59 })
  minute.note(60_000)
  expect(minute.read(60_000)).toEqual({ lateInputs: 0, corrections: 0, errors: 0, seconds: 50 })
})

it('the audit log names the account that an action on another shard has affected', async () => {
  const { run, recorded } = twoShards()
  await run('kick', { room: 'room-b' })
  expect(recorded).toEqual(['a: bob kick eve'])
})
