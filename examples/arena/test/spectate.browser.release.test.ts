/** Watches a match of bots in Chromium, with a delay of two seconds. */
import type { Browser, Page } from 'playwright-core'
import { describe, expect, it } from 'vitest'
import { launchChromium } from '../../../scripts/rigs/launch-chromium.ts'
import { shareUntilFailure } from '../../../scripts/rigs/shared-set-up.ts'
import { skipWebGl } from '../../../scripts/rigs/skip-webgl.ts'
import { Example, keepScreenshot } from './browser.ts'

/** The part of `window.__arena` that this test uses: see ../src/page/hooks.ts. */
interface Hooks {
  readonly state: string
  readonly room: { readonly seat: number; readonly tick: number; readonly players: ReadonlyMap<number, unknown> }
  screenOf(x: number, y: number): { readonly x: number; readonly y: number }
}

const PATIENCE = { timeout: 60_000 }
const BOTS = 3

function look(page: Page): Promise<{ state: string; seat: number; tick: number; players: number }> {
  return page.evaluate(() => {
    const { state, room } = (window as unknown as { __arena: Hooks }).__arena
    return { state, seat: room?.seat ?? -1, tick: room?.tick ?? -1, players: room?.players.size ?? 0 }
  })
}

/** Returns where the middle of the world is on the page. */
function middleOf(page: Page): Promise<{ readonly x: number; readonly y: number }> {
  return page.evaluate(() => (window as unknown as { __arena: Hooks }).__arena.screenOf(1000, 700))
}

describe('a spectator of the arena', () => {
  let browser: Browser
  let example: Example
  let page: Page

  shareUntilFailure(
    async () => {
      example = await Example.start('arena/src/main.ts', ['--port', '0', '--bots', String(BOTS)])
      browser = skipWebGl(await launchChromium())
      const context = await browser.newContext({ viewport: { width: 1280, height: 720 } })
      page = await context.newPage()
      page.on('pageerror', (error) => console.error(error.stack))
    },
    async () => {
      await browser?.close()
      await example?.stop()
    },
    60_000,
  )

  async function watch(): Promise<void> {
    if (page.url() !== 'about:blank' && (await look(page)).state === 'watching') return
    // Watching is refused until the first bot has joined, because there is no match yet. So the test tries again.
    const tryToWatch = async () => {
      await page.goto(`${example.url}?spectate=2&quality=low`)
      await expect.poll(async () => (await look(page)).state, PATIENCE).toMatch(/watching|lost/)
      return (await look(page)).state
    }
    await expect.poll(tryToWatch, PATIENCE).toBe('watching')
  }

  it('sees the match without a seat, and how far it is behind', async () => {
    await watch()
    await expect.poll(() => look(page), PATIENCE).toMatchObject({ state: 'watching', seat: 0, players: BOTS })
    expect(await page.locator('.spectating').textContent()).toBe('SPECTATING, 2 s behindfree cameraTab')
    expect(await page.locator('.hud').isVisible()).toBe(false)
    const { tick } = await look(page)
    await expect.poll(async () => (await look(page)).tick, PATIENCE).toBeGreaterThan(tick + 60)
  }, 90_000)

  it('follows a player after Tab, and has a free camera again after moving it', async () => {
    await watch()
    await expect.poll(() => look(page), PATIENCE).toMatchObject({ players: BOTS })
    const label = page.locator('.spectating b')
    await page.keyboard.press('Tab')
    await expect.poll(() => label.textContent(), PATIENCE).not.toBe('free camera')
    await expect.poll(() => page.locator('.top .own').count(), PATIENCE).toBe(1)
    await keepScreenshot(page, 'arena-spectating')
    const before = await middleOf(page)
    // The camera stops at the edge of the world, so the test moves it towards the middle.
    const key = before.x > 640 ? 'KeyD' : 'KeyA'
    await page.keyboard.down(key)
    await expect.poll(() => label.textContent(), PATIENCE).toBe('free camera')
    const movedBy = async () => Math.abs((await middleOf(page)).x - before.x)
    await expect.poll(movedBy, PATIENCE).toBeGreaterThan(100)
    await page.keyboard.up(key)
  }, 90_000)

  it('is told why spectating was refused', async () => {
    // Without a match, the reason would be another one.
    await watch()
    await page.goto(`${example.url}?spectate=31&quality=low`)
    await expect
      .poll(() => page.locator('.overlay .note').textContent(), PATIENCE)
      .toBe('a delay of 31000 ms cannot be chosen here. Choose one from 0 to 30000 ms.')
  }, 90_000)
})
