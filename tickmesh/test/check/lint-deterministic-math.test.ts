import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs'
import { createRequire } from 'node:module'
import { tmpdir } from 'node:os'
import { dirname, join } from 'node:path'
import { expect, it, onTestFinished } from 'vitest'
import { adviseOnMath } from '../../src/commands/check/lint-deterministic-math.ts'

const LINE = "import 'tickmesh/deterministic-math'\n"
const GAME = "import './tuning.ts'\nexport const game = defineGame({})\n"

async function placesIn(changes: Readonly<Record<string, string>>): Promise<string[]> {
  const root = mkdtempSync(join(tmpdir(), 'tickmesh-math-'))
  onTestFinished(() => rmSync(root, { recursive: true }))
  const files = Object.entries({ 'src/game.ts': LINE + GAME, 'src/tuning.ts': '', ...changes })
  for (const [name, text] of files) {
    mkdirSync(dirname(join(root, name)), { recursive: true })
    writeFileSync(join(root, name), text)
  }
  const loaded = files.flatMap(([name]) => (/^src\/(?!page)/.test(name) ? [join(root, name)] : []))
  const problems = await adviseOnMath(root, loaded, async (name, importer) => createRequire(importer).resolve(name))
  return problems.map(({ place, where }) => place ?? where)
}

it('reports ** in all that a game imports, and once for a library', async () => {
  const places = await placesIn({
    'src/tuning.ts': "import 'easing'\nlet drag = 0.9 ** 0.1\ndrag **= 3\n2 ** drag",
    'node_modules/easing/index.js': "module.exports = require('./out.js')",
    'node_modules/easing/out.js': 'exports.out=t=>t**1.5+t**3',
  })
  const own = ['2:12', '3:1', '4:1'].map((place) => `src/tuning.ts:${place}`)
  expect(places).toEqual(['node_modules/easing/out.js:1:16', ...own])
})

it('accepts squares, whole powers of two, comments, and code that only the server runs', async () => {
  const tuning = '/** a ** b */ x ** 2 + 2 ** 16 + 2 ** -8 + 3n ** x + 2 ** Math.ceil(x)'
  expect(await placesIn({ 'src/tuning.ts': tuning, 'src/server.ts': 'x ** y' })).toEqual([])
})

it('reports a game that has the import too late, or leaves it to the page or another game', async () => {
  expect(await placesIn({ 'src/game.ts': GAME + LINE })).toEqual(['src/game.ts'])
  expect(await placesIn({ 'src/game.ts': GAME, 'src/page.ts': LINE })).toEqual(['src/game.ts'])
  expect(await placesIn({ 'src/other.ts': GAME })).toEqual(['src/other.ts'])
})

it('reports a test, a worker or a program that loads a user of Math too early, unless the plugin runs it', async () => {
  const early = "import '../src/tuning.ts'\nimport '../src/game.ts'"
  const files = {
    'index.html': '<script type="module" src="/src/page.ts"></script>',
    'src/tuning.ts': 'export const { sin } = Math',
    'src/page.ts': early,
    'src/server.ts': early,
    'src/worker.ts': early,
    'test/early.test.ts': early,
    'test/first.test.ts': LINE + early,
    'test/no-game.test.ts': "import '../src/tuning.ts'",
    'main.js': early.replaceAll('..', '.'),
  }
  expect(await placesIn(files)).toEqual(['main.js', 'src/worker.ts', 'test/early.test.ts'])
  expect(await placesIn({ ...files, 'vite.config.ts': "import 'tickmesh/vite'" })).toEqual(['main.js', 'src/worker.ts'])
  expect(await placesIn({ ...files, 'src/tuning.ts': 'Math.sqrt(Math.PI)' })).toEqual([])
})

it('reports ** in a library that it cannot parse', async () => {
  const files = { 'src/tuning.ts': "import 'old'", 'node_modules/old/index.js': 'x ** y )' }
  expect(await placesIn(files)).toEqual(['node_modules/old/index.js:1:3'])
})

it('says nothing about a project without the import', async () => {
  expect(await placesIn({ 'src/game.ts': `// ${LINE}/*\n${LINE}*/${GAME}`, 'src/tuning.ts': 'x ** y' })).toEqual([])
})
