/** The arena on a phone in Chromium. */
import type { Browser } from 'playwright-core'
import { expect, it } from 'vitest'
import { launchChromium } from '../../../scripts/rigs/launch-chromium.ts'
import { shareUntilFailure } from '../../../scripts/rigs/shared-set-up.ts'
import { skipWebGl } from '../../../scripts/rigs/skip-webgl.ts'
import { Example, keepScreenshot } from './browser.ts'

interface OwnFighter {
  readonly y: number
  readonly ammo: number
}

let browser: Browser
let example: Example

shareUntilFailure(
  async () => {
    example = await Example.start('arena/src/main.ts', ['--port', '0', '--bots', '0'])
    browser = skipWebGl(await launchChromium())
  },
  async () => {
    await browser?.close()
    await example?.stop()
  },
)

it('the left stick moves, and the right one fires', async () => {
  const page = await browser.newPage({ viewport: { width: 844, height: 390 }, hasTouch: true, isMobile: true })
  const errors: Error[] = []
  page.on('pageerror', (error) => errors.push(error))
  await page.goto(`${example.url}/?name=Ada&auto=1&quality=low`)
  const own = () =>
    page.evaluate(() => (window as unknown as { __arena?: { own(): OwnFighter | undefined } }).__arena?.own())
  const patience = { timeout: 60_000 }
  await expect.poll(own, patience).toMatchObject({ ammo: 24 })
  const start = await own()
  // Towards the middle of the arena, because players start at its edge.
  const pull = (start?.y ?? 0) < 700 ? 50 : -50
  const session = await page.context().newCDPSession(page)
  const touch = (type: 'touchStart' | 'touchMove', id: number, x: number, y: number) =>
    session.send('Input.dispatchTouchEvent', { type, touchPoints: [{ id, x, y }] })
  await touch('touchStart', 0, 100, 250)
  await touch('touchMove', 0, 100, 250 + pull)
  await expect.poll(async () => Math.abs(((await own())?.y ?? 0) - (start?.y ?? 0)), patience).toBeGreaterThan(30)
  await touch('touchStart', 1, 740, 250)
  await touch('touchMove', 1, 690, 250)
  await expect.poll(async () => (await own())?.ammo, patience).toBeLessThan(22)
  await keepScreenshot(page, 'arena-phone')
  expect(errors).toEqual([])
})
