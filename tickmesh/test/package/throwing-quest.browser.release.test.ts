/** A player of `quest`, made from the packed package, keeps seat and bag through the game's own bugs. */
import { cp, rename } from 'node:fs/promises'
import { join } from 'node:path'
import type { Browser, Page } from 'playwright-core'
import { afterAll, afterEach, beforeAll, expect, it, onTestFailed, onTestFinished } from 'vitest'
import { freePort } from '../../../scripts/rigs/free-ports.ts'
import { launchChromium } from '../../../scripts/rigs/launch-chromium.ts'
import { PackedGame } from './packed-game.ts'

const TICKMESH = ['node', 'node_modules/tickmesh/bin/tickmesh.js']
const TOKEN = 'a-token-that-may-change'
/** The first potion that is dropped throws, in the same tick. */
const RARE = `if (room.world.parcel.count > 0 && count++ === 0) throw new Error('a rare mistake')`
const LATER = `if (count++ > 20 * game.tickRate) throw new Error('a mistake in the release')`
const soon = <T>(read: () => T) => expect.poll(read, { timeout: 120_000, interval: 250 })

const packed = new PackedGame()
const game = packed.folder
let browser: Browser

beforeAll(async () => {
  await packed.create('quest')
  await packed.install()
  const source = packed.read('src/server.ts')
  // Joins are counted to see that neither the player nor a bot gets a new seat.
  const counted = source.replace('onJoin(room, player) {', `$& console.log('a hero joins');`)
  for (const [name, mistake] of Object.entries({ bad: LATER, good: RARE })) {
    packed.write({ 'src/server.ts': `let count = 0\n${counted.replace('onTick(room) {', `$& ${mistake};`)}` })
    await packed.exec('tickmesh', 'build')
    await rename(join(game, 'dist'), join(game, name))
  }
  browser = await launchChromium()
})
afterEach(() => packed.stop())
afterAll(async () => {
  await browser?.close()
  packed.remove()
})

async function open(url: string): Promise<Page> {
  const page = await browser.newPage({ viewport: { width: 960, height: 600 } })
  page.setDefaultTimeout(120_000)
  onTestFinished(() => page.close())
  await page.goto(url)
  return page
}

const status = (page: Page) => page.locator('tickmesh-status span').textContent()
const joins = () => packed.output().split('a hero joins').length - 1
const potions = (page: Page) =>
  page
    .locator('#bag [value=potion]')
    .allTextContents()
    .then(([count]) => (count === undefined ? 0 : Number(count || 1)))

async function dropPotion(page: Page, left: number): Promise<void> {
  if (await page.locator('#drop').isHidden()) await page.click('#bag [value=potion]')
  await page.click('#drop')
  await soon(() => potions(page)).toBe(left)
}

async function expectToPlay(page: Page, line: string): Promise<void> {
  await soon(() => status(page)).toBe('')
  await page.fill('#say', line)
  await page.press('#say', 'Enter')
  await page.locator('#lines', { hasText: line }).waitFor()
}

async function playThroughRareThrow(url: string): Promise<Page> {
  onTestFailed(() => void process.stderr.write(packed.output()))
  const page = await open(`${url}/?name=Ann`)
  await soon(joins).toBe(6)
  await dropPotion(page, 1)
  await soon(() => packed.output()).toContain('rules.onTick threw an error, and was undone')
  await expectToPlay(page, 'Still here')
  expect([await potions(page), joins()]).toEqual([1, 6])
  return page
}

it('a built game plays on through a rare throw, and through a release that throws after 20 s and is rolled back', async () => {
  const port = await freePort()
  const flags = [`--port=${port}`, '--host=127.0.0.1', '--max-busy-share=1', `--console-change-tokens=ann:${TOKEN}`]
  const start = async (release: string) => {
    packed.delete('dist')
    await cp(join(game, release), join(game, 'dist'), { recursive: true })
    return packed.serve(game, port, [...TICKMESH, 'start', ...flags])
  }
  const url = await start('good')
  const readiness = async () => (await fetch(`${url}/readyz`)).text()
  const page = await playThroughRareThrow(url)

  expect(await packed.stopGently()).toBe(0)
  await start('bad')
  await expectToPlay(page, 'A new release')
  await dropPotion(page, 0)
  await soon(readiness).toMatch(/^ready, but 1 room is held for a rollback/)
  await soon(() => status(page)).toBe('Updating …')
  await expectHeldInConsole(await open(`${url}/dashboard`))

  expect([joins(), await packed.stopGently()]).toEqual([0, 0])
  await start('good')
  await expectToPlay(page, 'Rolled back')
  expect([await potions(page), joins(), await readiness()]).toEqual([0, 0, expect.not.stringContaining('held')])
})

async function expectHeldInConsole(page: Page): Promise<void> {
  await page.getByLabel('Token').fill(TOKEN)
  await page.keyboard.press('Enter')
  await page.locator('#verdict.bad', { hasText: '1 room is held' }).waitFor()
  await page.getByRole('link', { name: 'View rooms' }).click()
  await page.locator('#room-list .badge', { hasText: 'held' }).waitFor()
  await page.getByRole('link', { name: 'main', exact: true }).click()
  await page.locator('#room-state', { hasText: 'held' }).waitFor()
  await page.close()
}
