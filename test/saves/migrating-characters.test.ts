import { defineCharacter, int, toPlain } from 'tickmesh'
import { expect, it } from 'vitest'
import { ResumeRig } from '../resume/resume-rig.ts'
import { ALL, knights, NARROWED, NEW, RICH, store, stored } from './knights.ts'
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
      yard.room.call(() => yard.room.close())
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
    yard.room.call(() => {
      knight().gold = 2_000
      knight().bag.pop()
    })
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
  match.yard.room.call(() => (match.knight().gold = 2_000))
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
  yard.room.call(() => Object.assign(knight(), { gold: 2_000, hp: 50 }))
  yard.move()
  yard.room.call(() => (knight().gold = 1))
  expect(saved()).toEqual({ ...RICH, gold: 2_000, hp: 9 })
})

const inHp: KnightRules = {
  character,
  onJoin: (room, { seat }) => room.spawn('knight', { owner: seat, gold: 10, hp: 50 }),
}
const fame = defineCharacter({ initial: NEW, migrations: [(old: object) => ({ ...old, fame: 5 })] })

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

const LONG = { tags: ['long'] }

it('a match stays, and loses nothing, if a copy in an unsaved field does not fit', LONG, async () => {
  const { yard, knight, hasMoved, saved } = await release(
    byHand(),
    byHand(),
    knights(NARROWED['a smaller range'], 'two'),
  )
  yard.room.call(() => (knight().gold += 30))
  yard.move()
  expect([hasMoved(), saved()]).toEqual([false, { ...RICH, gold: 1_030 }])
  expect(yard.log).toContain('which int(0, 999) cannot hold')
})

it('an upgrade function converts a copy in an unsaved field', async () => {
  const knight = (old: Readonly<Record<string, unknown>>, next: { gold: number }) => {
    next.gold = Number(old.gold) / 10
  }
  const match = await release(byHand(), { ...byHand(tenth), upgrade: { entities: { knight } } }, knights({}, 'two'))
  match.yard.room.call(() => (match.knight().gold += 30))
  match.yard.move()
  expect([match.hasMoved(), match.saved()]).toEqual([true, { ...RICH, gold: 103 }])
})

it('a game that has copied by hand declares its fields and migrates in one deploy', LONG, async () => {
  const { yard, hasMoved, saved } = await release(byHand(), { ...declared, character: tenth })
  yard.move()
  expect([hasMoved(), saved()]).toEqual([true, { ...RICH, gold: 100 }])
})

it.each(['move', 'kill', 'restart'] as const)(
  'a match whose `onJoin` reads and changes the character and spawns an entity survives a %s with a migration',
  async (way) => {
    const onJoin: KnightRules['onJoin'] = (room, player) => {
      character.change(player, (own) => own.home.x++)
      room.spawn('knight', { owner: player.seat, hp: character.of(player).gold / 20 })
    }
    const { yard, knight, saved } = await release({ character, onJoin }, { character: tenth })
    yard.room.call(() => knight().hp++)
    yard.rig.run(200)
    yard[way]()
    expect([knight().hp, saved()]).toEqual([51, { ...RICH, gold: 100, home: { x: 4, y: 4 } }])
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
})
