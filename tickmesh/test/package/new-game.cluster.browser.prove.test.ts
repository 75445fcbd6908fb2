/**
 * What a new user does: runs the README's commands for a new game from the starter dots, outside of this repository, with
 * a real installation. A command without a row in `CHECKS` must end by itself, without an error.
 */
import { existsSync } from 'node:fs'
import { appendFile, readdir } from 'node:fs/promises'
import { join } from 'node:path'
import type { Browser, Page } from 'playwright-core'
import { afterAll, afterEach, beforeAll, expect, it, onTestFinished, vi } from 'vitest'
import type * as Dots from '../../../examples/starters/dots/src/game.ts'
import { brokenLinks } from '../../../scripts/checks/doc-links.ts'
import { freePort } from '../../../scripts/rigs/free-ports.ts'
import { ownCheckout } from '../../../scripts/rigs/own-checkout.ts'
import { readmeCommands, withArguments } from '../../../scripts/rigs/readme-commands.ts'
import type * as Client from '../../src/client.ts'
import { run } from './commands.ts'
import { prune, START_PRUNED } from './images.ts'
import { PackedGame } from './packed-game.ts'
import { launchForStarters, metric, openStarter, PATIENT } from './starter-page.ts'
import { expectNoProblems, runStarterTests } from './starter-tests.ts'

vi.setConfig({ testTimeout: 600_000 })

/** Notes the server's state, by tick, in each frame that the page draws. */
const RECORD_SNAPSHOTS = `void tickmesh.rooms.at(-1).onFrame(() => {
  const { stats, debug } = tickmesh.rooms.at(-1)
  globalThis.seen ??= {}
  seen[stats.serverTick] = [...debug.server.dot].map(({ id, owner, x, y }) => [id, owner, x, y])
})`

const clone = ownCheckout()
const project = new PackedGame('new games ')
let browser: Browser

beforeAll(async () => {
  browser = await launchForStarters()
})
afterEach(() => project.stop())
afterAll(async () => {
  await browser?.close()
  project.remove()
})

async function serve(command: string): Promise<string> {
  const port = await freePort()
  return project.serve(project.folder, port, withArguments(command, '--port', String(port)))
}

async function expectSameSnapshots(pages: readonly Page[]): Promise<void> {
  for (const page of pages) {
    await expect.poll(() => page.evaluate('globalThis.tickmesh?.rooms.length'), PATIENT).toBe(1)
    await page.keyboard.down('ArrowRight')
    await page.evaluate(RECORD_SNAPSHOTS)
  }
  const compare = async () => {
    const [first = {}, second = {}] = await Promise.all(
      pages.map((page) => page.evaluate<Record<string, unknown> | undefined>('globalThis.seen')),
    )
    const ticks = Object.keys(first).filter((tick) => tick in second)
    for (const tick of ticks) expect(first[tick]).toEqual(second[tick])
    return ticks.length
  }
  await expect.poll(compare, PATIENT).toBeGreaterThanOrEqual(20)
}

const CHECKS: Readonly<Record<string, (command: string) => Promise<unknown>>> = {
  'npm run new -- ../my-game': () => run(clone, ['npm', 'run', 'new', '--', project.folder, '--starter', 'dots']),
  'cd ../my-game': async () => expect(project.read('package.json')).toContain('tickmesh'),
  async 'npm run dev'(command) {
    const url = await serve(command)
    const opened = [await openStarter(browser, url), await openStarter(browser, url)]
    await expectSameSnapshots(opened.map(({ page }) => page))
    expect(opened.flatMap(({ problems }) => problems)).toEqual([])
  },
  async 'npm run bench'(command) {
    const words = withArguments(command, '--only', 'websocket 50 5 0', '--seconds', '2', '--json')
    expect(await run(project.folder, words)).toContain('"kind":"game"')
  },
  async 'npm start -- --shards auto'(command) {
    const url = await serve(command)
    const { sockets, problems } = await openStarter(browser, url)
    await expect.poll(() => sockets, PATIENT).toContain(`${url.replace('http', 'ws')}/tickmesh`)
    expect(problems).toEqual([])
  },
}

it.for(readmeCommands().ofNewGame)('a new game works with %s', async (command) => {
  await (CHECKS[command]?.(command) ?? run(project.folder, withArguments(command)))
})

it('the pruned game runs from lib/bundle, and its match survives a kill', async () => {
  const image = await prune(project)
  await appendFile(join(image, 'dist/server/game.mjs'), "\nconsole.log(import.meta.resolve('tickmesh'))")
  const port = await freePort()
  const start = () => project.serve(image, port, [...START_PRUNED, '--host=127.0.0.1', `--port=${port}`])
  const url = await start()
  expect(project.output()).toMatch(/\/other-\w+\/node_modules\/tickmesh\/lib\/bundle\//)

  const client: typeof Client = await import(join(project.folder, 'node_modules/tickmesh/lib/tickmesh/dist/client.js'))
  const { game }: typeof Dots = await import(join(project.folder, 'dist/server/game.mjs'))
  const move = { x: -1, y: 0 }
  const room = await client.join(game, `ws://127.0.0.1:${port}`, { sample: () => ({ move }), retryMs: 60_000 })
  onTestFinished(() => room.leave())
  const ownDot = () => [...room.debug.server.dot].find(({ owner }) => owner === room.seat)
  await expect.poll(() => ownDot()?.x, PATIENT).toBe(0)
  const id = ownDot()?.id

  project.stop()
  await start()
  await expect.poll(() => metric(url, 'resumes_total'), PATIENT).toBeGreaterThan(0)
  move.x = 1
  await expect.poll(() => ownDot()?.x, PATIENT).toBe(1_000)
  expect(ownDot()?.id).toBe(id)
})

it('the package has the pages that AGENTS.md names, and their links lead somewhere', async () => {
  const installed = join(project.folder, 'node_modules/tickmesh')
  const named = project.read('AGENTS.md').match(/(?<=`)[\w/-]+\.md(?=`)/g) ?? []
  expect(named).toContain('guide/index.md')
  expect(named.filter((page) => !existsSync(join(installed, 'docs', page)))).toEqual([])
  const paths = (await readdir(installed, { recursive: true })).filter((path) => /^(?!node_modules).*\.md$/.test(path))
  const pages = paths.map((path) => ({ path, lines: project.read(`node_modules/tickmesh/${path}`).split('\n') }))
  expect(brokenLinks(installed, pages)).toEqual([])
})

it('the game passes its checks and tests, and can create further games', async () => {
  await expectNoProblems(project)
  await runStarterTests(project.folder, ['npm', 'test', '--'])
  await project.exec('tickmesh', 'new', join(project.newFolder(), 'further'), '--starter', 'dots')
})
