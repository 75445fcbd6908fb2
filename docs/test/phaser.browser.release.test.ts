/** Plays the Phaser recipes in Chromium, and looks at what Phaser renders in each display frame. */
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

/** Builds and serves a recipe, with `probe` at the start of its `playInScene` callback. */
async function serveRecipe(file: string, probe: string) {
  const [project] = projectsOf(file, readFileSync(join(docs, 'recipes', file), 'utf8'))
  if (project === undefined) throw new Error('the page has no project.')
  const client = project.files.get('src/page.ts')?.replace(/^playInScene\(.*/m, `$&${probe}`) ?? ''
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
  return { page, errors, url: `http://127.0.0.1:${server.port}/` }
}

test('with the documented wiring Phaser draws each frame at once, and ahead of the room it does not', async () => {
  const { page, errors, url } = await serveRecipe('platformer.md', PROBE)
  const framesOnTime = async (search: string) => {
    await page.goto(url + search)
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

/** Adds the single-player slime to the scene, with the same hero, and records what Phaser renders of both slimes. */
const SLIMES_PROBE = `
  const hero = { x: 100, y: 300, wounds: 0 }
  const drawn = { ported: [], original: [] }
  let shakes = 0
  room.onEvent('slammed', () => (shakes += Number(scene.cameras.main.shakeEffect.isRunning)))
  room.onFrame((view) => Object.assign(hero, { x: view.hero.ownedBy(room.seat)?.x ?? 100 }))
  import('./single-player.ts').then(({ addSlime }) => {
    const original = addSlime(scene, hero)
    scene.game.events.on('postrender', () => {
      const ported = scene.children.list.find((child) => child.type === 'Sprite' && child !== original)
      for (const [name, sprite] of Object.entries({ ported, original }))
        if (sprite) drawn[name].push({ frame: Number(sprite.frame.name), x: sprite.x })
    })
    globalThis.slimes = { drawn, hero, shakes: () => shakes, text: () => wounds.text }
  })
`

type Drawn = readonly { readonly frame: number; readonly x: number }[]

test('the ported slime shows the frames of the single-player slime, leaps as it does, and wounds the hero', async () => {
  const { page, errors, url } = await serveRecipe('enemies.md', SLIMES_PROBE)
  await page.goto(url)
  await page.waitForFunction('globalThis.slimes?.drawn.ported.length > 10')
  await page.keyboard.down('ArrowRight')
  await page.waitForFunction('slimes.hero.x > 205')
  await page.keyboard.up('ArrowRight')
  // The hero stays, so both slimes keep attacking. On a busy machine, the display can skip a frame of one attack.
  await page.waitForFunction(
    'Object.values(slimes.drawn).every((drawn) => /(^|,)1,2,3,4,5,6,7,8,[01]/.test(drawn.map(({ frame }) => frame).filter((frame, n, all) => frame !== all[n - 1])))',
  )
  await page.waitForFunction('slimes.hero.wounds > 0 && /Wounds: [1-9]/.test(slimes.text()) && slimes.shakes() > 0')

  for (const [name, drawn] of Object.entries(await page.evaluate<Record<string, Drawn>>('slimes.drawn'))) {
    const attack = drawn.slice(
      0,
      drawn.findIndex(({ frame }) => frame > 3),
    )
    const xs = (wanted: number) => attack.filter(({ frame }) => frame === wanted).map(({ x }) => x)
    // A state changes with a snapshot, so the ported slime may cover three ticks of its leap while it still crouches.
    expect(xs(1)[0], name).toBe(400)
    expect(Math.min(...xs(1)), name).toBeGreaterThan(350)
    expect(new Set(xs(2)).size, name).toBeGreaterThan(2)
    expect(xs(2), name).toEqual(xs(2).sort((a, b) => b - a))
    // The hero came into sight at x = 200.
    expect(Math.abs((drawn[attack.length]?.x ?? 0) - 215), name).toBeLessThanOrEqual(15)
  }
  expect(errors).toEqual([])
})
