/** What players read above the game, in Chromium, when their server is full, stops, and comes back in another version. */
import type { RequestListener } from 'node:http'
import { fileURLToPath } from 'node:url'
import { type ServeOptions, type Server, serve } from '@tickmesh/server'
import type { ShapeOf } from '@tickmesh/shared'
import { ACCOUNT_ERASED } from '@tickmesh/shared/internal'
import type { Browser, Page } from 'playwright-core'
import { build, defaultClientConditions, type Rolldown } from 'vite'
import { afterAll, afterEach, beforeAll, beforeEach, expect, it, onTestFinished } from 'vitest'
import { keepScreenshot } from '../../examples/arena/test/browser.ts'
import { launchHeadlessShell } from '../../scripts/rigs/launch-headless-shell.ts'
import { gameOf } from './status-page/status-game.ts'

const PATIENCE = { timeout: 60_000 }
const TOKEN = 'a-token-that-may-change'

let browser: Browser
let code: string
let server: Server<ShapeOf<ReturnType<typeof gameOf>>>
let pages: Page[] = []
let logged: string[] = []

async function start(
  version: string,
  port = 0,
  cluster?: Exclude<ServeOptions['cluster'], boolean>,
  parkAfterMs = 0,
): Promise<void> {
  const script = `page-${version}.js`
  const html = `<!doctype html><html data-version="${version}"><script type="module" src="./${script}"></script>`
  const handleRequest: RequestListener = (request, response) => {
    const isCode = request.url === `/${script}`
    response.setHeader('content-type', isCode ? 'text/javascript' : 'text/html')
    response.setHeader('content-security-policy', "default-src 'none'; script-src 'self'; connect-src 'self'")
    response.end(isCode ? code : html)
  }
  const hasFile = (name: string) => name === script
  server = await serve(
    gameOf(version),
    { onJoin: (room, { seat }) => void room.spawn('dot', { owner: seat }) },
    {
      port,
      parkAfterMs,
      // The page may connect only to its own server.
      ...(cluster && { cluster: { ...cluster, ingress: 'proxy' } }),
      host: 'localhost',
      console: { changeTokens: [{ name: 'ann', token: TOKEN }] },
      log: ({ message }) => logged.push(message),
      handleRequest: Object.assign(handleRequest, { hasFile }),
    },
  )
}

async function open(hash = ''): Promise<Page> {
  const page = await browser.newPage({ viewport: { width: 480, height: 270 } })
  pages.push(page)
  await page.goto(`http://localhost:${server.port}/${hash}`)
  return page
}

const plays = (page: Page, title: string) => expect.poll(() => page.title(), PATIENCE).toBe(title)
const reads = (page: Page, text: string | RegExp) => page.locator('tickmesh-status').getByText(text).waitFor(PATIENCE)
const readsNothing = (page: Page) => page.locator('tickmesh-status').waitFor({ ...PATIENCE, state: 'hidden' })

beforeAll(async () => {
  const built = (await build({
    configFile: false,
    logLevel: 'error',
    resolve: { conditions: ['source', ...defaultClientConditions] },
    build: {
      write: false,
      modulePreload: false,
      rolldownOptions: {
        input: fileURLToPath(new URL('status-page/status-page.ts', import.meta.url)),
        output: { codeSplitting: false },
      },
    },
  })) as Rolldown.RolldownOutput
  code = built.output[0].code
  browser = await launchHeadlessShell()
})

beforeEach(() => start('1'))
afterEach(async () => {
  for (const page of pages) await page.close()
  pages = []
  logged = []
  await server.close()
})
afterAll(() => browser?.close())

it('a player whose connection waits at a proxy reads that the server may be waking, and then plays', async () => {
  const page = await browser.newPage()
  pages.push(page)
  let hasRead = false
  await page.routeWebSocket(/./, async (socket) => {
    await reads(page, 'The server may be waking up.')
    hasRead = true
    socket.connectToServer()
  })
  await page.goto(`http://localhost:${server.port}/`)
  await expect.poll(() => (hasRead ? page.title() : ''), PATIENCE).toMatch(/1/)
  await readsNothing(page)
})

it("a player reads the operators' notice as text while it holds, and stays out after a kick", async () => {
  const act = async (name: string, args: object) => {
    const headers = { 'Content-Type': 'application/json', Authorization: `Bearer ${TOKEN}` }
    const request = { method: 'POST', headers, body: JSON.stringify({ room: 'main', ...args }) }
    return (await fetch(`http://localhost:${server.port}/dashboard/api/${name}`, request)).json()
  }
  await act('notice.all', { text: '<b>Maintenance</b> at noon', minutes: 60 })
  const page = await open()
  await plays(page, 'main 1')
  await reads(page, '<b>Maintenance</b> at noon')
  await page.setViewportSize({ width: 390, height: 720 })
  await act('room.notice', { text: `https://example.com/${'x'.repeat(280)}`, minutes: 60 })
  await reads(page, /at noon\shttps:/)
  expect(await page.locator('tickmesh-status').evaluate((line) => line.scrollWidth)).toBeLessThan(390)
  await keepScreenshot(page, 'status-notice')
  await act('room.notice', { text: 'Soon', minutes: 0.005 })
  await reads(page, /at noon$/)
  await page.getByRole('button', { name: 'Close' }).click()
  await readsNothing(page)
  await act('room.notice', { text: 'New', minutes: 0.02 })
  await reads(page, /^New$/)
  await readsNothing(page)

  await act('room.kick', { player: (await act('room.view', {})).players[0].id, reason: 'Be kind.' })
  await reads(page, 'You were kicked. Be kind.')
  expect([await page.title(), await page.getByRole('button').count()]).toEqual(['', 0])
  await page.reload()
  await reads(page, 'You were kicked. Be kind.')
  expect(await page.getByRole('button').count()).toBe(0)
  await act('room.allow-return', {})
  await page.reload()
  await plays(page, 'main 1')
})

