/** `worldCanvas` in Chromium, on a page with a strict security policy, on large and small screens. */
import { createServer, type Server } from 'node:http'
import type { AddressInfo } from 'node:net'
import { fileURLToPath } from 'node:url'
import type { Browser, BrowserContext, Page } from 'playwright-core'
import { build, defaultClientConditions, type Rolldown } from 'vite'
import { afterAll, afterEach, beforeAll, describe, expect, it } from 'vitest'
import { keepScreenshot } from '../../examples/arena/test/browser.ts'
import { launchHeadlessShell } from '../../scripts/rigs/launch-headless-shell.ts'
import type { CanvasPage } from './canvas-page.ts'

const POLICY = "default-src 'none'; script-src 'self'; style-src 'self'"
const STYLE = 'html { background: #222 } body { background: #111; color: white } #box { width: 300px }'
const HTML = `<!doctype html><meta name="viewport" content="width=device-width"><link rel="stylesheet" href="/page.css">
<body><button>Menu</button><div id="box"></div><script type="module" src="/page.js"></script>`

let browser: Browser
let server: Server
let context: BrowserContext | undefined

async function bundle(): Promise<string> {
  const result = (await build({
    configFile: false,
    logLevel: 'error',
    resolve: { conditions: ['source', ...defaultClientConditions] },
    build: {
      write: false,
      modulePreload: false,
      rolldownOptions: { input: fileURLToPath(new URL('canvas-page.ts', import.meta.url)) },
    },
  })) as Rolldown.RolldownOutput
  return result.output[0].code
}

async function open(options: Parameters<Browser['newContext']>[0]): Promise<Page> {
  context = await browser.newContext(options)
  const page = await context.newPage()
  await page.goto(`http://localhost:${(server.address() as AddressInfo).port}/`)
  await page.waitForFunction(() => 'page' in window)
  await draw(page)
  return page
}

const draw = (page: Page, follow?: { readonly x: number; readonly y: number }) =>
  page.evaluate((follow) => (window as unknown as { page: CanvasPage }).page.draw(follow), follow)
const look = (page: Page, x: number, y: number) =>
  page.evaluate(([x, y]) => (window as unknown as { page: CanvasPage }).page.look(x, y), [x, y] as const)

beforeAll(async () => {
  const files: Readonly<Record<string, readonly [type: string, text: string]>> = {
    '/page.css': ['text/css', STYLE],
    '/page.js': ['text/javascript', await bundle()],
  }
  server = createServer((request, response) => {
    const [type, text] = files[request.url ?? ''] ?? ['text/html', HTML]
    response.writeHead(200, { 'content-type': type, 'content-security-policy': POLICY }).end(text)
  }).listen(0, 'localhost')
  browser = await launchHeadlessShell()
})

afterEach(async () => {
  await context?.close()
})

afterAll(async () => {
  await browser?.close()
  server?.close()
})

describe('a canvas of the world', () => {
  it('fills the window as far as its shape allows, behind the rest of the page', async () => {
    const page = await open({ viewport: { width: 1000, height: 700 } })
    const { box, colour, world } = await look(page, 990, 590)
    expect(box).toEqual([0, 100, 1000, 500])
    expect(colour).toBe('red')
    expect(world).toEqual({ x: 1980, y: 980 })
    await page.getByRole('button', { name: 'Menu' }).click()
    expect(await page.evaluate(() => document.elementFromPoint(500, 400)?.tagName)).toBe('CANVAS')
    expect(await page.evaluate(() => document.documentElement.scrollHeight)).toBe(700)
    await keepScreenshot(page, 'canvas-desktop')
  })

  it('is sharp on a phone, follows its rotation, and keeps the font', async () => {
    const phone = { hasTouch: true, isMobile: true, deviceScaleFactor: 3 }
    const page = await open({ ...phone, viewport: { width: 390, height: 844 } })
    const upright = await look(page, 385, 515)
    expect(upright).toMatchObject({ box: [0, 325, 390, 195], pixels: [1170, 585], colour: 'red' })
    await keepScreenshot(page, 'canvas-portrait')
    await page.setViewportSize({ width: 844, height: 390 })
    await draw(page)
    const turned = await look(page, 800, 380)
    expect(turned).toMatchObject({ box: [32, 0, 780, 390], pixels: [2340, 1170], colour: 'red', font: '40px serif' })
    await keepScreenshot(page, 'canvas-landscape')
  })

  it('can follow a place in a large world', async () => {
    const page = await open({ viewport: { width: 800, height: 800 } })
    await page.evaluate(() =>
      (window as unknown as { page: CanvasPage }).page.open({ view: { width: 400, height: 400 } }),
    )
    await draw(page, { x: 1950, y: 600 })
    expect(await look(page, 0, 400)).toMatchObject({ colour: 'green', world: { x: 1600, y: 600 } })
    await draw(page, { x: 1950, y: 950 })
    await draw(page)
    expect(await look(page, 700, 700)).toMatchObject({ colour: 'red', world: { x: 1950, y: 950 } })
  })

  it('fills an element of the page, even an empty one without a height', async () => {
    const page = await open({ viewport: { width: 800, height: 800 } })
    await page.evaluate(() => {
      const element = document.querySelector<HTMLElement>('#box')
      if (element !== null) (window as unknown as { page: CanvasPage }).page.open({ element })
    })
    await draw(page)
    const { box } = await look(page, 0, 0)
    expect(box.slice(2)).toEqual([300, 150])
  })
})

describe('aiming', () => {
  const aim = (page: Page, x: number, y: number) =>
    page.evaluate(([x, y]) => (window as unknown as { page: CanvasPage }).page.aimFrom(x, y), [x, y] as const)

  it('goes from the player to the mouse, and stays while there is no player', async () => {
    const page = await open({ viewport: { width: 1000, height: 700 } })
    await page.mouse.move(500, 350)
    expect(await aim(page, 900, 500)).toBeCloseTo(0)
    expect(await aim(page, 1000, 400)).toBeCloseTo(Math.PI / 2)
    expect(await aim(page, 1000, 500)).toBeCloseTo(Math.PI / 2)
    const last = await page.evaluate(() => (window as unknown as { page: CanvasPage }).page.aimFromNowhere())
    expect(last).toBeCloseTo(Math.PI / 2)
  })

  it('goes where the right stick points, and stays when it is let go', async () => {
    const page = await open({ hasTouch: true, isMobile: true, viewport: { width: 844, height: 390 } })
    const session = await page.context().newCDPSession(page)
    const touch = (type: 'touchStart' | 'touchMove' | 'touchEnd', x: number, y: number) =>
      session.send('Input.dispatchTouchEvent', { type, touchPoints: type === 'touchEnd' ? [] : [{ x, y }] })
    await touch('touchStart', 700, 200)
    await touch('touchMove', 700, 100)
    expect(await aim(page, 0, 0)).toBeCloseTo(-Math.PI / 2)
    await touch('touchEnd', 0, 0)
    expect(await aim(page, 0, 0)).toBeCloseTo(-Math.PI / 2)
  })
})
