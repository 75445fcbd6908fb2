/** A player in Chromium whose server is started again, and who comes back by the Back button. */
import { type Browser, chromium, type Page } from 'playwright-core'
import { expect, it } from 'vitest'
import { chromiumPath } from '../../../scripts/install/chromium.mjs'
import { DISABLE_FEATURES } from '../../../scripts/rigs/launch-chromium.ts'
import { shareUntilFailure } from '../../../scripts/rigs/shared-set-up.ts'
import { Example } from '../../arena/test/browser.ts'

let browser: Browser
let example: Example
let page: Page

/** Below the ports that systems give to outgoing connections, so that none takes it while the server is away. */
const PORT = String(20_000 + (process.pid % 10_000))
const PATIENCE = { timeout: 60_000 }

/** Resolves when the page draws a dot that follows the mouse. */
async function plays(page: Page): Promise<void> {
  const placeOf = () => page.evaluate(() => document.querySelector('circle')?.getAttribute('cx'))
  const before = await placeOf()
  let x = 0
  const moves = async () => {
    x = 700 - x
    await page.mouse.move(50 + x, 300)
    return placeOf()
  }
  await expect.poll(moves, PATIENCE).not.toBe(before)
}

const joined = (page: Page) => page.waitForSelector('circle', { ...PATIENCE, state: 'attached' })

shareUntilFailure(
  async () => {
    example = await Example.start('hello/src/main.ts', [], { PORT })
    browser = await chromium.launch({
      executablePath: chromiumPath(),
      args: ['--no-sandbox', '--disable-gpu', '--disable-background-networking', DISABLE_FEATURES],
      // Real browsers keep pages for the Back button.
      ignoreDefaultArgs: ['--disable-back-forward-cache'],
    })
    page = await browser.newPage()
    await page.goto(example.url)
    await joined(page)
    // A page that is loaded again loses this title.
    await page.evaluate(() => {
      document.title = 'the same page'
    })
  },
  async () => {
    await browser?.close()
    await example?.stop()
  },
)

it('a player who follows a link and goes back plays on', async () => {
  await page.goto(`${example.url}/healthz`)
  await page.goBack({ waitUntil: 'commit' })
  expect(await page.title()).toBe('the same page')
  await plays(page)
  expect(await page.locator('circle').count()).toBe(1)
})

it('the page plays again after its server was started again', async () => {
  await example.stop()
  example = await Example.start('hello/src/main.ts', [], { PORT })
  await plays(page)
  expect(await page.title()).toBe('the same page')
})
