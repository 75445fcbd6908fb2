import type { Browser, Page } from 'playwright-core'
import { describe, expect, it } from 'vitest'
import { launchChromium } from '../../../scripts/rigs/launch-chromium.ts'
import { shareUntilFailure } from '../../../scripts/rigs/shared-set-up.ts'
import { skipWebGl } from '../../../scripts/rigs/skip-webgl.ts'
import { Example, keepScreenshot } from './browser.ts'

/** The part of `window.__arena` that this test uses: see ../src/page/hooks.ts. */
interface Hooks {
  readonly room: { readonly stats: { readonly rttMs: number; readonly lastRttMs: number } }
}

const PATIENCE = { timeout: 60_000 }
const GRAPH = '.tickmesh-net-graph'

/** Returns the shortest round trip of the last ten seconds, and the newest one. */
function roundTripOf(page: Page): Promise<{ readonly rttMs: number; readonly lastRttMs: number }> {
  return page.evaluate(() => {
    const { rttMs, lastRttMs } = (window as unknown as { __arena: Hooks }).__arena.room.stats
    return { rttMs, lastRttMs }
  })
}

async function rttOf(page: Page): Promise<number> {
  return (await roundTripOf(page)).rttMs
}

function drawnOn(page: Page): Promise<{ readonly colours: number; readonly share: number }> {
  return page.locator(`${GRAPH} canvas`).evaluate((element) => {
    const canvas = element as HTMLCanvasElement
    const pixels = canvas.getContext('2d')?.getImageData(0, 0, canvas.width, canvas.height).data
    const colours = new Set<number>()
    let drawn = 0
    for (let i = 0; pixels !== undefined && i < pixels.length; i += 4) {
      const [r = 0, g = 0, b = 0, a = 0] = pixels.subarray(i, i + 4)
      if (a > 0) drawn++
      colours.add((r << 16) | (g << 8) | b)
    }
    return { colours: colours.size, share: drawn / (canvas.width * canvas.height) }
  })
}

/** Clicks on a slider at a share of its length. */
async function slide(page: Page, name: string, share: number): Promise<void> {
  const slider = page.locator(`${GRAPH} input[name="${name}"]`)
  const box = await slider.boundingBox()
  if (box === null) throw new Error(`the slider ${name} is not on the page`)
  await page.mouse.click(box.x + box.width * share, box.y + box.height / 2)
}

async function showGraph(page: Page): Promise<void> {
  if (!(await page.locator(GRAPH).isVisible())) await page.keyboard.press('F3')
  await page.locator(`${GRAPH} canvas`).waitFor()
}

