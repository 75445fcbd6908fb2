/** The net graph in Chromium, on a page with a strict security policy and styles that affect every element. */
import { mkdirSync } from 'node:fs'
import { createServer, type Server } from 'node:http'
import type { AddressInfo } from 'node:net'
import { fileURLToPath } from 'node:url'
import type { Browser, Page } from 'playwright-core'
import { build, defaultClientConditions, type Rolldown } from 'vite'
import { describe, expect, it } from 'vitest'
import { launchHeadlessShell } from '../../../scripts/rigs/launch-headless-shell.ts'
import { shareUntilFailure } from '../../../scripts/rigs/shared-set-up.ts'

const GRAPH = '.tickmesh-net-graph'
const POLICY = "default-src 'none'; script-src 'self'; style-src 'self'"
/** Styles that try to change everything on the page. */
const HOSTILE = `
* { color: lime !important; font: 40px serif !important; transform: none; letter-spacing: 9px; line-height: 3 }
div, canvas, input, label, button, p { display: inline !important; padding: 30px; width: 9px; opacity: 0.3; background: lime }
body { background: #26324a }
`
const HTML =
  '<!doctype html><link rel="stylesheet" href="/page.css"><body><script type="module" src="/page.js"></script>'

const repository = new URL('../../../', import.meta.url)

/** What demo-page.ts stores on the window. */
interface Demo {
  readonly graph: { show(): void; hide(): void; toggle(): void; remove(): void; readonly shown: boolean }
  readonly network: { readonly options: { readonly delayMs?: number; readonly loss?: number } }
  readonly room: { open: boolean }
}

async function bundle(): Promise<string> {
  const result = (await build({
    configFile: false,
    logLevel: 'error',
    resolve: { conditions: ['source', ...defaultClientConditions] },
    build: {
      write: false,
      target: 'es2022',
      rolldownOptions: { input: fileURLToPath(new URL('demo-page.ts', import.meta.url)) },
      modulePreload: false,
    },
  })) as Rolldown.RolldownOutput
  return result.output[0].code
}

function serve(code: string): Server {
  const files: Readonly<Record<string, readonly [type: string, text: string]>> = {
    '/page.css': ['text/css', HOSTILE],
    '/page.js': ['text/javascript', code],
  }
  return createServer((request, response) => {
    const [type, text] = files[request.url ?? ''] ?? ['text/html', HTML]
    response.writeHead(200, { 'content-type': type, 'content-security-policy': POLICY }).end(text)
  }).listen(0, 'localhost')
}

async function keepScreenshot(page: Page, name: string): Promise<void> {
  const folder = fileURLToPath(new URL('test-output/', repository))
  mkdirSync(folder, { recursive: true })
  await page.screenshot({ path: `${folder}${name}.png` })
}

/** Counts the colours on the graph's canvas. An empty canvas has one. */
function coloursOf(page: Page): Promise<number> {
  return page.locator(`${GRAPH} canvas`).evaluate((element) => {
    const canvas = element as HTMLCanvasElement
    const { data } = canvas.getContext('2d')?.getImageData(0, 0, canvas.width, canvas.height) ?? { data: [] }
    return new Set(new Uint32Array(new Uint8ClampedArray(data).buffer)).size
  })
}

