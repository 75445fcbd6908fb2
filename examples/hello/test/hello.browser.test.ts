/** The smallest example in Chromium, with two players on two pages. */
import type { Browser, Page } from 'playwright-core'
import { expect, it } from 'vitest'
import { launchHeadlessShell } from '../../../scripts/rigs/launch-headless-shell.ts'
import { shareUntilFailure } from '../../../scripts/rigs/shared-set-up.ts'
import { Example, keepScreenshot } from '../../arena/test/browser.ts'

interface Dot {
  readonly x: number
  readonly y: number
  readonly r: number
  readonly fill: string
}

let browser: Browser
let example: Example
let pages: readonly Page[]

const dotsOn = (page: Page): Promise<Dot[]> =>
  page.evaluate(() => {
    const read = (circle: Element, name: string) => circle.getAttribute(name) ?? ''
    return [...document.querySelectorAll('circle')].map((circle) => ({
      x: Number(read(circle, 'cx')),
      y: Number(read(circle, 'cy')),
      r: Number(read(circle, 'r')),
      fill: read(circle, 'fill'),
    }))
  })

shareUntilFailure(
  async () => {
    example = await Example.start('hello/src/main.ts', [], { PORT: '0' })
    browser = await launchHeadlessShell()
    pages = [await browser.newPage(), await browser.newPage()]
    for (const page of pages) await page.goto(example.url)
  },
  async () => {
    await browser?.close()
    await example?.stop()
  },
)

it('both pages show two dots, one of which is "it"', async () => {
  for (const page of pages) {
    await expect.poll(async () => (await dotsOn(page)).map(({ r }) => r).sort(), { timeout: 30_000 }).toEqual([18, 30])
  }
})

it('a player sees how the other one moves', async () => {
  const [first, second] = pages as [Page, Page]
  await expect.poll(() => dotsOn(second), { timeout: 30_000 }).toHaveLength(2)
  const before = await dotsOn(second)
  await first.mouse.move(20, 20)
  const moved = async () => {
    const now = await dotsOn(second)
    return Math.max(
      ...now.map((dot, index) => Math.hypot(dot.x - (before[index]?.x ?? 0), dot.y - (before[index]?.y ?? 0))),
    )
  }
  await expect.poll(moved, { timeout: 30_000 }).toBeGreaterThan(20)
  await keepScreenshot(second, 'hello')
})
