import { bool, defineCharacter, defineGame, defineRules, entityRef, fixed, int, list, record, toPlain } from 'tickmesh'
import { testMatch } from 'tickmesh/testing'
import { expect, it } from 'vitest'
import { dryRunCharacter } from '../../server/src/features/characters/character-load-dry-run.ts'
import { failTick } from '../../server/test/room/fail-tick.ts'
import { knights, MENDABLE, NARROWED, NEW, RICH, stack, stored, storedRow } from './knights.ts'
import { character, declared, type KnightRoom, knightsLab, withAnn } from './knights-lab.ts'

it('fields of all kinds are saved, and come back after a crash', async () => {
  const { lab, room, join, database } = knightsLab()
  const { knight, player } = await join('ann')
  expect(toPlain(knight())).toMatchObject(NEW)
  room().call(() => Object.assign(knight(), RICH))
  await lab.run(2_200)
  expect([stored(database, 'ann'), character.of(player)]).toEqual([RICH, RICH])
  const again = await knightsLab(declared, withAnn(RICH)).join('ann')
  expect(toPlain(again.knight())).toMatchObject(RICH)
})

it('of, change, boards and room.save agree with the fields at once, also in a resting room', async () => {
  const hero = defineCharacter({ initial: NEW, boards: ({ gold }) => ({ name: '', scores: { richest: gold } }) })
  const { lab, room, join } = knightsLab({ ...declared, character: hero })
  const [ann, bob] = [await join('ann'), await join('bob')]
  await lab.run(5_000)
  expect(room().stats.isResting).toBe(true)
  for (const length of [1, 2]) {
    room().call(() => ann.knight().bag.push({ item: 'gem' }))
    expect(hero.of(ann.player).bag).toHaveLength(length)
  }
  room().call(() =>
    hero.change([ann.player, bob.player], (from, to) => {
      to.bag = from.bag.splice(0)
      to.luck = 0.3
      ann.knight().gold = 7
    }),
  )
  expect([ann.knight(), bob.knight()].map(toPlain)).toMatchObject([{ bag: [], gold: 7 }, { bag: { length: 2 } }])
  expect([hero.of(bob.player).luck, bob.knight().luck]).toEqual([0.25, 0.25])
  await lab.run(5_000)
  room().call(() => (ann.knight().gold = 99))
  const board = room()
    .save()
    .then(() => room().board('richest'))
  await lab.run(200)
  expect((await board).top[0]?.score).toBe(99)
})

it('a change that a field cannot hold, or that sets a field twice, changes nothing', async () => {
  const { room, join } = knightsLab()
  const [ann, bob] = [await join('ann'), await join('bob')]
  const pay = () =>
    room().call(() =>
      character.change([ann.player, bob.player], (from, to) => {
        from.gold = 0
        to.gold = 5_001
      }),
    )
  expect(pay).toThrow('knight.gold cannot hold 5001')
  expect([ann.knight().gold, bob.knight().gold]).toEqual([10, 10])
  expect(() => room().call(() => character.change(ann.player, (data) => [data.gold++, ann.knight().gold--]))).toThrow(
    'changed both',
  )
})

it('the values stay with the player, whatever happens to its entities', async () => {
  const { lab, room, join, events } = knightsLab({ ...declared, onJoin: () => {} }, withAnn(RICH))
  const [ann, bob] = [await join('ann'), await join('bob')]
  const gold = () => [ann, bob].map(({ player }) => character.of(player).gold)
  const spawn = ({ player }: typeof ann) => room().call(() => room().spawn('knight', { owner: player.seat }))
  const first = spawn(ann)
  expect([first.gold, events()]).toEqual([1_000, []])
  const second = spawn(ann)
  room().call(() => {
    first.gold = 900
    room().despawn(first)
  })
  await lab.run(100)
  expect([second.gold, second.bag.length, gold()]).toEqual([900, 2, [900, 10]])
  const own = spawn(bob)
  room().call(() => {
    second.gold = 800
    second.owner = bob.player.seat
  })
  await lab.run(100)
  expect([character.of(bob.player).gold, second.gold, second.bag.length, own.gold]).toEqual([10, 10, 0, 0])
  expect([spawn(ann).gold, gold()]).toEqual([800, [800, 10]])
})

