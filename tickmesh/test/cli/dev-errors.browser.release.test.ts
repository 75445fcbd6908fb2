/** Errors under `tickmesh dev`, in Chromium. vite/browser-log-bridge.test.ts has the quick tests. */
import { expect, it, onTestFinished } from 'vitest'
import { launchChromium } from '../../../scripts/rigs/launch-chromium.ts'
import { SampleProject } from './sample-project.ts'

it("shows the server's errors in the overlay until they are mended, and the page's in the terminal", async () => {
  const browser = await launchChromium()
  onTestFinished(() => browser.close())
  const own = new SampleProject()
  onTestFinished(() => own.remove())
  const rules = "import { defineRules } from 'tickmesh'\nimport { game } from './game.ts'\nexport { game }\n"
  const server = (code: string) =>
    own.write({ 'src/server.ts': `${rules}export const rules = defineRules(game, {\n${code}\n})` })
  server("onJoin: (room) => room.setAttributes({ greeting: 'hello' }), level: missing,")
  // The title follows the greeting.
  own.change(
    'src/page.ts',
    'document.title = room.attributes.greeting',
    'setInterval(() => (document.title = room.attributes.greeting), 50)',
  )
  const dev = own.run('dev', '--port', '0', '--host', '127.0.0.1')
  const [, address = ''] = await dev.prints(/(http:\S+)/)
  const page = await browser.newPage()
  const shown = (on = page) =>
    on
      .evaluate("document.querySelector('vite-error-overlay')?.shadowRoot.querySelector('.window').innerText ?? ''")
      .catch(() => 'loading')
  const shows = (pattern: RegExp, on = page) => expect.poll(() => shown(on), { timeout: 60_000 }).toMatch(pattern)
  await page.goto(address)
  await shows(/does not start\.\nsrc\/server\.ts:5:\d+: ReferenceError: missing/)
  await page.reload()
  await shows(/ReferenceError: missing/)

  server("onTick() { throw new Error('no ball') },")
  await shows(/was undone.*no ball[\s\S]*src\/server\.ts:5:[\s\S]*> +5 \| onTick/)
  // The error comes before the page has joined, and a match without players would not outlast the next edits.
  await expect.poll(() => page.title().catch(() => 'loading'), { timeout: 60_000 }).toBe('')
  // This page joins no room, so it causes no error itself.
  own.write({ 'later.html': '<!doctype html><title>Later</title>' })
  const later = await browser.newPage()
  await later.goto(`${address}later.html`)
  await shows(/no ball/, later)
  await later.close()

  server("onRestore() { setTimeout(() => { throw new Error('too late') }) },")
  await shows(/too late\nNo code caught this error[\s\S]*src\/server\.ts:5:/)

  server("onRestore: (room) => room.setAttributes({ greeting: 'mended' }),")
  await shows(/^$/)
  await expect.poll(() => page.title().catch(() => ''), { timeout: 60_000 }).toBe('mended')
  await shows(/^$/)

  const errors =
    "setTimeout(() => { throw new Error('no canvas') })\nsetTimeout(() => Promise.reject(new Error('no sprite')))"
  own.write({ 'src/page.ts': errors })
  await dev.prints(
    /In the page: .*no canvas\s+> .*src\/page\.ts:1:[\s\S]*In the page: .*no sprite\s+> .*src\/page\.ts:2:/,
  )
  expect(dev.text()).not.toContain('[tickmesh server]')

  own.write({ 'src/net.ts': "export { serve } from 'tickmesh/server'", 'src/page.ts': "import './net.ts'" })
  await shows(/runs only in Node: src\/page\.ts → src\/net\.ts → tickmesh\/server/)
})
