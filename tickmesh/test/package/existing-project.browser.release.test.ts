/** Runs the commands in projects that `tickmesh new` did not make: in workspaces, with their own configs and each Vite. */
import { existsSync, readdirSync, readFileSync, rmSync } from 'node:fs'
import { join } from 'node:path'
import type { Browser } from 'playwright-core'
import { afterAll, afterEach, beforeAll, describe, expect, it, onTestFinished } from 'vitest'
import { freePort } from '../../../scripts/rigs/free-ports.ts'
import { launchHeadlessShell } from '../../../scripts/rigs/launch-headless-shell.ts'
import { RAPIER_PACKAGES } from '../../src/physics/rapier-package.ts'
import { startImage } from './images.ts'
import { PackedWorkspace } from './packed-workspace.ts'

const RAPIER = RAPIER_PACKAGES[2]
const BOATS = join(import.meta.dirname, 'boats/plain')
const original = (name: string) => readFileSync(join(BOATS, name), 'utf8')
const WORKSPACES = { private: true, workspaces: ['apps/*', 'packages/*'] }

/** Each config has the wrong conditions for its job, which must not choose Tickmesh's client. */
const CONDITIONS = { dev: ['browser', 'production'], prod: ['browser', 'development'], plugin: ['module'] }

const config = (title: keyof typeof CONDITIONS, chunks: string) => `export default {
  base: './',
  resolve: { alias: { '@': process.cwd() + '/src' }, conditions: ${JSON.stringify(CONDITIONS[title])} },
  optimizeDeps: { exclude: ${title === 'plugin' ? "['tickmesh']" : '[]'} },
  plugins: [{ name: 'title', transformIndexHtml: (html) => html.replace('Boats', '${title}') }],
  build: { minify: 'terser', rollupOptions: { input: ['index.html', 'credits.html'], output: { manualChunks: ${chunks} } } },
}`

/** The game and its library need different versions of `ms`. Only the library's version knows weeks. */
const filesOf = (member: string, chunks: string, vitest: string) => ({
  'apps/shop/package.json': { name: 'shop', dependencies: { uuid: '11' } },
  'apps/shop/.env': 'KEY=hush',
  'packages/tuning/package.json': {
    name: '@studio/tuning',
    version: '1.0.0',
    main: 'built.mjs',
    scripts: { build: 'cp source.mjs built.mjs' },
    dependencies: { ms: '2.1.3' },
  },
  'packages/tuning/source.mjs': TUNING,
  'packages/tuning/built.mjs': TUNING,
  'apps/game/package.json': {
    dependencies: { '@studio/tuning': member, ms: '2.0.0', [RAPIER.name]: RAPIER.version },
    devDependencies: { vitest },
  },
  'apps/game/vite/config.dev.mjs': config('dev', chunks),
  'apps/game/vite/config.prod.mjs': config('prod', chunks),
  'apps/game/credits.html': '<!doctype html><title>Credits</title>',
  'apps/game/public/assets/level.txt': 'level',
  'apps/game/src/page.js': `import ms from 'ms'\nconsole.info(ms(1))\n${original('src/page.js')}`,
  'apps/game/src/game.js': `import { SPEED } from '@studio/tuning'\n${original('src/game.js').replaceAll('300', 'SPEED')}`,
  'apps/game/src/server.ts': original('src/server.js').replace('./game.js', '@/game.js'),
  'apps/game/plugin.config.ts': `import { tickmesh } from 'tickmesh/vite'\n${config('plugin', chunks).replace('plugins: [', '$&tickmesh(), ')}`,
  'apps/game/test/game.test.ts': `import { syncTest } from 'tickmesh/testing'
    import { expect, it } from 'vitest'
    import { game, rules } from '@/server.ts'
    it('is deterministic', async () => expect((await syncTest(game, rules, { seconds: 1 })).difference).toBeUndefined())`,
})
const TUNING = "import ms from 'ms'\nexport const SPEED = ms('1w') ? 300 : 0"

