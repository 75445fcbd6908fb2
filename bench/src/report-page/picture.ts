/** Takes a picture of a report for the documentation, with the installed Chromium. */
import { pathToFileURL } from 'node:url'
import { launchChromium } from '../../../scripts/rigs/launch-chromium.ts'

const VIEWPORT = { width: 1280, height: 1000 }
/** Ids of the figures whose heat maps the picture shows. It leaves out all other heat maps. */
const FIGURES = ['lateInputs', 'starvation', 'interpolationDelay']
const ABRIDGED = `
nav, .hint, label, details, #percentiles, #quality h3, .whole-grid { display: none }
.figure:not(${FIGURES.map((id) => `#figure-${id}`).join(', ')}) { display: none }
h2 { margin-top: 44px }
.figure { margin-top: 20px }`

/** Writes a PNG file with light colours. Throws if Chromium is not installed. */
export async function takePicture(report: string, picture: string): Promise<void> {
  const browser = await launchChromium()
  try {
    const page = await browser.newPage({ viewport: VIEWPORT, colorScheme: 'light' })
    await page.goto(pathToFileURL(report).href)
    await page.waitForSelector('html[data-ready]')
    await page.addStyleTag({ content: ABRIDGED })
    await page.screenshot({ path: picture, fullPage: true })
  } finally {
    await browser.close()
  }
}
