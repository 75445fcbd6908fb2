/**
 * Builds one small game from the packed package in each way that authors use, serves it, and plays it. The game is in
 * `boats/plain`. The other folders there have the files that a way adds or replaces.
 */
import { cp, readdir } from 'node:fs/promises'
import { join } from 'node:path'
import type { Browser, Frame, Page } from 'playwright-core'
import { afterAll, afterEach, beforeAll, beforeEach, expect, it } from 'vitest'
import { freePort } from '../../../scripts/rigs/free-ports.ts'
import { launchChromium } from '../../../scripts/rigs/launch-chromium.ts'
import { PORTAL_HOSTS, Portal } from '../../../scripts/rigs/portal.ts'
import { expectBoatToSail, newBoatsPage } from './boats-page.ts'
import { PackedGame } from './packed-game.ts'

const RAPIER = '@dimforge/rapier2d-deterministic-compat@0.20.0'
const ESBUILD = 'esbuild@0.28.2'
const NEXT = ['next@16.5.3', 'react', 'react-dom']
const PIXI = 'pixi.js@8.23.0'

let browser: Browser
let portal: Portal
let game: PackedGame

async function addFiles(...folders: readonly string[]): Promise<void> {
  for (const name of ['plain', ...folders])
    await cp(new URL(`boats/${name}`, import.meta.url), game.folder, { recursive: true })
}

async function fromStarter(): Promise<void> {
  await game.create('dots')
  await game.install()
  game.delete('src')
  await addFiles()
}

async function withPackages(packages: readonly string[], ...folders: readonly string[]): Promise<void> {
  game.write({ 'package.json': { type: 'module' } })
  await game.install(...packages)
  await addFiles(...folders)
}

async function withVite(
  config: string,
  packages: readonly string[] = [],
  ...folders: readonly string[]
): Promise<void> {
  await withPackages(['vite', ...packages], ...folders)
  game.write({ 'vite.config.js': `export default ${config}` })
}

/** `flags` are those of `tickmesh start`. Returns the port. */
async function buildAndStart(flags: readonly string[] = [], isOnPortal = false): Promise<number> {
  const port = await freePort()
  if (isOnPortal) game.write({ '.env.production': `VITE_SERVER_URL=ws://game.test:${port}` })
  await game.exec('tickmesh', 'build')
  await game.serve(game.folder, port, ['node_modules/.bin/tickmesh', 'start', '--port', `${port}`, ...flags])
  return port
}

async function startOwnServer(): Promise<number> {
  game.write({ 'public/index.html': game.read('index.html').replace('type="module" src="/src/', 'src="/') })
  const port = await freePort()
  await game.serve(game.folder, port, ['node', 'serve.js', `${port}`])
  return port
}

async function open(page: Page, port: number): Promise<Frame> {
  await page.goto(`http://localhost:${port}`, { timeout: 120_000 })
  return page.mainFrame()
}

const scripts = async () =>
  (await readdir(join(game.folder, 'dist/page/assets'))).filter((name) => name.endsWith('.js'))

/** Each way builds and serves the game, opens it in the page, and returns the frame that has it. */
const WAYS: Readonly<Record<string, (page: Page) => Promise<Frame>>> = {
  async 'from npm init, in plain JavaScript'(page) {
    await game.exec('npm', 'init', '--yes')
    // npm 11 writes "commonjs", and older versions write no type.
    await game.exec('npm', 'pkg', 'set', 'type=commonjs')
    await game.install('vite')
    await addFiles()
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
    await withPackages([ESBUILD, RAPIER], 'own-server', 'physics')
    await game.exec('esbuild', 'src/page.js', '--bundle', '--outdir=public', '--define:import.meta.env={}')
    return open(page, await startOwnServer())
  },
  async 'by Next.js'(page) {
    await withPackages(NEXT, 'own-server', 'next')
    await game.exec(`NEXT_PUBLIC_SERVER_URL=ws://localhost:${await startOwnServer()}`, 'next', 'build')
    return open(page, Number(new URL(await game.listen(['next', 'start'])).port))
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
    return portal.show(page, portal.upload(join(game.folder, 'dist/page')), 'blocked')
  },
  async "for an iframe behind a proxy like Discord's"(page) {
    await fromStarter()
    const origin = `http://activity.test:${portal.port}`
    const port = await buildAndStart(['--frame-ancestors', portal.origin, '--origins', origin])
    return portal.show(page, portal.proxy(port), 'blocked')
  },
}

beforeAll(async () => {
  portal = await Portal.start()
  browser = await launchChromium(PORTAL_HOSTS, '--enable-unsafe-swiftshader', '--use-angle=swiftshader')
})
beforeEach(() => {
  game = new PackedGame()
})
afterEach(async () => {
  for (const context of browser.contexts()) await context.close()
  game.remove()
})
afterAll(async () => {
  await browser?.close()
  portal?.close()
})

it.for(Object.entries(WAYS))('a game plays that is built %s', async ([, way]) => {
  const boats = await newBoatsPage(browser)
  await expectBoatToSail(boats, await way(boats.page))
})