let browser: Browser
beforeAll(async () => {
  browser = await launchHeadlessShell()
})
afterAll(() => browser.close())

async function expectToPlay(url: string, title: string, isDevelopment = false): Promise<void> {
  const page = await browser.newPage()
  await page.goto(url)
  const onServer = async () => {
    await page.keyboard.press('ArrowRight', { delay: 200 })
    return Number(await page.textContent('output'))
  }
  await expect.poll(onServer, { timeout: 60_000 }).toBeGreaterThan(100)
  expect(await page.title()).toBe(title)
  await expect.poll(() => page.evaluate("'tickmesh' in window")).toBe(isDevelopment)
  expect(await (await fetch(`${url}/assets/level.txt`)).text()).toBe('level')
  await page.close()
}

describe.each([
  ['6.0.0', 'npm'],
  ['7', 'pnpm'],
  ['8', 'npm'],
] as const)('Vite %s with %s', (vite, installer) => {
  let workspace: PackedWorkspace
  const tickmesh = (...args: string[]) => workspace.exec('tickmesh', ...args)
  const listen = (...command: string[]) => workspace.listen([...command, '--host', 'localhost'])
  const read = (name: string) => workspace.read(`apps/game/${name}`)
  beforeAll(async () => {
    const chunks = vite === '8' ? "(id) => (id.includes('/ms/') ? 'vendor' : undefined)" : "{ vendor: ['ms'] }"
    const files = filesOf(installer === 'npm' ? '*' : 'workspace:*', chunks, vite === '6.0.0' ? '3' : '4')
    // A lock file from the days of Vite 6.0 has a Rollup without hook filters.
    const overrides = { vite, ...(vite === '6.0.0' && { rollup: '4.27.4' }) }
    const root = installer === 'npm' && { 'package.json': { ...WORKSPACES, overrides } }
    workspace = new PackedWorkspace()
    await workspace.setUp({ installer, vite, game: BOATS, files: { ...files, ...root } })
    expect(await workspace.exec('vite', '--version')).toContain(`vite/${vite}`)
  })
  afterEach(() => workspace.stop())
  afterAll(() => workspace.remove())

  it('dev plays in development mode, with the config of its script', async () => {
    await expectToPlay(await listen('tickmesh', 'dev'), 'dev', true)
    expect(workspace.output()).not.toContain('production client')
  })

  it('the plugin works in Vite and in Vitest', async () => {
    await expectToPlay(await listen('vite', '--config', 'plugin.config.ts'), 'plugin', true)
    expect(await workspace.exec('vitest', 'run', '--config', 'plugin.config.ts')).toContain('1 passed')
  })

  it('the build keeps the entries, base and chunks, and plays', async () => {
    // On a slow machine, Rolldown reports the time that the project's Terser takes.
    const printed = (await tickmesh('build')).replace(/\[PLUGIN_TIMINGS].*?Learn more at \S+\s*/s, '')
    expect(printed).toMatch(/^Built dist\/page and dist\/server.*\n$/)
    expect(read('dist/page/index.html')).toContain('"./assets/vendor-')
    expect(read('dist/page/credits.html')).toContain('Credits')
    expect(readdirSync(join(workspace.workdir, 'dist/server')).filter((name) => name.endsWith('.mjs'))).toEqual([
      'game.mjs',
    ])
    await expectToPlay(await listen('tickmesh', 'start'), 'prod')
  })

  it('check and bench load the game', async () => {
    expect(JSON.parse(await tickmesh('check', '--seconds', '1', '--json')).ok).toBe(true)
    await tickmesh('bench', '--only', 'websocket 50 0 0', '--seconds', '2', '--room-size', '2', '--html', 'report.html')
    expect(read('report.html')).toContain('uplot')
  })

  it("a game with Rapier plays, from a file whose rules use Node's modules", async () => {
    const before = read('src/game.js')
    onTestFinished(() => workspace.write({ 'apps/game/src/game.js': before }))
    const rules = `import { hostname } from 'node:os'
      import { defineRules } from 'tickmesh'
      export const rules = defineRules(game, { onJoin: () => console.info(hostname()) })`
    workspace.write({ 'apps/game/src/game.js': original('../physics/src/game.js') + rules })
    const printed = await workspace.exec('tickmesh', 'build', '--config', 'plugin.config.ts')
    expect(printed).not.toContain('contains the rules')
    const [, wasm] = /rel="preload".* href="([^"]+\.wasm)"/.exec(read('dist/page/index.html')) ?? []
    const url = await listen('tickmesh', 'start')
    const { headers } = await fetch(`${url}/${wasm}`, { headers: { 'accept-encoding': 'br' } })
    expect([headers.get('content-type'), headers.get('content-encoding')]).toEqual(['application/wasm', 'br'])
    await expectToPlay(url, 'plugin')
  })

  it('a syntax error is reported with its place', async () => {
    const before = read('src/server.ts')
    onTestFinished(() => workspace.write({ 'apps/game/src/server.ts': before }))
    workspace.write({ 'apps/game/src/server.ts': `\nconst = 1\n${before}` })
    await expect(tickmesh('check')).rejects.toThrow(/^ *src\/server\.ts:2:7: /m)
  })

  if (vite === '7')
    it('dev and build warn if NODE_ENV gives a page the other client', async () => {
      await expectToPlay(await listen('NODE_ENV=production', 'tickmesh', 'dev'), 'dev')
      expect(workspace.output()).toContain('A page has joined with the production client')
      const printed = await workspace.exec('NODE_ENV=test', 'tickmesh', 'build')
      expect(printed).toContain('NODE_ENV is "test", so this is a development build')
    })

  if (vite !== '8')
    it("the image builds the workspace's packages, and plays without its other projects", async () => {
      // With npm, the flag overrides the script.
      await tickmesh('deploy', 'fly', ...(installer === 'npm' ? ['--config', 'vite/config.dev.mjs'] : []))
      workspace.delete('packages/tuning/built.mjs')
      onTestFinished(() => workspace.write({ 'packages/tuning/built.mjs': TUNING }))
      const image = await workspace.buildImage('apps/game/Dockerfile')
      // The image must not need the stage that has built it.
      rmSync(join(image.root, '../build'), { recursive: true })
      const { url } = await startImage(image, await freePort())
      await expectToPlay(url, installer === 'npm' ? 'dev' : 'prod')
      expect(existsSync(join(image.root, 'game/node_modules/@studio/tuning/built.mjs'))).toBe(true)
      const files = readdirSync(image.root, { recursive: true, encoding: 'utf8' })
      expect(files.filter((file) => /node_modules\/(?:vite|uuid|shop)$|apps\/shop/.test(file))).toEqual([])
    })
})

it('Vite 5 gets one line from the commands, and the same from the plugin', async () => {
  const workspace = new PackedWorkspace()
  onTestFinished(() => workspace.remove())
  const plugin = "import { tickmesh } from 'tickmesh/vite'\nexport default { plugins: [tickmesh()] }"
  const files = { '.npmrc': 'legacy-peer-deps=true', 'apps/game/vite.config.mjs': plugin }
  await workspace.setUp({ vite: '5', game: BOATS, files })
  for (const command of ['dev', 'check', 'build', 'bench', 'deploy'])
    await expect(workspace.exec('tickmesh', command)).rejects.toThrow(
      /^Command failed.*(?:\s+The bench calls no effects.*|\s+Tickmesh needs Vite 6 or newer, but this project has 5.* npm install -D vite@6)+(?<=vite@6)\s*$/,
    )
  await expect(workspace.exec('vite', 'build')).rejects.toThrow('Tickmesh needs Vite 6')
})
