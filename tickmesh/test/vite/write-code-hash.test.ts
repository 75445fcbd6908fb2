/** How a built server knows whether its code has changed. The survival table tests what it does then. */
import { mkdirSync, mkdtempSync, realpathSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { dirname, join } from 'node:path'
import { createBuilder } from 'vite'
import { afterAll, beforeAll, expect, it } from 'vitest'
import { installedVersion } from '../../src/project/installed-package.ts'
import { loadBuiltGame } from '../../src/project/load-built-game.ts'
import { tickmesh } from '../../src/vite/plugin.ts'

const folder = realpathSync(mkdtempSync(join(tmpdir(), 'tickmesh-code-')))
afterAll(() => rmSync(folder, { recursive: true, force: true }))

const installed = (name: string, version: string, dependencies = {}) => ({
  [`node_modules/${name}/package.json`]: JSON.stringify({ name, version, dependencies, type: 'module' }),
  [`node_modules/${name}/index.js`]: 'export const pay = 1',
})
const FILES = {
  ...installed('@shop/bank', '1.0.0', { coins: '1' }),
  ...installed('coins', '1.0.0'),
  ...installed('mail', '1.0.0'),
  'src/server.ts': `import { readFileSync } from 'node:fs'
import { pay } from '@shop/bank/index.js'
import { prize } from './prize.ts'
export const game = { schemaHash: 1 }
export const rules = {
  onLeave: () => [pay, prize, import('./later.ts'), import('mail'), readFileSync(new URL('town.map', import.meta.url))],
}
`,
  'src/prize.ts': '/**\n * In gold.\n */\nexport const prize = [1]\n',
  'src/later.ts': 'export const bonus = 1\n',
  'src/town.map': '1',
}

async function build(changes = {}) {
  const root = mkdtempSync(join(folder, 'game-'))
  for (const [file, text] of Object.entries({ ...FILES, ...changes })) {
    mkdirSync(dirname(join(root, file)), { recursive: true })
    writeFileSync(join(root, file), text)
  }
  const builder = await createBuilder({ root, plugins: [tickmesh()], logLevel: 'silent' })
  if (builder.environments.game) await builder.build(builder.environments.game)
  return join(root, 'dist/server')
}

const hashIn = async (server: string) => (await loadBuiltGame({ server, page: '' })).codeHash
let first: string | undefined
beforeAll(async () => {
  first = await hashIn(await build())
})

it("equal server code has the same hash in any folder and with any line ends, and it names Tickmesh's version", async () => {
  expect(first).toMatch(new RegExp(`^[\\da-f]{16}@${installedVersion()}$`))
  const onWindows = Object.entries(FILES).map(([file, text]) => [file, text.replaceAll('\n', '\r\n')])
  const unused = { 'src/page.ts': '1', ...installed('paint', '1.0.0') }
  expect(await hashIn(await build({ ...Object.fromEntries(onWindows), ...unused }))).toBe(first)
})

it.each([
  ['the rules', { 'src/prize.ts': FILES['src/prize.ts'].replace('1', '2') }],
  ['a module that loads later', { 'src/later.ts': 'export const bonus = 2\n' }],
  ['a data file', { 'src/town.map': '2' }],
  ["a package's dependency", installed('coins', '1.0.1')],
  ['a package that loads later', installed('mail', '1.0.1')],
])('a change of %s changes the hash', { tags: ['long'] }, async (_, changes) => {
  expect(await hashIn(await build(changes))).not.toBe(first)
})

it('the code of an older build is unknown', { tags: ['long'] }, async () => {
  const server = await build()
  rmSync(join(server, 'code-hash.txt'))
  expect(await hashIn(server)).toBeUndefined()
})
