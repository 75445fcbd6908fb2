/** The ids of entities that steps spawn come from seats, presses and ticks. They must not meet an old reference. */
import { bool, defineGame, entityRef, list, openJournal, press, Replay } from 'tickmesh'
import { testMatch } from 'tickmesh/testing'
import { describe, expect, it } from 'vitest'
import { protectedRoom } from '../../server/test/room/backup/standby-rig.ts'

function farmGame(build?: string) {
  return defineGame({
    id: 'farm',
    build,
    input: { plant: press() },
    attributes: { room: { trees: {} }, player: { tree: 0 } },
    entities: {
      farmer: {
        fields: { sows: bool(), last: entityRef(), all: list(entityRef(), 4) },
        step(farmer, { plant }, ctx) {
          if (plant > 0 || farmer.sows) ctx.spawn('tree', { owner: farmer.owner })
          farmer.sows = false
        },
      },
      tree: { fields: { isRipe: bool() } },
    },
  })
}

const game = farmGame()
const rules = {
  lasting: true,
  upgrade: true,
  onJoin: (room, { seat }) => void room.spawn('farmer', { owner: seat }),
  timers: { rot() {}, sow: (room) => void Object.assign(room.world.farmer.at(0), { sows: true }) },
  effects: { report: () => new Promise<void>(() => {}) },
  // An effect without an answer would move into the outbox, and never come back to the room.
  answers: { report() {} },
}

/** A new player plants a tree, which is then felled. Returns its id on the server, and as the page predicted it. */
async function plantAndLeave(match) {
  const player = await match.join()
  await match.run(300)
  player.press('plant')
  await match.run(30)
  const predicted = player.state('tree').at(0)?.id
  await match.run(500)
  const { id } = match.room.world.tree.at(0)
  await player.leave()
  await match.run(200)
  return { id, predicted }
}

it('in development, the first trees are not in the order of planting, and are predicted and replayed as they are', async () => {
  const match = testMatch(game, rules, { network: { rttMs: 200 }, record: true })
  const player = await match.join()
  await match.run(300)
  const planted = new Set<number>()
  for (let n = 0; n < 4; n++) {
    player.press('plant')
    await match.run(30)
    for (const { id } of player.state('tree')) planted.add(id)
  }
  await match.run(500)
  const ids = match.state('tree').map(({ id }) => id)
  expect(ids).not.toEqual([...planted])
  expect(new Set(ids)).toEqual(planted)
  const replay = new Replay(openJournal(match.recording(), game))
  while (replay.step());
  expect([...replay.world.byName.tree].map(({ id }) => id)).toEqual(ids)
})

describe("a seat's next player spawns new ids, and predicts them", () => {
  it('in the same match', async () => {
    const match = testMatch(game, rules, { network: { rttMs: 200 } })
    const [first, second] = [await plantAndLeave(match), await plantAndLeave(match)]
    expect([second.id === first.id, second.predicted]).toEqual([false, second.id])
  })

  it.each([game, farmGame('two')])('after the world has slept, in the build $build', async (next) => {
    const today = testMatch(game, rules)
    const first = await plantAndLeave(today)
    await today.stop()
    const second = await plantAndLeave(testMatch(next, rules, { database: today.database, network: { rttMs: 200 } }))
    expect([second.id === first.id, second.predicted]).toEqual([false, second.id])
  })
})

it('a client that does not count on begins with no presses, also in a used seat', () => {
  const { server, room } = protectedRoom()
  for (let n = 0; n < 2; n++) {
    const client = server.join()
    client.input(server.nextTick(client), [0], [2])
    server.run(50)
    expect(room().world.walker.at(0)?.shots).toBe(2)
    client.link.close({ code: 'LEFT', message: '' })
    server.run(50)
  }
})

describe('after 16,384 ticks, a step', () => {
  const ROUND_MS = (16_384 * 1000) / 60

  async function sowTwice(refer) {
    const match = testMatch(game, rules, { record: true })
    await match.join()
    const { room } = match
    room.call(() => {
      room.schedule('sow', 100)
      room.schedule('sow', 100 + ROUND_MS)
    })
    await match.run(1_000)
    const { id } = room.world.tree.at(0)
    room.call(() => {
      refer(room, id)
      room.despawn(room.find(id))
    })
    await match.run(ROUND_MS)
    const replay = new Replay(openJournal(match.recording(), game))
    while (replay.step());
    expect(replay.world.byName.tree.at(0).id).toBe(room.world.tree.at(0).id)
    return room.world.tree.at(0).id === id
  }

  it('uses an id again to which nothing refers', { tags: ['long'] }, async () => {
    expect(await sowTwice(() => {})).toBe(true)
  })

  it.each([
    ['a timer', (room, id) => room.schedule('rot', 2 * ROUND_MS, { trees: [id] })],
    ['an effect that answers', (room, id) => room.effect('report', id)],
    ["a key of the room's attributes", (room, id) => room.setAttributes({ trees: { [id]: true } })],
    ["a player's attribute", (room, tree) => room.players.get(1).setAttributes({ tree })],
    ['a field', (room, last) => Object.assign(room.world.farmer.at(0), { last })],
    ['a list', (room, id) => room.world.farmer.at(0).all.push(id)],
  ])('avoids an id that %s has, and the recording agrees', { tags: ['long'] }, async (_, refer) => {
    expect(await sowTwice(refer)).toBe(false)
  })
})
