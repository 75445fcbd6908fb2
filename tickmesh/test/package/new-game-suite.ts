/**
 * What a new user does: runs the README's commands for a new game, outside of this repository. Each starter has a test file,
 * because it takes minutes. A command without a row in `checks` must end by itself, without an error.
 */
import { existsSync } from 'node:fs'
import { mkdtemp, readdir, readFile, realpath, rm } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import type { Browser, Frame, JSHandle, Page } from 'playwright-core'
import type { ReadonlyGrid } from 'tickmesh'
import { afterAll, afterEach, beforeAll, expect, it } from 'vitest'
import { keepScreenshot } from '../../../examples/arena/test/browser.ts'
import { brokenLinks } from '../../../scripts/checks/doc-links.ts'
import { freePort } from '../../../scripts/rigs/free-ports.ts'
import { launchChromium } from '../../../scripts/rigs/launch-chromium.ts'
import { ownCheckout } from '../../../scripts/rigs/own-checkout.ts'
import { PORTAL_HOSTS, Portal } from '../../../scripts/rigs/portal.ts'
import { readmeCommands, withArguments } from '../../../scripts/rigs/readme-commands.ts'
import { skipWebGl } from '../../../scripts/rigs/skip-webgl.ts'
import { ownAddresses } from '../../../server/src/transport/rtc-reachability.ts'
import { expectImageToSurviveKill } from './built-starter.ts'
import { run, Servers } from './commands.ts'
import { putTarball } from './packed-package.ts'
import { runStarterTests } from './starter-tests.ts'

const SLOW = 600_000
const WITH_WEBRTC = ['crates', 'football', 'land', 'racers', 'strike']
/** Loopback loses no packets. The options of the starter's `join` inherit this one, so its code stays as shipped. */
const PREFER_WEBRTC = "Object.defineProperty(Object.prototype, 'preferWebRtc', { value: true, writable: true })"

const clone = ownCheckout()
const servers = new Servers()
let folder: string
let browser: Browser
let portal: Portal

/** Starts a command that serves the game, and resolves to its address. */
async function serve(game: string, command: string): Promise<string> {
  const port = await freePort()
  return servers.serve(game, port, withArguments(command, '--port', String(port)))
}

interface Opened {
  readonly page: Page
  readonly frame: Frame
  /** The addresses to which the page has connected. */
  readonly sockets: readonly string[]
}

/** Runs in a page. Sends the event `socket-message` to the window just before the game gets each message from the server. */
function announceMessages(): void {
  globalThis.WebSocket = class extends WebSocket {
    constructor(url: string | URL, protocols?: string | string[]) {
      super(url, protocols)
      this.addEventListener('message', () => dispatchEvent(new Event('socket-message')))
    }
  }
  globalThis.RTCPeerConnection = class extends RTCPeerConnection {
    override createDataChannel(label: string, options?: RTCDataChannelInit): RTCDataChannel {
      const channel = super.createDataChannel(label, options)
      channel.addEventListener('message', () => {
        document.body.dataset.hasWebRtc = ''
        dispatchEvent(new Event('socket-message'))
      })
      return channel
    }
  }
}

/** Opens a page and, if it asks for a name, gives one. `problems` collects what the page reports as an error. */
async function open(url: string, problems: string[], { isOnPortal = false, usesWebRtc = false } = {}): Promise<Opened> {
  const page = await (await browser.newContext({ viewport: { width: 640, height: 360 } })).newPage()
  if (usesWebRtc) await page.addInitScript(PREFER_WEBRTC)
  const sockets: string[] = []
  page.on('websocket', (socket) => sockets.push(socket.url()))
  page.on('pageerror', (error) => problems.push(String(error)))
  page.on('console', (message) => message.type() === 'error' && problems.push(message.text()))
  await page.addInitScript(announceMessages)
  if (!isOnPortal) await page.goto(url, { timeout: 120_000 })
  const frame = isOnPortal ? await portal.show(page, url, 'sandboxed') : page.mainFrame()
  const name = frame.getByPlaceholder('Your name')
  if (url.includes('#')) {
    await name.fill('Ann')
    await name.press('Enter')
  }
  if (usesWebRtc) await page.locator('body[data-has-web-rtc]').waitFor({ state: 'attached', timeout: 180_000 })
  return { page, frame, sockets }
}