it('what steps and commands do is saved, also if a step replaces the entity', async () => {
  const game = defineGame({
    id: 'phoenix',
    input: {},
    commands: { reward: { bird: entityRef() } },
    entities: {
      bird: {
        fields: { lives: int(0, 9), gold: int(0, 99), isOld: bool() },
        step(bird, _input, ctx) {
          if (!bird.isOld) return
          bird.lives -= 1
          ctx.despawn(bird)
          ctx.command('reward', { bird: ctx.spawn('bird', { owner: bird.owner }).id })
        },
      },
    },
  })
  const rules = defineRules(game, {
    character: defineCharacter({ initial: { lives: 9, gold: 5 } }),
    savedFields: { bird: ['lives', 'gold'] },
    onJoin: (room, { seat }) => room.spawn('bird', { owner: seat, isOld: true }),
    commands: { reward: (room) => void [...room.world.bird].map((bird) => bird.gold++) },
  })
  const match = testMatch(game, rules)
  await match.join({ auth: 'ann' })
  await match.run(2_500)
  expect([match.state('bird'), stored(match.database, 'ann')]).toMatchObject([
    [{ lives: 8, gold: 6 }],
    { lives: 8, gold: 6 },
  ])
})

it.each(['leaves', 'is stopped', 'crashes'])('a kept entity has no copy after its player %s', async (how) => {
  const rules = { ...declared, lasting: true, keepEntities: true }
  const before = knightsLab(rules, withAnn(RICH))
  const ann = await before.join('ann')
  before.room().call(() => (ann.knight().hp = 42))
  void before.room().save()
  await before.lab.run(200)
  expect(ann.knight().gold).toBe(1_000)
  if (how === 'leaves') void ann.page.leave()
  await before.lab.run(200)
  if (how !== 'crashes') await before.stop()
  const match = testMatch(knights(), rules, { database: before.database })
  await match.join({ auth: 'ann' })
  expect(match.state('knight')).toMatchObject([{ owner: 0, hp: 42, gold: 0, bag: [], name: '' }, RICH])
})

it.each(['onLeave', 'onDispose'])('what %s does when a lasting room closes doubles nothing', async (hook) => {
  const leaveLoot = ({ world }: KnightRoom) => Object.assign(world.knight.at(0) ?? {}, { owner: 0 })
  const before = knightsLab({ ...declared, lasting: true, [hook]: leaveLoot }, withAnn(RICH))
  await before.join('ann')
  await before.stop()
  const match = testMatch(knights(), { ...declared, lasting: true }, { database: before.database })
  await match.join({ auth: 'ann' })
  expect(match.state('knight')).toMatchObject([{ owner: 0, gold: 0, bag: [] }, RICH])
})

it('a saved field with a new name does not begin anew, but waits for its migration', () => {
  const { gold: _, ...others } = NEW
  const renamed = (migrations: ((old: never) => object)[], data: object = RICH) => {
    const character = { definition: { initial: { ...others, coins: 0 }, migrations } }
    const rules = {
      character,
      savedFields: { knight: ['coins'] },
      upgrade: { renamedFrom: { 'knight.coins': 'gold' } },
    }
    const game = knights({ coins: int(0, 5_000) })
    return dryRunCharacter({ game, rules }, { version: 0, data: JSON.stringify(data) })
  }
  expect(renamed([]).cause).toContain('Add a migration that renames gold to coins')
  expect(renamed([], others).outcome).toBe('converted')
  expect(renamed([({ gold, ...rest }: typeof NEW) => ({ ...rest, coins: gold })]).content?.data).toContain(
    '"coins":1000',
  )
})

