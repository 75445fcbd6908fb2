/** Players with many units: what they see, and how the work grows with their number. */
import { defineGame, float32, SeededRandom } from '@tickmesh/shared'
import { SnapshotEncoder, World } from '@tickmesh/shared/internal'
import * as fc from 'fast-check'
import { expect, it } from 'vitest'
import { rounds, searchSeed } from '../../../scripts/rigs/rounds.ts'
import { hasBit } from '../../src/interest/bit-set.ts'
import { ClientInterest } from '../../src/interest/client-interest.ts'
import { compileInterest } from '../../src/interest/compiled-interest.ts'
import type { UntypedInterest } from '../../src/interest/interest-api.ts'
import { VisibleSetFinder } from '../../src/interest/visible-set-finder.ts'

const RADIUS = 40
const LEAVE_RADIUS = 50

interface Place {
  readonly x: number
  readonly y: number
}

/** The foes have the entity indices from 0 on. The player saw those with an even index in its last snapshot. */
function battle(units: readonly Place[], foes: readonly Place[], rule: Partial<UntypedInterest> = {}) {
  const fields = { x: float32(), y: float32(), side: float32() }
  const entities = { foe: { max: foes.length, fields }, unit: { max: units.length, fields } }
  const game = defineGame({ id: 'battle', input: {}, entities })
  const world = new World(game, { strict: false })
  for (const foe of foes) Object.assign(world.spawn(0, world.takeId(), 2), foe)
  for (const { x, y } of units) Object.assign(world.spawn(1, world.takeId(), 1), { x, y })
  world.settle()
  const grid = { radius: RADIUS, leaveRadius: LEAVE_RADIUS, ...(!rule.center && { around: ['unit'] }) }
  const setup = compileInterest(new SnapshotEncoder(game).layout, { grid, ...rule })
  const viewer = new ClientInterest(setup, 1, {})
  const had = foes.flatMap((_, at) => (at % 2 === 0 ? [at] : []))
  const start = viewer.sent.push(1, had.length)
  viewer.sent.rows.set(had, start)
  const map = Int32Array.from(foes.keys())
  const finder = new VisibleSetFinder(setup, world, Object, () => {})
  finder.begin()
  finder.find(viewer, map)
  return { finder, viewer, map }
}

it('any number of units see the same points and boxes as measuring each pair, with the same nearest distance', async () => {
  const coordinate = fc.integer({ min: -60, max: 60 }).map((n) => n * 10)
  const viewRadius = fc.constantFrom(RADIUS, RADIUS, RADIUS, 0, 20, 80)
  const unit = fc.record({ x: coordinate, y: coordinate, viewRadius })
  const foe = fc.record({ x: coordinate, y: coordinate, side: fc.constantFrom(0, 20, 60, 300) })
  const outliers = [
    [],
    [{ x: 1e30, y: 0, viewRadius: RADIUS }],
    [{ x: Number.NaN, y: 0, viewRadius: RADIUS }],
    [{ x: 0, y: 0, viewRadius: Number.POSITIVE_INFINITY }],
  ]
  const options = fc.record({ hasExtent: fc.boolean(), hasCenter: fc.boolean(), odd: fc.constantFrom(...outliers) })
  const some = { minLength: 1, maxLength: 150, size: 'max' } as const
  await fc.assert(
    fc.property(fc.array(unit, some), fc.array(foe, some), options, (army, foes, { hasExtent, hasCenter, odd }) => {
      const units = [...army, ...odd.filter(({ x }) => hasCenter || !Number.isNaN(x))]
      const { finder } = battle(hasCenter ? army : units, foes, {
        ...(hasExtent && { extents: { foe: { width: 'side', height: 'side' } } }),
        ...(hasCenter && { center: () => units }),
      })
      const gap = (distance: number, side: number) => Math.max(0, Math.abs(distance) - (hasExtent ? side / 2 : 0))
      const nearest = foes.map(({ x, y, side }) => {
        const distances = units.map((each) => {
          const distance = Math.sqrt(gap(x - each.x, side) ** 2 + gap(y - each.y, side) ** 2)
          return hasCenter && distance !== 0 ? (distance * RADIUS) / each.viewRadius : distance
        })
        return Math.min(...distances.filter((distance) => !Number.isNaN(distance)))
      })
      const seen = nearest.map((distance, at) => distance <= (at % 2 === 0 ? LEAVE_RADIUS : RADIUS))
      expect(foes.map((_, at) => hasBit(finder.seen, at))).toEqual(seen)
      const measured = foes.map((_, at) => {
        finder.measure(at)
        return Math.sqrt(finder.centres.squared[0] ?? 0)
      })
      const rounded = (distance: number) => Math.min(distance, 1e6).toFixed(3)
      expect(measured.map(rounded)).toEqual(nearest.map(rounded))
    }),
    { numRuns: rounds(60, 600), seed: searchSeed(5) },
  )
})

/** Counts each read and write of a typed array in the finder and its parts. */
function countAccesses(finder: VisibleSetFinder): { count: number } {
  const accesses = { count: 0 }
  const counting: ProxyHandler<Int32Array | Float64Array> = {
    get(array, key) {
      const value: unknown = Reflect.get(array, key)
      accesses.count += typeof value === 'function' ? array.length : 1
      return typeof value === 'function' ? value.bind(array) : value
    },
    set: (array, key, value) => ++accesses.count > 0 && Reflect.set(array, key, value),
  }
  const grid = Reflect.get(finder, 'grid')
  for (const part of [finder, finder.centres, finder.centres.tree, grid, grid.buckets])
    for (const [name, value] of Object.entries(part))
      if (value instanceof Int32Array || value instanceof Float64Array) part[name] = new Proxy(value, counting)
  return accesses
}

/** Places unit `n` and foe `n`, given two random numbers from 0 to 1. */
type Formation = (n: number, a: number, b: number) => readonly [Place, Place]

const at = (x: number, y: number) => ({ x, y })
const around = (turns: number, radius: number) =>
  at(radius * Math.cos(2 * Math.PI * turns), radius * Math.sin(2 * Math.PI * turns))

it.each<[string, Formation]>([
  ['in a long line', (n) => [at(100 * n, 0), at(100 * n, 45)]],
  ['in a melee that gets denser', (_, a, b) => [at(100 * a, 100 * b), at(100 * b, 100 * a)]],
  ['at a diagonal front', (_, a, b) => [at(90 * a - 20 * b, 90 * a), at(90 * a + 55 + 30 * b, 90 * a)]],
  ['besieged from just out of sight', (_, a, b) => [around(a, 10 * b), around(b, 61 + a)]],
  ['on one spot, with a distant scout', (n, a) => [at(n === 0 ? 1e5 : 0, 0), around(a, 51)]],
])('the work grows in proportion to the size of an army %s', { tags: ['long'] }, (_, formation) => {
  const [few = 0, many = 0] = [100, 1_600].map((size) => {
    const random = new SeededRandom(1)
    const pairs = Array.from({ length: size }, (_, n) => formation(n, random.next(), random.next()))
    const { finder, viewer, map } = battle(
      pairs.map(([unit]) => unit),
      pairs.map(([, foe]) => foe),
    )
    const accesses = countAccesses(finder)
    finder.find(viewer, map)
    return accesses.count / size
  })
  expect(few).toBeGreaterThan(50)
  // The work depends a little on the formation. Comparing all pairs would take 16 times as much for each unit.
  expect(many).toBeLessThan(1.25 * few)
})