/**
 * Records the snapshots that this page gets from now on, by tick. For a grid, it records one row. It records at each
 * message, because a busy page runs its timers too rarely to see most snapshots.
 */
const recordSnapshots = (page: Page): Promise<JSHandle<Record<string, string>>> =>
  page.evaluateHandle(() => {
    const { tickmesh } = globalThis as unknown as { tickmesh: { rooms: { stats: never; debug: never }[] } }
    const room = tickmesh.rooms.at(-1) as unknown as {
      stats: { serverTick: number }
      debug: { server: Record<string, Iterable<Record<string, unknown>> | ReadonlyGrid<unknown>> }
    }
    const seen: Record<string, string> = {}
    addEventListener('socket-message', () => {
      const types = Object.entries(room.debug.server).map(([name, table]) => [
        name,
        'cellSize' in table
          ? Array.from({ length: table.width }, (_, x) => table.get(x, table.height / 2))
          : [...table].map((entity) => [entity.id, entity.owner, entity.x, entity.y]),
      ])
      seen[room.stats.serverTick] = JSON.stringify(types)
    })
    return seen
  })

type Tables = [type: string, entities: [id: number, owner: number, x: number, y: number][]][]

/**
 * In `quest`, interest gives each page its own part of the world, and pages may get their snapshots in turns. So this
 * compares the entities that both have, in the same tick or the next. It returns how many it has compared.
 */
function compareParts(first: Record<string, string>, second: Record<string, string>): number {
  const longestStep = 3
  const entitiesIn = (text = '[]') => (JSON.parse(text) as Tables).flatMap(([, entities]) => entities)
  let compared = 0
  for (const tick of Object.keys(first)) {
    const ticksApart = tick in second ? 0 : 1
    const others = entitiesIn(second[Number(tick) + ticksApart])
    for (const [id, owner, x, y] of entitiesIn(first[tick])) {
      const other = others.find(([otherId]) => otherId === id)
      if (other === undefined) continue
      expect(other[1]).toBe(owner)
      expect(Math.hypot(other[2] - x, other[3] - y)).toBeLessThanOrEqual(ticksApart * longestStep)
      compared++
    }
  }
  return compared
}

const hasRoom = (page: Page) => page.evaluate(() => (globalThis as { tickmesh?: { rooms: [] } }).tickmesh?.rooms.length)

/** Nothing moves in this game, so there are no snapshots to compare. */
async function voteInWerewolf(pages: readonly Page[], problems: readonly string[]): Promise<void> {
  for (const page of pages) await page.getByRole('button', { name: 'I am ready' }).click()
  for (const page of pages) {
    await page.locator('.card:enabled').first().click()
    await page.locator('.action button').click()
  }
  for (const page of pages) await page.getByText('The wolves took').waitFor()
  expect(new Set(await Promise.all(pages.map((page) => page.locator('.sky p').innerText()))).size).toBe(1)
  for (const [index, page] of pages.entries()) await keepScreenshot(page, `starter-werewolf-${index + 1}`)
  expect(problems).toEqual([])
}

async function playThroughKills(game: string): Promise<void> {
  const patience = { timeout: 60_000, interval: 250 }
  const url = await serve(game, 'npm start -- --shards 2 --log-level info --matches-dir data/kills')
  const text = async (path: string) => (await fetch(url + path)).text()
  const metric = async (name: string) =>
    [...(await text('/metrics')).matchAll(new RegExp(`^\\w+_${name}(?:{.*})? (\\d+)`, 'gm'))].reduce(
      (sum, [, value]) => sum + Number(value),
      0,
    )
  const pids = () => [...servers.output().matchAll(/runs as process (\d+)/g)].map(([, pid]) => Number(pid))
  const problems: string[] = []
  const { page } = await open(url, problems)
  await expect.poll(() => metric('players'), patience).toBeGreaterThan(0)
  await page.keyboard.down('KeyW')
  await keepScreenshot(page, 'starter-strike-before-kills')
  for (const pid of pids()) {
    await expect.poll(() => metric('rooms_unsafe'), patience).toBe(0)
    const starts = pids().length
    process.kill(pid, 'SIGKILL')
    await expect.poll(() => pids().length, patience).toBeGreaterThan(starts)
    await expect.poll(() => text('/readyz'), patience).toMatch(/^ready/)
  }
  // Both processes are new, so the match has failed over, and the player has resumed its seat.
  await expect.poll(() => metric('resumes_total'), patience).toBeGreaterThan(0)
  expect(await metric('resumes_refused_total')).toBe(0)
  await keepScreenshot(page, 'starter-strike-after-kills')
  // A kill also cuts off a WebRTC offer that is under way.
  expect(
    problems.filter((problem) => !/WebSocket connection|net::ERR_(EMPTY_RESPONSE|CONNECTION_RESET)/.test(problem)),
  ).toEqual([])
}

