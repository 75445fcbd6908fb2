import {
  angle,
  box,
  circle,
  defineGame,
  fixed,
  float32,
  linear,
  parentRef,
  parts,
  placeIndex,
  SeededRandom,
  sphere,
} from '@tickmesh/shared'
import {
  type CompiledGame,
  LazyLagCompensation,
  Simulation,
  SnapshotEncoder,
  type SnapshotSource,
  type View,
  World,
} from '@tickmesh/shared/internal'
import * as fc from 'fast-check'
import { expect, it } from 'vitest'
import { searchRounds } from '../../../scripts/rigs/rounds.ts'
import { compileInterest } from '../../src/interest/compiled-interest.ts'
import { CulledHitTargets } from '../../src/interest/culled-hit-targets.ts'

type Stamp = [older: number, newer: number, fraction: number]

const MAX = 12
const number = fixed(-500, 500, 1 / 16)
const place = { x: number, y: number }
const entities = {
  hero: { max: MAX, fields: { ...place, z: number }, hitbox: circle(3) },
  hare: {
    max: MAX,
    fields: { ...place, vx: number },
    hitbox: circle(5),
    index: placeIndex(),
    motion: linear(['x', 'vx']),
  },
  cart: { max: MAX, fields: { x: float32(), y: float32(), turn: angle(10) }, hitbox: box(20, 4, { angle: 'turn' }) },
  bird: { max: MAX, fields: { ...place, z: number }, hitbox: sphere(15) },
  ogre: { max: MAX, fields: place, hitbox: parts({ head: circle(3, { at: { x: 9 } }), body: circle(5) }) },
  coin: { max: MAX, fields: place },
}
const hat = { max: MAX, fields: { ...place, on: parentRef() }, hitbox: circle(4) }
const plain = defineGame({ id: 'plain', maxPlayers: 3, input: {}, entities })
const attached = defineGame({ id: 'attached', maxPlayers: 3, input: {}, entities: { ...entities, hat } })
const predicting = Object.entries({
  own: 'own',
  all: 'all',
  chosen: ({ id }: { id: number }, seat: number) => id % 4 === seat,
} as const).flatMap(([id, predict]) => [
  defineGame({ id, maxPlayers: 3, predict, input: {}, entities }),
  defineGame({ id: `${id}-attached`, maxPlayers: 3, predict, input: {}, entities: { ...entities, hat } }),
])

/** Entities come, go, move and teleport. Seat 0 has the room's world. The others lack entities, and have the rest a little off. */
function fill(world: World, seed: number, tick: number, seat: number) {
  const lasting = new SeededRandom(seed)
  const now = new SeededRandom(seed + 1 + tick)
  const own = new SeededRandom(seed + 10 * seat + tick + 10)
  for (const { index, fields } of world.game.entities) {
    for (let n = 1, count = 0, ids = 3 + 14 * lasting.next(); n <= ids; n++) {
      const values = Object.fromEntries(
        fields.map(({ name }) => [name, 100 * lasting.next() + 30 * now.next() ** 3 + seat]),
      )
      if ('on' in values) values.on = now.next() < 0.7 ? 0 : 100 * Math.floor(7 * now.next()) + 1
      const isViewer = index === 0 && n <= 3
      const teleports = now.next() < 0.1
      if ((!isViewer && now.next() < 0.2) || ++count > MAX || (seat > 0 && own.next() < 0.5)) continue
      const entity = world.spawn(index, 100 * index + n, isViewer || (n <= 3 && index % 2 === 1) ? n : 0)
      world.assign(entity, values)
      if (teleports) entity.teleported()
    }
  }
  world.settle()
  return world.ints
}

/** A room in which late inputs have changed the stored ticks. No step runs in it. */
function gateOf(predictedTicks: SnapshotSource): Simulation['gate'] {
  return { predictedTicks, watchOthers() {} } as Simulation['gate']
}

function roomOf(game: CompiledGame, interest: string, seed: number) {
  const snapshotsOf = (seat: number, worldSeed = seed): SnapshotSource => {
    const ticks = [0, 1, 2].map((tick) => fill(new World(game), worldSeed, tick, seat))
    return { find: (tick) => ticks[tick] }
  }
  const history = snapshotsOf(0)
  const pages = [1, 2, 3].map((seat) => snapshotsOf(seat))
  const gate = seed % 2 === 0 && game.predict !== 'all' ? gateOf(snapshotsOf(0, seed + 1)) : undefined
  const setup = compileInterest(new SnapshotEncoder(game).layout, { visible: () => true })
  return (isLazy: boolean) => {
    const sim = new Simulation(game, { side: 'server', development: false, snapshots: history })
    const shown = { of: (seat: number) => pages[seat - 1] as SnapshotSource }
    fill(sim.world, seed, 3, 0)
    sim.context.views = { shown, hidden: new CulledHitTargets(setup, shown, history) }[interest]
    sim.gate = sim.context.gate = gate
    // Otherwise the context makes the whole rewind, which shares no code of `lazy-rewind`.
    if (isLazy) sim.context.past = new LazyLagCompensation(sim, history)
    return sim
  }
}

