/** Opens a page of `tickmesh dev` in Chromium, as a phone in the same network does. */
import type { Browser, ConsoleMessage } from 'playwright-core'
import { expect, it, onTestFinished } from 'vitest'
import { launchHeadlessShell } from '../../../scripts/rigs/launch-headless-shell.ts'
import { shareUntilFailure } from '../../../scripts/rigs/shared-set-up.ts'
import { prebundle } from './prebundle.ts'
import { SampleProject } from './sample-project.ts'

let project: SampleProject
let browser: Browser
shareUntilFailure(
  async () => {
    project = new SampleProject()
    project.write({ 'vite.config.mjs': `export default { ${prebundle()} }` })
    browser = await launchHeadlessShell()
  },
  async () => {
    await browser.close()
    await project.remove()
  },
)

it("plays from the machine's address, and shows warnings of the server in the page's console", async () => {
  const setNotes = "room.setAttributes(Object.fromEntries(['a', 'b', 'c'].map((name) => [name, 'x'.repeat(13_000)])))"
  project.change('src/game.ts', "room.spawn('dot', { owner: seat })", setNotes)
  project.change('src/game.ts', '{ seat }', '_player')
  project.change('src/game.ts', "{ greeting: '' }", "{ greeting: '', a: '', b: '', c: '' }")
  const dev = project.run('dev', '--port', '0')
  const [, local = ''] = await dev.prints(/Play on this machine: {2}(http:\S+)/)
  // A machine without a network has no address for phones.
  const [, address = local] = /On a phone, same wifi: (http:\S+)/.exec(dev.text()) ?? []
  const page = await browser.newPage()
  const warnings: string[] = []
  page.on('console', (line: ConsoleMessage) => warnings.push(`${line.type()} ${line.text()}`))
  await page.goto(address)
  await expect.poll(() => page.title(), { timeout: 60_000 }).toBe('hello')
  await expect
    .poll(() => warnings.join('\n'), { timeout: 10_000 })
    .toMatch(/warning \[tickmesh server\] room\.attributes are nearly full/)
})

it('plays on another machine, whose page reloads after an edit', { timeout: 120_000 }, async () => {
  const own = new SampleProject()
  onTestFinished(() => own.remove())
  const [, address = ''] = await own.run('dev', '--port', '0', '--host', '127.0.0.1').prints(/(http:\S+)/)
  const phone = await browser.newPage({ extraHTTPHeaders: { 'x-forwarded-for': '203.0.113.7' } })
  const title = () => expect.poll(() => phone.title().catch(() => ''), { timeout: 60_000 })
  await phone.goto(address, { timeout: 60_000 })
  await title().toBe('hello')
  expect(await phone.content()).not.toContain('@vite/client')
  own.change('src/page.ts', 'document.title =', "document.title = 'edited ' +")
  await title().toBe('edited hello')
})
