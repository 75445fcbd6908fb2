import * as fc from 'fast-check'
import { describe, expect, it } from 'vitest'
import { watchCells } from '../../src/collections/cell-change-tracker.ts'
import {
  bool,
  defineGame,
  enumeration,
  fixed,
  grid,
  int,
  list,
  ownerOnly,
  record,
  serverOnly,
  text,
  textField,
} from '../../src/index.ts'
import { Simulation } from '../../src/sim/simulation.ts'
import { SnapshotRing } from '../../src/world/snapshot-ring.ts'

const game = defineGame({
  id: 'blocks',
  input: {},
  grids: {
    ground: grid(70, 40, int(-5, 100, { initial: 3 }), { clips: true }),
    lit: grid(2_048, 2_048, bool()),
    kinds: grid(4, 4, enumeration('grass', 'sand', 'water')),
  },
  entities: {
    hero: {
      max: 3,
      fields: {
        path: list(int(0, 99), 6),
        bag: list(record({ kind: enumeration('gem', 'key'), weight: fixed(0, 9, 0.5, { initial: 1 }) }), 3),
        home: record({ x: int(0, 9), y: int(0, 9, { initial: 4 }) }),
        name: textField(5),
      },
    },
  },
})

function setUp(development = true) {
  const sim = new Simulation(game, { side: 'server', development, snapshots: new SnapshotRing(1, game.worldInts) })
  const spawn = (fields = {}) => sim.context.spawn('hero', fields)
  return { sim, world: sim.world, spawn, hero: spawn(), ...sim.world.byName, heroes: sim.world.byName.hero }
}

describe('lists', () => {
  it('do what an array does, also across ticks and after a rollback', async () => {
    const change = fc.tuple(
      fc.constantFrom('push', 'insert', 'set', 'removeAt', 'pop', 'shift', 'clear', 'tick', 'back'),
      fc.nat(99),
    )
    await fc.assert(
      fc.property(fc.array(change, { maxLength: 60 }), (changes) => {
        const { world, heroes } = setUp()
        world.settle()
        const { path } = heroes.at(0)
        let [model, saved, savedModel] = [[], world.ints.slice(), []]
        for (const [call, n] of changes) {
          const index = n % Math.max(1, model.length)
          if (call === 'push' || call === 'insert') {
            const add = () => (call === 'push' ? path.push(n) : path.insert(index, n))
            if (model.length === 6) expect(add).toThrow('OUT_OF_RANGE')
            else {
              add()
              model.splice(call === 'push' ? model.length : index, 0, n)
            }
          }
          if (call === 'set' && model.length > 0) path.set(index, model.fill(n, index, index + 1)[index])
          if (call === 'removeAt' && model.length > 0) expect([path.removeAt(index)]).toEqual(model.splice(index, 1))
          if (call === 'pop' || call === 'shift') expect(path[call]()).toBe(model[call]())
          if (call === 'clear') [model] = [[], path.clear()]
          if (call === 'tick') [, saved, savedModel] = [world.settle(), world.ints.slice(), [...model]]
          if (call === 'back') [, model] = [world.load(saved), [...savedModel]]
          expect([[...path], path.at(-1), path.indexOf(n)]).toEqual([model, model.at(-1), model.indexOf(n)])
        }
      }),
      { numRuns: 30 },
    )
  })

  it('have items that are plain values, so two can be swapped', () => {
    const { bag } = setUp().spawn({ bag: [{ kind: 'key' }, { weight: 2.6 }] })
    const first = bag.at(0)
    bag.set(0, bag.at(1))
    bag.set(1, first)
    bag.update(1, { weight: 9 })
    expect(JSON.stringify(bag)).toBe('[{"kind":"gem","weight":2.5},{"kind":"key","weight":9}]')
    expect([first, bag.indexOf({ kind: 'key', weight: 9 })]).toEqual([{ kind: 'key', weight: 1 }, 1])
    expect(() => Object.assign(first, { weight: 2 })).toThrow(TypeError)
  })

  it('stay with their entity when rows move, and are copied by an assignment', () => {
    const { world, spawn, heroes } = setUp()
    const second = spawn({ path: [1, 2], name: 'ann' })
    spawn({ path: second.path })
    second.path.push(3)
    world.despawn(heroes.at(0))
    world.settle()
    expect([...heroes].map(({ path, name }) => [name, ...path])).toEqual([
      ['ann', 1, 2, 3],
      ['', 1, 2],
    ])
  })

  it('give equal worlds equal memory, however they came about', () => {
    const { world, heroes } = setUp()
    const hero = heroes.at(0)
    const after = (change) => [change(), world.settle(), world.ints.slice()][2]
    const empty = after(() => {})
    const filled = after(() => hero.path.assign([1, 2]))
    expect(
      after(() => [hero.path.clear(), Object.assign(hero, { home: { x: 1 } }), Object.assign(hero.home, { x: 0 })]),
    ).toEqual(empty)
    expect(after(() => [hero.path.push(2), hero.path.insert(0, 1)])).toEqual(filled)
  })
})

