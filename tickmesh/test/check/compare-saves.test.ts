/** Each verdict of `tickmesh diff` on saves is compared with what a server does, in virtual time. */
import { expect, it } from 'vitest'
import type { StoredRow } from '../../../server/src/database/read-all-saves.ts'
import { trySaves, type WayTrial } from '../../../server/src/database/try-saves.ts'
import type { Store } from '../../../server/src/store/store-api.ts'
import { judgeSaves, savesText } from '../../src/cli/diff-saves.ts'
import { compareVersions, untyped } from '../../src/commands/check/compare-versions.ts'
import { bool, defineCharacter, defineGame, enumeration, grid, int, stateOf } from '../../src/index.ts'
import type { ProjectGame } from '../../src/project/game-module.ts'
import { Lab } from '../../src/testing/lab.ts'

interface Room {
  readonly world: { readonly ground: { set(x: number, y: number, cell: string): void } }
  spawn(type: string, values: object): unknown
  schedule(timer: string, ms: number): unknown
}

interface Edit {
  readonly game?: object
  readonly hero?: object
  readonly chest?: object
  readonly character?: object
  readonly rules?: object
}

const INITIAL = { gold: 1_005, item: 'sword', skills: { fire: 1 } }
const CHEST = { coins: int(0, 99), key: enumeration('none', 'iron') }
const same = (data: object) => data

function version(edit: Edit = {}): ProjectGame {
  const hero = { fields: { gold: int(0, 9_999), item: enumeration('potion', 'sword'), ...edit.hero } }
  const game = defineGame({
    id: 'g',
    input: {},
    grids: { ground: grid(4, 4, enumeration('grass', 'dirt')) },
    entities: { hero, ...(edit.chest ?? { chest: { fields: CHEST } }) },
    ...edit.game,
  })
  const rules = {
    character: defineCharacter({ initial: INITIAL, migrations: [same], ...edit.character }),
    savedFields: { hero: ['gold', 'item'] },
    lasting: (id: string) => id === 'main',
    timers: { ring() {} },
    onJoin: (room: Room, { seat }: { seat: number }) => void room.spawn('hero', { owner: seat }),
    ...edit.rules,
  }
  return { game, rules } as unknown as ProjectGame
}

/** Lets Ann visit the town of a server that has these rows. Returns the rows afterwards, and whether she got in. */
async function visit({ game, rules }: ProjectGame, before: readonly StoredRow[]) {
  const rows = new Map(before.map((row) => [row.key, row]))
  const tapDatabase = (store: Store): Store => ({
    ask: (name, given, done) =>
      store.ask(name, given, (answer) => {
        for (const { key, content } of Object(given).rows ?? [])
          if (content) rows.set(key, { key, version: content.version, data: content.data })
        const row = name === 'take' && answer.ok && rows.get(Object(given).key)
        done(row ? { ok: true, result: { ...Object(answer.result), ...row } } : answer)
      }),
  })
  const lab = new Lab({ seed: 1, game, rules, tapDatabase, log() {}, authenticate: () => 'ann' })
  const isIn = await lab
    .join({ path: { rttMs: 20 }, displayHz: 0 })
    .then(Boolean, ({ code }) => code !== 'JOIN_REFUSED')
  lab.host.close()
  await lab.run(100)
  return { isIn, rows: [...rows.values()] }
}

function onCreate(room: Room): void {
  room.spawn('chest', { coins: 50, key: 'iron' })
  room.world.ground.set(1, 1, 'dirt')
  room.schedule('ring', 1_000_000)
}

const OLD = version()
const { rows: ROWS } = await visit(version({ rules: { onCreate } }), [])
const tried = (next: ProjectGame, rows = ROWS) => trySaves([untyped(OLD)], [untyped(next)], rows)
const verdictsOf = ({ characters, worlds }: WayTrial) =>
  [characters, worlds].map(({ counts }) => Object.entries(counts).find(([, count]) => count > 0)?.[0] ?? '-').join(' ')
