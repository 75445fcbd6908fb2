/**
 * Builds one small game from the packed package in each way that authors use, serves it, and plays it. The game is in
 * `boats/plain`. The other folders there have the files that a way adds or replaces.
 */
import { cp, mkdir, mkdtemp, readdir, readFile, realpath, rm, writeFile } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import type { Browser, Frame, Page } from 'playwright-core'
import { afterAll, afterEach, beforeAll, expect, it } from 'vitest'
import { freePort } from '../../../scripts/rigs/free-ports.ts'
import { launchChromium } from '../../../scripts/rigs/launch-chromium.ts'
import { PORTAL_HOSTS, Portal } from '../../../scripts/rigs/portal.ts'
import { expectBoatToSail, newBoatsPage } from './boats-page.ts'
import { run } from './commands.ts'
import { PackedPackage } from './packed-package.ts'

const SLOW = 600_000
const VITE = 'vite@8.3.8'
const RAPIER = '@dimforge/rapier2d-deterministic-compat@0.20.0'
const ESBUILD = 'esbuild@0.28.2'
const NEXT = ['next@16.5.3', 'react@19.3.1', 'react-dom@19.3.1']
const PIXI = 'pixi.js@8.23.0'

let packed: PackedPackage
let browser: Browser
let portal: Portal
/** The project of the running test. Not inside `packed.folder`, where it would find packages that it has not installed. */
let game: string

async function addFiles(...folders: readonly string[]): Promise<void> {
  for (const name of ['plain', ...folders])
    await cp(new URL(`boats/${name}`, import.meta.url), game, { recursive: true })
}

async function npmInit(type: 'commonjs' | 'module', ...packages: readonly string[]): Promise<void> {
  await run(game, ['npm', 'init', '--yes'])
  // npm 11 writes "commonjs", and older versions write no type.
  await run(game, ['npm', 'pkg', 'set', `type=${type}`])
  await run(game, ['npm', 'install', '--prefer-offline', '--no-audit', packed.tarball, ...packages])
}

async function fromStarter(): Promise<void> {
  await run(packed.folder, ['npx', 'tickmesh', 'new', game, '--starter', 'dots'])
  await rm(join(game, 'src'), { recursive: true })
  await run(game, ['npm', 'install', '--prefer-offline', '--no-audit'])
  await addFiles()
}

async function withVite(
  config: string,
  packages: readonly string[] = [],
  ...folders: readonly string[]
): Promise<void> {
  await npmInit('module', VITE, ...packages)
  await addFiles(...folders)
  await writeFile(join(game, 'vite.config.js'), `export default ${config}`)
}

/** `flags` are those of `tickmesh start`. Returns the port. */
async function buildAndStart(flags: readonly string[] = [], isOnPortal = false): Promise<number> {
  const port = await freePort()
  if (isOnPortal) await writeFile(join(game, '.env.production'), `VITE_SERVER_URL=ws://game.test:${port}`)
  await run(game, ['npx', 'tickmesh', 'build'])
  await packed.serve(game, port, ['npx', 'tickmesh', 'start', '--port', `${port}`, ...flags])
  return port
}

async function startOwnServer(): Promise<number> {
  const html = await readFile(join(game, 'index.html'), 'utf8')
  await mkdir(join(game, 'public'), { recursive: true })
  await writeFile(join(game, 'public/index.html'), html.replace('type="module" src="/src/', 'src="/'))
  const port = await freePort()
  await packed.serve(game, port, ['node', 'serve.js', `${port}`])
  return port
}

async function open(page: Page, port: number): Promise<Frame> {
  await page.goto(`http://localhost:${port}`, { timeout: 120_000 })
  return page.mainFrame()
}

const scripts = async () => (await readdir(join(game, 'dist/page/assets'))).filter((name) => name.endsWith('.js'))

