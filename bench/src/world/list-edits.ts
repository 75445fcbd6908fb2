/** Measures how many bytes one edit of a long list adds to a snapshot. */
import { defineGame, int, type List, list, SeededRandom } from '@tickmesh/shared'
import { Simulation, SnapshotEncoder, SnapshotRing } from '@tickmesh/shared/internal'

const LENGTH = 256
const MAX = 65_535

const EDITS: Readonly<Record<string, (items: List<number>, at: number, value: number) => unknown>> = {
  set: (items, at, value) => items.set(at, value),
  insert: (items, at, value) => items.insert(at, value),
  removeAt: (items, at) => items.removeAt(at),
  push: (items, _at, value) => items.push(value),
  'shift and push': (items, _at, value) => [items.shift(), items.push(value)],
}

/** For each kind of edit, the most bytes at any index of a list of 256 random numbers of 16 bits. */
export function measureListEdits(): Record<string, number> {
  const fields = { items: list(int(0, MAX), LENGTH + 1) }
  const game = defineGame({ id: 'lists', input: {}, entities: { holder: { max: 1, fields } } })
  const encoder = new SnapshotEncoder(game)
  const { world } = new Simulation(game, { side: 'server', development: true, snapshots: new SnapshotRing(1, 1) })
  const random = new SeededRandom(1)
  const { items } = world.spawn(0, 1, 0) as unknown as { items: List<number> }
  items.assign(Array.from({ length: LENGTH }, () => random.int(0, MAX)))
  world.settle()
  const baseline = world.ints.slice()
  const input = { baseline, baselineTick: 0, current: world.ints, tick: 1, blocks: world.blocks }
  const bytes = () =>
    encoder.encodeBody({ ...input, heldAt: () => undefined, events: undefined, plainTypes: new Uint8Array(1) }).length
  const idle = bytes()
  const maxOf = (edit: (typeof EDITS)[string]) => {
    const sizes = Array.from({ length: LENGTH }, (_, at) => {
      world.load(baseline)
      edit(items, at, random.int(0, MAX))
      world.settle()
      return bytes() - idle
    })
    return Math.max(...sizes)
  }
  return Object.fromEntries(Object.entries(EDITS).map(([name, edit]) => [name, maxOf(edit)]))
}
