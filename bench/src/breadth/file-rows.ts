/** What maps, meshes and recordings cost. */
import { openJournal, Replay, rayWalls, SeededRandom, solidMesh } from 'tickmesh'
import { readTiled, wallsOf } from 'tickmesh/tiled'
import { field } from './field.ts'
import { type Row, timed } from './row.ts'

const TILES = [50_000, 500_000] as const
const MINUTES = [1, 10] as const

/** Three layers, each with a tile on 30 % of its cells. */
function tiledMap(tiles: number, format: 'JSON' | 'XML'): string {
  const [side, random] = [Math.round(Math.sqrt(tiles)), new SeededRandom(1)]
  const size = { width: side, height: side }
  const cells = () => Array.from({ length: side * side }, () => (random.next() < 0.3 ? random.int(1, 64) : 0))
  const layers = [1, 2, 3].map((id) => ({ id, type: 'tilelayer', name: `layer${id}`, ...size, data: cells() }))
  const map = { orientation: 'orthogonal', ...size, tilewidth: 16, tileheight: 16 }
  const set = { firstgid: 1, name: 'set', tilewidth: 16, tileheight: 16, tilecount: 64, columns: 8 }
  const tilesets = [{ ...set, image: 'set.png', imagewidth: 128, imageheight: 128 }]
  if (format === 'JSON') return JSON.stringify({ type: 'map', ...map, layers, tilesets })
  const tag = (name: string, values: object, inner = '') =>
    `<${name}${Object.entries(values)
      .map(([key, value]) => ` ${key}="${value}"`)
      .join('')}>${inner}</${name}>`
  const image = tag('image', { source: 'set.png', width: 128, height: 128 })
  const tags = layers.map(({ data, ...layer }) => tag('layer', layer, tag('data', { encoding: 'csv' }, data.join())))
  return tag('map', map, tag('tileset', set, image) + tags.join(''))
}

function hills(triangles: number) {
  const side = Math.round(Math.sqrt(triangles / 2))
  const mesh = { points: [] as number[], triangles: [] as number[] }
  for (let z = 0, at = 0; z <= side; z++)
    for (let x = 0; x <= side; x++, at++) {
      mesh.points.push(x, Math.sin(x / 5) + Math.cos(z / 7), z)
      if (x < side && z < side) mesh.triangles.push(at, at + side + 1, at + 1, at + 1, at + side + 1, at + side + 2)
    }
  return { side, mesh }
}

async function recorded(minutes: number) {
  const { game, match, player } = await field(20, { test: { record: true, server: { roomIdleMs: 100_000_000 } } })
  await player.leave()
  await match.run(minutes * 60_000)
  const bytes = match.recording()
  return () => new Replay(openJournal(bytes, game))
}

export const FILE_ROWS: readonly Row[] = [
  ...(['JSON', 'XML'] as const).map((format) => ({
    name: `readTiled, ${format}, 3 layers: tiles`,
    sizes: TILES,
    measure(tiles: number) {
      const file = tiledMap(tiles, format)
      return timed(() => readTiled(file))
    },
  })),
  {
    name: 'wallsOf, and the first ray: tiles',
    sizes: TILES,
    measure(tiles) {
      const map = readTiled(tiledMap(tiles, 'JSON'))
      return timed(() => rayWalls(5, 5, 1, 0, 100, wallsOf(map, 'layer1')))
    },
  },
  {
    name: 'solidMesh, and 10,000 rays: triangles',
    sizes: [10_000, 100_000],
    measure(triangles) {
      const { side, mesh } = hills(triangles)
      return timed(() => {
        for (let n = 0; n < 10_000; n++) solidMesh(mesh).ray((n * 0.618) % side, 5, (n * 0.377) % side, 0, -1, 0, 10)
      })
    },
  },
  { name: 'replay, open: minutes', sizes: MINUTES, measure: async (minutes) => timed(await recorded(minutes)) },
  {
    name: 'replay, 20 seeks: minutes',
    sizes: MINUTES,
    async measure(minutes) {
      const replay = (await recorded(minutes))()
      return timed(() => {
        for (let n = 1; n <= 20; n++) replay.seek(Math.ceil(replay.lastTick * ((n * 0.618) % 1)))
      })
    },
  },
]
