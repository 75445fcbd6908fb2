import { defineGame, grid, int, list, record, serverOnly, textField } from 'tickmesh'
import { checkGame, syncTest } from 'tickmesh/testing'
import { Lab } from 'tickmesh/testing/advanced'
import { expect, it } from 'vitest'
import { counters, countOn, Faults } from './counters.ts'

/** A game whose step writes a number that it keeps outside of the world. */
function careless(write) {
  let calls = 0
  const fields = { path: list(int(0, 99), 4), name: textField(4), home: record({ x: int(0, 99), y: int(0, 99) }) }
  const step = (hero, _input, ctx) => void write(hero, ctx.world.ground, calls++ % 100)
  const game = defineGame({
    id: 'careless',
    input: {},
    grids: { ground: grid(100, 50, int(0, 99)) },
    entities: { hero: { fields, step } },
  })
  return { game, rules: { onJoin: (room, { seat }) => void room.spawn('hero', { owner: seat }) } }
}

it.each([
  ['hero.path of entity', (hero, _ground, n) => hero.path.assign([5, n])],
  ['hero.name of entity', (hero, _ground, n) => Object.assign(hero, { name: `${n}` })],
  ['hero.home of entity', (hero, _ground, n) => Object.assign(hero.home, { y: n })],
  ['the cell 70, 41 of the grid ground', (_hero, ground, n) => ground.set(70, 41, n)],
])('the sync test and the check name %s if it is not deterministic', async (place, write) => {
  const { game, rules } = careless(write)
  expect((await syncTest(game, rules, { seconds: 1, players: 1 })).difference).toContain(place)
  expect(JSON.stringify(await checkGame({ game, rules }, { seconds: 1 }))).toContain(place)
})

it('the sync test finds nothing in a game that changes all its blocks in each tick', async () => {
  const { game, rules } = counters(new Faults())
  const onTick = (room) => {
    rules.onTick(room)
    // No client predicts this.
    if (room.tick % 20 === 0) for (const counter of room.world.counter) countOn(counter)
  }
  const { difference, rollbacks } = await syncTest(game, { ...rules, onTick }, { seconds: 4, players: 2 })
  expect(difference).toBeUndefined()
  expect(rollbacks).toBeGreaterThan(0)
})

it('a room whose lists take more than 256 MiB ends with WORLD_FULL, and the room beside it plays on', async () => {
  const game = defineGame({
    id: 'hoard',
    input: {},
    entities: { heap: { max: 100, fields: { items: serverOnly(list(int(0, 9_999), 16_384)) } } },
  })
  const items = new Array(16_384).fill(0)
  const rules = {
    onCreate(room) {
      for (let n = 0; n < (room.id === 'greedy' ? 100 : 1); n++) room.spawn('heap', { items })
    },
    onTick({ world, tick }) {
      for (const heap of world.heap) heap.items.set(heap.id, tick)
    },
  }
  const errors: unknown[] = []
  const lab = new Lab({
    game,
    rules,
    seed: 1,
    development: false,
    log: (entry) => entry.level === 'error' && errors.push(entry),
  })
  const modest = await lab.join({ path: { rttMs: 20 }, room: 'modest', create: true, displayHz: 0 })
  const greedy = await lab.join({ path: { rttMs: 20 }, room: 'greedy', create: true, displayHz: 0 })
  await lab.runUntil(() => !greedy.open, 3_000)
  expect([greedy.open, [...lab.host.rooms.keys()]]).toEqual([false, ['modest']])
  expect(errors).toMatchObject([{ room: 'greedy', message: expect.stringContaining('WORLD_FULL') }])
  const { serverTick } = modest.stats
  await lab.run(3_000)
  expect(modest.stats.serverTick).toBeGreaterThan(serverTick + 170)
  const room = lab.host.rooms.get('modest')
  expect(room.world.heap.at(0).items.at(room.world.heap.at(0).id)).toBe(room.tick)
})