describe('a mistake throws in development, and does the least harm in production', () => {
  it.each([
    [(hero) => hero.path.push(100), 'hero.path is 100, but the field allows 0 to 99', { path: [7, 99] }],
    [(hero) => hero.path.push(1, 2, 3, 4, 5, 6), 'Ask first whether the list is full', { path: [7] }],
    [(hero) => hero.path.set(1, 5), 'hero.path has no index 1: its length is 1', { path: [7] }],
    [(hero) => hero.path.removeAt(-1), 'no index -1', { path: [7] }],
    [(hero) => hero.path.assign([1, 2, 3, 4, 5, 6, 7]), 'holds at most 6', { path: [1, 2, 3, 4, 5, 6] }],
    [(hero) => hero.bag.push({ knd: 'key' }), 'hero.bag has no field "knd"', { bag: [{ kind: 'gem', weight: 1 }] }],
    [(hero) => Object.assign(hero, { name: 'abcd🦊' }), 'set to 6 UTF-16 code units', { name: 'abcd' }],
    [(hero) => Object.assign(hero, { name: 5 }), 'Give a string', { name: '' }],
    [(hero) => Object.assign(hero.home, { x: 10 }), 'hero.home.x is 10', { home: { x: 9, y: 4 } }],
  ])('%s', (mistake, message, result) => {
    const plain = ({ path, bag, name, home }) => ({ path: [...path], bag: [...bag], name, home: { ...home } })
    const careful = setUp().spawn({ path: [7] })
    const before = plain(careful)
    expect(() => mistake(careful)).toThrow(message)
    expect(plain(careful)).toEqual(before)
    const hero = setUp(false).spawn({ path: [7] })
    mistake(hero)
    expect(plain(hero)).toMatchObject(result)
  })
})

describe('grids', () => {
  it('round coordinates down, and ignore what is outside if they clip', () => {
    const { ground, lit, kinds } = setUp()
    ground.set(33.9, 39.5, -5)
    ground.fill(68, -2, 9, 3, 100)
    for (const [x, y] of [
      [-0.5, 0],
      [70, 0],
      [0, 40],
    ]) {
      ground.set(x, y, 9)
      expect([ground.has(x, y), ground.get(x, y)]).toEqual([false, 3])
    }
    expect(
      [
        [33, 39],
        [32, 39],
        [0, 0],
        [67, 0],
        [68, 0],
        [69, 0],
        [69, 1],
      ].map(([x, y]) => ground.get(x, y)),
    ).toEqual([-5, 3, 3, 3, 100, 100, 3])
    lit.set(2_047, 2_047, true)
    kinds.set(1, 1, 'water')
    expect([lit.get(2_047, 2_047), lit.get(2_046, 2_047), kinds.get(1, 1), kinds.get(0, 1)]).toEqual([
      true,
      false,
      'water',
      'grass',
    ])
    expect(() => ground.get({ x: 1, y: 1 })).toThrow('ground got [object Object] and undefined instead of two numbers')
    expect(() => ground.fill(3)).toThrow('Call fill(x, y, width, height, value)')
    expect(setUp(false).ground.has(Number.NaN, 1)).toBe(false)
    expect(() => ground.set(0, 0, 101)).toThrow('ground is 101, but the field allows -5 to 100')
  })

  it('refuse a write beyond their edge in development, and clip it in production', () => {
    const [careful, lenient] = [setUp(), setUp(false)]
    expect(() => careful.kinds.fill(3, 3, 2, 1, 'sand')).toThrow(
      'kinds has 4 × 4 cells, but got a write of 2 × 1 at 3, 3',
    )
    lenient.kinds.fill(3, 3, 2, 1, 'sand')
    expect([careful.kinds.get(3, 3), lenient.kinds.get(3, 3), lenient.world.misused]).toEqual([
      'grass',
      'sand',
      'kinds',
    ])
    careful.kinds.fill(0.5, 0.5, 4.5, 4.5, 'water')
    careful.kinds.fill(9, 9, 0, 0, 'sand')
    careful.kinds.set(3.9, 3.9, 'sand')
    expect([careful.kinds.get(0, 0), careful.kinds.get(3, 3)]).toEqual(['water', 'sand'])
  })

  it('have chunks that game code cannot find or spawn', () => {
    const { world, sim } = setUp()
    const { type } = world.table(1)
    expect(world.find(world.ints[type.base])).toBeUndefined()
    expect(() => sim.context.spawn('ground')).toThrow('there is no entity type "ground"')
  })

  it('report each cell once, and then only changes, also those that are undone', () => {
    const { world, ground } = setUp()
    const calls = []
    const watch = watchCells({ cell: (...cell) => calls.push(cell), area: (...area) => calls.push(area) })
    watch.show(ground)
    expect(calls.splice(0).filter((call) => call.length === 3)).toHaveLength(70 * 40)
    world.settle()
    const saved = world.ints.slice()
    ground.fill(40, 33, 2, 1, 7)
    watch.show(ground)
    watch.show(ground)
    world.load(saved)
    watch.show(ground)
    expect(calls).toEqual([
      [40, 33, 7],
      [41, 33, 7],
      [40, 33, 2, 1],
      [40, 33, 3],
      [41, 33, 3],
      [40, 33, 2, 1],
    ])
  })
})

