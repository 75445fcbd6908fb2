import { defineCharacter } from 'tickmesh'
import { Lab } from 'tickmesh/testing/advanced'
import { expect, it } from 'vitest'
import { TestServer } from '../../server/test/raw-client.ts'
import { cardGame, cardTable, endOf, PATH } from './card-table.ts'

const LONG = { tags: ['long'] }

it('a guest without a database gets its own seat back in a locked, full room, with the messages that it has missed', async () => {
  const { match, calls, sit } = cardTable()
  const ann = await sit('ann')
  await sit('bob')
  const player = match.room.players.get(1)
  match.room.call(() => {
    match.room.list({ state: 'closed' })
    match.room.send(player, 'note', { n: 1 })
  })
  ann.send('act')
  await match.run(500)
  ann.disconnect()
  await match.until(() => !player.connected)
  match.room.call(() => match.room.send(player, 'note', { n: 2 }))
  const again = await sit('ann')
  again.send('act')
  await match.run(500)
  expect(match.room.players.get(again.seat)).toBe(player)
  expect([again.own('card').value, again.messages('note')]).toEqual([11, [{ n: 2 }]])
  expect(calls).toEqual(['join 1', 'join 2', 'act 1', 'back 1', 'act 1'])
  await expect(match.join({ guest: 'cy' })).rejects.toMatchObject({ code: 'ROOM_FULL' })
})

it.each([
  ['a guest', {}, {}],
  ['a guest with a character', { character: defineCharacter({ initial: {} }) }, {}],
  ['an authenticated account', {}, { server: { authenticate: () => ({ id: 7 }) } }],
  ['an identity without an account', {}, { server: { authenticate: () => true } }],
])('a second tab of %s takes over the seat, and gets no second one', LONG, async (_, rules, options) => {
  const { match, calls, sit } = cardTable(rules, options)
  const first = endOf(await sit('ann'))
  await sit('ann')
  expect([first.reason?.code, match.room.players.size, calls]).toEqual(['REPLACED', 1, ['join 1', 'back 1']])
})

it('each of two logins in one browser gets its own seat back, if their identities have no id', LONG, async () => {
  const { sit } = cardTable({}, { server: { authenticate: ({ auth }) => ({ user: auth }) } })
  const seats = []
  for (const auth of ['ann', 'bob', 'bob', 'ann']) seats.push((await sit('browser', { auth })).seat)
  expect(seats).toEqual([1, 2, 2, 1])
})

it('a client that wakes up does not take the seat back from the one that has replaced it', LONG, async () => {
  const { match, sit } = cardTable()
  const laptop = await sit('ann')
  laptop.disconnect()
  const phone = await sit('ann')
  await expect(laptop.reconnect()).rejects.toThrow('REPLACED')
  await match.run(1_000)
  expect(phone.room.open).toBe(true)
})

it('a second tab takes over a join whose onJoin still runs', LONG, async () => {
  const { promise, resolve } = Promise.withResolvers()
  let joins = 0
  const lab = new Lab({ game: cardGame(), rules: { onJoin: () => ++joins && promise }, seed: 1 })
  const first = lab.join({ path: PATH, guest: 'ann' }).catch(({ code }) => code)
  await lab.run(500)
  const second = lab.join({ path: PATH, guest: 'ann' })
  expect(await first).toBe('REPLACED')
  resolve()
  expect([(await second).seat, joins]).toEqual([1, 1])
})

it('an identity cannot serve as its secret, and production refuses a secret that is easy to guess', LONG, async () => {
  const lab = new Lab({ game: cardGame(), rules: {}, seed: 1, development: false })
  await lab.join({ path: PATH })
  const { id } = lab.host.rooms.get('main').players.get(1).identity
  expect((await lab.join({ path: PATH, guest: id })).seat).toBe(2)
  await expect(lab.join({ path: PATH, guest: 'ann' })).rejects.toMatchObject({ code: 'UNAUTHENTICATED' })
})

it('under tickmesh dev, each open tab is a guest of its own, and a reopened one gets its seat back', () => {
  const server = new TestServer(cardGame(), {}, { graceMs: 15_000 })
  const openTab = () => {
    const tab = server.connect({}, undefined, true, { isUnderDev: true })
    tab.hello({ guest: 'the secret of one browser' })
    server.run(300)
    return tab
  }
  const [first, second] = [openTab(), openTab()]
  const [one, two] = [...server.host.rooms.get('main').players.values()].map(({ identity }) => identity.id)
  expect([first.closed, two]).toEqual([undefined, `${one}-2`])
  second.link.close({ code: 'CONNECTION_LOST', message: '' })
  server.run(100)
  expect(openTab().welcome.playerId).toBe(second.welcome.playerId)
})

it.each([
  ['after a third client has come', ['ann', 'ann']],
  ['after it has given up reconnecting', ['ann']],
])('a client that joins again by itself leaves the seat to a newer one, %s', LONG, async (_, guests) => {
  const { match, sit } = cardTable({}, { server: { graceMs: 5_000 } })
  const laptop = await sit('ann')
  laptop.disconnect()
  for (const guest of guests.slice(1)) await sit(guest)
  const phone = await sit('ann')
  if (guests.length === 1) await match.until(() => !laptop.room.open, 120_000)
  await expect(laptop.reconnect()).rejects.toThrow(/RESUME_REFUSED|CONNECT/)
  const joinAgain = async () => {
    const outcome = laptop.room.joinAgain().catch(({ code }) => code)
    await match.run(5_000)
    return outcome
  }
  expect([await joinAgain(), phone.room.open]).toEqual(['REPLACED', true])
  // The player has read that, and asks for the seat.
  expect([(await joinAgain()).seat, phone.room.open]).toEqual([1, false])
})
