/** What one player owns or types can reach a limit in code that runs for all. The others play on. */
import { defineCharacter, defineGame, defineRules, int, list, textField } from 'tickmesh'
import { Lab } from 'tickmesh/testing/advanced'
import { describe, expect, it } from 'vitest'

const game = defineGame({
  id: 'loot',
  input: {},
  entities: { chest: { fields: { items: list(int(0, 9), 2) } } },
  commands: { loot: {} },
  messages: {
    toServer: { loot: {} },
    toClient: { bag: { gold: int(0, 99), items: list(int(0, 9), 2), notes: list(textField(4_096), 60) } },
  },
  attributes: { room: { scores: {} }, player: { title: '' } },
  step: (world, ctx) => void (world.chest.count > 0 && ctx.command('loot')),
})
const hero = defineCharacter({ initial: { bag: [] as unknown[] } })
const nested = (levels: number): unknown => (levels === 0 ? 1 : [nested(levels - 1)])
const pick =
  (...items: unknown[]) =>
  (_, player) =>
    hero.change(player, ({ bag }) => void bag.push(...items))

const LIMITS = {
  'the size of a character': [pick('a'.repeat(70_000)), 'Save at most 65536'],
  'the depth of a character': [pick(nested(63)), 'character.bag.* 64 levels deep'],
  'the range of a number in a message': [(room, player) => room.send(player, 'bag', { gold: 100 }), 'allows 0 to 99'],
  'the length of a list in a message': [(room) => room.broadcast('bag', { items: [1, 2, 3] }), 'at most 2'],
  'the size of a message': [(room) => room.broadcast('bag', { notes: Array(60).fill('ä'.repeat(4_096)) }), 'too large'],
  'the size of its attributes': [(_, player) => player.setAttributes({ title: 'a'.repeat(7_000) }), 'too large'],
  'the depth of attributes': [(room) => room.setAttributes({ scores: { all: nested(63) } }), 'scores.all.* 64 levels'],
  'the keys of attributes': [
    (room) => room.setAttributes({ scores: { ['k'.repeat(16_385)]: 1 } }),
    'scores.*kkk.* key of more than 16384 bytes',
  ],
  'the size of the options of a travel': [
    (room, player) => room.travel(player, { room: 'cave', options: { note: 'a'.repeat(2_000) } }),
    'at most 1024',
  ],
  'a text in the listing': [(room) => room.list({ attributes: { host: 'a'.repeat(121) } }), 'up to 120'],
}

const PLACES = {
  onTick: (reach) => ({ onTick: reach }),
  'a timer': (reach) => ({ onCreate: (room) => void room.scheduleEvery('loot', 50), timers: { loot: reach } }),
  'a command': (reach) => ({ onCreate: (room) => void room.spawn('chest'), commands: { loot: reach } }),
  'a message': (reach) => ({ messages: { loot: reach } }),
}

async function play(more: object) {
  const lines: string[] = []
  const rules = defineRules(game, { character: hero, messages: { loot() {} }, commands: { loot() {} }, ...more })
  const log = ({ event, message }) => void lines.push(`${event}: ${message}`)
  const lab = new Lab({ seed: 1, game, rules, log, development: false, authenticate: ({ auth }) => auth })
  const join = (auth: string) => lab.join({ auth, path: { rttMs: 10 }, displayHz: 0 })
  const pages = [await join('ann'), await join('bob')]
  pages[1].send('loot')
  await lab.run(120)
  return { lines, areOpen: pages.map(({ open }) => open), bob: lab.host.rooms.get('main')?.players.get(2) }
}

// Each turn has every limit and every place, and all turns together have every pair.
describe.each([0, 1, 2, 3])('in turn %i, a player reaches', (turn) => {
  const places = Object.keys(PLACES)
  const pairs = Object.keys(LIMITS).map((limit, at) => [limit, places[(at + turn) % places.length]])
  it.each(pairs)('%s in %s: nothing changes, all play on, and the log says so once', async (limit, place) => {
    const [reach, text] = LIMITS[limit]
    const { lines, areOpen, bob } = await play(
      PLACES[place]((room) => room.players.has(2) && reach(room, room.players.get(2))),
    )
    expect(areOpen).toEqual([true, true])
    expect(lines).toEqual([expect.stringMatching(new RegExp(`^(hook|message-rule)-failed.*was undone.*${text}`))])
    expect(hero.of(bob).bag).toEqual([])
  })
})

it('a list that cannot take a write in production undoes the call, and is named in the log', async () => {
  const onTick = (room) => room.spawn('chest').items.assign([1, 2, 3])
  expect((await play({ onTick })).lines).toEqual([expect.stringMatching(/^hook-failed: .*chest\.items/)])
})

it('a mistake that no player has caused is an ordinary throw, too', async () => {
  const onTick = (room) => room.players.has(2) && room.setAttributes({ scores: new Date(0) })
  expect(await play({ onTick })).toMatchObject({
    areOpen: [true, true],
    lines: [expect.stringMatching(/^hook-failed/)],
  })
})