const toFiveCoins = (_old: object, chest: object) => void Object.assign(chest, { coins: 5 })
const migration = (added: (data: typeof INITIAL) => object) => ({ character: { migrations: [same, added] } })
const initial = (more: object) => ({ character: { initial: { ...INITIAL, ...more } } })
const chest = (more: object, upgrade?: object) => ({
  chest: { chest: { fields: { ...CHEST, ...more } } },
  rules: { upgrade },
})
const box = (upgrade?: object) => ({ chest: { box: { fields: CHEST } }, rules: { upgrade } })
const SOIL = { grids: { ground: grid(4, 4, enumeration('grass', 'soil')) } }

const { skills: talents, ...UNSKILLED } = INITIAL
const RENAMED = { initial: { ...UNSKILLED, talents } }
const toTalents = ({ skills, ...rest }: typeof INITIAL) => ({ ...rest, talents: skills })

const EDITS: Record<string, Edit> = {
  nothing: {},
  'a new migration': migration((data) => ({ ...data, gold: 1 })),
  'a migration that leaves a fraction': migration((data) => ({ ...data, gold: data.gold / 10 })),
  'a migration that throws': migration((data) => JSON.parse(data.item)),
  'an edited migration': { character: { migrations: [(data: object) => ({ ...data })] } },
  'a migration less': { character: { migrations: [] } },
  'another name': { character: { name: 'second' } },
  'no character': { rules: { character: undefined, savedFields: undefined } },
  'a new property': initial({ xp: 0 }),
  'a new inner property': initial({ skills: { fire: 1, ice: 0 } }),
  'a property of another type': initial({ skills: [] }),
  'a new leaderboard': { character: { boards: () => ({ name: '', scores: {} }) } },
  'a saved field less': { rules: { savedFields: { hero: ['gold'] } } },
  'a dropped saved field': { rules: { savedFields: { hero: ['gold'] }, upgrade: { dropped: ['character.item'] } } },
  'a renamed property': { character: RENAMED },
  'a migrated rename': { character: { ...RENAMED, migrations: [same, toTalents] } },
  'a rename that its migration forgets': { character: { ...RENAMED, migrations: [same, same] } },
  'a renamed inner property': initial({ skills: { flame: 1 } }),
  'a starting entry less': initial({ skills: {} }),
  'a new item': { hero: { item: enumeration('potion', 'sword', 'gem') } },
  'a narrower saved field': { hero: { gold: int(0, 999) }, ...initial({ gold: 0 }) },
  'no lasting rooms': { rules: { lasting: false } },
  'other lasting rooms': { rules: { lasting: (id: string) => id === 'town' } },
  'another id': { game: { id: 'h' } },
  'another tick rate': { game: { tickRate: 40 } },
  'a timer less': { rules: { timers: {} } },
  'a renamed timer': { rules: { timers: { chime() {} }, upgrade: { renamedFrom: { 'timers.chime': 'ring' } } } },
  'a new field': chest({ isOpen: bool() }),
  'a field with the name of a saved one': chest({ gold: int(0, 9) }),
  'a narrower field': chest({ coins: int(0, 9) }),
  'a field of another type': chest({ coins: bool() }),
  'a function without a way back': chest({ coins: int(0, 9) }, { entities: { chest: toFiveCoins } }),
  'a type under a new name': box(),
  'a declared rename': box({ renamedFrom: { box: 'chest' } }),
  'a dropped type': box({ dropped: ['chest'] }),
  'a value under a new name': { game: SOIL },
  'a declared rename of a value': { game: SOIL, rules: { upgrade: { renamedFrom: { 'ground.soil': 'dirt' } } } },
}

