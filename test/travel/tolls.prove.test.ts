/** A call that changes a traveller's character is undone, because the travel may fail. */
import { defineCharacter, defineGame, defineRules, int, list, record } from 'tickmesh'
import { testMatch } from 'tickmesh/testing'
import { expect, it } from 'vitest'

const game = defineGame({
  id: 'ferry',
  tickRate: 20,
  input: {},
  entities: { hero: { fields: { gems: int(0, 99), bag: list(record({ count: int(0, 9) }), 4), hp: int(0, 99) } } },
  messages: { toServer: { board: {} } },
})
const initial = { gold: 20, keys: ['b'], gems: 5, bag: [{ count: 2 }] }
const character = defineCharacter({ initial })
type Act = (data: typeof initial, hero: { gems: number; hp: number; bag: Bag }) => unknown
type Bag = Iterable<{ count: number }> & { pop(): unknown; push(item: { count: number }): unknown }

async function ferry(act: Act, { travelsFirst = false, noRefund = false } = {}) {
  const rules = defineRules(game, {
    character,
    savedFields: { hero: ['gems', 'bag'] },
    onJoin: (room, { seat }) => void room.spawn('hero', { owner: seat, hp: 9 }),
    messages: {
      board(room, player) {
        const travel = () => room.travel(player, { room: 'island', noRefund })
        if (travelsFirst) travel()
        const hero = room.world.hero.ownedBy(player.seat) ?? expect.unreachable()
        if (act.length === 1) character.change([player], (data) => void act(data, hero))
        else act(initial, hero)
        if (!travelsFirst) travel()
      },
    },
  })
  const match = testMatch(game, rules)
  const ann = await match.join()
  await match.run(200)
  ann.send('board')
  const error = await match.run(1_000).catch((error: Error) => error)
  await match.run(1_000)
  const [player] = match.roomOf(game, ann.roomId ?? '')?.players.values() ?? []
  return { error: error?.message, room: ann.roomId, saved: character.of(player ?? expect.unreachable()) }
}

it.each<[string, Act]>([
  ['a toll', (data) => data.gold--],
  ['a swapped item', (data) => data.keys.splice(0, 1, 'stub')],
  ['a debt', (data) => data.gold++],
  ['a saved field, within change', (data) => data.gems--],
  ['a saved field', (_, hero) => hero.gems++],
  ['a saved list', (_, hero) => hero.bag.push({ count: 1 })],
  ['a replaced list', (_, hero) => Object.assign(hero, { bag: [{ count: 1 }] })],
])('%s is undone with its travel, before or after it', async (_, act) => {
  const error = expect.stringContaining('noRefund: true')
  for (const travelsFirst of [false, true])
    expect(await ferry(act, { travelsFirst })).toEqual({ error, room: 'main', saved: initial })
})

it.each<[string, Act]>([
  ['a read within change', (data) => data.gold],
  ['a field that is not saved', (_, hero) => hero.hp--],
])('%s goes with a travel', async (_, act) => {
  expect(await ferry(act)).toMatchObject({ error: undefined, room: 'island' })
})

it("a change of another player's character goes with a travel", async () => {
  const match = testMatch(game, {
    character,
    savedFields: { hero: ['gems', 'bag'] },
    onJoin: (room, { seat }) => void room.spawn('hero', { owner: seat }),
    messages: {
      board(room, player) {
        for (const hero of room.world.hero) if (hero.owner !== player.seat) hero.gems++
        room.travel(player, { room: 'island' })
      },
    },
  })
  const [ann] = [await match.join(), await match.join()]
  ann.send('board')
  await match.until(() => ann.roomId === 'island', 5_000)
  expect(match.room.world.hero.ownedBy(2)?.gems).toBe(6)
})

it('`noRefund` keeps a penalty', async () => {
  expect(await ferry((data) => data.gold--, { noRefund: true })).toMatchObject({ room: 'island', saved: { gold: 19 } })
})

it('what an earlier call or the load of the character has taken is no toll', async () => {
  const match = testMatch(game, {
    character,
    savedFields: { hero: ['gems', 'bag'] },
    onJoin(room, player) {
      room.spawn('hero', { owner: player.seat })
      if (room.id === 'island') room.travel(player, { room: 'cave' })
    },
    onTick(room) {
      const [player] = room.players.values()
      const hero = room.world.hero.ownedBy(1)
      if (room.id !== 'main' || player === undefined || hero === undefined) return
      if (hero.gems === 0) return void room.travel(player, { room: 'island' })
      hero.gems--
      character.change([player], (data) => void data.gold--)
    },
  })
  const ann = await match.join()
  await match.until(() => ann.roomId === 'cave', 5_000)
})
