import { int } from 'tickmesh'
import { Lab } from 'tickmesh/testing/advanced'
import { expect, it } from 'vitest'
import { cardGame, cardTable, PATH } from './card-table.ts'

const LONG = { tags: ['long'] }

it('a phone that sleeps for a minute keeps its seat in a game without inputs', async () => {
  const { match, calls, sit } = cardTable()
  const ann = await sit('ann')
  ann.disconnect()
  await match.run(60_000)
  await ann.reconnect()
  await match.run(500)
  expect([calls, ann.own('card').value]).toEqual([['join 1', 'back 1'], 11])
})

it.each([
  ['a game without inputs', 300_000, {}, cardGame()],
  ['a game with inputs', 15_000, {}, cardGame({ input: { steer: int(0, 1) } })],
  ['a server with graceMs', 4_000, { server: { graceMs: 4_000 } }, cardGame()],
])('%s frees the seat after %i ms', LONG, async (_, ms, options, game) => {
  const { match, calls, sit } = cardTable({}, options, game)
  ;(await sit('ann')).disconnect()
  await match.until(() => !match.room.players.get(1).connected)
  await match.run(ms - 1_000)
  expect(calls).toEqual(['join 1'])
  await match.run(2_000)
  expect(calls).toEqual(['join 1', 'leave 1'])
})

it(
  "a client keeps reconnecting for as long as the rules have said, and a player's own time comes first",
  LONG,
  async () => {
    const { match, calls, sit } = cardTable({}, { server: { graceMs: 1_000 } })
    const [ann, bob] = [await sit('ann'), await sit('bob')]
    match.room.call(() => {
      match.room.players.get(2).setGrace(5_000)
      match.room.setGrace('match')
    })
    await match.run(500)
    for (const client of [ann, bob]) client.disconnect()
    await match.run(600_000)
    await ann.reconnect()
    await match.run(500)
    expect(calls).toEqual(['join 1', 'join 2', 'leave 2', 'back 1'])
  },
)

it('a change counts from the disconnect, also for a player who is away', LONG, async () => {
  const onDisconnect = (_room, player) => player.setGrace(40_000)
  const { match, calls, sit } = cardTable({ onDisconnect }, { server: { graceMs: 1_000 } })
  ;(await sit('ann')).disconnect()
  await match.run(30_000)
  expect(calls).toEqual(['join 1'])
  match.room.call(() => match.room.players.get(1).setGrace(10_000))
  await match.run(300)
  expect(calls).toEqual(['join 1', 'leave 1'])
})

it('a grace period must be a time or "match"', async () => {
  const { match } = cardTable()
  await match.join()
  for (const wrong of [-1, Number.NaN, Number.POSITIVE_INFINITY, '5000', null])
    for (const target of [match.room, match.room.players.get(1)])
      expect(() => match.room.call(() => target.setGrace(wrong))).toThrow(/BAD_ARGUMENT.*or 'match'/)
})

it('a client that vanishes at its welcome gets no long grace period', LONG, async () => {
  const left = []
  const rules = { onCreate: (room) => room.setGrace('match'), onLeave: () => void left.push(1) }
  const lab = new Lab({ game: cardGame(), rules, seed: 1 })
  const tapClient = (link) => {
    let sent = 0
    const send = (lane, bytes) => void (sent++ === 0 && link.send(lane, bytes))
    return { ordered: link.ordered, bufferedBytes: 0, attach: (to) => link.attach(to), send, close() {} }
  }
  await lab.join({ path: PATH, tapClient })
  await lab.run(40_000)
  expect([left, lab.host.rooms.size]).toEqual([[1], 0])
})

it('a room whose players are all away closes after an hour', LONG, async () => {
  const { match, calls, sit } = cardTable({ onCreate: (room) => room.setGrace('match') })
  ;(await sit('ann')).disconnect()
  await match.run(3_550_000)
  expect(calls).toEqual(['join 1'])
  await match.run(100_000)
  expect(calls).toEqual(['join 1', 'leave 1'])
  expect(() => match.room).toThrow('has no room')
})

it('a full server closes the room that has been abandoned longest, but none before two minutes', LONG, async () => {
  const lab = new Lab({ game: cardGame(), rules: { onCreate: (room) => room.setGrace('match') }, seed: 1, maxRooms: 2 })
  for (const room of ['old', 'young']) {
    await lab.join({ path: PATH, room })
    await lab.run(2_000)
  }
  for (const room of ['old', 'young']) {
    lab.host.runner.roomNamed(room).seats.players[0].connection.end({ code: 'CONNECTION_LOST', message: '' })
    await lab.run(2_000)
  }
  await lab.run(100_000)
  await expect(lab.join({ path: PATH, room: 'new' })).rejects.toMatchObject({ code: 'ROOM_FULL' })
  await lab.run(40_000)
  await lab.join({ path: PATH, room: 'new' })
  expect([...lab.host.rooms.keys()]).toEqual(['young', 'new'])
})
