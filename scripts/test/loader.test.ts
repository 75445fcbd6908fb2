/** Runs programs with scripts/load-sources.mjs, in a small checkout. */
import { execFile } from 'node:child_process'
import { mkdirSync, mkdtempSync, readFileSync, rmSync, utimesSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { dirname, join } from 'node:path'
import { fileURLToPath } from 'node:url'
import { promisify } from 'node:util'
import { expect, it, onTestFinished } from 'vitest'
import { SOURCE_FLAGS, UNBUNDLED_FLAGS } from '../rigs/source-flags.ts'

const LONG = { tags: ['long'] }
const FILES = {
  'server/src/index.ts': "export * from './inner/room.ts'\nexport { Room as Other } from './other.ts'",
  'server/src/other.ts': "export class Room {}\nexport const later = () => import('./lazy.ts')",
  'server/src/lazy.ts': "console.log('The lazy module ran.')",
  'server/src/program.ts': "import './index.ts'\nconsole.log('The program ran.')",
  'server/src/inner/room.ts': `type Gone = string
    export class Room {}
    export const place: Gone = import.meta.filename
    export function fail() { throw new Error('thrown') }`,
}

function checkout() {
  const root = mkdtempSync(join(tmpdir(), 'tickmesh loader ö '))
  onTestFinished(() => rmSync(root, { recursive: true }))
  function write(path: string, text: string): void {
    mkdirSync(dirname(join(root, path)), { recursive: true })
    writeFileSync(join(root, path), text)
    // The loader must not rely on time stamps.
    utimesSync(join(root, path), 1, 1)
  }
  for (const name of ['shared', 'server', 'client-sdk', 'tickmesh']) {
    write(`${name}/package.json`, '{ "type": "module" }')
    write(`${name}/src/index.ts`, '')
  }
  for (const [path, text] of Object.entries(FILES)) write(path, text)
  async function run(code: string, flags = SOURCE_FLAGS): Promise<string> {
    const args = [...flags, '--input-type=module', '--eval', code]
    return (await promisify(execFile)(process.execPath, args, { cwd: join(root, 'server/src') })).stdout.trim()
  }
  return { root, write, run, room: join(root, 'server/src/inner/room.ts') }
}

it('built modules keep their identity, their names and their paths, and an import runs no other program', async () => {
  const { run, room } = checkout()
  const printed = await run(`import * as all from './index.ts'; import { Room } from './inner/room.ts'
    console.log(String(all.Room === Room), Room.name, all.Other.name, all.place)`)
  expect(printed).toBe(`true Room Room ${room}`)
})

it.for([
  ['from the build', SOURCE_FLAGS],
  ['with the source maps of Node', [...SOURCE_FLAGS, '--enable-source-maps']],
  ['unbundled', UNBUNDLED_FLAGS],
] as const)('a stack trace names the line of the source: %s', LONG, async ([, flags]) => {
  const { run, room } = checkout()
  await expect(run("import { fail } from './index.ts'; fail()", [...flags])).rejects.toThrow(`(${room}:4:`)
})

it('no edit leaves a stale build, also if several processes start at once', LONG, async () => {
  const { root, write, run } = checkout()
  const gold = () => run("import { gold } from './index.ts'; console.log(String(gold))")
  const choose = (name: string) => write('server/package.json', `{ "imports": { "#gold": "./src/${name}.ts" } }`)
  write('server/src/index.ts', "export * from '#gold'")
  write('server/src/a.ts', 'export const gold = 1')
  write('server/src/b.ts', 'export const gold = 3')
  choose('a')
  expect(await gold()).toBe('1')
  write('server/src/a.ts', 'export const gold = 2')
  expect(await Promise.all([gold(), gold(), gold()])).toEqual(['2', '2', '2'])
  choose('b')
  expect(await gold()).toBe('3')
  write('server/src/b.ts', 'export const gold = (')
  await expect(gold()).rejects.toThrow(/cannot be built.*b\.ts/s)
  rmSync(join(root, 'server/src/b.ts'))
  await expect(gold()).rejects.toThrow('b.ts')
})

it('a child process in another folder inherits the loader of an npm script', LONG, async () => {
  const { root, write } = checkout()
  write('parent.cjs', "require('node:child_process').fork('server/src/program.ts', { cwd: __dirname })")
  const args = ['--import', './scripts/load-sources.mjs', join(root, 'parent.cjs')]
  const cwd = fileURLToPath(new URL('../..', import.meta.url))
  expect((await promisify(execFile)(process.execPath, args, { cwd })).stdout).toContain('The program ran.')
})

it('a part of a checkout is loaded file by file', LONG, async () => {
  const { root, run } = checkout()
  rmSync(join(root, 'shared/package.json'))
  expect(await run("import './program.ts'")).toBe('The program ran.')
})

it('a checkout that cannot be written gets its cache in the temporary folder', LONG, async () => {
  const { root, write, run } = checkout()
  write('scripts/loader/cache.mjs', readFileSync(new URL('../loader/cache.mjs', import.meta.url), 'utf8'))
  // Unlike a file mode, this also stops root.
  write('node_modules/.cache', '')
  const printed = await run(`process.env.TMPDIR = ${JSON.stringify(root)}
    console.log((await import('../../scripts/loader/cache.mjs')).cacheFolder())`)
  expect(dirname(printed)).toBe(root)
})
