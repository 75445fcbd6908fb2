import { defineCharacter, defineGame, flags, int, toPlain } from 'tickmesh'
import { expect, it, onTestFinished, vi } from 'vitest'
import { CharacterCopies } from '../../server/src/features/characters/character-copies.ts'
import { ResumeRig } from '../resume/resume-rig.ts'
import { ALL, knights, NARROWED, NEW, RICH, store, stored } from './knights.ts'
import { byHand, character, declared, type Knight, type KnightRoom, type KnightRules } from './knights-lab.ts'

const tenth = defineCharacter({ initial: NEW, migrations: [(old: typeof NEW) => ({ ...old, gold: old.gold / 10 })] })

/** Ann plays on the first shard. The other two have the `next` rules. */
async function release(
  first: KnightRules,
  next: KnightRules,
  game = knights(),
  data: object = RICH,
  firstGame = knights(),
) {
  const yard = new ResumeRig(game, next as object, { game: firstGame, rules: first as object })
  store(yard.store, 'ann', data)
  await yard.join('ann')
  const { owner } = yard
  return {
    yard,
    knight: () => (yard.room as unknown as KnightRoom).world.knight.at(0),
    hasMoved: () => yard.owner !== owner,
    /** Ends the match, wherever it runs. */
    saved() {
      yard.rig.run(4_500)
      yard.room.close()
      yard.rig.run(500)
      return stored(yard.store, 'ann')
    },
  }
}

it.each(['move', 'kill', 'restart'] as const)(
  'after a %s, unsaved fields are migrated once',
  { tags: ['long'] },
  async (way) => {
    const { yard, knight, saved } = await release(declared, { ...declared, character: tenth })
    knight().gold = 2_000
    knight().bag.pop()
    yard.rig.run(200)
    yard[way]()
    expect(knight().gold).toBe(200)
    expect(saved()).toEqual({ ...RICH, gold: 200, bag: RICH.bag.slice(0, 1) })
  },
)

it('in an upgrade, the migration alone converts a saved field, even if the old value does not fit', {
  tags: ['long'],
}, async () => {
  const knight = (old: Readonly<Record<string, unknown>>, next: { gold: number; hp: number }) => {
    next.hp = next.gold / 4
    next.gold = Number(old.gold) / 100
  }
  const rules = { ...declared, character: tenth, upgrade: { entities: { knight } } }
  const match = await release(declared, rules, knights({ gold: int(0, 500) }, 'two'))
  match.knight().gold = 2_000
  match.yard.move()
  expect(toPlain(match.knight())).toMatchObject({ ...RICH, gold: 200, hp: 50 })
  expect(match.saved()).toEqual({ ...RICH, gold: 200 })
})

it('a field that is no longer saved keeps its last value, and a newly saved one begins as for a player who was offline', {
  tags: ['long'],
}, async () => {
  const savedFields = { knight: [...ALL.filter((name) => name !== 'gold'), 'hp' as const] }
  const { yard, knight, saved } = await release(declared, {
    ...declared,
    savedFields,
    character: defineCharacter({ initial: { ...NEW, hp: 9 } }),
  })
  Object.assign(knight(), { gold: 2_000, hp: 50 })
  yard.move()
  knight().gold = 1
  expect(saved()).toEqual({ ...RICH, gold: 2_000, hp: 9 })
})

const inHp: KnightRules = {
  character,
  onJoin: (room, { seat }) => room.spawn('knight', { owner: seat, gold: 10, hp: 50 }),
}
const fame = defineCharacter({ initial: NEW, migrations: [(old: object) => ({ ...old, fame: 5 })] })
const squires = defineGame({
  id: 'knights',
  build: 'two',
  tickRate: 20,
  maxPlayers: 4,
  input: {},
  entities: { squire: { fields: { gold: int(0, 999) } } },
})
const withGems = defineCharacter({ initial: { ...NEW, gems: 5 } })

it('a match stays, and loses nothing, if a saved field cannot hold its value', { tags: ['long'] }, async () => {
  const { yard, hasMoved, saved } = await release(
    declared,
    declared,
    knights(NARROWED['an unknown name in a list'], 'two'),
  )
  yard.move()
  expect([hasMoved(), saved()]).toEqual([false, RICH])
  expect(yard.log).toContain('knight.bag cannot hold "gem"')
})

const KEEP = { upgrade: { keepCopies: true } }
const LONG = { tags: ['long'] }

it.each([
  ['migrates the character', byHand(tenth), knights()],
  ['migrates the character', byHand(tenth), knights({}, 'two')],
  ["replaces the field gold by the character's value", declared, knights()],
  ['removes knight.home.y', byHand(), knights(NARROWED['an unknown part'], 'two')],
  ['removes knight.marks.cursed', byHand(), knights({ marks: flags('brave') }, 'two')],
  ['removes knight.gold', { character }, squires],
  ['adds knight.gems', byHand(withGems), knights({ gems: int(0, 9) }, 'two')],
  ['which int(0, 999) cannot hold', byHand(), knights(NARROWED['a smaller range'], 'two')],
])('a match with copies by hand stays, and loses nothing: %s (%#)', LONG, async (cause, next, game) => {
  const { yard, knight, hasMoved, saved } = await release(byHand(), next, game as ReturnType<typeof knights>)
  knight().gold += 30
  yard.move()
  expect([hasMoved(), saved()]).toEqual([false, { ...RICH, gold: 1_030 }])
  expect(yard.log).toContain(cause)
})

