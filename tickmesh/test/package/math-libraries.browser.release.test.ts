/** A game from the packed package whose step calls three.js and Phaser, in each way that an author runs it. */
import { afterAll, afterEach, beforeAll, expect, it, onTestFinished } from 'vitest'
import { launchHeadlessShell } from '../../../scripts/rigs/launch-headless-shell.ts'
import { PackedGame } from './packed-game.ts'

/** Page, server and test import `early` before the game, and the page's build gives it a chunk of its own. */
const FILES = {
  'early/package.json':
    '{ "name": "early", "version": "1.0.0", "type": "module", "main": "index.js", "dependencies": { "sat": "0.9.0" } }',
  'early/index.js': `import SAT from 'sat'
    export const { sin } = Math
    export const ease = (x) => Math.pow(x, 2.4)
    export const folded = () => [Math.sin(0.3), Math.pow(0.3, 2.4), Math.exp(0.3), Math.cbrt(0.3), Math.log2(0.3)]
    export const length = () => new SAT.Vector(0, -84).rotate(Math.PI / 2).x`,
  'index.html': '<!doctype html><script type="module" src="/src/page.js"></script>',
  'vite.config.mjs': `import { tickmesh } from 'tickmesh/vite'
    const output = { codeSplitting: { groups: [{ name: 'early', test: /early/ }] } }
    export default { plugins: [tickmesh()], environments: { client: { build: { rolldownOptions: { output } } } } }`,
  'src/game.js': `import 'tickmesh/deterministic-math'
    import { ease, folded, length, sin } from 'early'
    import Phaser from 'phaser'
    import { Quaternion } from 'three'
    import { defineGame, int } from 'tickmesh'
    export function probe() {
      if (sin !== Math.sin || String(sin).includes('native')) throw new Error('a library has the native sine')
      if (String(ease).includes('**')) throw new Error('the minifier has replaced Math.pow')
      if (String(folded).split('Math.').length !== 6) throw new Error('the minifier has computed ' + folded)
      const turn = new Quaternion().slerp(new Quaternion(0, 1, 0, 0), 2 / 3)
      return Math.round(new Phaser.Math.Vector2(length(), 0).rotate(Math.acos(turn.w)).x)
    }
    const dot = { fields: { x: int(0, 100) }, step(dot) { dot.x = probe() } }
    export const game = defineGame({ id: 'turning', input: {}, entities: { dot }, attributes: { room: { x: 0 } } })`,
  'src/rules.js': `export const rules = {
      onJoin(room, { seat }) { room.spawn('dot', { owner: seat }) },
      onTick(room) { for (const { x } of room.world.dot) if (x > room.attributes.x) room.setAttributes({ x }) },
    }`,
  'src/server.js': "import 'early'\nexport { game } from './game.js'\nexport { rules } from './rules.js'",
  'src/page.js': `import 'early'
    import { join } from 'tickmesh/client'
    import { playLocally } from 'tickmesh/local'
    import { game, probe } from './game.js'
    import { rules } from './rules.js'
    const rooms = [await join(game, '/tickmesh'), await playLocally(game, rules)]
    setInterval(() => (document.title = [probe(), ...rooms.map((room) => room.attributes.x)].join()), 50)`,
  'test/game.test.js': `import 'early'
    import { testMatch } from 'tickmesh/testing'
    import { expect, it } from 'vitest'
    import { game, rules } from '../src/server.js'
    it('turns', async () => {
      const match = testMatch(game, rules)
      await match.join()
      await match.run(200)
      expect(match.room.attributes.x).toBe(42)
    })`,
}

const packed = new PackedGame()

beforeAll(async () => {
  for (const [name, text] of Object.entries(FILES)) packed.write({ [name]: text.replaceAll('\n    ', '\n') })
  await packed.install('--save-dev', '--install-links', './early', 'three', 'phaser', 'vite', 'vitest')
})
afterEach(() => packed.stop())
afterAll(() => packed.remove())

async function expectToPlay(command: string): Promise<void> {
  const url = await packed.listen(['tickmesh', command, '--record', command])
  const browser = await launchHeadlessShell()
  onTestFinished(() => browser.close())
  const page = await browser.newPage()
  const errors = new Set<string>()
  page.on('pageerror', ({ message }) => errors.add(message))
  page.on('console', (line) => line.text().includes('NON_DETERMINISTIC') && errors.add(line.text()))
  await page.goto(url)
  const shown = async () => [(await page.title()) || packed.output(), ...errors]
  await expect.poll(shown, { timeout: 40_000 }).toEqual(['42,42,42'])
  await page.close()
  await packed.stopGently()
  expect(await packed.exec('tickmesh', 'replay', '--check', command)).toMatch(/\d ticks/)
}

it('plays under dev, online, offline and in a replay', () => expectToPlay('dev'))

it('passes its test and tickmesh check', async () => {
  expect(await packed.exec('vitest', 'run')).toContain('1 passed')
  expect(await packed.exec('tickmesh', 'check', '--seconds', '1')).not.toContain('NON_DETERMINISTIC')
})

it('plays when built, online, offline and in a replay, without its sources and devDependencies', async () => {
  await packed.exec('tickmesh', 'build')
  await packed.exec('npm', 'prune', '--omit=dev')
  packed.delete('src')
  await expectToPlay('start')
})
