/** Plays the starter party in Chromium, on a phone's screen. */
import type { Browser } from 'playwright-core'
import { expect, it } from 'vitest'
import { keepScreenshot } from '../../../examples/arena/test/browser.ts'
import { launchHeadlessShell } from '../../../scripts/rigs/launch-headless-shell.ts'
import { shareUntilFailure } from '../../../scripts/rigs/shared-set-up.ts'
import { prebundle } from './prebundle.ts'
import { SampleProject } from './sample-project.ts'

const party = new URL('../../../examples/starters/party', import.meta.url)
let project: SampleProject
let browser: Browser
let address: string
shareUntilFailure(
  async () => {
    project = new SampleProject(party, ['@vitejs', 'react', 'react-dom', 'vite'])
    project.change('vite.config.ts', 'plugins:', `${prebundle('controls', 'react', 'sound')}, plugins:`)
    browser = await launchHeadlessShell()
    const dev = project.run('dev', '--port', '0', '--host', 'localhost')
    address = (await dev.prints(/Play on this machine: {2}(http:\S+)/))[1] ?? ''
  },
  async () => {
    await browser.close()
    await project.remove()
  },
)

it('lists a new room on a phone, and joins it with an edited name or by a mangled link', async () => {
  const page = await browser.newPage({ viewport: { width: 390, height: 720 }, hasTouch: true })
  await page.goto(address)
  await page.getByPlaceholder('Your name').fill('Ann')
  await page.keyboard.press('Enter')
  await page.getByPlaceholder('Your name').fill('Anna')
  await page.getByText('New room').tap()
  await page.getByPlaceholder('Say something').fill('Hello '.repeat(13))
  await page.keyboard.press('Enter')

  const friend = await browser.newPage()
  await friend.goto(address)
  await friend.getByPlaceholder('Your name').fill('Bob')
  await friend.keyboard.press('Enter')
  await friend.getByRole('link', { name: 'Anna' }).waitFor()
  await friend.goto(`${page.url().toLowerCase()}.`)
  expect(await friend.locator('.chat p').innerText()).toMatch(/^Anna Hello/)
  await Promise.all([page.close(), friend.close()])
})

it('says that an old link has no room, and asks before Back leaves a match', async () => {
  const page = await browser.newPage({ viewport: { width: 390, height: 720 }, hasTouch: true })
  await page.goto(`${address}#h6kvmq`)
  await page.getByText('This room does not exist.').waitFor()
  await page.getByPlaceholder('Your name').fill('Cy')
  await page.keyboard.press('Enter')
  await keepScreenshot(page, 'party-old-link')
  await page.getByText('New room').tap()
  await page.getByText('I am ready!').tap()
  await page.locator('.party.playing').waitFor()
  await page.evaluate('history.back()')
  await page.getByRole('dialog').waitFor()
  await keepScreenshot(page, 'party-leave-question')
  await page.getByRole('button', { name: 'Stay' }).tap()
  await page.locator('.party.playing').waitFor()
  await page.close()
})