/** Each change with its harm; what happens to the character and the world; the verdicts on release and rollback. */
const EXPECTED: Record<string, string> = {
  nothing: ' | unchanged unchanged | ok safe',
  'a new migration': 'character.migrations[1] none | converted unchanged | ok unsafe',
  'a migration that leaves a fraction': 'character.migrations[1] none | cut unchanged | stop unsafe',
  'a migration that throws': 'character.migrations[1] none | refused unchanged | stop unsafe',
  'an edited migration': 'character.migrations[0] some | unchanged unchanged | ok unsafe',
  'a migration less': 'character.migrations[0] all | refused unchanged | stop safe',
  'another name': 'character.name all | ignored unchanged | stop unsafe',
  'no character': 'character all | ignored unchanged | stop unsafe',
  'a new property': 'character.initial.xp none | converted unchanged | ok safe',
  'a new inner property': 'character.initial.skills.ice some | unchanged unchanged | ok safe',
  'a property of another type': 'character.initial.skills some | unchanged unchanged | ok unsafe',
  'a new leaderboard': 'character.boards none | unchanged unchanged | ok safe',
  'a saved field less': 'savedFields.hero.item some | cut unchanged | stop unsafe',
  'a dropped saved field': 'savedFields.hero.item some, upgrade.dropped some | unchanged unchanged | ok unsafe',
  'a renamed property': 'character.initial.skills some, character.initial.talents none | cut unchanged | stop safe',
  'a migrated rename':
    'character.migrations[1] none, character.initial.skills none, character.initial.talents none | converted unchanged | ok unsafe',
  'a rename that its migration forgets':
    'character.migrations[1] none, character.initial.skills none, character.initial.talents none | cut unchanged | stop unsafe',
  'a renamed inner property':
    'character.initial.skills.fire some, character.initial.skills.flame some | cut unchanged | stop unsafe',
  'a starting entry less': 'character.initial.skills.fire some | unchanged unchanged | ok unsafe',
  'a new item': 'entities.hero.item none | unchanged converted | ok unsafe',
  'a narrower saved field': 'character.initial.gold none, entities.hero.gold some | refused converted | stop safe',
  'no lasting rooms': 'lasting all | unchanged ignored | stop safe',
  'other lasting rooms': 'lasting some | unchanged ignored | stop unsafe',
  'another id': 'id all | unchanged ignored | stop unsafe',
  'another tick rate': 'tickRate none | unchanged converted | ok safe',
  'a timer less': 'rules.timers.ring aside | unchanged cut | stop safe',
  'a renamed timer': 'timers.chime none | unchanged converted | ok safe',
  'a new field': 'entities.chest.isOpen none | unchanged converted | ok safe',
  'a field with the name of a saved one': 'entities.chest.gold none | unchanged converted | ok safe',
  'a narrower field': 'entities.chest.coins aside | unchanged cut | stop safe',
  'a field of another type': 'entities.chest.coins all | unchanged refused | stop unsafe',
  'a function without a way back': 'entities.chest.coins none | unchanged converted | ok unsafe',
  'a type under a new name': 'entities.box none, entities.chest aside | unchanged cut | stop safe',
  'a declared rename': 'box none | unchanged converted | ok safe',
  'a dropped type': 'entities.box none, entities.chest some, upgrade.dropped some | unchanged cut | ok unsafe',
  'a value under a new name': 'grids.ground some | unchanged refused | stop unsafe',
  'a declared rename of a value': 'ground.soil none | unchanged converted | ok safe',
}

it.each(Object.keys(EDITS))(
  'says what happens to saves with %s, and a server agrees',
  { tags: ['long'] },
  async (name) => {
    const next = version(EDITS[name])
    const { saves } = compareVersions(OLD, next)
    const database = { name: '', ...(await tried(next)) }
    const { ok, isRollbackSafe } = judgeSaves(saves, database)
    const changes = saves.release.map(({ place, harm }) => `${place} ${harm}`).join(', ')
    const verdicts = `${ok ? 'ok' : 'stop'} ${isRollbackSafe ? 'safe' : 'unsafe'}`
    expect([changes, verdictsOf(database.release), verdicts].join(' | ')).toBe(EXPECTED[name])

    const released = await visit(next, ROWS)
    expect(released.isIn).toBe(!verdictsOf(database.release).includes('refused'))
    // The trial takes each row that loads as saved, also that of a player who is refused for another reason.
    if (!released.isIn) return
    expect((await visit(OLD, released.rows)).isIn).toBe(!verdictsOf(database.rollback).includes('refused'))
  },
)

