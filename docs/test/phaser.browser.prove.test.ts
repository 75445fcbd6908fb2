/** Plays the platformer recipe, and compares what Phaser renders in a display frame with the room's view in that frame. */
import { readFileSync } from 'node:fs'
import { join } from 'node:path'
import { fileURLToPath } from 'node:url'
import type { Game, Rules, Shape } from 'tickmesh'
import { serve, servePage } from 'tickmesh/server'
import { build } from 'vite'
import { expect, onTestFinished, test } from 'vitest'
import { launchChromium } from '../../scripts/rigs/launch-chromium.ts'
import { skipWebGl } from '../../scripts/rigs/skip-webgl.ts'
import { projectsOf, writeProjects } from '../.vitepress/projects.ts'

const docs = fileURLToPath(new URL('..', import.meta.url))
const folder = join(docs, '.vitepress/cache/phaser')

/** Goes into the client, where it has the room. With `?own-loop`, Phaser's loop keeps its place before the room's. */
const PROBE = `
  if (location.search === '?own-loop') scene.game.loop.raf.stop = () => {}
  const [wanted, drawn] = [new Map(), new Map()]
  setTimeout(() => room.onFrame(({ fireball }) => fireball.count && wanted.set(document.timeline.currentTime, fireball.at(0).x)))
  scene.game.events.on('postrender', () =>
    drawn.set(document.timeline.currentTime, scene.children.list.find(({ type }) => type === 'Arc')?.x))
  // On a busy machine, play stalls. A fireball that stands still says nothing about the order.
  const moved = () => [...wanted].filter(([, x], n, all) => n > 0 && x !== all[n - 1][1])
  globalThis.onTime = () => moved().map(([time, x]) => drawn.get(time) === x)
  globalThis.leave = () => room.leave().then(() => drawn.clear())
  globalThis.phaser = scene.game
  globalThis.drawnFrames = () => drawn.size
`

test('with the documented wiring Phaser draws each frame at once, and ahead of the room it does not', async () => {
  const [project] = projectsOf('platformer.md', readFileSync(join(docs, 'recipes/platformer.md'), 'utf8'))
  if (project === undefined) throw new Error('the page has no project.')
  const client = project.files.get('src/page.ts')?.replace(/^playInScene\(.*/m, `$&${PROBE}`) ?? ''
  writeProjects(folder, [{ ...project, files: new Map(project.files).set('src/page.ts', client) }])
  const root = join(folder, project.name)
  await build({
    configFile: false,
    logLevel: 'error',
    root,
    resolve: { conditions: ['source', 'browser'] },
    build: { outDir: 'page', minify: false },
  })
  const { game, rules }: { game: Game<Shape>; rules: Rules<Shape> } = await import(join(root, 'src/game.ts'))
  const handleRequest = servePage(join(root, 'page'), { strict: false })
  const server = await serve(game, rules, { host: '127.0.0.1', handleRequest, log: () => {} })
  onTestFinished(() => server.close())
  const browser = skipWebGl(await launchChromium('--enable-unsafe-swiftshader', '--use-angle=swiftshader'))
  onTestFinished(() => browser.close())
  const page = await browser.newPage({ viewport: { width: 800, height: 600 } })
  const errors: string[] = []
  page.on('pageerror', ({ message }) => errors.push(message))
  const framesOnTime = async (search: string) => {
    await page.goto(`http://127.0.0.1:${server.port}/${search}`)
    await page.waitForFunction('globalThis.onTime?.().length >= 60')
    return (await page.evaluate<boolean[]>('onTime()')).slice(0, 60).filter(Boolean).length
  }

  expect(await framesOnTime('?own-loop')).toBeLessThan(15)
  expect(await framesOnTime('')).toBe(60)
  await page.evaluate('leave()')
  await page.waitForFunction('drawnFrames() > 3')

  await framesOnTime('')
  const passFrames = () =>
    page.evaluate('(async () => { for (let n = 0; n < 30; n++) await new Promise(requestAnimationFrame) })()')
  const drawnFrames = await page.evaluate('phaser.loop.setFPSLimit(0.001), drawnFrames()')
  await passFrames()
  expect(await page.evaluate('drawnFrames()')).toBe(drawnFrames)
  page.on('console', (message) => void (message.type() === 'error' && errors.push(message.text())))
  await page.evaluate('phaser.loop.setFPSLimit(0), phaser.destroy(true)')
  await passFrames()
  expect(await page.evaluate('phaser.loop.started')).toBe(false)
  await page.evaluate('leave()')
  await passFrames()
  expect(errors).toEqual([])
})