describe('the net graph on a page', () => {
  let browser: Browser
  let server: Server
  let url: string
  let page: Page
  const problems: string[] = []

  shareUntilFailure(
    async () => {
      problems.length = 0
      server = serve(await bundle())
      browser = await launchHeadlessShell()
      url = `http://localhost:${(server.address() as AddressInfo).port}`
      page = await (await browser.newContext({ viewport: { width: 800, height: 600 } })).newPage()
      page.on('pageerror', (error) => problems.push(String(error.stack)))
      page.on('console', (message) => {
        if (/Content Security Policy/.test(message.text()) && !message.text().includes('favicon'))
          problems.push(message.text())
      })
      await page.goto(url)
      await page.locator(`${GRAPH} canvas`).waitFor()
    },
    async () => {
      await browser?.close()
      server?.close()
    },
  )

  it('works under a strict content security policy', async () => {
    await expect.poll(() => coloursOf(page)).toBeGreaterThan(40)
    expect(problems).toEqual([])
  })

  it('looks the same whatever the styles of the page', async () => {
    const box = await page.locator(GRAPH).boundingBox()
    expect(box).toMatchObject({ x: 12, y: 12, width: 336 })
    const slider = page.locator(`${GRAPH} input[name="loss"]`)
    const style = await slider.evaluate((element) => {
      const { opacity, paddingLeft, fontSize } = getComputedStyle(element.parentElement ?? element)
      return { opacity, paddingLeft, fontSize }
    })
    expect(style).toEqual({ opacity: '1', paddingLeft: '0px', fontSize: '11px' })
    expect(await page.locator(GRAPH).evaluate((element) => getComputedStyle(element).opacity)).toBe('1')
  })

  it('has the sliders of an ordered link, set to the current values', async () => {
    expect(await page.locator(`${GRAPH} label:visible`).allInnerTexts()).toHaveLength(6)
    expect(await page.locator(`${GRAPH} output`).first().textContent()).toBe('+80 ms')
    expect(await page.locator(`${GRAPH} p`).textContent()).toContain('WebSocket: a loss is a stall')
    await page.locator(`${GRAPH} input[name="loss"]`).fill('10')
    const options = await page.evaluate(() => (window as unknown as Demo).network.options)
    expect(options).toMatchObject({ delayMs: 40, loss: 0.05 })
  })

  it('leaves the keys to the game after a slider was used with the mouse', async () => {
    await page.locator(`${GRAPH} input[name="jitter"]`).click()
    const focused = await page.evaluate(() => document.activeElement?.tagName)
    expect(focused).toBe('BODY')
  })

  it('chooses a profile and a slow device', async () => {
    await page.locator(`${GRAPH} input[name="profile"]`).fill('4')
    await page.locator(`${GRAPH} input[name="device"]`).fill('1')
    const options = await page.evaluate(() => (window as unknown as Demo).network.options)
    expect(options).toMatchObject({ profile: 'lte-driving', device: 'slow' })
    await keepScreenshot(page, 'net-graph-profile')
  })

  it('removes all impairments when reset is clicked', async () => {
    await page.getByRole('button', { name: 'reset' }).click()
    const values = await page.evaluate(() => Object.values((window as unknown as Demo).network.options))
    expect(values.filter((value) => value !== undefined)).toEqual([])
    expect(await page.locator(`${GRAPH} output`).first().textContent()).toBe('+0 ms')
    await page.waitForTimeout(3000)
    await keepScreenshot(page, 'net-graph-alone')
  })

  it('is shown and hidden by F3 and by its methods', async () => {
    const shown = () => page.locator(GRAPH).isVisible()
    await page.keyboard.press('F3')
    expect(await shown()).toBe(false)
    await page.keyboard.press('Control+F3')
    expect(await shown()).toBe(false)
    await page.keyboard.press('F3')
    expect(await shown()).toBe(true)
    const call = (name: 'show' | 'hide' | 'toggle') =>
      page.evaluate((method) => {
        const { graph } = window as unknown as Demo
        graph[method]()
        return graph.shown
      }, name)
    expect([await call('hide'), await call('toggle'), await call('show')]).toEqual([false, true, true])
  })

  it('warns of slow frames, but not in a hidden tab', async () => {
    await page.goto(url)
    // Each frame seems to take 200 ms.
    await page.evaluate(`{
      const request = requestAnimationFrame
      let nowMs = Math.ceil(performance.now())
      globalThis.requestAnimationFrame = (run) => request(() => run((nowMs += 200)))
    }`)
    const warning = () => page.locator(`${GRAPH} .warning`).textContent()
    await expect.poll(warning, { timeout: 30_000 }).toContain('5 fps: slow frames')
    await page.evaluate("void Object.defineProperty(document, 'hidden', { value: true })")
    await expect.poll(warning, { timeout: 30_000 }).toBe('')
  })

  it('names a clock that runs fast or slow, for as long as it does', async () => {
    await page.goto(url)
    const warning = () => page.locator(`${GRAPH} .warning`).textContent()
    for (const [clockDriftPct, text] of [
      [3, /server's clock runs 3 % faster/],
      [-7, /server's clock runs 7 % slower/],
      [undefined, /^(?!.*clock)/],
    ] as const) {
      await page.evaluate((clockDriftPct) => {
        const { room } = window as unknown as Demo
        Object.assign(room, { debug: { clockDriftPct } })
      }, clockDriftPct)
      await expect.poll(warning, { timeout: 30_000 }).toMatch(text)
    }
  })

  it('names the three most corrected fields, those of the player’s own entities first', async () => {
    await page.goto(url)
    const corrections = ['ball.x', 'ball.y', 'ball.z', 'car.x'].map((field, n) => ({
      field,
      count: 9 - n,
      own: n === 3 ? 2 : 0,
    }))
    await page.evaluate((debug) => void Object.assign((window as unknown as Demo).room, { debug }), { corrections })
    expect(await page.locator(`${GRAPH} canvas + p`).textContent()).toBe(
      'Corrected: car.x 6 (2 own), ball.x 9 (0 own), ball.y 8 (0 own)',
    )
  })

  it('has more sliders if the link has datagrams', async () => {
    await page.goto(`${url}/?datagrams`)
    await page.locator(`${GRAPH} canvas`).waitFor()
    expect(await page.locator(`${GRAPH} label:visible`).allInnerTexts()).toHaveLength(8)
  })

  it('has no sliders without a bad network, and can be removed from the page', async () => {
    await page.goto(`${url}/?plain`)
    await page.locator(`${GRAPH} canvas`).waitFor()
    expect(await page.locator(`${GRAPH} input`).count()).toBe(0)
    await page.setViewportSize({ width: 360, height: 640 })
    const box = await page.locator(GRAPH).boundingBox()
    expect(box).toMatchObject({ x: 12, width: 336 })
    await page.evaluate(() => (window as unknown as Demo).graph.remove())
    expect(await page.locator(GRAPH).count()).toBe(0)
    await page.keyboard.press('F3')
    expect(await page.locator(GRAPH).count()).toBe(0)
    expect(problems).toEqual([])
  })
})
