/** Plays the recipe for hidden roles in Chromium: on a desktop, on a phone, and as a spectator. */
import { readFileSync } from 'node:fs'
import { join } from 'node:path'
import { fileURLToPath } from 'node:url'
import type { BrowserContextOptions, Page } from 'playwright-core'
import type { Bots, Game, Rules, Shape } from 'tickmesh'
import { type ServeOptions, serve, servePage } from 'tickmesh/server'
import { build } from 'vite'
import { expect, onTestFinished, test } from 'vitest'
import { launchHeadlessShell } from '../../scripts/rigs/launch-headless-shell.ts'
import { renderWebGl, skipWebGl } from '../../scripts/rigs/skip-webgl.ts'
import { projectsOf, writeProjects } from '../.vitepress/projects.ts'

const docs = fileURLToPath(new URL('..', import.meta.url))
const folder = join(docs, '.vitepress/cache/hidden-roles')

/** Lists the figures that Phaser draws, such as `Red`, `Blue ghost` and `Blue body`, and counts the puffs. */
const PROBE = `
  globalThis.figures = () => this.children.list.filter(({ type }) => type === 'Container')
    .map(({ list, alpha, angle }) => list[1].text + (angle ? ' body' : alpha < 1 ? ' ghost' : '')).sort()
  globalThis.puffs = 0
  this.events.on('addedtoscene', ({ type, fillColor }) => (puffs += type === 'Arc' && fillColor === 0xcbd5e1))
`

/** What this test uses of the rules' room. The recipe's own types exist only within its project. */
interface Ship {
  readonly state: { readonly members: { seat: number; role: string; tasks: number[]; readyAtTick: number }[] }
  readonly world: { readonly hero: { ownedBy(seat: number): { x: number; y: number; teleported(): void } } }
  call(run: () => void): void
}

const [RED, BLUE, GREEN] = [1, 2, 3]
const WAIT = { timeout: 30_000 }

/** Three bots come after both humans. They stand still, and vote for Red. */
const bots: Bots<Shape> = {
  fill: 5,
  mayChange: ({ players }) => players.size >= 2,
  play: ({ room, send }) => void (room.tick % 30 === 0 && send('vote', { suspect: RED })),
}

async function serveRecipe() {
  const [project] = projectsOf('game.md', readFileSync(join(docs, 'recipes/hidden-roles.md'), 'utf8'))
  if (project === undefined) throw new Error('the page has no project.')
  const client = project.files.get('src/page.tsx')?.replace(/^ +create\(this.*/m, `$&${PROBE}`) ?? ''
  writeProjects(folder, [{ ...project, files: new Map(project.files).set('src/page.tsx', client) }])
  const root = join(folder, project.name)
  const resolve = { conditions: ['source', 'browser'] }
  await build({ configFile: false, logLevel: 'error', root, resolve, build: { outDir: 'page', minify: false } })
  const code: { game: Game<Shape>; rules: Rules<Shape>; options: ServeOptions } = await import(
    join(root, 'src/server.ts')
  )
  const handleRequest = servePage(join(root, 'page'), { strict: false })
  const server = await serve(code.game, code.rules, {
    ...code.options,
    bots,
    host: '127.0.0.1',
    handleRequest,
    log() {},
  })
  onTestFinished(() => server.close())
  return server
}

const shows = (page: Page, ...figures: string[]) => expect.poll(() => page.evaluate('figures()'), WAIT).toEqual(figures)
const says = (page: Page, text: string) => expect.poll(() => page.textContent('#hud'), WAIT).toContain(text)

test('the impostor strikes and vents before a witness on a phone, who reports the body and wins the vote', async () => {
  const server = await serveRecipe()
  const browser = skipWebGl(await launchHeadlessShell())
  onTestFinished(() => browser.close())
  const errors: string[] = []
  async function open(search: string, device: BrowserContextOptions) {
    const page = await (await browser.newContext(device)).newPage()
    page.on('pageerror', ({ message }) => errors.push(message))
    page.on('console', (message) => void (message.type() === 'error' && errors.push(message.text())))
    await page.goto(`http://127.0.0.1:${server.port}/${search}`)
    await page.waitForSelector('#hud h1')
    return page
  }
  async function photograph(page: Page, name: string) {
    await renderWebGl(page)
    await page.screenshot({ path: join(docs, `../test-output/hidden-roles/${name}.png`) })
  }
  const red = await open('', { viewport: { width: 1280, height: 720 } })
  const blue = await open('', { viewport: { width: 390, height: 780 }, hasTouch: true, isMobile: true })
  await says(blue, 'Use (Space)')
  const [ship] = [...server.rooms.values()] as unknown as [Ship]
  const put = (seat: number, x: number, y: number) =>
    ship.call(() => Object.assign(ship.world.hero.ownedBy(seat), { x, y }).teleported())
  ship.call(() => {
    for (const member of ship.state.members) {
      const part = member.seat === RED ? { role: 'impostor', tasks: [] } : { role: 'crew', tasks: [0, 1] }
      Object.assign(member, part, { readyAtTick: 0 })
    }
  })
  put(RED, 200, 70)
  put(BLUE, 180, 190)
  put(GREEN, 70, 100)
  await says(red, 'impostor')
  await says(blue, 'crew')
  await shows(blue, 'Blue', 'Green', 'Red')
  const spectator = await open('?watch', { viewport: { width: 640, height: 480 } })
  await shows(spectator, 'Pink', 'Yellow')
  await says(spectator, 'Watching')
  await photograph(spectator, 'spectator')
  await spectator.close()

  await photograph(red, 'desktop')
  // The wall stops Red within reach of Green and of the vent.
  await red.keyboard.down('ArrowLeft')
  await expect.poll(() => ship.world.hero.ownedBy(RED).x, WAIT).toBeLessThan(33)
  await red.keyboard.up('ArrowLeft')
  await red.keyboard.press('Space')
  await shows(blue, 'Blue', 'Green body', 'Red')
  await red.keyboard.press('Space')
  await shows(blue, 'Blue', 'Green body')
  await expect.poll(() => blue.evaluate('puffs'), WAIT).toBe(1)
  await photograph(blue, 'phone')

  put(BLUE, 90, 120)
  await blue.locator('.tickmesh-controls button').tap()
  await shows(blue, 'Blue', 'Pink', 'Red', 'Yellow')
  await red.getByRole('button', { name: 'Blue' }).click()
  await expect.poll(() => blue.getByText('has voted').count(), WAIT).toBe(3)
  await photograph(red, 'desktop-meeting')
  await photograph(blue, 'phone-meeting')
  await blue.getByRole('button', { name: 'Red' }).tap()
  await says(blue, 'The crew wins. It was Red.')
  await shows(blue, 'Blue', 'Green', 'Pink', 'Red', 'Yellow')
  expect(errors).toEqual([])
})