/** Returns all that random queries have told game code and observers. */
function play({ context, inputs, world, game }: Simulation, seed: number): string[] {
  const random = new SeededRandom(seed)
  const pick = <Value>(...values: Value[]) => values[Math.floor(random.next() * values.length)] as Value
  const upTo = (max: number) => (random.next() < 0.03 ? pick(0, -9, Number.NaN, Infinity, 1e12) : max * random.next())
  const told: string[] = []
  const tell = (...values: unknown[]) => void told.push(JSON.stringify(values))
  context.observers.push({ found: tell, searched: tell })
  function ask(viewer: View, depth: number): void {
    const seen = context.seenBy(viewer)
    const visit = (...values: unknown[]) => {
      tell(...values)
      if (depth < 3 && random.next() < 0.1) ask(pick(viewer, world.find(pick(1, 2, 3)) as View), depth + 1)
      return random.next() < 0.5
    }
    const ray = {
      ...pick<object>({}, { origin: { x: upTo(120), y: upTo(120), z: upTo(120) } }),
      ...pick<object>({}, { maxDistance: upTo(90) }),
      ...pick<object>({}, {}, { skip: visit }, { immune: visit }),
    }
    tell(seen.tick, seen.self)
    pick(
      () => seen.within(upTo(120), upTo(120), upTo(25), visit, upTo(120)),
      () => tell(seen.raycast(viewer, upTo(7), ray)),
      () => tell(seen.raycast3(viewer, upTo(2) - 1, upTo(2) - 1, upTo(2) - 1, ray)),
      () => {
        for (const entity of seen.world[pick(...game.entities).name] as Iterable<View>) visit(entity)
      },
    )()
  }
  for (let tick = 0; tick < 12; tick++) {
    world.tick = 3
    context.begin(3)
    for (const seat of [1, 2, 3]) {
      inputs.frameLags[seat] = pick(-1, -1, 100, 400)
      const between = Math.floor(256 * random.next())
      const odd = pick<Stamp>([2, 2, 0], [2, 2, 5], [2, 3, 9], [-1, -1, 0])
      inputs.setStamp(seat, ...pick<Stamp>([0, 1, between], [1, 2, between], [0, 2, between], odd))
    }
    for (const seat of [1, 2, 3]) {
      context.actFor(seat, seat)
      for (let n = 0; n < 2; n++) ask(world.find(seat) as View, 0)
    }
  }
  return told
}

it.each(
  [plain, attached, ...predicting].flatMap((game) =>
    ['none', 'shown', 'hidden'].map((interest) => [game.id, interest, game] as const),
  ),
)('a lazy rewind has the results of a whole one: %s game, interest %s', async (_, interest, game) => {
  const property = fc.property(fc.noShrink(fc.nat()), (seed) => {
    const open = roomOf(game, interest, seed)
    expect(play(open(true), seed)).toEqual(play(open(false), seed))
  })
  await fc.assert(property, { numRuns: searchRounds(game === plain || game === attached ? 10 : 2, 30, 150) })
})

it.each(['none', 'shown', 'hidden'])(
  'a query rewinds no table, and `world` only the one that is read: interest %s',
  (interest) => {
    const { context, inputs, world } = roomOf(plain, interest, 1)(true)
    inputs.setStamp(1, 1, 1, 0)
    const seen = context.seenBy(world.find(1) as View)
    const rewound = () => seen.moment.tables.filter(({ count }) => count > 0).map(({ type }) => type.name)
    let hits = 0
    seen.within(50, 50, 25, () => hits++)
    seen.raycast(seen.viewer, 1)
    seen.raycast3(seen.viewer, 1, 1, 1)
    expect(hits).toBeGreaterThan(0)
    expect(rewound()).toEqual([])
    expect([...(seen.world.coin as Iterable<View>)]).not.toEqual([])
    expect(rewound()).toEqual(['coin'])
  },
)
