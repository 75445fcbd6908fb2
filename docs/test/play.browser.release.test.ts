/** Opens every game that the guide plays in its pages, and steers the first player. */
import { join } from 'node:path'
import { fileURLToPath } from 'node:url'
import type { Browser, Frame, Locator, Page } from 'playwright-core'
import { type PreviewServer, preview } from 'vite'
import { afterAll, beforeAll, expect, onTestFinished, test } from 'vitest'
import { launchChromium } from '../../scripts/rigs/launch-chromium.ts'
import { buildStages } from '../.vitepress/play/build.ts'
import { allProjects, writeProjects } from '../.vitepress/projects.ts'

const docs = fileURLToPath(new URL('..', import.meta.url))
const folder = join(docs, '.vitepress/cache/played')
const outDir = join(docs, '.vitepress/cache/played-pages')
const projects = allProjects().filter(({ players }) => players > 0)

let server: PreviewServer
let browser: Browser

beforeAll(async () => {
  writeProjects(folder, projects)
  await buildStages(folder, projects, outDir)
  server = await preview({
    configFile: false,
    root: folder,
    build: { outDir },
    preview: { port: 0, host: '127.0.0.1' },
  })
  browser = await launchChromium('--enable-unsafe-swiftshader', '--use-angle=swiftshader')
})

afterAll(async () => {
  await browser?.close()
  await server?.close()
})

test.each(projects)('$name plays in its page', async ({ name, players }) => {
  const page = await browser.newPage()
  onTestFinished(() => page.close())
  const errors: string[] = []
  page.on('pageerror', ({ message }) => errors.push(message))
  page.on('console', (message) => message.type() === 'error' && errors.push(message.text()))
  await page.goto(`${server.resolvedUrls?.local[0]}${name}/stage.html`)
  const frames = await framesOf(page, players)
  const [first] = frames
  if (first === undefined) throw new Error('the page has no player.')
  await enterName(first)
  await gameOf(first).click()
  const before = await pictureOf(first)
  // Some games are steered by clicks, and the first one may have had its effect already.
  await gameOf(first).click({ position: { x: 60, y: 60 } })
  await page.keyboard.down('ArrowLeft')
  // It may be another player's turn.
  for (const frame of frames) {
    const buttons = frame.locator('main button:enabled')
    if ((await buttons.count()) === 0) continue
    await buttons.first().click()
    break
  }
  await expect.poll(() => pictureOf(first), { timeout: 20_000 }).not.toBe(before)
  expect(errors).toEqual([])
})

async function framesOf(page: Page, players: number): Promise<Frame[]> {
  const frames = () => page.frames().filter((frame) => frame.url().endsWith('player.html'))
  await expect.poll(() => frames().length, { timeout: 20_000 }).toBe(players)
  for (const frame of frames()) await gameOf(frame).waitFor()
  return frames()
}

/** Some games ask for a name first. */
async function enterName(frame: Frame): Promise<void> {
  const name = frame.locator('input[name=name]')
  if ((await name.count()) === 0) return
  await name.fill('Ann')
  await name.press('Enter')
  await name.waitFor({ state: 'hidden' })
}

/** A canvas with WebGL can only be read in the frame in which it was drawn, so this looks at the screen. */
async function pictureOf(frame: Frame): Promise<string> {
  return (await gameOf(frame).screenshot()).toString('base64')
}

/** Games without a canvas have everything in `main`. */
function gameOf(frame: Frame): Locator {
  return frame.locator('canvas, main')
}
