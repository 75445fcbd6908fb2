import * as fc from 'fast-check'
import { expect, it } from 'vitest'
import { ByteReader } from '../../src/bytes/byte-reader.ts'
import { defineGame, fixed, linear } from '../../src/index.ts'
import { decodeLifetimes } from '../../src/wire/snapshots/lifetime-decoder.ts'
import { LifetimeEncoder } from '../../src/wire/snapshots/lifetime-encoder.ts'
import { HistoryLifetimes } from '../../src/world/history-lifetimes.ts'
import { interpolate } from '../../src/world/interpolation.ts'
import { World } from '../../src/world/world.ts'

const MAX = 40
const game = defineGame({
  id: 'lifetimes',
  input: {},
  entities: { ball: { max: MAX, fields: { x: fixed(-9, 900, 1), vx: fixed(0, 600, 1) }, motion: linear(['x', 'vx']) } },
})
const idsFrom = (first: number, length = MAX) => Array.from({ length }, (_, n) => first + n)

function snapshot(tick: number, ids: readonly number[]): Int32Array {
  const world = new World(game)
  world.tick = tick
  for (const id of ids) world.assign(world.spawn(0, id, 0), { x: 100, vx: 600 })
  world.settle()
  return world.ints
}

/** On the server, all these entities exist all the time. */
function halfway(a: Int32Array, b: Int32Array): number[][] {
  const out = new World(game)
  out.lifetimes = new HistoryLifetimes(game, { find: (tick) => snapshot(tick, idsFrom(1)) }, [])
  interpolate(game, a, b, 128, out)
  return [...out.table(0)].map((ball) => [ball.id, Reflect.get(ball, 'x')])
}

it('an entity that leaves or enters a client’s interest keeps its linear motion', () => {
  expect(halfway(snapshot(30, [1]), snapshot(33, [2]))).toEqual([
    [1, 115],
    [2, 85],
  ])
})

it('after a long gap, new entities do not push a lasting one out of a full table', () => {
  const [a, b] = [snapshot(30, idsFrom(101)), snapshot(60, [1, 2, 100 + MAX])]
  expect(halfway(a, b)).toEqual(idsFrom(101).map((id) => [id, 100]))
})

it('spawns and despawns survive encoding, and a cut list is refused', async () => {
  const [baseline, between, current] = [
    snapshot(0, idsFrom(1)),
    snapshot(3, idsFrom(2 ** 30)),
    snapshot(6, idsFrom(101)),
  ]
  const events = fc.record({
    age: fc.nat(5),
    values: fc.tuple(fc.integer({ min: -9, max: 900 }), fc.option(fc.nat(600), { nil: undefined })),
  })
  await fc.assert(
    fc.property(events, (event) => {
      const encoder = new LifetimeEncoder({ game, find: () => event })
      encoder.begin(baseline, current, 6, 6)
      encoder.compare(baseline, between)
      encoder.compare(between, current)
      const length = encoder.finish()
      const decode = (end: number) =>
        decodeLifetimes(game, new ByteReader().start(encoder.bytes, 0, end), baseline, current)
      const ids = [1, 101, 2 ** 30].flatMap((first) => idsFrom(first))
      expect(Object.fromEntries(decode(length) ?? [])).toEqual(Object.fromEntries(ids.map((id) => [id, event])))
      expect(decode(length - 1)).toBeUndefined()
    }),
    { seed: 1, numRuns: 20 },
  )
})

it('random bytes never decode to a value outside its field', async () => {
  const current = snapshot(3, idsFrom(1))
  await fc.assert(
    fc.property(fc.uint8Array({ minLength: 12 }), (bytes) => {
      const events = decodeLifetimes(game, new ByteReader().start(bytes), undefined, current)?.values() ?? []
      return [...events].every(({ values: [x = 0, vx = 0] }) => x <= 900 && vx <= 600)
    }),
    { seed: 1, numRuns: 500 },
  )
})
