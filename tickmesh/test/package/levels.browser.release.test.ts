/** An author's game whose rooms load a Tiled map of 1,000 × 1,000 tiles from a file, with the packed package, in Chromium. */
import { deflateSync } from 'node:zlib'
import type { Browser } from 'playwright-core'
import { SeededRandom } from 'tickmesh'
import { afterAll, afterEach, beforeAll, expect, it } from 'vitest'
import { launchHeadlessShell } from '../../../scripts/rigs/launch-headless-shell.ts'
import { PackedGame } from './packed-game.ts'

const SIDE = 1_000

const GAME = `
import { defineGame, fixed, level, perLevel } from 'tickmesh'
import type { TiledMap } from 'tickmesh/tiled'

export interface Land { readonly name: string; readonly map: TiledMap }
export const lengthOf = perLevel((land: Land) => JSON.stringify(land).length)
export const game = defineGame({
  id: 'lands',
  level: level<Land>(),
  input: {},
  entities: {
    walker: {
      fields: { x: fixed(0, 4096, 1 / 8) },
      motion(walker, _held, dt, { name }) {
        walker.x = Math.min(name.length, walker.x + 8 * dt)
      },
    },
  },
})
`
const SERVER = `
import { readFile } from 'node:fs/promises'
import { defineRules } from 'tickmesh'
import { readTiled } from 'tickmesh/tiled'
import { game } from './game.ts'

export { game }
const names = ['desert', 'sea']
export const rules = defineRules(game, {
  async onCreate(room) {
    const map = readTiled(await readFile(new URL('./land.tmj', import.meta.url)))
    const [name = ''] = names
    names.reverse()
    return () => room.setLevel({ name, map })
  },
  onJoin(room, player) {
    room.spawn('walker', { owner: player.seat })
    if (JSON.stringify(player.options) === '{"ends":true}') room.close()
  },
})
`
const PAGE = `
import { join, type RoomOf } from 'tickmesh/client'
import { game, lengthOf } from './game.ts'

function play(room: RoomOf<typeof game>): void {
  const { name, map } = room.level
  room.onFrame((view) => {
    const x = view.walker.ownedBy(room.seat)?.x
    document.title = [name, map.width, lengthOf(room.level) > 5_000_000, x, room.stats.checkFailures].join(' ')
  })
  room.onClose(() => void room.joinAgain().then(play))
  document.onkeydown = () => void join(game, '/tickmesh', { localPlayer: 2, options: { ends: true } }).catch(() => {})
}
play(await join(game, '/tickmesh', { timeoutMs: 120_000 }))
`

function tiledFile(): string {
  const random = new SeededRandom(1)
  const layers = [1, 0.1, 0.02].map((share, index) => {
    const tiles = Uint32Array.from({ length: SIDE * SIDE }, () => (random.next() < share ? 1 + random.next() * 8 : 0))
    const data = deflateSync(tiles).toString('base64')
    const layer = { type: 'tilelayer', id: index + 1, name: `layer${index}`, width: SIDE, height: SIDE }
    return { ...layer, encoding: 'base64', compression: 'zlib', data }
  })
  const size = { tilewidth: 16, tileheight: 16 }
  const tilesets = [{ firstgid: 1, name: 'tiles', tilecount: 8, columns: 8, image: 'tiles.png', ...size }]
  return JSON.stringify({
    type: 'map',
    orientation: 'orthogonal',
    width: SIDE,
    height: SIDE,
    ...size,
    layers,
    tilesets,
  })
}

const game = new PackedGame('levels ')
let browser: Browser

beforeAll(async () => {
  await game.create('dots')
  await game.install()
  game.delete('src', 'test')
  game.write({ 'src/game.ts': GAME, 'src/server.ts': SERVER, 'src/page.ts': PAGE, 'src/land.tmj': tiledFile() })
  await game.exec('tickmesh', 'build')
  browser = await launchHeadlessShell()
})
afterEach(() => game.stop())
afterAll(async () => {
  await browser?.close()
  game.remove()
})

it.each(['dev', 'start'])(
  'under tickmesh %s, a page gets the level of its room, and then that of the next one',
  async (command) => {
    const url = await game.listen(['tickmesh', command])
    const page = await browser.newPage()
    const problems: string[] = []
    page.on('pageerror', (error) => problems.push(String(error)))
    await page.goto(url, { timeout: 120_000 })
    await expect.poll(() => page.title(), { timeout: 120_000 }).toBe('desert 1000 true 6 0')
    await page.keyboard.press('Space')
    await expect.poll(() => page.title(), { timeout: 120_000 }).toBe('sea 1000 true 3 0')
    expect(problems).toEqual([])
    await page.close()
  },
)
