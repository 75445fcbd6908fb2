import {
  existsSync,
  mkdirSync,
  mkdtempSync,
  readdirSync,
  realpathSync,
  renameSync,
  rmSync,
  symlinkSync,
  writeFileSync,
} from 'node:fs'
import { tmpdir } from 'node:os'
import { basename, dirname, join } from 'node:path'
import { afterEach, beforeEach, expect, it, vi } from 'vitest'
import { run } from '../../src/cli/prune.ts'
import { findPackage } from '../../src/project/find-package.ts'
import { readPackageFile } from '../../src/project/package-file.ts'

let root: string
const named = (...names: string[]) => Object.fromEntries(names.map((name) => [name, '*']))
const optionalPeers = (...names: string[]) => ({
  peerDependencies: named(...names),
  peerDependenciesMeta: Object.fromEntries(names.map((name) => [name, { optional: true }])),
})
const install = (folder: string, manifest = {}) =>
  write(`node_modules/${folder}/package.json`, JSON.stringify(manifest))
const dependOn = (...names: string[]) =>
  write('package.json', `\ufeff${JSON.stringify({ dependencies: named('tickmesh', ...names) })}`)

function write(path: string, text = ''): void {
  mkdirSync(dirname(join(root, path)), { recursive: true })
  writeFileSync(join(root, path), text)
}

async function expectCopy(kept: readonly string[], dropped: readonly string[]): Promise<void> {
  await run(['out'], root)
  const inFolder = (folder: string) => [...kept, ...dropped].filter((path) => existsSync(join(root, folder, path)))
  expect(inFolder('out/node_modules')).toEqual(kept)
  expect(inFolder('node_modules')).toEqual([...kept, ...dropped])
}

beforeEach(() => {
  vi.spyOn(console, 'log').mockImplementation(() => {})
  root = realpathSync(mkdtempSync(join(tmpdir(), 'tickmesh-prune-')))
  write('dist/server/game.mjs')
  install('tickmesh', { name: 'tickmesh', ...optionalPeers('vite', 'react', 'pg') })
  dependOn()
})

afterEach(() => {
  vi.restoreAllMocks()
  rmSync(root, { recursive: true })
})

it('keeps dependencies with all that they need, but no optional peer that is only for development', async () => {
  const kept = ['paths', 'paths/node_modules/math', 'peer', '@native/linux', 'pg']
  const dropped = ['math', 'three', 'vite', 'react', '@types/math', '@native/tool', 'paths-editor']
  for (const name of [...kept, ...dropped]) install(name)
  dependOn('paths')
  install('paths', { name: 'paths', dependencies: named('math', '@types/math'), ...optionalPeers('three') })
  install('paths/node_modules/math', {
    peerDependencies: named('peer', 'paths'),
    optionalDependencies: named('@native/linux', '@native/absent'),
  })
  await expectCopy(kept, dropped)
  expect(vi.spyOn(console, 'log').mock.calls.slice(1)).toEqual([
    [expect.stringContaining('three, an optional peer of paths')],
  ])
})

it('keeps a development package that the server or a worker imports', async () => {
  for (const name of ['three', '@a/b', 'c.js', 'lazy', 'vite']) install(name)
  write(
    'dist/server/game.mjs',
    'import { A } from "three/a.js";\nimport "@a/b";\nif (isDev) import("vite");\nawait import("lazy/x");',
  )
  write('dist/server/worker-1.mjs', 'import "node:fs";\nimport "./game.mjs";\nexport * from "c.js";')
  await expectCopy(['three', '@a/b', 'c.js', 'lazy'], ['vite'])
})

it("drops types, source maps and docs, but not licences, a package's data or generated code", async () => {
  const kept = ['a/LICENSE.md', 'a/e1.map', 'a/docs/quest.md', 'a/a.node', 'a/lib/lib.dom.d.ts', '.prisma/client.js']
  const dropped = ['a/README.md', 'a/a.d.mts', 'a/a.js.map', 'tickmesh/docs/a.jpg', '.vite/deps/a.js']
  dropped.push('tickmesh/lib/browser/production.js', 'tickmesh/lib/bundle/client/index.js')
  for (const path of [...kept, ...dropped]) write(`node_modules/${path}`)
  install('a')
  dependOn('a')
  await expectCopy(kept, dropped)
})