it('a page that is opened again gets its seat back, and one that may return after a kick has a button', async () => {
  const context = await browser.newContext()
  onTestFinished(() => context.close())
  const openTab = async () => {
    const tab = await context.newPage()
    await tab.goto(`http://localhost:${server.port}/`)
    await plays(tab, 'main 1')
    return tab
  }
  const first = await openTab()
  const room = server.rooms.get('main')
  const player = room?.players.get(1)
  const second = await openTab()
  await reads(first, 'You play in another tab.')
  await second.close()
  const third = await openTab()
  expect(room?.players.get(1)).toBe(player)
  if (player !== undefined) room?.call(() => room.kick(player, 'Wake up.', { mayReturn: true }))
  await third.getByRole('button', { name: 'Play again' }).click()
  await plays(third, 'main 1')
})

it('a player who finds the game full gets into the next room', async () => {
  await plays(await open(), 'main 1')
  const second = await open()
  await plays(second, 'main-2 1')
  await readsNothing(second)
  await plays(await open(), 'main-3 1')
})

it('a player who was invited to a full room reads that, and gets in when a place is free', async () => {
  const first = await open('#duel')
  await plays(first, 'duel 1')
  const second = await open('#duel')
  await reads(second, 'All places are taken. Please wait …')
  await keepScreenshot(second, 'status-full')
  await first.close()
  await plays(second, 'duel 1')
  await readsNothing(second)
})

it('a page that names a room of another version reads that, and not that the room is full', async () => {
  await server.close()
  await start('1', 0, { cluster: 'status', name: 'old', port: 0 })
  const old = server
  onTestFinished(() => old.close())
  await plays(await open('#duel'), 'duel 1')
  await start('3', 0, { cluster: 'status', name: 'new', port: 0, join: [old.cluster?.address ?? ''] })
  await expect.poll(() => server.cluster?.status()?.versions?.length, PATIENCE).toBe(2)
  await reads(await open('#duel'), 'This room plays another version of the game. Please wait …')
})

it('players read that the server restarts, and play on afterwards', async () => {
  const { port } = server
  const page = await open()
  await plays(page, 'main 1')
  const closed = server.drain({ timeoutMs: 3_000 })
  await reads(page, /^The server restarts in \d s\.$/)
  await keepScreenshot(page, 'status-stopping')
  await closed
  await reads(page, 'The server does not answer. Please wait …')
  await start('1', port)
  await plays(page, 'main 1')
  await readsNothing(page)
})

it('a stall reads "Reconnecting" only without a connection, and keeps a translation of that', async () => {
  const page = await open()
  await plays(page, 'main 1')
  const shown = await page.evaluate(`[{}, { reconnecting: 'Verbinde …' }].map((texts) => {
    const line = statusLine(texts)
    const heard = {}
    line.follow(new Proxy({}, { get: (_, name) => /^on/.test(name) && ((listener) => { heard[name] = listener; return () => {} }) }))
    return ['connected', 'reconnecting'].map((state) => {
      heard.onConnection({ state })
      heard.onStall({ kind: 'waiting' })
      return line.element.shadowRoot.querySelector('span').textContent
    })
  })`)
  expect(shown).toEqual([
    ['Waiting for the match …', 'Reconnecting …'],
    ['Verbinde …', 'Verbinde …'],
  ])
})

it('an erased player does not read that it plays in another tab', async () => {
  const page = await open()
  await plays(page, 'main 1')
  await page.evaluate(`statusLine().ended({ code: 'REPLACED', message: '${ACCOUNT_ERASED}' }, () => {})`)
  await reads(page, 'Your account was deleted.')
})

it("players read the game's own reasons, and no message that the server has written for developers", async () => {
  const page = await open()
  await plays(page, 'main 1')
  const shown = await page.evaluate(`['RESUME_REFUSED', 'SERVER_STOPPING', 'NOT_READY', 'JOIN_REFUSED'].map((code) => {
    const line = statusLine({ disconnected: 'Out.' })
    line.ended({ code, message: 'Details.' }, () => {})
    return line.element.shadowRoot.querySelector('span').textContent
  })`)
  expect(shown).toEqual(['Out.', 'Out.', 'Out.', 'Details.'])
})

it('a page of an older version loads the new one by itself', async () => {
  const { port } = server
  const page = await open()
  await plays(page, 'main 1')
  await server.close()
  await start('3', port)
  await plays(page, 'main 3')
  await readsNothing(page)
})

it('the log says that a page is of an older version if its dots move in another way', async () => {
  const { port } = server
  const page = await open()
  await plays(page, 'main 1')
  await server.close()
  await start('2', port)
  await plays(page, 'main 1')
  await expect.poll(() => logged.join('\n'), PATIENCE).toContain('This page is of another version of the game')
})

it('a parked player reads how to return, and a key joins the server that has started since', async () => {
  await server.close()
  await start('1', 0, undefined, 1_000)
  const page = await open()
  await reads(page, 'You are away.')
  await keepScreenshot(page, 'status-parked')
  let dials = 0
  page.on('websocket', () => dials++)
  await server.close()
  await start('1', server.port)
  await page.evaluate("document.title = ''; dispatchEvent(new Event('online'))")
  await reads(page, 'You are away.')
  expect(dials).toBe(0)
  await page.keyboard.press('x')
  await expect.poll(() => page.title(), PATIENCE).toMatch(/1/)
  await readsNothing(page)
})
