/** The key `tickmesh` of package.json. package/own-client.cluster.browser.release.test.ts plays such projects. */
import { mkdirSync, mkdtempSync, realpathSync, rmSync, symlinkSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { dirname, join } from 'node:path'
import { expect, it, onTestFinished } from 'vitest'
import { builtFolders, builtServerIn } from '../../src/project/load-built-game.ts'
import { ownClient } from '../../src/project/own-client.ts'
import { checkDataPaths } from '../../src/project/public-folder-guard.ts'
import { serverOutDir } from '../../src/vite/out-dir.ts'

const SERVER = ['dist-server/game.mjs', 'dist-server/code-hash.txt']

function project(tickmesh: unknown, files: readonly string[] = []): string {
  const root = realpathSync(mkdtempSync(join(tmpdir(), 'own-client-')))
  onTestFinished(() => rmSync(root, { recursive: true }))
  for (const name of ['src/server.js', ...files]) {
    mkdirSync(dirname(join(root, name)), { recursive: true })
    writeFileSync(join(root, name), '')
  }
  writeFileSync(join(root, 'package.json'), JSON.stringify({ tickmesh }))
  return root
}

it('start finds the declared folders, and needs no client if another host has it', () => {
  const root = project({ clientDir: './dist/' }, [...SERVER, 'dist/index.html', 'dist/.env', 'dist/demo.tickmesh'])
  const server = join(root, 'dist-server')
  expect(builtFolders(root)).toEqual({ server, page: join(root, 'dist') })
  expect(builtServerIn(server)).toBe(server)
  expect(builtFolders(project({ clientDir: false }, SERVER)).page).toBeUndefined()
  expect(() => builtFolders(project({ clientDir: 'www' }, SERVER))).toThrow('Build your client')
})

it('a project that uses the key for something else keeps its Vite client', () => {
  for (const other of [undefined, '0.7.0', { notes: '' }]) expect(ownClient(project(other))).toBeUndefined()
})

it.each<[object, string]>([
  [{ clientDir: 'dist', serverDir: 'dist/server' }, 'neither may contain the other'],
  [{ clientDir: 'out/www', serverDir: 'out' }, 'neither may contain the other'],
  [{ clientDir: 'dist', serverDir: 'x/../dist/' }, 'neither may contain the other'],
  [{ clientDir: 'src' }, 'every player could download src/server.js'],
  [{ clientDir: '.' }, 'a path inside the project'],
  [{ clientDir: '../www' }, 'a path inside the project'],
  [{ clientDir: true }, 'a path inside the project'],
  [{ clientDir: 'dist', serverDir: '/srv' }, 'a path inside the project'],
  [{ clientDir: 'false' }, 'without quotes'],
  [{ clientDir: 'dist', serverdir: 'out' }, 'the only keys are'],
  [{ serverDir: 'out' }, 'npm pkg set tickmesh.clientDir=dist'],
  [{ serverDir: 'out' }, 'docs/manual/own-bundler.md'],
  [{ clientDir: false, browserBundle: true }, 'needs a folder'],
])('%j is refused', (declared, text) => {
  expect(() => ownClient(project(declared))).toThrow(text)
})

it("a link does not hide that the server is in the client's folder", () => {
  const root = project({ clientDir: 'dist', serverDir: 'out/server' }, ['dist/index.html'])
  symlinkSync(join(root, 'dist'), join(root, 'out'), 'junction')
  expect(() => ownClient(root)).toThrow('neither may contain the other')
})

it.each(['server/code-hash.txt', 'tls.key', 'matches/a.journal', 'data/tickmesh.db'])(
  "start refuses a client's folder with %s",
  (name) => {
    const root = project({ clientDir: 'dist' }, [...SERVER, 'dist/index.html', `dist/${name}`])
    expect(() => builtFolders(root)).toThrow('every player could download it')
  },
)

it('a build empties only a folder that a build has written', () => {
  expect(serverOutDir({ root: project({ clientDir: false }, SERVER) }, 'build')).toBe('dist-server')
  const root = project({ clientDir: false, serverDir: 'src' })
  expect(() => serverOutDir({ root }, 'build')).toThrow('would delete the files in src')
})

it.each<[object, Parameters<typeof checkDataPaths>[0], string]>([
  [{ clientDir: 'dist' }, { database: './dist/saves.db' }, 'every player can download'],
  [{ clientDir: 'data' }, { matchesDir: 'matches' }, 'data/tickmesh.db, but every player can download'],
  [{ clientDir: false, serverDir: 'data' }, {}, 'each build empties data'],
  [{ clientDir: 'dist' }, { matchesDir: 'dist-server/matches' }, 'each build empties dist-server'],
])('with %j, a server with %j does not start', (declared, options, text) => {
  expect(() => checkDataPaths(options, project(declared))).toThrow(text)
})

it('a server starts with its data beside both folders', () => {
  expect(() => checkDataPaths({ database: 'dist.db' }, project({ clientDir: 'dist' }))).not.toThrow()
})
