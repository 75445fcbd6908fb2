/** No release or rollback loses, changes or doubles what is in a lasting world. */
import * as fc from 'fast-check'
import { bool, defineGame, entityRef, enumeration, flags, grid, int, level, list, record, textField } from 'tickmesh'
import { testMatch, testUpgrade } from 'tickmesh/testing'
import { Lab } from 'tickmesh/testing/advanced'
import { describe, expect, it } from 'vitest'
import { searchRounds } from '../../scripts/rigs/rounds.ts'
import { readWorld } from '../../server/src/features/worlds/stored-world.ts'
import { dryRunWorld } from '../../server/src/features/worlds/world-load-dry-run.ts'
import { worldNotesOf } from '../../server/src/room/backup/upgrade-timers-and-effects.ts'
import { worldKey } from '../../server/src/store/row-key.ts'
import { ResumeRig } from './resume-rig.ts'

const KIND = enumeration('coin', 'key', 'gem')
const bagOf = (parts = {}, max = 4) =>
  list(record(defined({ kind: KIND, wear: int(0, 9), is: flags('new', 'hot'), ...parts })), max)
const CHEST = {
  ...{ gold: int(0, 999), kind: KIND, is: flags('open', 'wet'), note: textField(8), next: entityRef() },
  ...{ home: record({ x: int(0, 9), y: int(0, 9) }), bag: bagOf() },
}
const GROUND = grid(40, 40, enumeration('grass', 'dirt', 'lava'))
const nothing = () => {}

function defined(values: object) {
  return Object.fromEntries(Object.entries(values).filter(([, value]) => value !== undefined))
}

/** The first version, with changes. Undefined removes something. */
function version({ fields = {}, max = 8, entities = {}, grids = {}, rules = {}, upgrade = {}, ...more } = {}) {
  const chest = { max, fields: defined({ ...CHEST, ...fields }) }
  const game = defineGame(
    defined({
      ...{ id: 'yard', build: 'one', tickRate: 20, maxPlayers: 4, input: {}, level: level() },
      attributes: { room: { mayor: '' } },
      entities: defined({ chest, tree: { fields: { age: int(0, 99) } }, ...entities }),
      grids: defined({ ground: GROUND, ...grids }),
      ...more,
    }),
  )
  // Only an effect that answers stays in the world. A save moves any other into the outbox.
  const calls = { timers: { ring: nothing }, effects: { post: () => new Promise(nothing) }, answers: { post: nothing } }
  return { game, rules: { lasting: true, ...calls, upgrade, ...rules } }
}
const changed = (changes = {}) => version({ build: 'two', ...changes })
const FIRST = version()

function furnish(room) {
  room.setLevel({ name: 'square' })
  const tree = room.spawn('tree', { age: 7 })
  room.spawn('chest', { gold: 5, kind: 'key', next: tree.id })
  const bag = [
    { kind: 'key', wear: 0 },
    { kind: 'gem', wear: 3, is: { hot: true } },
    { kind: 'key', wear: 8 },
  ]
  room.spawn('chest', { gold: 700, kind: 'gem', is: { wet: true }, note: 'for Änne', home: { x: 1, y: 2 }, bag })
  room.world.ground.fill(30, 1, 5, 2, 'dirt')
  room.world.ground.set(2, 39, 'lava')
  room.setAttributes({ mayor: 'ann' })
  room.schedule('ring', 60_000, 'noon')
  room.effect('post', 'letter')
}

/** Runs a server with this version on the saved world, and returns what it has saved and logged. */
async function day({ game, rules }, saved, play = nothing) {
  const lines = []
  const writes = []
  const tapDatabase = (store) => ({
    ask(name, given, done) {
      if (name === 'save') writes.push(...given.rows.flatMap(({ content }) => content ?? []))
      store.ask(name, given, (answer) => {
        if (name === 'take' && saved) Object.assign(answer.result, { version: saved.version, data: saved.data })
        done(answer)
      })
    },
  })
  const log = ({ event, message }) => lines.push(`${event} ${message}`)
  const lab = new Lab({ seed: 1, game, rules: { onCreate: furnish, ...rules }, log, tapDatabase, development: false })
  await lab.join({ path: { rttMs: 20 }, displayHz: 0 })
  const room = lab.host.rooms.get('main')
  room.call(() => void play(room, lab.host.runner.roomNamed('main')))
  await lab.run(100)
  void room.save()
  await lab.run(500)
  const whileAwake = writes.at(-1)
  lab.host.close()
  await lab.run(100)
  return { saved: whileAwake, writes, log: lines.join('\n') }
}
const { saved: SAVED } = await day(FIRST)

