/** An author's game with Tiled's XML files, on the server and offline, with the packed package, in Chromium. */
import { readdir } from 'node:fs/promises'
import { join } from 'node:path'
import type { Browser } from 'playwright-core'
import { afterAll, afterEach, beforeAll, expect, it } from 'vitest'
import { launchHeadlessShell } from '../../../scripts/rigs/launch-headless-shell.ts'
import { PackedGame } from './packed-game.ts'

const TILESET = `<?xml version="1.0" encoding="UTF-8"?>
<tileset name="rock" tilewidth="8" tileheight="8" tilecount="1" columns="1">
 <image source="../rock.png" width="8" height="8"/>
 <tile id="0"><properties><property name="word">a &amp;\r\n<![CDATA[<b>]]></property></properties></tile>
</tileset>`
const FILES = {
  'maps/rock.tsx': TILESET,
  'maps/chest.tx': '<template><tileset firstgid="1" source="rock.tsx"/><object name="chest" gid="1"/></template>',
  'maps/cave.tmx': `<?xml version="1.0" encoding="UTF-8"?>
<!DOCTYPE map SYSTEM "map.dtd">
<map orientation="orthogonal" width="2" height="1" tilewidth="8" tileheight="8">
 <tileset firstgid="1" source="rock.tsx"/>
 <layer name="ground" width="2" height="1"><data encoding="csv">1,0</data></layer>
 <objectgroup><object id="1" template="chest.tx" x="4" y="8"/></objectgroup>
</map>`,
  'src/game.ts': `import { defineGame, level } from 'tickmesh'
import type { TiledMap } from 'tickmesh/tiled'
export const game = defineGame({ id: 'caves', level: level<TiledMap>(), input: {}, entities: {} })`,
  'src/server.ts': `import { readFileSync } from 'node:fs'
import { defineRules } from 'tickmesh'
import { readTiled } from 'tickmesh/tiled'
import { game } from './game.ts'
export { game }
const read = (path: string) => readFileSync(new URL(\`../maps/\${path}\`, import.meta.url))
export const rules = defineRules(game, { onCreate: (room) => room.setLevel(readTiled(read('cave.tmx'), { files: read })) })`,
  'src/page.ts': `import { defineRules } from 'tickmesh'
import { join } from 'tickmesh/client'
import { playLocally } from 'tickmesh/local'
import { objectsOf, readTiled } from 'tickmesh/tiled'
import { game } from './game.ts'
const files = import.meta.glob('../maps/*.{tmx,tsx,tx}', { query: '?raw', eager: true })
const rules = defineRules(game, { onCreate: (room) => room.setLevel(readTiled(files['../maps/cave.tmx'], { files })) })
const [offline, online] = await Promise.all([playLocally(game, rules), join(game, '/tickmesh', { timeoutMs: 120_000 })])
const problem = await Promise.resolve('<map>\\n<layer>\\n</map>').then(readTiled).catch(String)
const isSame = JSON.stringify(offline.level) === JSON.stringify(online.level)
document.title = JSON.stringify([isSame, objectsOf(offline.level)[0]?.properties.word, /malformed.*line 3/.test(String(problem))])`,
}

const game = new PackedGame('xml maps ')
let browser: Browser

beforeAll(async () => {
  await game.create('dots')
  await game.install()
  game.delete('src', 'test')
  game.write(FILES)
  await game.exec('tickmesh', 'build')
  browser = await launchHeadlessShell()
})
afterEach(() => game.stop())
afterAll(async () => {
  await browser?.close()
  game.remove()
})

it.each(['dev', 'start'])('under tickmesh %s, the server and an offline game read the same map', async (command) => {
  const url = await game.listen(['tickmesh', command])
  const page = await browser.newPage()
  page.on('pageerror', (error) => void page.evaluate((text) => Object.assign(document, { title: text }), String(error)))
  await page.goto(url, { timeout: 120_000 })
  await expect.poll(() => page.title(), { timeout: 60_000 }).toBe(JSON.stringify([true, 'a &\n<b>', true]))
  await page.close()
})

it('the page has no XML parser', async () => {
  const paths = (await readdir(join(game.folder, 'dist'), { recursive: true })).filter((path) => path.endsWith('.js'))
  const code = paths.map((path) => game.read(join('dist', path))).join()
  const parser = game.read('node_modules/@rgrove/parse-xml/dist/lib/Parser.js')
  const has = (text: string) => ['DOMParser', 'Missing end tag'].filter((word) => text.includes(word))
  expect([has(code), has(parser)]).toEqual([['DOMParser'], ['Missing end tag']])
})

it('tickmesh check passes, and says what to do about a tileset among the sources', async () => {
  game.write({ 'src/rock.tsx': TILESET })
  const output = await game.exec('tickmesh', 'check', '--seconds', '1')
  expect(output).toMatch(/takes this Tiled tileset for code[\s\S]*"exclude"/)
  expect(output).not.toMatch(/TS\d{4}/)
})