describe('the net graph in the arena', () => {
  let browser: Browser
  let example: Example
  let page: Page

  shareUntilFailure(
    async () => {
      example = await Example.start('arena/src/main.ts', ['--port', '0', '--bots', '3'])
      browser = skipWebGl(await launchChromium())
      const context = await browser.newContext({ viewport: { width: 1280, height: 720 } })
      page = await context.newPage()
      page.on('pageerror', (error) => console.error(error.stack))
      await page.goto(`${example.url}/?name=Ada&auto=1&quality=low`)
      await page.locator('body.playing').waitFor({ ...PATIENCE, state: 'attached' })
    },
    async () => {
      await browser?.close()
      await example?.stop()
    },
  )

  it('is shown by F3, and the browser does not open its search', async () => {
    await page.evaluate(() => {
      window.addEventListener('keydown', ({ code, defaultPrevented }) =>
        document.body.classList.toggle(`${code}-${defaultPrevented ? 'taken' : 'free'}`, true),
      )
    })
    expect(await page.locator(GRAPH).isVisible()).toBe(false)
    await page.keyboard.press('F3')
    await page.locator(`${GRAPH} canvas`).waitFor()
    expect(await page.locator('body.F3-taken').count()).toBe(1)
    await expect.poll(async () => (await drawnOn(page)).colours, PATIENCE).toBeGreaterThan(40)
    expect((await drawnOn(page)).share).toBeGreaterThan(0.5)
    await keepScreenshot(page, 'net-graph')
  })

  it('lets clicks through to the game, except on its sliders', async () => {
    await showGraph(page)
    const under = (x: number, y: number) =>
      page.evaluate(([left, top]) => document.elementFromPoint(left, top)?.className ?? '', [x, y] as const)
    const canvas = await page.locator(`${GRAPH} canvas`).boundingBox()
    const slider = await page.locator(`${GRAPH} input[name="loss"]`).boundingBox()
    if (canvas === null || slider === null) throw new Error('the graph is not on the page')
    expect(await under(canvas.x + 40, canvas.y + 40)).not.toContain('tickmesh')
    expect(await under(slider.x + 5, slider.y + 5)).toContain('tickmesh')
  })

  it('has a slider that adds delay, and a button that removes all impairments', async () => {
    await showGraph(page)
    const before = await rttOf(page)
    await slide(page, 'added-delay', 0.6)
    await slide(page, 'jitter', 0.1)
    await expect.poll(async () => (await roundTripOf(page)).lastRttMs, PATIENCE).toBeGreaterThan(before + 200)
    await expect.poll(() => rttOf(page), PATIENCE).toBeGreaterThan(before + 200)
    await slide(page, 'loss', 0.4)
    await page.waitForTimeout(2500)
    await keepScreenshot(page, 'net-graph-bad')
    await page.getByRole('button', { name: 'reset' }).click()
    expect(await page.locator(`${GRAPH} input[name="added-delay"]`).inputValue()).toBe('0')
    await expect.poll(() => rttOf(page), PATIENCE).toBeLessThan(before + 100)
    expect(await page.locator('body.playing').count()).toBe(1)
  })

  it('freezes the network, and the page says that play waits and then that it continues', async () => {
    await showGraph(page)
    const notice = page.locator('.notice')
    await notice.waitFor({ ...PATIENCE, state: 'hidden' })
    for (let n = 0; n < 3; n++) await page.getByRole('button', { name: 'freeze' }).click({ delay: 600 })
    await notice.filter({ hasText: 'Waiting for the server' }).waitFor(PATIENCE)
    // The next notice can come and go during a slow screenshot.
    const back = notice.filter({ hasText: /^Back after \d+\.\d s$/ }).waitFor(PATIENCE)
    await Promise.all([back, keepScreenshot(page, 'net-graph-waiting')])
    await notice.waitFor({ ...PATIENCE, state: 'hidden' })
  })

  it('does not change the scene, which always fills the window', async () => {
    const sizeOfScene = () => page.locator('#scene canvas').boundingBox()
    for (const [width, height] of [
      [800, 600],
      [1000, 400],
      [1280, 720],
    ] as const) {
      await page.setViewportSize({ width, height })
      await expect.poll(sizeOfScene, PATIENCE).toMatchObject({ x: 0, y: 0, width, height })
    }
  })

  it('fits into a smaller window, and is hidden by F3', async () => {
    await showGraph(page)
    await page.setViewportSize({ width: 800, height: 600 })
    await page.waitForTimeout(1500)
    const box = await page.locator(GRAPH).boundingBox()
    expect(box?.height).toBeLessThan(600 - 12)
    await keepScreenshot(page, 'net-graph-small')
    await page.setViewportSize({ width: 360, height: 640 })
    await page.waitForTimeout(1500)
    await keepScreenshot(page, 'net-graph-phone')
    await page.keyboard.press('F3')
    expect(await page.locator(GRAPH).isVisible()).toBe(false)
  })

  it('starts with the bad network that the URL asks for', async () => {
    await page.goto(`${example.url}/?name=Ada&auto=1&quality=low&delay=80`)
    await page.locator('body.playing').waitFor({ ...PATIENCE, state: 'attached' })
    await expect.poll(() => rttOf(page), PATIENCE).toBeGreaterThan(160)
  })

  it('ignores invalid values in the URL, and the page says so', async () => {
    await page.goto(`${example.url}/?name=Ada&auto=1&quality=low&delay=-5&loss=0.01`)
    await page.locator('body.playing').waitFor({ ...PATIENCE, state: 'attached' })
    expect(await page.locator('.notice').textContent()).toBe(
      "Ignored in the page's URL: delay=-5: Choose it from 0 to 60000.",
    )
  })
})