describe('the store', () => {
  it('keeps the blocks of all kept worlds, and does not grow in a long match', () => {
    const { world, ground, heroes } = setUp()
    const history = new SnapshotRing(20, game.worldInts)
    world.blocks.keepFor(20)
    const sizes = []
    for (let tick = 0; tick < 600; tick++) {
      ground.set(tick % 70, tick % 37, tick % 101)
      heroes.at(0).path.assign([tick % 100, Math.floor(tick / 100)])
      world.settle()
      history.put(tick, world.ints)
      world.blocks.age(world.ints)
      sizes.push(world.blocks.bytes)
    }
    expect(Math.max(...sizes.slice(300))).toBeLessThanOrEqual(1.2 * Math.max(...sizes.slice(0, 100)))
    world.load(history.find(580))
    expect([...heroes.at(0).path, ground.get(580 % 70, 580 % 37)]).toEqual([80, 5, 580 % 101])
  })
})

describe('a definition is refused', () => {
  const hero = (fields, more = {}) => ({ entities: { hero: { fields, ...more } } })
  it.each([
    [() => hero({ a: list(int(0, 1), 16_385) }), 'from 1 to 16384'],
    [() => hero({ a: list(record({ x: int(0, 1), y: int(0, 1) }), 8_193) }), 'from 1 to 8192'],
    [() => hero({ a: list(list(int(0, 1), 2), 2) }), 'lists and records hold only single values'],
    [() => hero({ a: list(record({ name: text(9) }), 2) }), 'hero.fields.a.name is a text'],
    [() => hero({ a: list(int, 2) }), 'not a field'],
    [() => hero({ a: list(ownerOnly(int(0, 1)), 2) }), 'Hide the whole field'],
    [() => hero({ a: record({}) }), 'has 0 entries'],
    [() => hero({ a: textField(4_097) }), 'from 1 to 4096'],
    [() => hero({ a: text(9) }), 'write textField'],
    [() => hero({ a: list(int(0, 2 ** 30), 16_384) }), '"hero" takes the largest part'],
    [() => hero({ a: textField(3) }, { motion: ({ a }) => a }), 'Only a step can read presses, lists'],
    [() => ({ events: { say: { line: textField(9) } } }), 'only entities and messages can have'],
    [() => ({ input: { path: list(int(0, 1), 2) } }), 'only entities and messages can have'],
    [() => ({ grids: { g: grid(2_049, 1, bool()) } }), 'from 1 to 2048'],
    [() => ({ grids: { g: grid(9, 9, int(0, 65_536)) } }), 'at most 65536 steps'],
    [() => ({ grids: { g: grid(9, 9, ownerOnly(bool())) } }), 'public or serverOnly'],
    [() => ({ grids: { hero: grid(9, 9, serverOnly(bool())) }, ...hero({}) }), 'a grid and an entity type "hero"'],
    [() => ({ grids: { g: int(0, 1) } }), 'is not a grid'],
  ])('%s', (part, message) => {
    expect(() => defineGame({ id: 'wrong', input: {}, entities: {}, ...part() })).toThrow(message)
  })
})
