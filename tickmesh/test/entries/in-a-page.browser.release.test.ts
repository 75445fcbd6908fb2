import type { Browser } from 'playwright-core'
import { afterAll, afterEach, beforeAll, expect, it } from 'vitest'
import { launchHeadlessShell } from '../../../scripts/rigs/launch-headless-shell.ts'
import { bundle, importing, PAGE_ENTRIES } from './entries.ts'

let browser: Browser
beforeAll(async () => {
  browser = await launchHeadlessShell()
})
// A page that stayed open would keep running its game.
afterEach(() => Promise.all(browser.contexts().map((context) => context.close())))
afterAll(() => browser.close())

/** Runs in a page or a worker. Runs the code, and lists what it has started or changed. */
async function effectsOf(code: string): Promise<string[]> {
  const effects: string[] = []
  const watch = (owner: object, name: string) => {
    const real = Reflect.get(owner, name)
    const note = () => effects.push(name)
    if (real !== undefined) Reflect.set(owner, name, new Proxy(real, { apply: note, construct: () => [note()] }))
  }
  const started = 'setTimeout setInterval requestAnimationFrame fetch AudioContext WebSocket Worker MessageChannel'
  for (const name of started.split(' ')) watch(globalThis, name)
  watch(EventTarget.prototype, 'addEventListener')
  watch(WebAssembly, 'instantiate')
  const state = () => [...Reflect.ownKeys(globalThis).map(String), globalThis.document?.documentElement.outerHTML]
  const before = new Set(state())
  await new Function(code)()
  return [...effects, ...state().filter((line) => !before.has(line))]
}

it('importing an entry has no effect in a page or in a worker, unless the page takes `audio`', async () => {
  const { code } = await bundle(importing(PAGE_ENTRIES), { ignoreAnnotations: true, treeShaking: false })
  const page = await browser.newPage()
  const started = page.waitForEvent('worker')
  await page.evaluate(() => void Reflect.set(globalThis, 'kept', new Worker(URL.createObjectURL(new Blob([''])))))
  expect(await (await started).evaluate(effectsOf, code)).toEqual([])
  expect(await page.evaluate(effectsOf, code)).toEqual(['AudioContext', 'addEventListener', 'addEventListener'])
  const withoutAudio = await bundle("import { playSound } from 'tickmesh/sound'\nconsole.debug(playSound)")
  expect(await page.evaluate(effectsOf, withoutAudio.code)).toEqual([])
  expect(await page.evaluate(effectsOf, 'setTimeout(() => {}); globalThis.more = 1')).toEqual(['setTimeout', 'more'])
})

const falling = (dimensions: number, kind: string) => `
  import { defineGame, defineRules, physicsReady } from 'tickmesh'
  import { playLocally } from 'tickmesh/local'
  import { physics${dimensions}d as setUp } from 'tickmesh/physics${dimensions}d'
  const physics = setUp({ gravity: { x: 0, y: -10, ${dimensions === 3 ? 'z: 0' : ''} } })
  const ball = { fields: physics.fields, body: physics.body({ shape: { kind: '${kind}', radius: 1 } }) }
  const game = defineGame({ id: 'falling', input: {}, entities: { ball } })
  const rules = defineRules(game, { onJoin: (room, { seat }) => void room.spawn('ball', { owner: seat }) })
  const hasFallen = (room) => new Promise((done) => room.onFrame((view) => view.ball.ownedBy(room.seat)?.y < -1 && done('fell')))
  const isReady = () => { try { return game.physics.bodies.length > 0 } catch (error) { return error.message } }
  globalThis.result = Promise.all([isReady(), physicsReady().then(isReady), playLocally(game, rules).then(hasFallen)])
`

it.each([
  [2, 'circle'],
  [3, 'sphere'],
])('a classic script with bodies in %dD plays, and code that does not wait is told to', async (dimensions, kind) => {
  const page = await browser.newPage()
  await page.addScriptTag({ content: (await bundle(falling(dimensions, kind))).code })
  expect(await page.evaluate('result')).toEqual([expect.stringContaining('await physicsReady()'), true, 'fell'])
})

it('a page can test a game with bodies before Rapier has loaded', async () => {
  const { code } = await bundle(`
    import { defineGame } from 'tickmesh'
    import { physics2d } from 'tickmesh/physics2d'
    import { testMatch } from 'tickmesh/testing'
    const physics = physics2d()
    const ball = { fields: physics.fields, body: physics.body({ shape: { kind: 'circle', radius: 1 } }) }
    const match = testMatch(defineGame({ id: 'early', input: {}, entities: { ball } }), {})
    globalThis.result = match.join().then(({ seat }) => seat)
  `)
  const page = await browser.newPage()
  await page.addScriptTag({ content: code })
  expect(await page.evaluate('result')).toBe(1)
})

it('a constructor of Web Audio takes `audio` at once', async () => {
  const { code } = await bundle(`
    import { audio } from 'tickmesh/sound'
    globalThis.result = new GainNode(audio).context === audio
  `)
  const page = await browser.newPage()
  await page.addScriptTag({ content: code })
  expect(await page.evaluate('result')).toBe(true)
})

it('the first sound plays, in the context that `audio` is', async () => {
  const { code } = await bundle(`
    import { audio, playSound } from 'tickmesh/sound'
    globalThis.result = new Promise((done) => {
      AudioBufferSourceNode.prototype.start = function () { done(this.context === new GainNode(audio).context) }
    })
    // A busy machine must not make the sound too old.
    performance.now = () => 0
    addEventListener('click', () => playSound('coin'))
  `)
  const page = await browser.newPage()
  await page.addScriptTag({ content: code })
  await page.mouse.click(5, 5)
  expect(await page.evaluate('result')).toBe(true)
})
