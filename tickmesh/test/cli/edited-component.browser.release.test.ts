/** Edits the React starter while its page is open in Chromium. */
import type { Browser } from 'playwright-core'
import { expect, it } from 'vitest'
import { launchHeadlessShell } from '../../../scripts/rigs/launch-headless-shell.ts'
import { shareUntilFailure } from '../../../scripts/rigs/shared-set-up.ts'
import { prebundle } from './prebundle.ts'
import { SampleProject } from './sample-project.ts'

const party = new URL('../../../examples/starters/party', import.meta.url)
let project: SampleProject
let browser: Browser
shareUntilFailure(
  async () => {
    project = new SampleProject(party, ['@vitejs', 'react', 'react-dom', 'vite'])
    project.change('vite.config.ts', 'plugins:', `${prebundle('controls', 'react', 'sound')}, plugins:`)
    browser = await launchHeadlessShell()
  },
  async () => {
    await browser.close()
    await project.remove()
  },
)

it('shows an edited component at once, and keeps the typed words', async () => {
  const dev = project.run('dev', '--port', '0', '--host', 'localhost')
  const [, address = ''] = await dev.prints(/Play on this machine: {2}(http:\S+)/)
  const page = await browser.newPage()
  await page.goto(address)
  await page.getByPlaceholder('Your name').fill('Ann')
  await page.keyboard.press('Enter')
  await page.getByText('New room').click()
  await page.getByPlaceholder('Say something').fill('I am writing')
  project.change('src/party.tsx', "'Invite'", "'Ask your friends'")
  await page.getByText('Ask your friends').waitFor()
  expect(await page.getByPlaceholder('Say something').inputValue()).toBe('I am writing')
})