beforeAll(async () => {
  folder = await realpath(await mkdtemp(join(tmpdir(), 'new games ')))
  portal = await Portal.start()
  browser = skipWebGl(await launchChromium(PORTAL_HOSTS, '--enable-unsafe-swiftshader', '--use-angle=swiftshader'))
}, SLOW)

afterEach(async () => {
  for (const context of browser.contexts()) await context.close()
  servers.stop()
})

afterAll(async () => {
  await browser?.close()
  portal?.close()
  await rm(folder, { recursive: true, force: true })
}, SLOW)

export function newGameSuite(starter: string): void {
  /** These starters have many rooms. The address names one, as in an invitation. */
  const hasHall = starter === 'party' || starter === 'werewolf'
  const room = hasHall ? '/#kitten' : ''
  // Without a network interface, neither side has an address to offer.
  const usesWebRtc = WITH_WEBRTC.includes(starter) && ownAddresses(false).length > 0
  const gameFolder = () => join(folder, starter)

  const checks: Readonly<Record<string, (command: string, game: string) => Promise<unknown>>> = {
    async 'npm run new -- ../my-game'(command, game) {
      await rm(game, { recursive: true, force: true })
      const words = withArguments(command, '--starter', starter).map((word) => (word === '../my-game' ? game : word))
      if (starter === 'dots') return run(clone, words)
      // The script packs the same tarball for each starter. So the others run only its last step.
      await putTarball(clone)
      const { scripts } = JSON.parse(await readFile(join(clone, 'package.json'), 'utf8'))
      return run(clone, [...scripts.new.split('&& exec ').at(-1).split(' '), ...words.slice(words.indexOf(game))])
    },
    'cd ../my-game': async (_command, game) =>
      expect(await readFile(join(game, 'package.json'), 'utf8')).toContain('tickmesh'),
    async 'npm run dev'(command, game) {
      const url = await serve(game, command)
      const problems: string[] = []
      const opened = [
        await open(url + room, problems, { usesWebRtc }),
        await open(url + room, problems, { usesWebRtc }),
      ]
      const pages = opened.map(({ page }) => page)
      for (const page of pages) await expect.poll(() => hasRoom(page), { timeout: 60_000 }).toBe(1)
      if (starter === 'werewolf') return voteInWerewolf(pages, problems)
      for (const page of pages) await page.keyboard.down('ArrowRight')
      const recordings = await Promise.all(pages.map(recordSnapshots))
      for (const recording of recordings) {
        const count = () => recording.evaluate((seen) => Object.keys(seen).length)
        await expect.poll(count, { timeout: 120_000 }).toBeGreaterThanOrEqual(40)
      }
      const common = async () => {
        const [first = {}, second = {}] = await Promise.all(recordings.map((recording) => recording.jsonValue()))
        if (starter === 'quest') return compareParts(first, second)
        const ticks = Object.keys(first).filter((tick) => tick in second)
        for (const tick of ticks) expect(first[tick]).toBe(second[tick])
        return ticks.length
      }
      await expect.poll(common, { timeout: 120_000 }).toBeGreaterThan(0)
      for (const [index, page] of pages.entries()) await keepScreenshot(page, `starter-${starter}-${index + 1}`)
      expect(problems).toEqual([])
    },
    async 'npm run bench'(command, game) {
      const printed = await run(game, withArguments(command, '--only', 'websocket 50 5 0', '--seconds', '2', '--json'))
      expect(printed).toContain('"kind":"game"')
    },
    async 'npm start -- --shards auto'(command, game) {
      const url = await serve(game, command)
      const problems: string[] = []
      const { page, sockets } = await open(url + room, problems, { usesWebRtc })
      await expect.poll(() => sockets, { timeout: 60_000 }).toContain(`${url.replace('http', 'ws')}/tickmesh`)
      await keepScreenshot(page, `starter-${starter}-production`)
      expect(problems).toEqual([])
    },
  }

  it.for(readmeCommands().ofNewGame)('works with %s', { timeout: SLOW }, async (command) => {
    await (checks[command]?.(command, gameFolder()) ?? run(gameFolder(), withArguments(command)))
  })

  if (starter === 'dots')
    it('runs from lib/bundle once it is built, and its match survives a kill', { timeout: SLOW }, () =>
      expectImageToSurviveKill(gameFolder(), servers),
    )

  if (starter === 'strike')
    it('keeps its player through the kill of each of two shards', { timeout: SLOW }, () =>
      playThroughKills(gameFolder()),
    )

  it('has the pages that its AGENTS.md names, and their links lead somewhere', async () => {
    const installed = join(gameFolder(), 'node_modules/tickmesh')
    const named = (await readFile(join(gameFolder(), 'AGENTS.md'), 'utf8')).match(/(?<=`)[\w/-]+\.md(?=`)/g) ?? []
    expect(named).toContain('guide/index.md')
    expect(named.filter((page) => !existsSync(join(installed, 'docs', page)))).toEqual([])
    const paths = (await readdir(installed, { recursive: true })).filter((path) =>
      /^(?!node_modules).*\.md$/.test(path),
    )
    const read = async (path: string) => ({
      path: path.replaceAll('\\', '/'),
      lines: (await readFile(join(installed, path), 'utf8')).split('\n'),
    })
    expect(brokenLinks(installed, await Promise.all(paths.map(read)))).toEqual([])
  })

  it('passes its checks and tests, and can create further games', { timeout: SLOW }, async () => {
    const game = gameFolder()
    await run(game, ['npx', 'tsc', '--noEmit', '-p', '.'])
    const { problems } = JSON.parse(await run(game, ['npx', 'tickmesh', 'check', '--json']))
    expect(problems.filter(({ level }: { level: string }) => level !== 'note')).toEqual([])
    await runStarterTests(game, ['npm', 'test', '--'])
    const further = await mkdtemp(join(folder, 'further-'))
    await run(game, ['npx', 'tickmesh', 'new', join(further, 'game'), '--starter', starter])
  })

  it(
    'plays on a portal, in an iframe without storage',
    async () => {
      const game = gameFolder()
      const port = await freePort()
      await run(game, ['npm', 'run', 'build'], { VITE_SERVER_URL: `ws://game.test:${port}` })
      // The players of an earlier test's match must not count.
      const flags = ['--port', String(port), '--origins', '*', '--no-keep-matches']
      const url = await servers.serve(game, port, ['npm', 'start', '--', ...flags])
      const problems: string[] = []
      const players = async () =>
        /^tickmesh_players(?:\{.*\})? (\d+)/m.exec(await (await fetch(`${url}/metrics`)).text())?.[1]
      expect(await players()).toBe('0')
      const { frame } = await open(portal.upload(join(game, 'dist/page')) + room.slice(1), problems, {
        isOnPortal: true,
      })
      await expect.poll(async () => Number(await players()), { timeout: 60_000 }).toBeGreaterThan(0)
      if (hasHall) {
        await frame.getByLabel('Chat').fill('Hello')
        await frame.getByLabel('Chat').press('Enter')
        await frame.getByText('Hello').waitFor()
        // In a short window, a starter may hide its buttons while the player types.
        await frame.getByLabel('Chat').blur()
        await frame.getByRole('button', { name: 'Invite' }).click()
        await frame.getByText('Link copied').waitFor()
      }
      expect(problems).toEqual([])
    },
    SLOW,
  )
}