it('a match with copies by hand moves to a version that only widens a field', async () => {
  const { yard, knight, hasMoved, saved } = await release(byHand(), byHand(), knights({ gold: int(0, 9_999) }, 'two'))
  knight().gold += 30
  yard.move()
  expect([hasMoved(), saved()]).toEqual([true, { ...RICH, gold: 1_030 }])
})

it('with keepCopies, an upgrade function converts a copy by hand', async () => {
  const knight = (old: Readonly<Record<string, unknown>>, next: { gold: number }) => {
    next.gold = Number(old.gold) / 10
  }
  const next = { ...byHand(tenth), upgrade: { keepCopies: true, entities: { knight } } }
  const match = await release(byHand(), next, knights({}, 'two'))
  match.knight().gold += 30
  match.yard.move()
  expect([match.hasMoved(), match.saved()]).toEqual([true, { ...RICH, gold: 103 }])
})

it('with keepCopies, a game that has copied by hand declares its fields and migrates at once', LONG, async () => {
  const { yard, hasMoved, saved } = await release(byHand(), { ...declared, ...KEEP, character: tenth })
  yard.move()
  expect([hasMoved(), saved()]).toEqual([true, { ...RICH, gold: 100 }])
})

type Use = (room: KnightRoom, player: Parameters<typeof character.of>[0], knight: Knight) => unknown

it.each<[string, boolean, Use]>([
  ['only reads the character', true, (_, player) => character.of(player)],
  ['only writes a field', true, (_, _player, knight) => (knight.hp = 5)],
  ['writes a saved field', true, (_, player, knight) => character.change(player, () => knight.gold++)],
  ['copies, and fails', true, (_, player, knight) => (knight.hp = character.of(player).gold)],
  ['copies into a field', false, (_, player, knight) => (knight.hp = character.of(player).home.x)],
  ['copies into an unowned entity', false, (room, player) => room.spawn('knight', { hp: character.of(player).home.x })],
  [
    "copies into a timer's data",
    false,
    (room, player) => Object(room).schedule('later', 9_000, character.of(player).gold),
  ],
  ['copies an equal value', false, (_, player, knight) => (knight.hp = 0 * character.of(player).gold)],
  ['copies within change', false, (_, player, knight) => character.change(player, ({ home }) => (knight.hp = home.x))],
  [
    'copies into an entity that it then gives to the player',
    false,
    (room, player) => (room.spawn('knight', { hp: character.of(player).home.x }).owner = Object(player).seat),
  ],
  ['copies into its attributes', false, (_, player) => Object(player).setAttributes(character.of(player).home)],
  [
    "copies into the room's attributes",
    false,
    (room, player) => Object.assign(room.attributes, character.of(player).home),
  ],
  [
    'copies after an await',
    false,
    async (_, player, knight) => {
      const { home } = character.of(player)
      await undefined
      knight.hp = home.x
    },
  ],
])('after a call that %s, a migration moves the match: %s', LONG, async (_, moves, use) => {
  let isDue = false
  const onTick: KnightRules['onTick'] = (room) => {
    const [player] = room.players.values()
    if (!isDue || player === undefined) return
    isDue = false
    return use(room, player, room.world.knight.at(0))
  }
  const timed = { ...declared, timers: { later() {} } }
  const { yard, hasMoved } = await release({ ...timed, rests: false, onTick }, { ...timed, character: tenth })
  isDue = true
  yard.rig.run(100)
  await new Promise(setImmediate)
  yard.move()
  expect([isDue, hasMoved()]).toEqual([false, moves])
})

it.each([
  ['no saved fields', inHp, false],
  ['saved fields', declared, true],
])('without a record of copies, a migration moves a match with %s: %#', LONG, async (_, rules, moves) => {
  const note = vi.spyOn(CharacterCopies.prototype, 'note').mockImplementation(() => {})
  onTestFinished(() => note.mockRestore())
  const { yard, hasMoved } = await release(rules, { ...rules, character: tenth })
  yard.move()
  expect(hasMoved()).toBe(moves)
})

it.each([
  ['move', 'one'],
  ['move', 'two'],
  ['restart', 'one'],
] as const)('a match with a number that only equals a migrated one survives a %s to build %s', async (way, build) => {
  const rules = { ...inHp, character: fame }
  const { yard, knight, saved } = await release(inHp, rules, knights({}, build), { ...NEW, fame: 50 })
  yard[way]()
  expect([knight().hp, saved()]).toEqual([50, { ...NEW, fame: 5 }])
})