it('matches of the same version cannot go back to a build with fewer migrations', () => {
  const { release, rollback } = compareVersions(OLD, version(migration(same)))
  expect([release.matches, rollback.matches]).toEqual(['go-on', 'end'])
})

it('a rollback that a migration forbids still names the function that worlds lack', () => {
  const edit = chest({ coins: int(0, 9) }, { entities: { chest: toFiveCoins } })
  const { rollback } = compareVersions(OLD, version({ ...edit, ...migration(same) })).saves
  expect(rollback.map(({ effect }) => effect)).toContainEqual(expect.stringContaining('back.entities.chest'))
})

it('a row that the old build refuses too does not stop the release', async () => {
  const { release } = await tried(OLD, [{ key: 'player:main:bob', version: 1, data: 'damaged' }])
  expect([release.ok, verdictsOf(release)]).toEqual([true, 'alreadyUnfit -'])
})

it("counts every row, keeps few causes and examples, and shows players' texts as text", async () => {
  const next = version(
    migration(({ item }) => {
      throw new Error(item)
    }),
  )
  const rows = Array.from({ length: 40 }, (_, at) => ({
    key: `player:main:\u001b[2J\n\u202e${at}`,
    version: 1,
    data: JSON.stringify({ ...INITIAL, item: at < 10 ? `has ${at}` : '\u009b'.repeat(at) }),
  }))
  const database = { name: '', ...(await tried(next, rows)) }
  const { causes } = database.release.characters
  expect(causes.map(({ count }) => count)).toEqual([10, 1, 1, 1, 1, 1, 1, 1, 23])
  expect(causes[0]?.examples).toHaveLength(3)
  const lines = savesText({ release: [], rollback: [] }, database).filter((line) => line.startsWith(' '))
  expect(lines).toContain('        player:main:\\u001b[2J\\u000a\\u202e0')
  expect(lines.join('')).not.toMatch(/[^ -~]/)
})

it('a rollback is not safe for a row that only the new build can load', async () => {
  const withGem = version({ hero: { item: enumeration('potion', 'sword', 'gem') } })
  const data = JSON.stringify({ ...INITIAL, item: 'gem' })
  const { rollback } = await tried(withGem, [{ key: 'player:main:bob', version: 1, data }])
  expect([rollback.ok, verdictsOf(rollback)]).toEqual([false, 'refused -'])
})

it('a private state that would be refused is an obstacle, until a migration converts it', () => {
  const withState = (initial: object, ...migrations: object[]) =>
    version({ game: { state: stateOf() }, rules: { state: { initial: () => initial, migrations } } })
  const renamed = compareVersions(withState({ deck: [] }), withState({ pile: [] }))
  expect(renamed.release).toMatchObject({ matches: 'end', obstacles: [{ place: 'state' }] })
  const migrate = ({ deck }: { deck: number[] }) => ({ pile: deck })
  const { saves } = compareVersions(withState({ deck: [] }), withState({ pile: [] }, migrate))
  expect(saves).toMatchObject({ release: [{ harm: 'none' }], rollback: [{ place: 'state', harm: 'all' }] })
  const old = version({ game: { state: stateOf(), build: 'one' }, rules: { state: { initial: () => ({ deck: [] }) } } })
  const back = { to: 'one', state: ({ pile }: { pile: number[] }) => ({ deck: pile }) }
  const state = { initial: () => ({ pile: [] }), migrations: [migrate] }
  const next = version({ game: { state: stateOf(), build: 'two' }, rules: { state, upgrade: { back } } })
  expect(compareVersions(old, next).saves.rollback).toEqual([])
})

it.each([
  ['maxPlayers', { game: { maxPlayers: 2 }, rules: { character: undefined, savedFields: undefined } }],
  ['character', {}],
])('warns that a change of %s refuses worlds with saved seats', (place, edit) => {
  const old = version({ rules: { character: undefined, savedFields: undefined } })
  const effect = expect.stringContaining('A world with a saved seat')
  const { release } = compareVersions(old, version(edit)).saves
  expect(release).toContainEqual(expect.objectContaining({ place, harm: 'some', effect }))
})