it('an onJoin that throws loses nothing, and an error that closes the room saves no half of a trade', async () => {
  let fails = 'join'
  const { lab, join, database } = knightsLab(
    {
      ...declared,
      onJoin(room, { seat }) {
        room.spawn('knight', { owner: seat })
        if (fails === 'join') throw new Error('no entry')
      },
      onTick({ world }) {
        if (fails !== 'tick') return
        world.knight.at(0).gold = 0
        failTick('half done')
      },
    },
    withAnn(RICH),
  )
  await expect(join('ann')).rejects.toMatchObject({ code: 'INTERNAL' })
  fails = ''
  const ann = await join('ann')
  fails = 'tick'
  await lab.run(500)
  expect([ann.closed, stored(database, 'ann')]).toEqual([['INTERNAL'], RICH])
})

const tried = (changed: object, data: object, migrations: ((old: never) => object)[] = []) =>
  dryRunCharacter(
    {
      game: knights(changed),
      rules: { character: { definition: { initial: NEW, migrations } }, savedFields: declared.savedFields ?? {} },
    },
    { version: 0, data: JSON.stringify(data) },
  )

it.each(
  Object.entries({
    ...NARROWED,
    ...MENDABLE,
    'a coarser step': { luck: fixed(0, 1, 1 / 2) },
    'another kind': { isNoble: int(0, 1) },
  }),
)('data is refused for %s', (_, changed) => {
  expect(tried(changed, RICH)).toMatchObject({
    outcome: 'refused',
    cause: expect.stringContaining(`knight.${Object.keys(changed)}`),
  })
})

it('a refused player keeps its data, others play, and a migration lets it in', async () => {
  const game = knights(NARROWED['an unknown name in a list'])
  const { join, database, stop, lines } = knightsLab(declared, withAnn(RICH), game)
  await expect(join('ann')).rejects.toThrow('Your saved data cannot be loaded')
  expect(lines.find(({ event }) => event === 'character-refused')?.message).toContain('knight.bag cannot hold "gem"')
  await join('bob')
  await stop()
  expect(storedRow(database, 'ann')).toEqual({ version: 0, data: JSON.stringify(RICH) })
  const sellGems = (old: typeof NEW) => ({ ...old, bag: old.bag.filter(({ item }) => item !== 'gem') })
  const mended = knightsLab(
    { ...declared, character: defineCharacter({ initial: NEW, migrations: [sellGems] }) },
    database,
    game,
  )
  expect((await mended.join('ann')).knight().bag.length).toBe(1)
})

it('new parts get their initial value, unknown properties stay, and only what a migration sets is rounded', () => {
  const wider = { bag: list(record({ ...stack, wear: int(0, 9, { initial: 9 }) }), 3) }
  const { outcome, content } = tried(wider, { ...RICH, pet: 'cat' })
  expect([outcome, JSON.parse(content?.data ?? '')]).toMatchObject([
    'converted',
    { pet: 'cat', bag: [{ wear: 9 }, { wear: 9 }] },
  ])
  expect(tried({}, RICH).outcome).toBe('same')
  const third = (old: typeof NEW) => ({ ...old, gold: old.gold / 3 })
  expect(tried({}, RICH, [third])).toMatchObject({ outcome: 'cut', cuts: ['knight.gold is rounded'] })
})

it.each([
  ['is no field', {}, { savedFields: { knight: ['glod'] } }],
  ['wrong entry', {}, { savedFields: { night: ['gold'] } }],
  ['twice', {}, { savedFields: { knight: ['gold', 'gold'] } }],
  ['has no "hp"', {}, { savedFields: { knight: ['hp'] } }],
  ['Give the rules a `character`', {}, { character: undefined }],
  ['entityRef', { bag: list(record({ from: entityRef() }), 3) }, {}],
  ['bytes as JSON', { bag: list(record(stack), 4_000) }, {}],
  ['knight.gold cannot hold 10', { gold: int(0, 9) }, {}],
])('a wrong declaration stops the start: %s', (text, changed, rules) => {
  expect(() => knightsLab({ ...declared, ...(rules as object) }, undefined, knights(changed))).toThrow(text)
})
