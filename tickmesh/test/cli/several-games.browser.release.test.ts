/** A project with two games, under each command and in Chromium. */
import { readdirSync } from 'node:fs'
import { join } from 'node:path'
import type { Browser, Page } from 'playwright-core'
import { afterAll, beforeAll, expect, it } from 'vitest'
import { launchChromium } from '../../../scripts/rigs/launch-chromium.ts'
import { SampleProject } from './sample-project.ts'

const FILES = {
  'src/game.ts': `import { defineGame } from 'tickmesh'
export const game = defineGame({ id: 'town', input: {}, entities: {}, messages: { toServer: { enter: {} } } })`,
  'src/cave.ts': `import { bool, defineGame } from 'tickmesh'
export const cave = defineGame({ id: 'cave', input: {}, entities: { lamp: { fields: { isLit: bool() } } } })`,
  'src/server.ts': `import { cave } from './cave.ts'
export { game } from './game.ts'
export const rules = { messages: { enter: (room, player) => void room.travel(player, { game: 'cave', room: 'cave-1' }) } }
export const games = [{ game: cave, rules: { onCreate: (room) => void room.spawn('lamp', { isLit: true }) } }]`,
  'src/page.ts': `import { keepPlaying, otherGame } from 'tickmesh/client'
import { cave } from './cave.ts'
import { game } from './game.ts'
const inCave = otherGame(cave, {}, (room) => room.onFrame((view) => { document.title = room.id + ' ' + [...view.lamp][0]?.isLit }))
keepPlaying(game, '/tickmesh', { games: [inCave] }, (room) => {
  document.title = room.id
  onkeydown = () => room.send('enter')
})`,
}
const SLOW = 400_000

let project: SampleProject
let browser: Browser
beforeAll(async () => {
  project = new SampleProject()
  project.write(FILES)
  browser = await launchChromium()
}, SLOW)
afterAll(async () => {
  await browser.close()
  await project.remove()
})

const shows = (page: Page, title: string) => expect.poll(() => page.title(), { timeout: 90_000 }).toBe(title)

it(
  'a built page follows into the other game, is there after a reload, and its recording plays',
  async () => {
    expect(await project.run('build').exited).toBe(0)
    const start = project.run('start', '--port', '0', '--host', '127.0.0.1', '--record', 'recordings')
    const [, address = ''] = await start.prints(/The game is at (http:\/\/[\d.:]+)/)
    const page = await browser.newPage()
    await page.goto(address)
    await shows(page, 'main')
    await page.keyboard.press('e')
    await shows(page, 'cave-1 true')
    await page.reload()
    await shows(page, 'cave-1 true')
    await page.goto('about:blank')
    start.process.kill()
    await start.exited

    const file = readdirSync(join(project.folder, 'recordings')).find((name) => name.includes('cave-1'))
    const [, shown = ''] = await project.run('replay', `recordings/${file}`, '--port', '0').prints(/Watch it at (\S+)/)
    await page.goto(shown)
    await shows(page, 'cave-1 true')
    await page.close()

    project.change('src/cave.ts', 'isLit: bool()', 'isLit: bool(), isOld: bool()')
    const diff = project.run('diff', 'dist')
    await diff.exited
    expect(diff.text()).toMatch(/Game: town.*players notice nothing.*Game: cave.*entities\.lamp\.isOld/s)
  },
  SLOW,
)

it(
  'check names the game that has a mistake',
  async () => {
    project.change('src/server.ts', "spawn('lamp'", "spawn('torch'")
    const check = project.run('check', '--seconds', '1')
    expect([await check.exited, check.text()]).toEqual([1, expect.stringContaining('in cave: rules.onCreate')])
  },
  SLOW,
)