/** Each way builds and serves the game, opens it in the page, and returns the frame that has it. */
const WAYS: Readonly<Record<string, (page: Page) => Promise<Frame>>> = {
  async 'from npm init, in plain JavaScript'(page) {
    await npmInit('commonjs', VITE)
    await addFiles()
    return open(page, await buildAndStart())
  },
  async 'from a starter'(page) {
    await fromStarter()
    return open(page, await buildAndStart())
  },
  async 'for the target es2020'(page) {
    await withVite("{ build: { target: 'es2020' } }")
    return open(page, await buildAndStart())
  },
  async 'for the target safari15'(page) {
    await withVite("{ build: { target: 'safari15' } }")
    return open(page, await buildAndStart())
  },
  async 'with physics in a vendor chunk'(page) {
    const output = "{ codeSplitting: { groups: [{ name: 'vendor', test: /node_modules/ }] } }"
    await withVite(`{ build: { rolldownOptions: { output: ${output} } } }`, [RAPIER], 'physics')
    const port = await buildAndStart()
    expect(await scripts()).toContainEqual(expect.stringMatching(/^vendor-/))
    return open(page, port)
  },
  async 'as one file'(page) {
    await withVite('{ build: { rolldownOptions: { output: { codeSplitting: false } } } }')
    const port = await buildAndStart()
    expect(await scripts()).toHaveLength(1)
    return open(page, port)
  },
  async 'by esbuild, with physics'(page) {
    await npmInit('module', ESBUILD, RAPIER)
    await addFiles('own-server', 'physics')
    await run(game, ['npx', 'esbuild', 'src/page.js', '--bundle', '--outdir=public', '--define:import.meta.env={}'])
    return open(page, await startOwnServer())
  },
  async 'by Next.js'(page) {
    await npmInit('module', ...NEXT)
    await addFiles('own-server', 'next')
    await run(game, ['npx', 'next', 'build'], { NEXT_PUBLIC_SERVER_URL: `ws://localhost:${await startOwnServer()}` })
    const port = await freePort()
    await packed.serve(game, port, ['npx', 'next', 'start', '--port', `${port}`])
    return open(page, port)
  },
  async 'with PixiJS'(page) {
    await withVite('{}', [PIXI], 'pixi')
    return open(page, await buildAndStart())
  },
  async 'for an iframe of another site, with storage blocked'(page) {
    await fromStarter()
    const port = await buildAndStart(['--frame-ancestors', portal.origin])
    return portal.show(page, `http://game.test:${port}/`, 'blocked')
  },
  async 'for a sandboxed iframe of another site'(page) {
    await fromStarter()
    const port = await buildAndStart(['--frame-ancestors', portal.origin, '--origins', '*'])
    return portal.show(page, `http://game.test:${port}/`, 'sandboxed')
  },
  async 'for an upload to a portal, with storage blocked'(page) {
    await fromStarter()
    await buildAndStart(['--origins', `http://*.files.test:${portal.port}`], true)
    return portal.show(page, portal.upload(join(game, 'dist/page')), 'blocked')
  },
  async "for an iframe behind a proxy like Discord's"(page) {
    await fromStarter()
    const origin = `http://activity.test:${portal.port}`
    const port = await buildAndStart(['--frame-ancestors', portal.origin, '--origins', origin])
    return portal.show(page, portal.proxy(port), 'blocked')
  },
}

beforeAll(async () => {
  packed = await PackedPackage.install('ways-to-build-')
  portal = await Portal.start()
  browser = await launchChromium(PORTAL_HOSTS, '--enable-unsafe-swiftshader', '--use-angle=swiftshader')
}, SLOW)

afterEach(async () => {
  for (const context of browser.contexts()) await context.close()
  packed.stop()
  await rm(join(game, '..'), { recursive: true, force: true })
}, SLOW)

afterAll(async () => {
  await browser?.close()
  portal?.close()
  await packed?.remove()
}, SLOW)

for (const [name, way] of Object.entries(WAYS)) {
  it(`a game plays that is built ${name}`, { timeout: SLOW }, async () => {
    game = join(await realpath(await mkdtemp(join(tmpdir(), 'way-to-build-'))), 'boats')
    await mkdir(game)
    const boats = await newBoatsPage(browser)
    await expectBoatToSail(boats, await way(boats.page))
  })
}
