/** Worlds of nearly 4 MiB, each made of one kind of thing, and a room with a large level. */
import { defineGame, defineRules, grid, int, level, list, SeededRandom } from 'tickmesh'

export const WORLDS = ['grid', 'lists', 'entities'] as const
export type WorldKind = (typeof WORLDS)[number] | 'level'

const SIDE = 2_048
const MAX = 16_384
const NAMES = [...'abcdefghijklmn']

/** Four layers: ground of eight kinds at random, plants on a tenth of it, things on a fiftieth, and straight walls. */
function mapOf(side: number): object {
  const random = new SeededRandom(side)
  const layer = (tileAt: (cell: number) => number) => Array.from({ length: side * side }, (_, cell) => tileAt(cell))
  const strewn = (share: number, first: number, kinds: number) =>
    layer(() => (random.next() < share ? first + Math.floor(random.next() * kinds) : 0))
  return {
    layers: [strewn(1, 1, 8), strewn(0.1, 100, 50), strewn(0.02, 300, 200), layer((cell) => (cell % 50 ? 0 : 77))],
  }
}

/** In version 2, each value has a wider range, so all must be converted. `filled` is called before Tickmesh's part of `onCreate`. */
export function largeWorld(kind: WorldKind, version: 1 | 2, filled: () => void) {
  const random = new SeededRandom(1)
  const crate = { max: MAX, fields: Object.fromEntries(NAMES.map((name) => [name, int(0, version * 500_000)])) }
  const few = { max: 1, fields: crate.fields }
  const crates = kind === 'entities' ? crate : few
  const side = kind === 'grid' ? SIDE : 1
  const game = defineGame({
    id: 'large',
    tickRate: 20,
    input: {},
    level: level<object>(),
    grids: { ground: grid(side, side, int(0, version * 63), { clips: true }) },
    entities: {
      chest: { max: kind === 'lists' ? MAX : 1, fields: { items: list(int(0, version * 30_000), 110) } },
      ...{ oak: crates, elm: crates, ash: crates, fir: crates },
    },
  })
  const rules = defineRules(game, {
    lasting: (id) => id === 'main',
    onCreate(room) {
      for (let cell = 0; cell < side * side; cell++)
        room.world.ground.set(cell % side, Math.floor(cell / side), random.int(0, 63))
      for (let n = 0; kind === 'lists' && n < MAX; n++)
        room.spawn('chest', { items: Array.from({ length: 110 }, () => random.int(0, 30_000)) })
      for (const type of kind === 'entities' ? (['oak', 'elm', 'ash', 'fir'] as const) : [])
        for (let n = 0; n < MAX; n++)
          room.spawn(type, Object.fromEntries(NAMES.map((name) => [name, random.int(0, 500_000)])))
      const map = mapOf(kind === 'level' ? 1_000 : 1)
      filled()
      room.setLevel(map)
    },
    // Each tick changes a little. So after 64 ticks, no chunk or list is as it was at the save before.
    onTick({ world, tick }) {
      for (let n = 0; n < 16; n++) world.ground.set(n * 64 + (tick & 32) * 32, (tick & 31) * 64, random.int(0, 63))
      let row = 0
      for (const { items } of world.chest) if (row++ % 64 === tick % 64) items.set(0, random.int(0, 30_000))
    },
  })
  return { game, rules }
}
