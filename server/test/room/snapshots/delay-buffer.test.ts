import { defineGame, grid, int, list, textField } from '@tickmesh/shared'
import {
  type CollectionBlockStore,
  continueFrom,
  copySnapshots,
  FIRST_KEYED_ID,
  HEADER_TICK,
  Simulation,
  WorldHistory,
} from '@tickmesh/shared/internal'
import * as fc from 'fast-check'
import { expect, it } from 'vitest'
import { searchRounds } from '../../../../scripts/rigs/rounds.ts'
import { DelayBuffer } from '../../../src/features/spectators/delay-buffer.ts'

const MAX = 24
const MATCH_TICKS = 5
const game = defineGame({
  id: 'diggers',
  maxPlayers: 1,
  input: {},
  grids: { ground: grid(8, 8, int(0, 99)) },
  entities: { digger: { max: MAX, fields: { name: textField(8), bag: list(int(0, 99), 4) } } },
})

function openRoom() {
  const history = new WorldHistory(MATCH_TICKS, game)
  const sim = new Simulation(game, { side: 'server', development: false, snapshots: history })
  sim.world.blocks?.keepFor(MATCH_TICKS)
  const spectators = new DelayBuffer(sim, history, 40)
  return { sim, history, spectators, buffers: [spectators, new DelayBuffer(sim, history, 17, 'everything')] }
}

const contentsOf = (world: Int32Array | undefined, blocks: CollectionBlockStore | undefined) =>
  world &&
  blocks
    ?.withHashes(world)
    .subarray(HEADER_TICK + 1)
    .join()

it('spectators and kill cams get each tick with its lists, texts and grids, also after idle periods and a resume', async () => {
  const step = fc.record({
    count: fc.oneof(fc.nat(4), fc.constant(MAX + 1)),
    value: fc.nat(99),
    idleTicks: fc.constantFrom(0, 0, 0, 0, 0, 0, 2, 11, 50),
    resumes: fc.nat(30).map((n) => n === 7),
    age: fc.nat(45),
  })
  const property = fc.property(fc.array(step, { maxLength: 60, size: 'max' }), (steps) => {
    let room = openRoom()
    let [tick, firstTick, id] = [0, 1, FIRST_KEYED_ID - 30]
    const truth = new Map<number, string | undefined>()
    for (const { count, value, idleTicks, resumes, age } of steps) {
      const { sim, history, buffers } = room
      const { world } = sim
      const diggers = world.table(0)
      for (let row = count; row < diggers.count; row++) world.despawn(diggers.viewAt(row))
      for (let row = diggers.count; row < count; row++) {
        id = (id % (FIRST_KEYED_ID - 1)) + 1
        Object.assign(world.spawn(0, id, 0), { name: `n${id % 999}`, bag: [value, row] })
      }
      const ground = world.byName.ground as unknown as { set(x: number, y: number, value: number): void }
      ground.set(value % 8, age % 8, value)
      sim.settle()
      history.put(++tick, world.ints)
      world.blocks?.age(world.ints)
      for (let at = tick; at <= tick + idleTicks; at++) truth.set(at, contentsOf(world.ints, world.blocks))
      for (const buffer of buffers) buffer.keep(tick)
      for (const buffer of buffers) for (let at = tick + 1; at <= tick + idleTicks; at++) buffer.keep(at)
      tick += idleTicks
      if (idleTicks > 0) history.put(tick, world.ints)
      for (const buffer of buffers) {
        const at = tick - age
        const isKept = at >= firstTick && age < buffer.ticks
        const hasWorld = isKept && (buffer !== room.spectators || at % game.ticksPerSnapshot === 0)
        expect(contentsOf(buffer.find(at), buffer.blocks)).toBe(hasWorld ? truth.get(at) : undefined)
        expect(buffer.held.find(at)?.[HEADER_TICK]).toBe(isKept ? at : undefined)
      }
      expect(contentsOf(history.find(tick), world.blocks)).toBe(truth.get(tick))
      if (!resumes) continue
      room = openRoom()
      continueFrom(room.sim, sim)
      copySnapshots(room.history, history)
      for (const buffer of room.buffers) buffer.keep(tick)
      firstTick = tick
    }
  })
  await fc.assert(property, { numRuns: searchRounds(25, 300, 10_000) })
})