/** All that a version finds in a saved world. */
function contents(next, saved) {
  const { match, stateTables } = readWorld(next, saved)
  const { byName, level } = match.sim.world
  const found = { level, attributes: match.book.attributes }
  for (const { name, grid, fields } of next.game.entities) {
    const all = byName[name]
    const cells = grid ? Array.from({ length: all.width * 40 }, (_, n) => all.get(n % all.width, n / all.width)) : []
    found[name] = grid
      ? cells.flatMap((cell, n) => (cell === cells[0] ? [] : `${n} ${cell}`))
      : [...all].map((one) => Object.fromEntries(['id', ...fields.map((f) => f.name)].map((key) => [key, one[key]])))
  }
  const notes = worldNotesOf(stateTables)
  const calls = notes.flatMap(([kind, id, tick, ...rest]) =>
    kind === 'timer' ? [[id, tick - match.tick, ...rest]] : kind === 'effect' ? [[id, ...rest]] : [],
  )
  return JSON.parse(JSON.stringify({ ...found, calls, hasAside: notes.some(([kind]) => kind === 'aside') }))
}
const WHOLE = contents(FIRST, SAVED)

/** The world after these versions have each woken and saved it. */
function through(saved, ...versions) {
  return versions.reduce((content, next) => {
    const trial = dryRunWorld(next, content)
    if (trial.verdict === 'refused') throw new Error(trial.cause)
    return trial.content
  }, saved)
}
const cutsOf = (next, saved = SAVED) =>
  dryRunWorld(next, saved).cuts.map(({ count, place, fate }) => `${count} ${place} ${fate}`)

/** Each also is the rollback of an addition. */
const SMALLER = [
  ['1 tree', { entities: { tree: undefined } }],
  ['2 chest.gold', { fields: { gold: undefined } }],
  ['1 chest.bag', { fields: { bag: undefined } }],
  ['1 chest.is.wet', { fields: { is: flags('open') } }],
  ['1 chest.home.y', { fields: { home: record({ x: int(0, 9) }) } }],
  ['1 chest.bag.wear', { fields: { bag: bagOf({ wear: undefined }) } }],
  ['1 chest.bag.is.hot', { fields: { bag: bagOf({ is: flags('new') }) } }],
  ['1 chest', { fields: { gold: int(0, 99) } }],
  ['1 chest', { fields: { kind: enumeration('coin', 'key') } }],
  ['1 chest', { fields: { bag: bagOf({ kind: enumeration('coin', 'key') }) } }],
  ['1 chest', { fields: { bag: bagOf({}, 2) } }],
  ['1 chest', { fields: { note: textField(3) } }],
  ['1 chest', { max: 1 }],
  ['11 ground', { grids: { ground: undefined } }],
  ['6 ground', { grids: { ground: grid(32, 40, GROUND.cell) } }],
  ['1 ground', { grids: { ground: grid(40, 40, enumeration('grass', 'dirt')) } }],
  ['1 roomAttributes.mayor', { attributes: {} }],
  ['1 timers.ring', { rules: { timers: {} } }],
  ['1 effects.post', { rules: { effects: {}, answers: {} } }],
  ['1 level', { level: undefined }],
]

describe.each(SMALLER)('a version that cannot hold %s (%#)', (what, changes) => {
  it('sets that aside, and the version before gets it back', { tags: ['long'] }, () => {
    const next = changed(changes)
    expect(cutsOf(next)).toEqual([`${what} aside`])
    const after = through(SAVED, next)
    expect([contents(next, after).hasAside, dryRunWorld(next, after).verdict]).toEqual([true, 'same'])
    const back = through(after, next, FIRST)
    expect(contents(FIRST, back)).toEqual(WHOLE)
  })

  it('deletes it if the rules say so, also later', { tags: ['long'] }, () => {
    const dropping = changed({ ...changes, upgrade: { dropped: [what.split(' ')[1]] } })
    for (const saved of [SAVED, through(SAVED, changed(changes))]) {
      expect(cutsOf(dropping, saved)).toEqual([`${what} dropped`])
      expect(contents(dropping, through(saved, dropping)).hasAside).toBe(false)
    }
  })
})

