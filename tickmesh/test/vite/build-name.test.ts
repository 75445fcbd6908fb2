/** The name that the builds of page and server give a game. */
import { mkdirSync, mkdtempSync, readdirSync, readFileSync, realpathSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { dirname, join } from 'node:path'
import { createBuilder } from 'vite'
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
const gravity = (version: string) => ({
  'node_modules/gravity/package.json': JSON.stringify({
    name: 'gravity',
    version,
    type: 'module',
    exports: { browser: './browser.js', default: './node.js' },
  }),
  'node_modules/gravity/browser.js': 'export const pull = 10',
  'node_modules/gravity/node.js': 'export const pull = 5 + 5',
})
const FILES: Files = {
  ...gravity('1.0.0'),
  'src/game.ts': gameWith(),
  'src/tuning.ts': "export { speed } from './speed.ts'\n",
  'src/speed.ts': 'export const speed = 3\n',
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
  const rolldownOptions = { input: join(root, 'src/page.ts'), external: ['tickmesh'] }
  const environments = { client: { build: { rolldownOptions } } }
  const builder = await createBuilder({ root, plugins: [tickmesh()], logLevel: 'silent', environments })
  for (const [name, environment] of Object.entries(builder.environments))
    if (name !== 'ssr') await builder.build(environment)
  const built = readdirSync(join(root, 'dist'), { recursive: true, encoding: 'utf8' })
  return built
    .filter((file) => /\.m?js$/.test(file))
    .map((file) => /build: ?["`](\w+)/.exec(readFileSync(join(root, 'dist', file), 'utf8'))?.[1] ?? '')
}

let first = ''
beforeAll(async () => {
  first = (await namesOf())[0] ?? ''
})

it('page and server get the same name, in any folder and with any line ends', async () => {
  expect(first).toMatch(/^[0-9a-f]{12}$/)
  expect(await namesOf({ 'src/game.ts': gameWith().replaceAll('\n', '\r\n') })).toEqual([first, first])
})

it('a change of the page, or of rules in a file of their own, keeps the name', async () => {
  const more = (file: string) => ({ [file]: `${FILES[file]}console.log(2)\n` })
  expect(await namesOf({ ...more('src/page.ts'), ...more('src/server.ts') })).toEqual([first, first])
})

it.each([
  ['a file that the game imports through another', { 'src/speed.ts': 'export const speed = 4\n' }],
  ['the version of a package that it imports', gravity('1.0.1')],
])('a change of %s gives another name', async (_what, changes) => {
  const [page, server] = await namesOf(changes)
  expect(page).not.toBe(first)
  expect(server).toBe(page)
})

it("the author's own name stays", async () => {
  expect(await namesOf({ 'src/game.ts': gameWith("build: 'mine',") })).toEqual(['mine', 'mine'])
})

it('the build fails if page and server define the game in different files', async () => {
  await expect(namesOf({ 'src/page.ts': `${gameWith()}console.log(game)` })).rejects.toThrow(/different files/)
})
