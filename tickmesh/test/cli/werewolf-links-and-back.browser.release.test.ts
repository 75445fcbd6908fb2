/** Plays the starter werewolf in Chromium, on a phone's screen: with mangled links, and with each way to leave a game. */
import type { Browser, Page } from 'playwright-core'
import { expect, it, onTestFinished } from 'vitest'
import { keepScreenshot } from '../../../examples/arena/test/browser.ts'
import { launchChromium } from '../../../scripts/rigs/launch-chromium.ts'
import { shareUntilFailure } from '../../../scripts/rigs/shared-set-up.ts'
import { prebundle } from './prebundle.ts'
import { SampleProject } from './sample-project.ts'

const werewolf = new URL('../../../examples/starters/werewolf', import.meta.url)
const PATIENT = { timeout: 30_000 }
const SLOW = { timeout: 240_000 }
let project: SampleProject
let browser: Browser
let address: string
shareUntilFailure(
  async () => {
    project = new SampleProject(werewolf, ['@vitejs', 'react', 'react-dom', 'vite'])
    project.change('vite.config.ts', 'plugins:', `${prebundle('react', 'sound')}, plugins:`)
    // A game has one night, which lasts until all have chosen.
    project.change('src/server.ts', 'wolves > 0 && 2 * wolves < living.length', 'false')
    project.change('src/server.ts', 'night: 60', 'night: 600')
    browser = await launchChromium()
    const dev = project.run('dev', '--port', '0', '--host', 'localhost')
    address = new URL((await dev.prints(/Play on this machine: {2}(http:\S+)/))[1] ?? '').href
  },
  async () => {
    await browser.close()
    await project.remove()
  },
)

async function open(name: string, url = address, width = 390) {
  const page = await browser.newPage({ viewport: { width, height: 720 }, hasTouch: true })
  const problems: string[] = []
  const sockets = { opened: 0, closed: 0 }
  page.on('pageerror', (error) => problems.push(String(error)))
  page.on('dialog', (dialog) => problems.push(`the browser asks: ${dialog.type()}`) && dialog.accept())
  page.on('websocket', (socket) => {
    sockets.opened++
    socket.on('close', () => sockets.closed++)
  })
  onTestFinished(async () => {
    await page.close()
    expect(problems).toEqual([])
  })
  await page.addInitScript(`if (location.host) localStorage.setItem('name', '${name}')`)
  // As in a tab that a link has opened, the game is the history's first entry.
  await page.evaluate(`location.replace(${JSON.stringify(url)})`)
  return { page, sockets }
}

const button = (page: Page, name: string) => page.getByRole('button', { name, exact: true })
const answer = (page: Page, name: 'Stay' | 'Leave') => page.getByRole('dialog').getByRole('button', { name }).click()
const back = (page: Page, steps = 1) => page.evaluate(`history.go(-${steps})`)
const hasRole = (page: Page) => page.locator('.card:enabled').first().waitFor()

async function newRoom(page: Page): Promise<string> {
  await button(page, 'New room').click()
  await button(page, 'I am ready').waitFor()
  return page.url()
}

async function play(...pages: readonly Page[]): Promise<void> {
  for (const page of pages) await button(page, 'I am ready').waitFor()
  for (const page of pages) await button(page, 'I am ready').click()
  for (const page of pages) await hasRole(page)
  // The guard has added its entry.
  for (const page of pages) await page.waitForFunction('history.state !== null')
}

it('a mangled link or a pasted invitation finds the room, and a wrong link says that there is none', SLOW, async () => {
  const { page: ann } = await open('Ann')
  const link = await newRoom(ann)
  const { page: bob } = await open('Bob', `${link.toLowerCase()}).`)
  await ann.getByText('Bob').waitFor()
  expect(bob.url()).toBe(link)

  const { page: cy } = await open('Cy', link.slice(0, -1))
  await cy.getByText('No room has this code').waitFor()
  await keepScreenshot(cy, 'werewolf-wrong-link')
  await cy.getByLabel('Room code').click()
  await cy.keyboard.insertText(`Come and play Werewolf with us: ${link}!`)
  await cy.keyboard.press('Enter')
  await ann.getByText('Cy', { exact: true }).waitFor()

  // While the room waits, leaving costs nothing.
  await back(ann)
  await button(ann, 'New room').waitFor()
})

it('each way out of a game asks, and staying keeps the role, the connection and the URL', SLOW, async () => {
  const { page, sockets } = await open('Ann')
  const link = await newRoom(page)
  await play(page)
  const before = { ...sockets }
  const ways = [
    () => back(page, 2),
    () => back(page),
    () => back(page),
    () => button(page, 'Leave').click(),
    () => page.goto(`${address}#ZZZZZZ`),
    () => page.evaluate(`location.hash = ''`),
    () => page.evaluate(`location.assign('/?another-page')`),
  ]
  for (const leave of ways) {
    await leave()
    await answer(page, 'Stay')
    await page.getByRole('dialog').waitFor({ state: 'detached' })
    await expect.poll(() => page.url(), PATIENT).toBe(link)
    await hasRole(page)
  }
  await back(page)
  await page.getByRole('dialog').waitFor()
  await keepScreenshot(page, 'werewolf-leave-question')
  // Android's back gesture closes a dialog as Escape does.
  await page.keyboard.press('Escape')
  await page.goto(`${link.toLowerCase()}.`)
  await expect.poll(() => page.url(), PATIENT).toBe(link)
  expect([await page.getByRole('dialog').count(), sockets]).toEqual([0, before])

  await page.reload()
  await hasRole(page)
  await back(page)
  await answer(page, 'Stay')
  await hasRole(page)
})

it('a player who agrees gets where the button or link leads', SLOW, async () => {
  const { page: ann } = await open('Ann', address, 1000)
  const link = await newRoom(ann)
  const [{ page: bob }, { page: cy }] = [await open('Bob', link), await open('Cy', link)]
  await play(ann, bob, cy)

  // Ann came from the first screen, and has declined another link before.
  await ann.goto(`${address}#ZZZZZZ`)
  await answer(ann, 'Stay')
  await back(ann)
  await ann.getByRole('dialog').waitFor()
  await keepScreenshot(ann, 'werewolf-leave-question-wide')
  await answer(ann, 'Leave')
  const other = await newRoom(ann)

  // Bob's tab has no earlier page.
  await back(bob)
  await answer(bob, 'Leave')
  await button(bob, 'New room').waitFor()

  await cy.goto(other)
  await answer(cy, 'Leave')
  await play(ann, cy)
  expect(cy.url()).toBe(other)
  await button(cy, 'Leave').click()
  await answer(cy, 'Leave')
  await button(cy, 'New room').waitFor()
})

it('after the game, one press of Back leaves without a question', SLOW, async () => {
  const { page } = await open('Ann')
  await newRoom(page)
  await play(page)
  await page.locator('.card:enabled').first().click()
  await page.locator('.action button').click()
  await button(page, 'Play again').waitFor()
  await back(page)
  await button(page, 'New room').waitFor()
})