const RENAMED = changed({
  entities: {
    chest: undefined,
    box: {
      fields: {
        ...{ coins: CHEST.gold, kind: enumeration('coin', 'key', 'ruby'), is: flags('damp', 'open') },
        ...{ note: CHEST.note, next: CHEST.next, home: record({ x: int(0, 9), z: int(0, 9) }) },
        sack: bagOf({ kind: enumeration('coin', 'pick', 'gem'), wear: undefined, use: int(0, 9) }),
      },
    },
  },
  grids: { ground: undefined, terrain: grid(40, 40, enumeration('grass', 'soil', 'lava')) },
  attributes: { room: { chief: '' } },
  rules: { timers: { chime: nothing }, effects: { mail: () => new Promise(nothing) }, answers: { mail: nothing } },
  upgrade: {
    renamedFrom: {
      ...{ box: ['trunk', 'chest'], 'box.coins': 'gold', 'box.kind.ruby': 'gem', 'box.is.damp': 'wet' },
      ...{ 'box.home.z': 'y', 'box.sack': 'bag', 'box.sack.kind.pick': 'key', 'box.sack.use': 'wear' },
      ...{ terrain: 'ground', 'terrain.soil': 'dirt', 'roomAttributes.chief': 'mayor' },
      ...{ 'timers.chime': 'ring', 'effects.mail': 'post' },
    },
  },
})

it('all things can be renamed, and a rollback undoes that with what players have done meanwhile', async () => {
  expect(dryRunWorld(RENAMED, SAVED).verdict).toBe('converted')
  const { box, terrain, attributes, tree } = contents(RENAMED, SAVED)
  expect(box).toMatchObject([
    { next: tree[0].id },
    { coins: 700, kind: 'ruby', is: { damp: true }, home: { z: 2 }, sack: [{ kind: 'pick' }, { use: 3 }, { use: 8 }] },
  ])
  expect([terrain[0], attributes]).toEqual(['70 soil', { chief: 'ann' }])
  const { saved } = await day(RENAMED, SAVED, (room) => Object.assign(room.world.box.at(0), { coins: 6 }))
  const [first, second] = WHOLE.chest
  const { calls, ...back } = contents(FIRST, saved)
  expect({ ...back, calls: WHOLE.calls }).toEqual({ ...WHOLE, chest: [{ ...first, gold: 6 }, second] })
  expect(calls).toEqual([expect.arrayContaining(['ring']), expect.arrayContaining(['post'])])
})

it('after any sequence of smaller and renamed versions, the first one finds all that it had', {
  tags: ['long'],
}, async () => {
  const versions = [FIRST, RENAMED, ...SMALLER.map(([, changes]) => changed(changes))]
  const withLevel = versions.filter(({ game }) => game.level !== undefined)
  await fc.assert(
    fc.property(fc.array(fc.constantFrom(...withLevel.keys()), { minLength: 2, maxLength: 5 }), (order) => {
      // A version that knows neither name of a renamed thing cannot undo the rename. The renaming version can.
      const saved = through(SAVED, ...order.map((at) => withLevel[at]), RENAMED)
      expect(contents(FIRST, saved)).toEqual(WHOLE)
    }),
    { numRuns: searchRounds(20, 60, 500) },
  )
})

it.each([
  [[bagOf({ wear: undefined }), undefined, undefined]],
  [[bagOf({ is: flags('new') }), bagOf({ wear: undefined })]],
])('lists, parts and flags that went one after another all return (%#)', (bags) => {
  const versions = bags.map((bag) => changed({ fields: { bag } }))
  expect(contents(FIRST, through(SAVED, ...versions))).toEqual(WHOLE)
})

it('a forgotten rename is logged, and can be added later', async () => {
  const grids = { ground: undefined, terrain: GROUND }
  const forgot = await day(changed({ grids }), SAVED, (room) => room.world.terrain.set(2, 39, 'dirt'))
  expect(forgot.log).toMatch(/world-set-aside .*11 × ground/)
  const mended = changed({ grids, upgrade: { renamedFrom: { terrain: 'ground' } } })
  const { saved, log } = await day(mended, forgot.saved)
  // The cell on which a player has built meanwhile stays aside.
  expect(log).toMatch(/set-aside .*1 × terrain.*\n.*returned.*10 × terrain/)
  expect(contents(mended, saved).terrain).toEqual([...WHOLE.ground.slice(0, -1), '1562 dirt'])
})

