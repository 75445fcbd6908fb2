import { Lab } from 'tickmesh/testing/advanced'
import { expect, it } from 'vitest'
import { hashOf } from '../../server/src/host/secret-hash-node.ts'
import { Kicks } from '../../server/src/room/seats/kicks.ts'
import { cardGame, cardTable, endOf, PATH } from './card-table.ts'

const LONG = { tags: ['long'] }

it('a kick keeps its player out of that room, until the rules allow a return', async () => {
  const { match, sit } = cardTable()
  await sit('ann')
  const end = endOf(await sit('bob'))
  const bob = match.room.players.get(2)
  match.room.call(() => match.room.kick(bob, 'Go home.'))
  await match.run(1_000)
  expect(end.reason).toEqual({ code: 'KICKED', message: 'Go home.' })
  await expect(match.join({ guest: 'bob' })).rejects.toMatchObject({ code: 'KICKED', text: 'Go home.' })
  await match.join({ guest: 'bob', room: 'other' })
  expect(() => match.room.call(() => match.room.allowReturn(undefined))).toThrow('got no account')
  match.room.call(() => match.room.allowReturn(bob.identity))
  expect((await match.join({ guest: 'bob' })).seat).toBe(2)
})

it('the rules list their kicks and lift one, and a call reads its own changes until it is undone', async () => {
  const { match, sit } = cardTable({}, {}, cardGame({ maxPlayers: 3 }))
  for (const name of ['ann', 'bob', 'cy']) await sit(name, { options: { name } })
  const { room } = match
  const [, bob, cy] = room.players.values()
  const names = () => room.kicks.map(({ name }) => name)
  const listed = { id: bob.id, account: bob.identity.id, name: 'bob', isNameUnverified: true, message: 'Go home.' }
  const { id } = cy
  room.call(() => {
    room.kick(bob, 'Go home.')
    room.kick(cy)
    expect(names()).toEqual(['bob', 'cy'])
  })
  await match.run(1_000)
  expect(room.kicks[0]).toEqual({ ...listed, atMs: expect.any(Number) })
  const undone = () => {
    expect([room.liftKick(id), room.liftKick(id), names()]).toEqual([true, false, ['bob']])
    throw new Error('undone')
  }
  expect(() => room.call(undone)).toThrow('undone')
  expect(() => room.call(() => room.liftKick(undefined))).toThrow('no string')
  expect(() => room.liftKick(id)).toThrow('outside a call')
  expect(names()).toEqual(['bob', 'cy'])
  room.call(() => room.liftKick(id))
  await match.join({ guest: 'cy' })
  await expect(match.join({ guest: 'bob' })).rejects.toMatchObject({ code: 'KICKED' })
})

it.each([
  ['connected', true],
  ['away', true],
  ['away', false],
])('a player who is %s learns of the kick, and whether it may return (%s)', LONG, async (state, mayReturn) => {
  const { match, sit } = cardTable()
  await sit('ann')
  const bob = await sit('bob')
  const end = endOf(bob)
  if (state === 'away') bob.disconnect()
  await match.run(20_000)
  match.room.call(() => match.room.kick(match.room.players.get(2), 'Wake up.', { mayReturn }))
  await match.run(1_000)
  await expect(bob.reconnect()).rejects.toThrow('KICKED')
  expect(end.reason).toEqual({ code: 'KICKED', message: 'Wake up.', ...(mayReturn && { mayReturn }) })
  const joined = await match.join({ guest: 'bob' }).catch(({ code }) => ({ seat: code }))
  expect(joined.seat).toBe(mayReturn ? 2 : 'KICKED')
})

it('a kicked player cannot watch', LONG, async () => {
  const lab = new Lab({ game: cardGame(), rules: {}, seed: 1, spectators: {} })
  for (const guest of ['ann', 'bob']) await lab.join({ path: PATH, guest })
  const room = lab.host.rooms.get('main')
  room.call(() => room.kick(room.players.get(2)))
  await lab.run(500)
  await expect(lab.join({ path: PATH, guest: 'bob', spectateMs: 3_000 })).rejects.toMatchObject({ code: 'KICKED' })
})

it('a room forgets the oldest of 1,000 kicks, and says so', () => {
  const events = []
  const kicks = new Kicks(
    { commit: { afterLogged: (run) => run(true) }, transaction: { onCommit: (run) => run(), onUndo() {} } },
    { id: 'main', hashOf, wallMs: () => 0, log: ({ event }) => events.push(event) },
  )
  for (let n = 0; n <= 1_000; n++)
    kicks.add({ who: { identity: `p${n}` }, connection: {} }, { code: 'KICKED', message: '' }, {})
  expect([kicks.refusalOf('p0'), kicks.refusalOf('p1')?.code, events]).toEqual([
    undefined,
    'KICKED',
    ['kick-forgotten'],
  ])
})
