import { defineCharacter, defineGame, int, toPlain } from 'tickmesh'
import { expect, it, onTestFinished, vi } from 'vitest'
import { ResumeRig } from '../resume/resume-rig.ts'
import { ALL, knights, MENDABLE, NARROWED, NEW, RICH, store, stored } from './knights.ts'
import { byHand, character, declared, type KnightRoom, type KnightRules } from './knights-lab.ts'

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

it('a game that has copied by hand can declare its fields and migrate in one release', { tags: ['long'] }, async () => {
  const { yard, hasMoved, saved } = await release(byHand(), { ...declared, character: tenth })
  yard.move()
  expect([hasMoved(), saved()]).toEqual([true, { ...RICH, gold: 100 }])
})

it('a migration that touches no copy lets the match move', async () => {
  const titled = defineCharacter({ initial: NEW, migrations: [(old: object) => ({ ...old, title: 'Sir' })] })
  const { yard, hasMoved } = await release(byHand(), byHand(titled))
  yard.move()
  expect(hasMoved()).toBe(true)
})

it('after a move, a copy back that would lose a flag still fails', async () => {
  const game = knights({ ...MENDABLE['an unknown flag'], ...MENDABLE['a shorter text'] })
  const { yard, hasMoved, saved } = await release(byHand(), byHand(), game, RICH, game)
  yard.move()
  expect([hasMoved(), saved()]).toEqual([true, RICH])
})

it.each(Object.entries(NARROWED).filter(([kind]) => !kind.includes('range')))(
  'after a move, a field with %s loses nothing that is saved',
  { tags: ['long'] },
  async (_, changed) => {
    const game = knights(changed)
    const { yard, hasMoved, saved } = await release(byHand(), byHand(), game, RICH, game)
    yard.move()
    expect([hasMoved(), saved()]).toEqual([true, RICH])
  },
)

it.each(['an unknown name in a list', 'a shorter text', 'a shorter list', 'an unknown part'] as const)(
  'if the copy has no record of the cuts, a copy back from %s counts, and is logged',
  { tags: ['long'] },
  async (kind) => {
    const note = vi.spyOn(ReplicatedTruncations.prototype, 'note').mockImplementation(() => {})
    onTestFinished(() => note.mockRestore())
    const game = knights({ ...NARROWED, ...MENDABLE }[kind])
    const { yard, knight, hasMoved, saved } = await release(byHand(), byHand(), game, RICH, game)
    yard.move()
    const shown = JSON.parse(JSON.stringify(knight()))
    const copied = Object.fromEntries(ALL.map((name) => [name, shown[name]]))
    expect([hasMoved(), saved()]).toEqual([true, copied])
    expect(yard.log).toContain('has lost data if')
  },
)

it.each([
  ['a smaller range', { gold: 999 }],
  ['a shorter list', { bag: RICH.bag.slice(0, 1) }],
  ['an unknown part', { home: { x: 3 } }],
  ['an unknown name', { weapon: 'club' }],
  ['an unknown flag', { marks: { brave: true } }],
  ['a shorter text', { name: 'Ann' }],
] as const)(
  'after a move, a player sells what the rules have left out of %s',
  { tags: ['long'] },
  async (kind, rest) => {
    const game = knights({ ...NARROWED, ...MENDABLE }[kind])
    const rules: KnightRules = {
      character,
      onJoin: (room, { seat }) => room.spawn('knight', { ...(rest as object), owner: seat }),
      onLeave: (_, player) => void character.change(player, (data) => Object.assign(data, rest, { luck: 1 })),
    }
    const { yard, hasMoved, saved } = await release(rules, rules, game, RICH, game)
    yard.move()
    expect([hasMoved(), saved()]).toEqual([true, { ...RICH, ...rest, luck: 1 }])
  },
)

const inHp: KnightRules = {
  ...byHand(),
  onJoin: (room, { seat }) => room.spawn('knight', { owner: seat, gold: 10, hp: 50 }),
  onLeave() {},
}
const inAttribute: KnightRules = { ...inHp, onJoin: (_, player) => player.setAttributes({ gold: 1_000 } as never) }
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

it.each([
  ['knight.gold looks like a copy', byHand(), byHand(tenth), knights(), RICH, 0],
  ['knight.gold looks like a copy', byHand(), byHand(tenth), knights({}, 'two'), { ...RICH, gold: 0 }, 30],
  ['knight.gold looks like a copy', byHand(), declared, knights(), RICH, 30],
  ['knight.home looks like a copy', byHand(), byHand(), knights(NARROWED['an unknown part'], 'two'), RICH, 0],
  ['knight.gems looks like a copy', byHand(), byHand(withGems), knights({ gems: int(0, 9) }, 'two'), RICH, 0],
  ['squire.gold looks like a copy', byHand(), { character }, squires, RICH, 0],
  ['knight.hp looks like a copy', inHp, { ...inHp, character: fame }, knights(), { ...NEW, fame: 50 }, 0],
  ['attributes.gold looks like a copy', inAttribute, { ...inAttribute, character: tenth }, knights(), RICH, 0],
])(
  'a match moves, and the server warns, if %s (%#)',
  { tags: ['long'] },
  async (cause, first, next, game, data, found) => {
    const { yard, knight, hasMoved } = await release(first, next, game as ReturnType<typeof knights>, data)
    if (found > 0) knight().gold += found
    yard.move()
    expect(hasMoved()).toBe(true)
    expect(yard.log).toContain(cause)
  },
)

it.each([
  ['move', 'one'],
  ['move', 'two'],
  ['restart', 'one'],
] as const)('a match with a number that only equals a migrated one survives a %s to build %s', async (way, build) => {
  const rules = { ...inHp, character: fame }
  const { yard, knight, saved } = await release(inHp, rules, knights({}, build), { ...NEW, fame: 50 })
  yard[way]()
  expect([knight().hp, saved()]).toEqual([50, { ...NEW, fame: 5 }])
  expect(yard.log).toContain("savedFields: { knight: ['hp'] }")
})

it('a cut that no room has recorded fails no change', { tags: ['long'] }, async () => {
  const note = vi.spyOn(ReplicatedTruncations.prototype, 'note').mockImplementation(() => {})
  onTestFinished(() => note.mockRestore())
  const game = knights(NARROWED['a shorter list'])
  const rest = { bag: RICH.bag.slice(0, 1) }
  const rules: KnightRules = {
    character,
    onJoin: (room, { seat }) => room.spawn('knight', { ...(rest as object), owner: seat }),
    onLeave: (_, player) => void character.change(player, (data) => Object.assign(data, rest)),
  }
  const { yard, saved } = await release(rules, rules, game, RICH, game)
  yard.move()
  expect(saved()).toEqual({ ...RICH, ...rest })
  expect(yard.log).toContain('has lost data if')
})