const SOIL = grid(40, 40, enumeration('grass', 'soil', 'lava'))
const RUBY = enumeration('coin', 'key', 'ruby')
const soil = (cell) => (cell === 'dirt' ? 'soil' : cell)

it.each([
  ['rules.upgrade.grids.ground', { grids: { ground: SOIL } }, { grids: { ground: soil } }],
  ['rules.upgrade.renamedFrom', { grids: { ground: SOIL } }, { renamedFrom: { 'ground.soil': 'dirt' } }],
  [
    'rules.upgrade.grids.ground',
    { grids: { ground: grid(40, 40, bool()) } },
    { grids: { ground: (c) => c === 'dirt' } },
  ],
  ['rules.upgrade.renamedFrom', { fields: { kind: RUBY } }, { renamedFrom: { 'chest.kind.ruby': 'gem' } }],
  [
    'rules.upgrade.entities.chest',
    { fields: { gold: bool() } },
    { entities: { chest: (old, chest) => Object.assign(chest, { gold: old.gold > 9 }) } },
  ],
  [
    'rules.upgrade.roomAttributes',
    { attributes: { room: { mayor: 0 } } },
    { roomAttributes: (_, next) => Object.assign(next, { mayor: 1 }) },
  ],
])('a change that needs the author is refused, and the way out works: %s (%#)', (way, changes, upgrade) => {
  expect(dryRunWorld(changed(changes), SAVED)).toEqual({ verdict: 'refused', cause: expect.stringContaining(way) })
  expect(cutsOf(changed({ ...changes, upgrade }))).toEqual([])
})

it('another tick rate needs nothing of the author', () => {
  expect(cutsOf(changed({ tickRate: 40 }))).toEqual([])
})

it('too much to set aside is refused, until the rules drop or rename it', { tags: ['long'] }, async () => {
  const large = grid(1_000, 600, int(0, 255))
  const { saved } = await day(version({ grids: { noise: large } }), SAVED, ({ world }) => {
    for (let n = 0; n < 600_000; n++) world.noise.set(n % 1_000, n / 1_000, 128 + (n % 2))
  })
  expect(dryRunWorld(FIRST, saved).cause).toMatch(/would be set aside.*renamedFrom or .dropped: noise/)
  expect(cutsOf(version({ upgrade: { dropped: ['noise'] } }), saved)).toEqual(['600000 noise dropped'])
  expect(cutsOf(version({ grids: { din: large }, upgrade: { renamedFrom: { din: 'noise' } } }), saved)).toEqual([])
})

it('an old function that fails on a newer value does not lock the town', () => {
  const entities = { chest: (old, chest) => Object.assign(chest, { kind: old.kind }) }
  const grids = { ground: (cell) => ({ grass: 'grass', dirt: 'dirt' })[cell].toString() }
  const smaller = { fields: SMALLER[8][1].fields, grids: SMALLER[15][1].grids }
  expect(cutsOf(changed({ ...smaller, upgrade: { entities, grids } }))).toEqual(['1 chest aside', '1 ground aside'])
  const chest = () => JSON.parse('{')
  expect(dryRunWorld(changed({ upgrade: { entities: { chest } } }), SAVED).cause).toContain('entities.chest threw')
})

it('a function that is added later converts what is aside, and nothing twice', () => {
  const fields = { gold: int(0, 99) }
  const chest = (old, next) => Object.assign(next, { gold: Math.round(old.gold / 10) })
  const mended = changed({ fields, upgrade: { entities: { chest } } })
  const saved = through(SAVED, changed({ fields }), mended, mended)
  expect(contents(mended, saved).chest.map(({ gold }) => gold)).toEqual([5, 70])
})

it('functions drop and replace single entities, also on the way back', () => {
  const chest = (old, entity) => (old.gold > 9 ? entity.drop() : entity.replace('tree', { age: old.gold }))
  const forth = changed({ upgrade: { entities: { chest: (old, _next, _from, entity) => chest(old, entity) } } })
  const back = { to: 'one', entities: { chest: (now, _earlier, entity) => chest(now, entity) } }
  const without = version({ entities: { chest: undefined } })
  for (const [next, saved] of [
    [forth, SAVED],
    [without, through(SAVED, changed({ upgrade: { back } }))],
  ]) {
    expect(cutsOf(next, saved)).toEqual(['1 chest dropped'])
    expect(contents(next, saved).tree).toEqual([...WHOLE.tree, { id: WHOLE.chest[0].id, age: 5 }])
  }
})

