/** Node itself must resolve the package, so the loader runs in a process of its own, beside a mock of the package. */
import { execFileSync } from 'node:child_process'
import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { buildSync } from 'esbuild'
import { expect, it, onTestFinished } from 'vitest'

const contents = `import { findUws } from '../../../server/src/transport/uws-module.ts'
console.log((await findUws(undefined, () => true)).problem ?? 'loaded')`
const [program] = buildSync({
  stdin: { contents, resolveDir: import.meta.dirname },
  ...{ bundle: true, platform: 'node', format: 'esm', conditions: ['source'], mainFields: ['module', 'main'] },
  external: ['uWebSockets.js'],
  write: false,
}).outputFiles

const WORKING = {
  'package.json': JSON.stringify({ exports: { import: './esm.mjs', require: './uws.js' } }),
  'esm.mjs': "export { default } from './uws.js'",
  // Any built-in function passes for native code.
  'uws.js': 'module.exports = { App: Math.abs }',
}
const BROKEN = { ...WORKING, 'esm.mjs': "export { default } from './index.js'" }
const NO_BINARY = { 'uws.js': "require('./uws.node')" }

it.for<[string, string, Record<string, string>]>([
  ['working entries', 'loaded', WORKING],
  ['a broken ESM entry', 'loaded', BROKEN],
  ['no binary', "uWebSockets.js cannot be loaded: Cannot find module './uws.node'", { ...WORKING, ...NO_BINARY }],
  ['both faults', "uWebSockets.js cannot be loaded: Cannot find module './uws.node'", { ...BROKEN, ...NO_BINARY }],
  ['no package', 'uWebSockets.js is not installed', {}],
])('with %s, the loader says: %s', ([, expected, files]) => {
  const folder = mkdtempSync(join(tmpdir(), 'tickmesh-uws-'))
  onTestFinished(() => rmSync(folder, { recursive: true }))
  for (const [name, text] of Object.entries(files)) {
    mkdirSync(join(folder, 'node_modules/uWebSockets.js'), { recursive: true })
    writeFileSync(join(folder, 'node_modules/uWebSockets.js', name), text)
  }
  writeFileSync(join(folder, 'main.mjs'), program?.text ?? '')
  const output = execFileSync(process.execPath, ['main.mjs'], { cwd: folder, encoding: 'utf8' })
  expect(output.slice(0, expected.length)).toBe(expected)
})
