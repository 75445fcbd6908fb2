/** Plays the game `boats` in a page, whose `output` shows where the boat is on the server, and where it is drawn. */
import type { Browser, Frame, Page } from 'playwright-core'
import { expect } from 'vitest'

export interface BoatsPage {
  readonly page: Page
  /** The page's uncaught errors, and the errors in its console. */
  readonly problems: readonly string[]
}

export async function newBoatsPage(browser: Browser): Promise<BoatsPage> {
  const page = await (await browser.newContext({ viewport: { width: 640, height: 360 } })).newPage()
  const problems: string[] = []
  page.on('pageerror', (error) => problems.push(String(error)))
  page.on('console', (message) => message.type() === 'error' && problems.push(message.text()))
  return { page, problems }
}

/** `frame` has the game. */
export async function expectBoatToSail({ page, problems }: BoatsPage, frame: Frame = page.mainFrame()): Promise<void> {
  const boat = async () => {
    const places = await frame.evaluate(() => {
      const output = document.querySelector('output')
      return { onServer: Number(output?.textContent), drawn: Number(output?.dataset.drawn) }
    })
    return { ...places, problems }
  }
  await expect.poll(boat, { timeout: 60_000 }).toEqual({ onServer: 100, drawn: 100, problems: [] })
  await page.mouse.click(320, 180)
  await page.keyboard.down('ArrowRight')
  const hasMoved = expect.toSatisfy((x: number) => x >= 300)
  await expect.poll(boat, { timeout: 60_000 }).toEqual({ onServer: hasMoved, drawn: hasMoved, problems: [] })
}
