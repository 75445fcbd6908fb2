import { readFileSync } from 'node:fs'
import { expect, onTestFinished, test } from 'vitest'
import { launchChromium } from '../../scripts/rigs/launch-chromium.ts'

const read = (file: string) => readFileSync(new URL(`../../examples/starters/quest/${file}`, import.meta.url), 'utf8')

const CONTENTS = {
  advice: 'Hunt skeletons in the north-east, and buy better gear.',
  bag: '<span></span>'.repeat(10),
  lines: '<p>Shall we hunt the wolves across the river?</p>'.repeat(5),
  wares: '<button>Sword<small>+4 attack</small><b>20 gold</b></button>'.repeat(4),
}

test("sideways on a phone, all of quest's panels stay on the screen, and 80 pixels away from the hero", async () => {
  const browser = await launchChromium()
  onTestFinished(() => browser.close())
  const page = await browser.newPage({ hasTouch: true })
  let html = read('index.html').replace(/ hidden|<script.*|<link.*/g, '')
  for (const [id, content] of Object.entries(CONTENTS))
    html = html.replace(new RegExp(`id="${id}".*?>`), `$&${content}`)
  await page.setContent(`${html}<style>${read('src/page.css')}</style>`)
  for (const screen of [
    { width: 640, height: 300 },
    { width: 844, height: 390 },
  ]) {
    await page.setViewportSize(screen)
    for (const id of ['left', 'minimap', 'advice', 'offers', 'chat', 'bag']) {
      const box = await page.locator(`#${id}`).boundingBox()
      if (box === null) throw new Error(`#${id} is not shown.`)
      const margins = [box.x, screen.width - box.x - box.width, box.y, screen.height - box.y - box.height]
      const fromCentre = margins.map((margin, n) => margin - (n < 2 ? screen.width : screen.height) / 2)
      expect(Math.min(...margins), id).toBeGreaterThanOrEqual(0)
      expect(Math.max(...fromCentre), id).toBeGreaterThanOrEqual(80)
    }
  }
})