it('in a match that does not last, a rename is undone, and only what the rules drop may be cut', async () => {
  const match = testMatch(RENAMED.game, { onCreate: (room) => room.setLevel({}) }, { record: true })
  await match.join()
  match.room.call(() => {
    for (const coins of [5, 700]) match.room.spawn('box', { coins })
  })
  await match.run(200)
  const options = { from: RENAMED.game, fromRules: RENAMED.rules, recordings: [match.recording()], times: 1, playMs: 1 }
  const goldAfter = async (upgrade) => {
    let gold: unknown
    const onRestore = (room) => (gold = [...room.world.chest].map((chest) => chest.gold))
    const { failures } = await testUpgrade(version({ max: 1 }).game, { upgrade, onRestore }, options)
    return failures[0]?.message ?? gold
  }
  expect(await goldAfter(true)).toContain('there are 2 entities of the type "chest"')
  expect(await goldAfter({ dropped: ['chest'] })).toEqual([5])
})

it('a level that is added needs a function, and the state of `opaque` returns', async () => {
  const opaque = {
    create: () => [0],
    save: (state) => Uint8Array.from(state),
    load: (state, bytes) => state.fill(bytes[0]),
  }
  const first = version({ opaque, level: undefined, rules: { onCreate: nothing } })
  const { saved } = await day(first, undefined, (_, { match }) => match.sim.context.opaque.fill(7))
  expect(dryRunWorld(changed(), saved).cause).toContain('rules.upgrade.level')
  const next = changed({ upgrade: { level: () => ({}) } })
  expect(cutsOf(next, saved)).toEqual(['1 opaque aside'])
  expect(readWorld(first, through(saved, next)).match.sim.context.opaque).toEqual([7])
})

it('values that functions have converted do not come back a second time', async () => {
  const next = changed({
    fields: { gold: undefined, cents: int(0, 99_900) },
    grids: { ground: SOIL },
    upgrade: {
      entities: { chest: (old, chest) => Object.assign(chest, { cents: old.gold * 100 }) },
      grids: { ground: soil },
      back: {
        to: 'one',
        entities: { chest: (chest, earlier) => Object.assign(earlier, { gold: chest.cents / 100 }) },
        grids: { ground: (cell) => (cell === 'soil' ? 'dirt' : undefined) },
      },
    },
  })
  const { saved } = await day(next, SAVED, (room) => Object.assign(room.world.chest.at(1), { cents: 0 }))
  const { chest, ground, hasAside } = contents(FIRST, saved)
  expect([chest.map(({ gold }) => gold), ground, hasAside]).toEqual([[5, 0], WHOLE.ground, false])
})

it('an entity that a rollback sets aside does not return without its way back', async () => {
  const times = (factor) => (now, other) => Object.assign(other, { gold: now.gold * factor })
  const upgrade = { entities: { chest: times(1 / 5) }, back: { to: 'one', entities: { chest: times(5) } } }
  const [next, small] = [changed({ upgrade }), version({ max: 1 })]
  const { saved } = await day(small, through(SAVED, next), (room) => room.despawn(room.world.chest.at(0)))
  expect(contents(next, through(saved, small)).chest.map(({ gold }) => gold)).toEqual([140])
})

it('an attribute stays aside while the others leave no room for it', async () => {
  const pages = Array(3).fill('x'.repeat(10_000))
  const [first, both] = [{ log: [] }, { log: [], news: [] }].map((room) => version({ attributes: { room } }))
  const { saved } = await day(both, SAVED, (room) => room.setAttributes({ news: pages }))
  const full = await day(first, saved, (room) => room.setAttributes({ log: pages }))
  const emptied = await day(both, through(full.saved, both), (room) => room.setAttributes({ log: [] }))
  expect(contents(both, emptied.saved).attributes).toEqual({ log: [], news: pages })
})

