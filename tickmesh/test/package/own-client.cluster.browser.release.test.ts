/** Plays the manual's projects whose client Vite does not build, from the packed package: with webpack, and with no bundler. */
import { existsSync } from 'node:fs'
import { readFile } from 'node:fs/promises'
import { join } from 'node:path'
import type { Browser, Page } from 'playwright-core'
import { afterAll, afterEach, beforeAll, describe, expect, it, onTestFinished } from 'vitest'
import { freePort } from '../../../scripts/rigs/free-ports.ts'
import { launchHeadlessShell } from '../../../scripts/rigs/launch-headless-shell.ts'
import { repository } from './commands.ts'
import { startImage } from './images.ts'
import { type Files, PackedGame } from './packed-game.ts'

const SOON = { timeout: 60_000 }
const WEBPACK = ['webpack@5.114.5', 'webpack-cli@7.3.4', 'webpack-dev-server@5.2.7']

let browser: Browser
/** The project of the running suite. */
let game: PackedGame

/** The code blocks of a manual page, by the file names in their labels. */
async function filesOf(page: string): Promise<Record<string, string>> {
  const markdown = await readFile(join(repository, 'docs/manual', page), 'utf8')
  return Object.fromEntries(
    [...markdown.matchAll(/^```\w+ \[(.+)\]\n([\s\S]*?)^```$/gm)].map((block) => block.slice(1)),
  )
}

async function create(files: Files, ...packages: readonly string[]): Promise<void> {
  game = new PackedGame()
  game.write(files)
  await game.install('--save-dev', ...packages)
}

/** The file gets its old text back after the test. */
function edit(name: string, from: string, to: string): void {
  const text = game.read(name)
  expect(text).toContain(from)
  onTestFinished(() => game.write({ [name]: text }))
  game.write({ [name]: text.replace(from, to) })
}

const tickmesh = (...args: string[]) => game.exec('tickmesh', ...args)
const serve = (...command: string[]) => game.listen(command)
const statusOf = async (url: string) => (await fetch(url)).status

/** `said` has the page's warnings and errors. The page notes where it draws each boat. */
async function open(url: string): Promise<{ page: Page; said: string[] }> {
  const page = await (await browser.newContext({ viewport: { width: 640, height: 360 } })).newPage()
  const said: string[] = []
  page.on('pageerror', (error) => said.push(String(error)))
  page.on('console', (message) => ['error', 'warning'].includes(message.type()) && said.push(message.text()))
  await page.addInitScript(`CanvasRenderingContext2D.prototype.fillRect = (x, y, width) => {
    if (width === 40) (globalThis.boats ??= []).push(x + 20)
  }`)
  await page.goto(url)
  return { page, said }
}

/** Where the page has drawn boats since the last call. Empty while it reloads. */
const boatsIn = (page: Page) => page.evaluate<number[]>('globalThis.boats?.splice(0) ?? []').catch(() => [])

/** A second player sees the first one's boat move, so the input has gone through the server. */
async function expectToPlay(url: string): Promise<void> {
  const first = await open(url)
  await expect.poll(() => boatsIn(first.page), SOON).toContain(100)
  await first.page.keyboard.down('ArrowRight')
  await expect.poll(() => boatsIn(first.page), SOON).toContain(1000)
  const second = await open(url)
  await expect.poll(() => boatsIn(second.page), SOON).toEqual(expect.arrayContaining([100, 1000]))
  expect([...first.said, ...second.said].filter((line) => !line.includes('[tickmesh'))).toEqual([])
  for (const { page } of [first, second]) await page.context().close()
}

/** A misspelled option is reported only by a client with development checks. */
async function expectLiveEdits(url: string, gameFile: string, pageFile: string): Promise<void> {
  const { page, said } = await open(url)
  await expect.poll(() => boatsIn(page), SOON).toContain(100)
  edit('src/server.js', 'onJoin:', 'onTick(room) { for (const boat of room.world.boat) boat.x = 333 },\nonJoin:')
  await expect.poll(() => boatsIn(page), SOON).toContain(333)
  await page.evaluate('globalThis.isOld = true')
  edit(gameFile, 'fields: {', 'fields: { z: fixed(0, 9, 1),')
  await expect.poll(() => page.evaluate('globalThis.isOld').catch(() => true), SOON).toBeUndefined()
  await expect.poll(() => boatsIn(page), SOON).toContain(333)
  edit(pageFile, 'resumeAfterReload', 'resumeAfterRelaod')
  await expect.poll(() => said.join(), SOON).toContain('resumeAfterRelaod')
}

beforeAll(async () => {
  browser = await launchHeadlessShell()
})
afterEach(async () => {
  for (const context of browser.contexts()) await context.close()
  game.stop()
  game.delete('data')
})
afterAll(() => browser?.close())

describe('a client without a bundler', () => {
  let withoutVite = ''

  beforeAll(async () => {
    await create(await filesOf('no-bundler.md'))
    withoutVite = await tickmesh('build').catch(String)
    await game.exec('npm', 'install', '-D', 'vite')
  })
  afterAll(() => game.remove())

  it('is told to install Vite for the server', () => {
    expect(withoutVite).toContain('This command needs Vite, which is not installed. Run: npm install -D vite')
  })

  it('plays under dev, with development checks, and follows edits', async () => {
    const url = await serve('tickmesh', 'dev')
    await expectToPlay(url)
    for (const path of ['src/server.js', 'package.json', `@fs${game.folder}/src/server.js`])
      expect(await statusOf(`${url}/${path}`)).toBe(404)
    await expectLiveEdits(url, 'public/game.js', 'public/index.html')
  })

  it('plays in production, without development checks', async () => {
    edit('public/index.html', 'resumeAfterReload', 'resumeAfterRelaod: true, resumeAfterReload')
    await tickmesh('build')
    const url = await serve('tickmesh', 'start')
    await expectToPlay(url)
    const { page, said } = await open(url)
    await expect.poll(() => boatsIn(page), SOON).toContain(100)
    expect(said).toEqual([])
  })
})

