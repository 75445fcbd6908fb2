import * as fc from 'fast-check'
import { expect, it } from 'vitest'
import { searchRounds } from '../../../scripts/rigs/rounds.ts'
import { defineGame } from '../../src/definition/define-game.ts'
import { int } from '../../src/fields/field.ts'
import type { View } from '../../src/world/entity-view.ts'
import { despawnedRow } from '../../src/world/table.ts'
import { World } from '../../src/world/world.ts'
import { Match } from '../sim/duel.ts'

const game = defineGame({
  id: 'tags',
  tickRate: 30,
  snapshotRate: 30,
  maxPlayers: 1,
  input: {},
  entities: { first: { fields: { tag: int(0, 1) } }, thing: { fields: { tag: int(0, 2000) }, max: 6 } },
})
const change = fc.tuple(fc.constantFrom('spawn', 'spawn', 'despawn', 'settle', 'save', 'load'), fc.nat(1_100))

it('an object shows the same entity after any spawns, despawns and rollbacks', { tags: ['long'] }, async () => {
  const check = (isClient: boolean, changes: readonly (readonly [string, number])[]) => {
    const world = new World(game, { hidesServerFields: isClient })
    const table = world.table(1)
    const saved = world.ints.slice()
    const kept = new Map<View, number>()
    for (const [kind, number] of changes) {
      const id = number + 1
      const hasRoom = table.count < 6 || despawnedRow(table) >= 0
      if (kind === 'spawn' && hasRoom && !world.has(id)) world.assign(world.spawnByRules(1, id, 0), { tag: id })
      if (kind === 'despawn' && table.count > 0) world.despawn(table.at(number % table.count))
      if (kind === 'settle' || kind === 'save' || kind === 'load') world.settle()
      if (kind === 'save') world.save(saved)
      if (kind === 'load') world.load(saved)
      for (const view of table) if (!kept.has(view)) kept.set(view, view.id)
      for (const [view, id] of kept)
        expect([view.id, Reflect.get(view, 'tag'), view.alive]).toEqual([id, id, table.get(id) === view])
    }
  }
  await fc.assert(fc.property(fc.boolean(), fc.array(change, { maxLength: 60, size: 'max' }), check), {
    numRuns: searchRounds(100, 300, 10_000),
  })
})

it('a load finds the one entity that is gone among many with ids in a row', { tags: ['long'] }, () => {
  for (let gone = 1; gone <= 100; gone++) {
    const [world, other] = [new World(game), new World(game)]
    const kept = Array.from({ length: 100 }, (_, n) => world.spawn(0, n + 1, 0))
    for (let id = 1; id <= 101; id++) if (id !== gone) other.spawn(0, id, 0)
    world.settle()
    world.load(other.ints)
    expect(kept.filter(({ id }, n) => id !== n + 1)).toEqual([])
    expect(kept.filter(({ alive }) => !alive).map(({ id }) => id)).toEqual([gone])
  }
})

it('a predicted entity has the same object again after a rollback', () => {
  const server = new Match()
  server.add(0, 1, 1)
  const client = server.client(1)
  const predict = () => {
    client.sim.world.load(server.sim.world.ints)
    client.input(1, { fire: 1 })
    client.sim.step(1)
    client.sim.settle()
    return client.sim.world.table(1).at(0)
  }
  const rocket = predict()
  expect(predict()).toBe(rocket)
  expect(rocket.alive).toBe(true)
})

it('an entity of seenBy stays the same when seenBy shows another moment', () => {
  const match = new Match()
  const players = [1, 2, 3].map((seat) => match.add(0, seat, seat, { x: 100 * seat }))
  match.tick(1)
  match.sim.world.despawn(match.get(1))
  match.tick(2)
  const seenAt = (tick: number) => {
    match.sim.inputs.setStamp(3, tick, tick, 0)
    return [...match.sim.context.seenBy(players[2] as View).moment.table(0)]
  }
  const [first, second] = seenAt(1)
  expect(seenAt(2)[0]).toBe(second)
  expect([first, second]).toMatchObject([
    { id: 1, x: 100, alive: false },
    { id: 2, x: 200, alive: true },
  ])
  expect(seenAt(1)[0]).toBe(first)
})
