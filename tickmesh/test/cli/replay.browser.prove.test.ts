/** Records under `tickmesh dev`, and watches the match with `tickmesh replay`, as authors do. */
import { readdirSync, readFileSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { afterEach, beforeEach, expect, it, onTestFinished } from 'vitest'
import { launchHeadlessShell } from '../../../scripts/rigs/launch-headless-shell.ts'
import { testMatch } from '../../src/testing/index.ts'
import { prebundle } from './prebundle.ts'
import { game, rules } from './sample-game/src/game.ts'
import { SampleProject } from './sample-project.ts'

const PATIENCE = { timeout: 60_000 }
let project: SampleProject

beforeEach(() => {
  project = new SampleProject()
})
afterEach(() => project.remove())

async function replay(...args: string[]) {
  const running = project.run('replay', ...args)
  return { code: await running.exited, text: running.text().trim() }
}

it('shows what dev has recorded in the unchanged page, and dev gives the file to no one', async () => {
  const browser = await launchHeadlessShell()
  onTestFinished(() => browser.close())
  const page = await browser.newPage()
  project.write({ '.env': 'SECRET=1\n', 'vite.config.mjs': `export default { ${prebundle('replay')} }` })
  const dev = project.run('dev', '--port', '0', '--host', 'localhost', '--record', 'recordings')
  const [, devUrl = ''] = await dev.prints(/Play on this machine: {2}(http:\S+)/)
  await page.goto(devUrl)
  await page.waitForFunction('globalThis.tickmesh?.rooms[0]?.stats.serverTick > 30', undefined, PATIENCE)
  const [name] = readdirSync(join(project.folder, 'recordings'))
  for (const path of [`recordings/${name}`, `recordings/${name}?raw`, '.env'])
    expect((await fetch(devUrl + path)).status, path).toBe(403)
  await page.goto('about:blank')
  dev.process.kill('SIGINT')
  await dev.exited

  // The live server would now greet in another way, so the title can only come from the recording.
  project.change('src/game.ts', "'hello'", "'live'")
  const shown = project.run('replay', join('recordings', name ?? ''), '--port', '0')
  const [, url = ''] = await shown.prints(/Watch it at (http:\/\/localhost:\S+)\n {2}Only this machine/)
  await page.goto(url)
  await expect.poll(() => page.title(), PATIENCE).toBe('hello')
  await page.keyboard.press('End')
  await page.keyboard.press('Comma')
  const beforeEnd = 'tickmesh.rooms[0].lastTick - tickmesh.rooms[0].position'
  expect(await page.evaluate(beforeEnd)).toBe(1)
  await page.reload()
  await page.locator('tickmesh-scrubber .track').waitFor(PATIENCE)
  expect(await page.evaluate(beforeEnd)).toBe(1)

  const phone = await browser.newPage({ extraHTTPHeaders: { 'x-forwarded-for': '203.0.113.7' } })
  await phone.goto(url, PATIENCE)
  await expect.poll(() => phone.title(), PATIENCE).toBe('hello')
  expect(await phone.content()).not.toContain('/@vite/client')
})

it('answers programs in JSON, and refuses a file in one line', async () => {
  const match = testMatch(game, rules, { record: true })
  await match.join()
  await match.run(2_000)
  const file = join(project.folder, 'whole.tickmesh')
  writeFileSync(file, match.recording())
  writeFileSync(join(project.folder, 'cut.tickmesh'), readFileSync(file).subarray(0, -3))
  expect(await replay('cut.tickmesh')).toEqual({ code: 1, text: expect.stringMatching(/^cut.*--allow-truncated.*$/) })
  const { text } = await replay('cut.tickmesh', '--json', '--allow-truncated')
  expect(JSON.parse(text)).toMatchObject({ ok: true, room: 'main', scores: [{ seat: 1 }] })
  project.change('src/game.ts', 'fixed(0, 100,', 'fixed(0, 50,')
  const other = await replay('whole.tickmesh', '--json')
  expect([other.code, JSON.parse(other.text).what]).toEqual([1, 'schema'])
})
