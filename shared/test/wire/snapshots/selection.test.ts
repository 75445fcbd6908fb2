import { expect, it } from 'vitest'
import { defineGame, int } from '../../../src/index.ts'
import { SelectedRows, SnapshotEncoder, World } from '../../../src/internal.ts'
import { seeded } from '../seeded.ts'

const COUNT = 2_000

it('a selection of everything gives the bytes of the whole world, even if its recordings do not fit into their memory', () => {
  const dot = { max: COUNT, fields: { a: int(0, 2 ** 30), b: int(0, 2 ** 30) } }
  const game = defineGame({ id: 'dots', tickRate: 60, input: {}, entities: { dot } })
  const world = new World(game, { strict: true })
  for (let n = 0; n < COUNT; n++) world.spawn(0, world.takeId(), 0)
  world.settle()
  const baseline = world.ints.slice()
  const random = seeded(5)
  for (const view of world.table(0)) Object.assign(view, { a: random() % 2 ** 30, b: random() % 2 ** 30 })

  const entities = Int32Array.from({ length: COUNT }, (_, row) => row)
  const rows = Object.assign(new SelectedRows(0, COUNT), { end: COUNT, known: COUNT, notableCount: COUNT })
  rows.notable.set(entities)
  rows.sources.set(entities)
  const [none, seats] = [new Uint8Array(game.seatRows), new Int32Array(game.seatRows)]
  const selection = { entities, types: [rows], players: { when: none, seats, count: 0 } }
  const part = { expected: baseline, stage: none, seats, seatCount: 0, since: seats, selection }
  const plainTypes = new Uint8Array(1)
  const input = {
    baseline,
    baselineTick: 0,
    current: world.ints,
    tick: 1,
    heldAt: () => undefined,
    events: undefined,
    plainTypes,
  }

  const encoder = new SnapshotEncoder(game)
  const whole = encoder.encodeBody(input).join()
  expect(encoder.encodeBody({ ...input, part }).join()).toBe(whole)
  // The second client finds only the last recordings.
  expect(encoder.encodeBody({ ...input, part }).join()).toBe(whole)
})