it('the part of an item finds its item in a list that was sorted, and ends with its entity', async () => {
  const next = changed({ fields: { gold: undefined, bag: bagOf({ wear: undefined }) } })
  const { saved } = await day(next, SAVED, (room) => {
    room.world.chest.at(1).bag = [
      { kind: 'coin' },
      { kind: 'gem', is: { hot: true } },
      { kind: 'key' },
      { kind: 'key' },
    ]
    room.despawn(room.world.chest.at(0))
  })
  const { chest, hasAside } = contents(FIRST, saved)
  expect([chest.length, chest[0].bag.map(({ wear }) => wear), hasAside]).toEqual([1, [0, 3, 0, 8], false])
})

it('steps do not get an id that an entity aside has, or refers to', async () => {
  const key = 2 ** 30 + 2 ** 19
  const { saved } = await day(FIRST, SAVED, (room) => room.spawn('chest', { gold: 500, next: key }))
  let taken: boolean[] = []
  await day(changed({ fields: { gold: int(0, 99) } }), saved, (_, { match }) => {
    taken = [key, key + 1].map((id) => match.sim.context.referred.has(id))
  })
  expect(taken).toEqual([true, false])
})

it('cells return to a grid whose initial value was gone, and an entity to a seat that was', async () => {
  const first = version({ grids: { ground: grid(40, 40, enumeration('void', 'grass', 'dirt', 'lava')) } })
  const { saved } = await day(first, undefined, (room) => room.spawn('tree', { owner: 4 }))
  const next = changed({ maxPlayers: 2 })
  expect(cutsOf(next, saved)).toEqual(['1 tree aside', '1589 ground aside'])
  expect(contents(first, through(saved, next))).toEqual(contents(first, saved))
})

it('only a real conversion makes the database keep the world as it was', async () => {
  const namesOf = async (next) => new Set((await day(next, SAVED)).writes.map(({ conversion }) => conversion))
  expect(await namesOf(changed({ upgrade: { entities: { chest: nothing } } }))).toEqual(new Set([undefined]))
  expect(await namesOf(version({ upgrade: { level: () => ({ name: 'park' }) } }))).toEqual(new Set([undefined]))
  const chest = (_, next) => void next.gold++
  expect(await namesOf(changed({ upgrade: { entities: { chest } } }))).toEqual(new Set(['yard@two']))
})

it.each([
  [{ renamedFrom: { 'chest.gould': 'coins' } }, '"chest.gould" matches nothing'],
  [{ renamedFrom: { chest: 'tree' } }, 'still in use'],
  [{ dropped: 'tree' }, 'List places'],
  [{ grids: { chest: nothing } }, 'rules.upgrade.grids.chest matches nothing'],
])('a server does not start with %j', (upgrade, problem) => {
  expect(() => new Lab({ seed: 1, ...version({ upgrade }) })).toThrow(problem)
})

