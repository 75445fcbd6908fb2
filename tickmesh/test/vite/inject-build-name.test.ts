/** The name that the builds of page and server give a game. */
import { mkdirSync, mkdtempSync, readdirSync, readFileSync, realpathSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { dirname, join } from 'node:path'
import { createBuilder, normalizePath, type Plugin } from 'vite'
import { afterAll, beforeAll, expect, it } from 'vitest'
import { tickmesh } from '../../src/vite/plugin.ts'

type Files = Readonly<Record<string, string>>

const folder = realpathSync(mkdtempSync(join(tmpdir(), 'tickmesh-name-')))
afterAll(() => rmSync(folder, { recursive: true, force: true }))

const gameWith = (more = '') => `import { defineGame as define } from 'tickmesh'
import { pull } from 'gravity'
import type { Secret } from './server.ts'
import { speed } from './tuning.ts'
export const game = define({ id: 'named', ${more} step: (_: Secret) => speed * pull })
`
const gravity = (version: string, massVersion = '1.0.0') => ({
  'node_modules/mass/package.json': JSON.stringify({ name: 'mass', version: massVersion }),
  'node_modules/gravity/package.json': JSON.stringify({
    name: 'gravity',
    version,
    type: 'module',
    dependencies: { mass: '1', gravity: '1' },
    exports: { browser: './browser.js', default: './node.js' },
  }),
  'node_modules/gravity/browser.js': 'export const pull = 10',
  'node_modules/gravity/node.js': 'export const pull = 5 + 5',
})
const SPEED = `import { wind } from 'virtual:wind'
import map from './map.json'
// Not any more: import { old } from '@/gone.ts'
const texts = import.meta.glob('./hats/*.ts', { query: '?raw' })
const levels = import.meta.glob(['./levels/*.ts', '!**/draft.ts'], { eager: true })
const hat = (name: string) => import(\`./hats/\${name}.ts\`)
export const speed = [3, wind, map, texts, levels, hat, import.meta.env.VITE_PACE, __DRAG__]
`
/** What the configuration of Vite gives the code. */
const SETTINGS = { wind: 1, define: { __DRAG__: '1', __TITLE__: '1' } }
const settings = (changes: object) => ({ 'settings.json': JSON.stringify({ ...SETTINGS, ...changes }) })
const FILES: Files = {
  ...gravity('1.0.0'),
  'src/game.ts': gameWith(),
  'src/tuning.ts': "export { speed } from './speed.ts'\n",
  'src/speed.ts': SPEED,
  'src/gust.ts': 'export const gust = 1\n',
  'src/map.json': '{\n"size": 1\n}\n',
  'src/levels/one.ts': 'export const size = 1\n',
  'src/hats/red.ts': 'export const size = 1\n',
  '.env': 'VITE_PACE=1\nVITE_TITLE=a\n',
  'settings.json': JSON.stringify(SETTINGS),
  'src/server.ts': "export { game } from './game.ts'\nexport type Secret = 1\nexport const rules = {}\n",
  'src/page.ts': "import { game } from './game.ts'\nconsole.log(game)\n",
}

/** Builds the project in a folder of its own, without Tickmesh's code. Returns the names in the page and in the server. */
async function namesOf(changes: Files = {}): Promise<string[]> {
  const root = mkdtempSync(join(folder, 'game-'))
  for (const [file, text] of Object.entries({ ...FILES, ...changes })) {
    mkdirSync(dirname(join(root, file)), { recursive: true })
    writeFileSync(join(root, file), text)
  }
  const rollupOptions = { input: join(root, 'src/page.ts'), external: ['tickmesh'] }
  const environments = { client: { build: { rollupOptions } } }
  const { wind, define } = JSON.parse(readFileSync(join(root, 'settings.json'), 'utf8'))
  const virtual: Plugin = {
    name: 'wind',
    resolveId: (id) => (id === 'virtual:wind' ? '\0wind' : undefined),
    load: (id) =>
      id === '\0wind' ? `export const wind = [${wind}, () => import("${normalizePath(root)}/src/gust.ts")]` : undefined,
  }
  const builder = await createBuilder({
    root,
    define,
    base: './',
    resolve: { alias: { '@': join(root, 'src') } },
    plugins: [tickmesh(), virtual],
    logLevel: 'silent',
    environments,
  })
  for (const [name, environment] of Object.entries(builder.environments))
    if (name !== 'ssr') await builder.build(environment)
  const built = readdirSync(join(root, 'dist'), { recursive: true, encoding: 'utf8' })
  return built
    .filter((file) => /\.m?js$/.test(file))
    .flatMap((file) => /build: ?["`](\w+)/.exec(readFileSync(join(root, 'dist', file), 'utf8'))?.[1] ?? [])
}

let first = ''
beforeAll(async () => {
  first = (await namesOf())[0] ?? ''
})

it('page and server get the same name, in any folder and with any line ends', { tags: ['long'] }, async () => {
  expect(first).toMatch(/^[0-9a-f]{12}$/)
  const onWindows = Object.entries(FILES).map(([file, text]) => [file, text.replaceAll('\n', '\r\n')])
  expect(await namesOf(Object.fromEntries(onWindows))).toEqual([first, first])
})

it('a change of the page, of rules in their own file, or of unused values and files keeps the name', async () => {
  const more = (file: string) => ({ [file]: `${FILES[file]}console.log(2)\n` })
  const changes = {
    ...more('src/page.ts'),
    ...more('src/server.ts'),
    ...settings({ define: { __DRAG__: '1', __TITLE__: '2' } }),
    '.env': 'VITE_PACE=1\nVITE_TITLE=b\n',
    'src/levels/draft.ts': '',
  }
  expect(await namesOf(changes)).toEqual([first, first])
})

async function expectAnotherName(changes: Files): Promise<void> {
  const [page, server] = await namesOf(changes)
  expect(page).not.toBe(first)
  expect(server).toBe(page)
}

it('a change of a file that the game imports through another gives another name', () =>
  expectAnotherName({ 'src/speed.ts': SPEED.replace('3', '4') }))

it('a change of the state whose type the game imports gives another name', { tags: ['long'] }, async () => {
  const game = `import type { table } from './state.ts'\nimport { stateOf } from 'tickmesh'\n${gameWith('state: stateOf<typeof table>(),')}`
  const namesWith = (view: string) =>
    namesOf({ 'src/game.ts': game, 'src/state.ts': `export const table = defineState({ view: () => ${view} })` })
  const [[before], [page, server]] = [await namesWith('({ a: 1 })'), await namesWith('({ b: 1 })')]
  expect([page === before, server]).toEqual([false, page])
})

it.each([
  ['a JSON file', { 'src/map.json': '{ "size": 2 }' }],
  ['a file that import.meta.glob finds', { 'src/levels/one.ts': 'export const size = 2\n' }],
  ['the list of such files', { 'src/levels/two.ts': '' }],
  ['a file that an import with a variable finds', { 'src/hats/red.ts': 'export const size = 2\n' }],
  ['a value of import.meta.env', { '.env': 'VITE_PACE=2\n' }],
  ['a value of `define`', settings({ define: { __DRAG__: '2' } })],
  ['a file that a virtual module imports', { 'src/gust.ts': 'export const gust = 2\n' }],
  ['a virtual module', settings({ wind: 2 })],
  ['the version of a package that an imported one needs', gravity('1.0.0', '1.0.1')],
  ['the version of a package that it imports', gravity('1.0.1')],
])('a change of %s gives another name', { tags: ['long'] }, (_what, changes) => expectAnotherName(changes))

it("the author's own name stays", async () => {
  expect(await namesOf({ 'src/game.ts': gameWith("build: 'mine',") })).toEqual(['mine', 'mine'])
})

it('the build fails if page and server define the game in different files', async () => {
  await expect(namesOf({ 'src/page.ts': `${gameWith()}console.log(game)` })).rejects.toThrow(/different files/)
})