it("drops the second copy of Rapier's WebAssembly, but no other package's", async () => {
  const rapier = '@dimforge/rapier3d-deterministic-compat'
  const [kept, dropped] = [['a/a.wasm', `${rapier}/dist/rapier.mjs`], [`${rapier}/dist/rapier_wasm3d_bg.wasm`]]
  for (const path of [...kept, ...dropped]) write(`node_modules/${path}`)
  for (const name of ['a', rapier]) install(name)
  dependOn('a', rapier)
  await expectCopy(kept, dropped)
})

it("keeps pnpm's links to the packages that stay", async ({ skip }) => {
  skip(process.platform === 'win32', 'Windows lets only administrators make symbolic links.')
  for (const name of ['a', 'b', 'vite']) install(`.pnpm/${name}@1/node_modules/${name}`, { dependencies: named('b') })
  for (const name of ['a', 'vite', 'gone'])
    symlinkSync(`.pnpm/${name}@1/node_modules/${name}`, join(root, 'node_modules', name))
  symlinkSync('../../b@1/node_modules/b', join(root, 'node_modules/.pnpm/a@1/node_modules/b'))
  dependOn('a')
  await expectCopy(['a/package.json', '.pnpm/a@1/node_modules/b/package.json'], ['.pnpm/vite@1'])
  expect(readdirSync(join(root, 'out/node_modules'))).toEqual(['.pnpm', 'a', 'tickmesh'])
})

it('copies the contents of a local package', async () => {
  write('libs/own/package.json', '{}')
  symlinkSync('../libs/own', join(root, 'node_modules/own'), 'junction')
  dependOn('own')
  await expectCopy(['own/package.json'], [])
})

it('refuses to write into packages, and says what is missing', async () => {
  await expect(run([], root)).rejects.toThrow('Name a folder')
  for (const folder of ['.', '', 'node_modules/.out']) await expect(run([folder], root)).rejects.toThrow('a new folder')
  for (const folder of ['node_modules/tickmesh', 'dist/server']) {
    rmSync(join(root, folder), { recursive: true })
    await expect(run(['out'], root)).rejects.toThrow(`${folder} is missing`)
  }
})

function gameInWorkspace(): string {
  write('package.json', '{ "workspaces": ["apps/*", "libs/*"] }')
  write('apps/game/package.json', JSON.stringify({ dependencies: named('tickmesh', 'own', 'math') }))
  write('apps/game/dist/server/game.mjs')
  write('apps/game/node_modules/math/package.json', '{ "version": "2" }')
  write('apps/shop/package.json', '{}')
  write('libs/own/package.json', JSON.stringify({ dependencies: named('math') }))
  write('libs/own/.env')
  install('math', { version: '1' })
  install('vite')
  for (const path of ['libs/own', 'apps/shop', 'apps/game'])
    symlinkSync(`../${path}`, join(root, 'node_modules', basename(path)), 'junction')
  return join(root, 'apps/game')
}

it("a workspace's copy gives each package its own versions, and has no other project or secret", async ({ skip }) => {
  skip(process.platform === 'win32', 'Windows lets only administrators make symbolic links.')
  await run(['../pruned'], gameInWorkspace())
  const moved = join(root, 'moved')
  renameSync(join(root, 'apps/pruned'), moved)
  for (const folder of ['apps', 'libs', 'node_modules']) rmSync(join(root, folder), { recursive: true })
  const own = findPackage('own', moved) ?? ''
  expect([moved, own].map((from) => readPackageFile(findPackage('math', from) ?? '').version)).toEqual(['2', '1'])
  expect(readdirSync(own)).toEqual(['package.json'])
  expect(vi.spyOn(console, 'log')).toHaveBeenCalledWith(expect.stringContaining('Left out libs/own/.env,'))
  expect(readdirSync(join(moved, 'node_modules'))).toEqual(['.workspace', 'math', 'own', 'tickmesh'])
})

it("refuses to write into or above a workspace's other projects", async () => {
  const game = gameInWorkspace()
  for (const folder of ['..', '../..', '../shop', '../../libs/own/out', '../../node_modules/out'])
    await expect(run([folder], game)).rejects.toThrow('a new folder')
})