describe('a running room', { tags: ['long'] }, () => {
  const older = (more = {}) =>
    defineGame({
      id: 'yard',
      build: 'old',
      tickRate: 20,
      maxPlayers: 4,
      input: {},
      entities: { box: { fields: { size: int(0, 5) } } },
      ...more,
    })
  const sizesIn = (yard) => [...yard.room.world.box].map(({ size }) => size)

  it('keeps an item of a newer release through a rollback, a failover and the next release', async () => {
    const resumeRig = new ResumeRig(older())
    await resumeRig.join('ann')
    resumeRig.room.call(() => {
      for (const size of [9, 2]) resumeRig.room.spawn('box', { size })
    })
    resumeRig.rig.run(100)
    resumeRig.move()
    resumeRig.rig.run(6_000)
    expect([sizesIn(resumeRig), resumeRig.log.includes('1 × box')]).toEqual([[2], true])
    resumeRig.kill()
    expect(resumeRig.core.backup.keyframe().session).toSatisfy((notes) => Buffer.from(notes).includes('yard@old'))
    resumeRig.room.call(() => resumeRig.room.spawn('box', { size: 3 }))
    resumeRig.rig.run(6_000)
    resumeRig.move(resumeRig.rig.shards[0])
    expect([resumeRig.owner === resumeRig.rig.shards[0], sizesIn(resumeRig)]).toEqual([true, [9, 2, 3]])
  })

  it('gets a timer back from rules of the same version that have its function, and runs it once', async () => {
    const calls = []
    const resumeRig = new ResumeRig(undefined, { timers: { chime: (_, data) => calls.push(data) } })
    resumeRig.sleep()
    resumeRig.open(1)
    resumeRig.room.call(() => resumeRig.room.schedule('chime', 8_000, 'noon'))
    resumeRig.sleep()
    resumeRig.open(0)
    await resumeRig.join('ann')
    expect(resumeRig.log).toContain('1 × timers.chime')
    resumeRig.move()
    resumeRig.rig.run(1_000)
    resumeRig.kill()
    resumeRig.rig.run(12_000)
    expect(calls).toEqual(['noon'])
  })

  it.each([
    ['does not fit', older(), 'box.size is 9'],
    ['is of a removed type', older({ entities: {} }), 'a player owns a "box"'],
  ])('stays on its version while a kept entity of a player %s, and is converted on waking', async (_, game, why) => {
    const resumeRig = new ResumeRig(game, { keepEntities: true })
    const { player } = await resumeRig.join('ann')
    resumeRig.room.call(() => resumeRig.room.spawn('box', { size: 9, owner: player.seat }))
    resumeRig.rig.run(100)
    resumeRig.move()
    expect([resumeRig.owner === resumeRig.rig.shards[0], resumeRig.log.includes(why)]).toEqual([true, true])
    resumeRig.room.call(() => (resumeRig.room.world.box.at(0).owner = 0))
    resumeRig.sleep()
    resumeRig.open(1)
    expect(resumeRig.log).toContain('1 × box')
  })

  it('does not move to rules under which it does not last, and those leave its world alone', async () => {
    const resumeRig = new ResumeRig(older(), { lasting: false })
    await resumeRig.join('ann')
    resumeRig.room.call(() => resumeRig.room.spawn('box', { size: 1 }))
    resumeRig.move()
    expect(resumeRig.log).toContain('its world lasts, but not by these rules')
    resumeRig.sleep()
    resumeRig.open(1)
    expect(sizesIn(resumeRig)).toEqual([])
    resumeRig.room.call(() => resumeRig.room.spawn('box', { size: 4 }))
    resumeRig.move(resumeRig.rig.shards[0])
    resumeRig.rig.run(1_000)
    expect(resumeRig.log).toContain('the database has a saved world with this id')
    resumeRig.sleep()
    resumeRig.open(0)
    expect(sizesIn(resumeRig)).toEqual([1])
  })

  describe.each([
    ['with characters', {}],
    ['without characters', { character: undefined }],
  ])('that a deploy makes persistent, %s,', (_, rules) => {
    async function deployed() {
      const resumeRig = new ResumeRig(older(), rules, { game: older(), rules: { ...rules, lasting: false } })
      await resumeRig.join('ann')
      resumeRig.room.call(() => resumeRig.room.spawn('box', { size: 3 }))
      resumeRig.rig.run(100)
      return resumeRig
    }
    const isSaved = ({ store }) => {
      let hasWorld = false
      store.ask('hasWorld', { key: worldKey('yard', 'main') }, ({ result }) => {
        hasWorld = result
      })
      return hasWorld
    }

    it.each(['move', 'kill'])('is saved at once after a %s, and wakes with later changes', async (how) => {
      const resumeRig = await deployed()
      resumeRig[how]()
      resumeRig.rig.run(1_000)
      expect(isSaved(resumeRig)).toBe(true)
      resumeRig.room.call(() => resumeRig.room.spawn('box', { size: 4 }))
      resumeRig.sleep()
      resumeRig.open(2)
      expect(sizesIn(resumeRig)).toEqual([3, 4])
    })

    it('plays on while the database is away, and is saved when it is back, also after a failover', async () => {
      const resumeRig = await deployed()
      const { store } = resumeRig
      const ask = store.ask.bind(store)
      store.ask = (name, given, done) =>
        name === 'take' ? done({ ok: false, problem: 'away' }) : ask(name, given, done)
      resumeRig.move(resumeRig.rig.shards[1])
      resumeRig.rig.run(5_000)
      resumeRig.move(resumeRig.rig.shards[2])
      resumeRig.rig.run(5_000)
      expect(isSaved(resumeRig)).toBe(false)
      store.ask = ask
      resumeRig.rig.run(3_000)
      expect(isSaved(resumeRig)).toBe(true)
      resumeRig.kill()
      resumeRig.sleep()
      resumeRig.open(1)
      expect(sizesIn(resumeRig)).toEqual([3])
    })
  })
})