describe('a client that webpack builds', () => {
  beforeAll(async () => {
    const plain = await filesOf('no-bundler.md')
    const [, script = ''] = /<script type="module">([\s\S]*)<\/script>/.exec(plain['public/index.html'] ?? '') ?? []
    const files = {
      ...(await filesOf('own-bundler.md')),
      'dist/index.html': '<!doctype html><link rel="icon" href="data:," /><script defer src="main.js"></script>',
      'src/page.js': script.replace("game, 'tickmesh'", "game, '/tickmesh'"),
      'src/game.js': plain['public/game.js'] ?? '',
      'src/server.js': plain['src/server.js']?.replace('../public/', './') ?? '',
    }
    await create(files, 'vite', ...WEBPACK)
    await game.exec('npm', 'run', 'build')
  })
  afterAll(() => game.remove())

  it("plays through webpack's dev server, with development checks, and follows edits", async () => {
    edit('webpack.config.cjs', 'http://localhost:5173', await serve('tickmesh', 'dev'))
    const url = await serve('webpack', 'serve', '--mode', 'development')
    await expectToPlay(url)
    await expectLiveEdits(url, 'src/game.js', 'src/page.js')
  })

  it('reloads into its seat after an edit of a level that only the server reads', async () => {
    game.write({ 'src/sea.json': '{ "depth": 1 }' })
    edit('src/game.js', 'export const game = defineGame({', `import { level } from 'tickmesh'\n$& level: level(),`)
    const withLevel = 'onCreate: (room) => room.setLevel(sea), upgrade: { level: () => sea },'
    edit('src/server.js', 'export const rules = defineRules(game, {', `import sea from './sea.json'\n$& ${withLevel}`)
    // The page asks for no reload for a new version, and a new player after an ordinary reload.
    edit('src/page.js', 'resumeAfterReload: true', "resumeAfterReload: false, reloadWhen: 'asked'")
    edit('webpack.config.cjs', 'http://localhost:5173', await serve('tickmesh', 'dev'))
    const { page } = await open(await serve('webpack', 'serve', '--mode', 'development'))
    const state = 'tickmesh.rooms.map((room) => [room.level.depth, room.players.get(room.seat).id]).at(-1)'
    const read = () => page.evaluate<[number, string] | undefined>(state).catch(() => undefined)
    await expect.poll(read, SOON).toEqual([1, expect.any(String)])
    const [, playerId] = (await read()) ?? []
    edit('src/sea.json', '1', '2')
    await expect.poll(read, SOON).toEqual([2, playerId])
  })

  it('is served by dev without a dev server of its own, and reloads when its folder changes', async () => {
    const { page } = await open(await serve('tickmesh', 'dev'))
    await expect.poll(() => boatsIn(page), SOON).toContain(100)
    edit('dist/index.html', '<link', '<title>Edited</title><link')
    await expect.poll(() => page.title().catch(String), SOON).toBe('Edited')
  })

  it.each([[[]], [['--shards', '2']]])('plays under start %j, which serves nothing of the server', async (flags) => {
    const url = await serve('tickmesh', 'start', ...flags)
    await expectToPlay(url)
    for (const path of ['game.mjs', 'dist-server/game.mjs', 'server/game.mjs'])
      expect(await statusOf(`${url}/${path}`)).toBe(404)
  })

  it.each([[[]], [['--shards', '2']]])('plays from another host, with start %j', async (flags) => {
    edit('package.json', '"clientDir": "dist"', '"clientDir": false')
    const server = await game.listen(['tickmesh', 'start', ...flags], '/healthz')
    await expect.poll(game.output, SOON).toContain('without a client')
    expect(await statusOf(`${server}/index.html`)).not.toBe(200)
    edit('src/page.js', "'/tickmesh'", `'${server}/tickmesh'`)
    await expectToPlay(await serve('webpack', 'serve', '--mode', 'development'))
  })

  it("does not start if the journals would be in the client's folder", async () => {
    await expect(tickmesh('start', '--matches-dir', 'dist/matches')).rejects.toThrow('every player can download')
    expect(existsSync(join(game.folder, 'dist/matches'))).toBe(false)
  })

  it('plays from the image of tickmesh deploy', async () => {
    edit('package.json', ' && tickmesh build', '')
    await tickmesh('deploy', 'compose', '--domain', 'game.example.com')
    const { url } = await startImage(await game.buildLinkedImage(), await freePort())
    await expectToPlay(url)
  })

  it('works with the other commands', async () => {
    await tickmesh('check', '--seconds', '2')
    await tickmesh('synctest', '--seconds', '2')
    await tickmesh('bench', '--players', '2', '--seconds', '2')
    await tickmesh('doctor', '--port', `${await freePort()}`)
    expect(await tickmesh('diff', 'dist-server')).toMatch(/^Build: \w+$/m)
  })

  it('is told what to declare', async () => {
    edit('package.json', '"clientDir"', '"other"')
    await expect(tickmesh('build')).rejects.toThrow('npm pkg set tickmesh.clientDir=dist')
  })
})
