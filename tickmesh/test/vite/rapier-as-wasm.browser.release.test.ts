/** How a built page gets Rapier, from our server and from other hosts. */
import { once } from 'node:events'
import { mkdirSync, mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { createServer } from 'node:http'
import type { AddressInfo } from 'node:net'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { fileURLToPath } from 'node:url'
import type { Browser, Route } from 'playwright-core'
import { build, defaultClientConditions, type InlineConfig } from 'vite'
import { afterAll, beforeAll, expect, it, onTestFinished } from 'vitest'
import { launchHeadlessShell } from '../../../scripts/rigs/launch-headless-shell.ts'
import { servePage } from '../../src/static-page/static-files.ts'
import { tickmesh } from '../../src/vite/plugin.ts'

const folder = mkdtempSync(join(tmpdir(), 'rapier-as-wasm-'))
let browser: Browser
let usual: string

async function built(config: InlineConfig, main = "import './start.js'", dimensions = 2): Promise<string> {
  const root = mkdtempSync(join(folder, 'game-'))
  const engine = fileURLToPath(new URL(`../../src/physics/rapier${dimensions}d.ts`, import.meta.url))
  const files = {
    'index.html': '<link rel="icon" href="data:,"><script type="module" src="/src/main.js"></script>',
    'src/game.js': '',
    'src/main.js': main,
    'src/start.js': `import { loader } from ${JSON.stringify(engine)}\nloader.load().then(() => console.info('loaded'))`,
  }
  mkdirSync(join(root, 'src'))
  for (const [name, text] of Object.entries(files)) writeFileSync(join(root, name), text)
  const resolve = { conditions: ['source', ...defaultClientConditions] }
  await build({ root, configFile: false, logLevel: 'silent', plugins: [tickmesh()], resolve, ...config })
  return join(root, 'dist/page')
}

/** Opens the page under the strict policy, and waits for Rapier. `host` answers for the WebAssembly. */
async function visit(files: string, host?: (route: Route) => Promise<void>) {
  const server = createServer(servePage(files)).listen(0, '127.0.0.1')
  await once(server, 'listening')
  const page = await browser.newPage()
  onTestFinished(() => page.close().then(() => void server.close()))
  const lines: string[] = []
  const wasm: unknown[] = []
  let hasFallback = false
  page.on('console', (message) => lines.push(message.text()))
  page.on('response', (response) => {
    if (response.url().endsWith('.wasm')) wasm.push(response.headers()['content-encoding'])
    hasFallback ||= response.url().includes('rapier-base64')
  })
  if (host) await page.route('**/*.wasm', host)
  await page.goto(`http://127.0.0.1:${(server.address() as AddressInfo).port}/boats/final`)
  await expect.poll(() => lines, { timeout: 60_000 }).toContain('loaded')
  const preloads = readFileSync(join(files, 'index.html'), 'utf8').match(/<link .*\/rapier/g)?.length ?? 0
  return { lines, wasm, hasFallback, preloads }
}

beforeAll(async () => {
  browser = await launchHeadlessShell()
  usual = await built({ base: './' })
})
afterAll(async () => {
  await browser.close()
  rmSync(folder, { recursive: true })
})

it('a page preloads the WebAssembly and its bindings, and gets it once, in Brotli', async () => {
  expect(await visit(usual)).toEqual({ lines: ['loaded'], wasm: ['br'], hasFallback: false, preloads: 2 })
})

it('a host may give the WebAssembly a wrong type', async () => {
  const name = readdirSync(join(usual, 'assets')).find((file) => file.endsWith('.wasm'))
  const body = readFileSync(join(usual, `assets/${name}`))
  expect((await visit(usual, (route) => route.fulfill({ body, contentType: 'text/plain' }))).hasFallback).toBe(false)
})

const FAILURES: [string, (route: Route) => Promise<void>][] = [
  ['refuses the WebAssembly', (route) => route.fulfill({ status: 404 })],
  ['sends HTML in place of the WebAssembly', (route) => route.fulfill({ body: '<p>', contentType: 'text/html' })],
  ['is offline, with only scripts cached', (route) => route.abort()],
]
it.each(FAILURES)('if a host %s, the page warns and starts', async (_name, host) => {
  const { lines, hasFallback } = await visit(usual, host)
  expect([hasFallback, lines.join()]).toEqual([true, expect.stringContaining('a larger copy of Rapier')])
})

const WORKER = "new Worker(new URL('./start.js', import.meta.url), { type: 'module' })"
const BUILDS: [string, Parameters<typeof built>, string[], number][] = [
  ['in 3D, under an absolute base', [{ base: '/boats/' }, undefined, 3], ['br'], 2],
  ['without a preload, in a page that imports its game later', [{}, "import('./start.js')"], ['br'], 0],
  ['from a build of one script', [{ build: { rollupOptions: { output: { codeSplitting: false } } } }], [], 0],
  ['in a worker', [{ worker: { format: 'es' } }, WORKER], [], 0],
]
it.each(BUILDS)('Rapier starts %s', async (_name, project, wasm, preloads) => {
  expect(await visit(await built(...project))).toMatchObject({ wasm, preloads, hasFallback: false })
})
