// @module-tag long
/** Builds pages with the Vite plugin, and lets them play the same match as the client's sources. */
import { mkdirSync, mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { fileURLToPath } from 'node:url'
import { type ClientHost, joinOver, type Room } from '@tickmesh/client'
import { RoomHost, type Rules } from '@tickmesh/server/host'
import { defineGame, type Game, Impairment, type Shape } from '@tickmesh/shared'
import { createLinkPair, type Link, VirtualScheduler } from '@tickmesh/shared/internal'
import { createBuilder } from 'vite'
import { afterAll, describe, expect, it, vi } from 'vitest'
import { rounds } from '../../../scripts/rounds.ts'
import * as constants from '../../../shared/src/features.ts'
import { blankPrior } from '../../../shared/src/wire/snapshots/prior.ts'
import { makeLayout } from '../../../shared/src/wire/snapshots/snapshot-layout.ts'
import { type PluginOptions, tickmesh } from '../../src/vite/plugin.ts'
import { FEATURE_WORDS } from '../../src/vite/shrink/unused-features.ts'
import { FEATURES, gameSource } from './feature-games.ts'

interface Client {
  readonly defineGame: (definition: unknown) => Game
  readonly joinOver: typeof joinOver
  readonly definition: unknown
}

interface Project extends Client {
  readonly root: string
  readonly rules: Rules<Shape>
}

/** Code that is in no module, and has an internal name of the client. */
const BANNER = 'console.assert({ session: 1 }.session);'
const folder = mkdtempSync(join(tmpdir(), 'tickmesh-shrink-'))
afterAll(() => rmSync(folder, { recursive: true, force: true }))
const pathOf = (file: string) => JSON.stringify(fileURLToPath(new URL(`../../../${file}`, import.meta.url)))
const defineAny = defineGame as Client['defineGame']

/** Writes a project whose game has these features, and loads it without a build. */
async function project(features: readonly string[]): Promise<Project> {
  const others = features.filter((name) => name !== 'USES_PRIOR')
  const plain = others.length < features.length ? defineAny((await project(others)).definition) : undefined
  const prior = plain === undefined ? '' : blankPrior(makeLayout(plain).modelCount).text
  const root = mkdtempSync(join(folder, 'game-'))
  mkdirSync(join(root, 'src'))
  const head = `import * as t from ${pathOf('shared/src/authors.ts')}\nconst PRIOR = '${prior}'\n`
  writeFileSync(join(root, 'src/game.js'), head + gameSource(features))
  const { definition, rules } = await import(join(root, 'src/game.js'))
  return { root, definition, rules, defineGame: defineAny, joinOver }
}

/** Builds a page that exports its client. `more` is further code of the page. */
async function build(root: string, options: PluginOptions = {}, more = ''): Promise<{ file: string; code: string }> {
  const input = join(root, 'src/page.js')
  writeFileSync(
    input,
    `export { definition } from './game.js'
     export { defineGame } from ${pathOf('shared/src/authors.ts')}
     export { joinOver } from ${pathOf('client-sdk/src/index.ts')}
     ${more}`,
  )
  vi.stubEnv('NODE_ENV', 'production')
  try {
    const rolldownOptions = { input, preserveEntrySignatures: 'strict', output: { banner: BANNER } } as const
    const builder = await createBuilder({
      root,
      plugins: [tickmesh(options)],
      logLevel: 'error',
      build: { rolldownOptions },
    })
    for (const [name, environment] of Object.entries(builder.environments))
      if (name === 'client') await builder.build(environment)
  } finally {
    vi.unstubAllEnvs()
  }
  const assets = join(root, 'dist/page/assets')
  const file = join(assets, readdirSync(assets).find((name) => name.startsWith('page-')) ?? '')
  return { file, code: readFileSync(file, 'utf8') }
}

/** Records what a page sees of the room. */
function watch(room: Room<Shape>, game: Game, log: unknown[]): void {
  const names = ['id', 'owner', ...(game.entities[0]?.fields ?? []).map(({ name }) => name)]
  const read = (dot: object, name: string) => Reflect.get(dot, name)?.up ?? Reflect.get(dot, name)
  room.onFrame((view, frame) =>
    log.push(frame, ...[...(view.dot ?? [])].map((dot) => names.map((name) => read(dot, name)))),
  )
  room.onConnection((state) => log.push(state))
  room.onStall((stall) => log.push(stall))
  if (game.events.length > 0) room.onEvent('beat', (values, info) => log.push(values, info))
  if (game.toClient.length > 0) room.onMessage('said', (values) => log.push(values))
}

/** Two players play for four seconds on a bad network, and one loses its link. Returns all that they sent and saw. */
async function play(client: Client, { definition, rules }: Project): Promise<string[]> {
  const log: unknown[] = []
  const scheduler = new VirtualScheduler()
  const now = () => scheduler.now()
  const at = (timeMs: number, run: () => void) => scheduler.at(timeMs, run)
  const server = new RoomHost(defineAny(definition), rules, {
    timer: { nowMs: now, wakeAt: at },
    seed: 1,
    development: false,
  })
  const links: Link[] = []
  const connect = (): Link => {
    const path = (seed: number) => new Impairment({ seed, delayMs: 40, jitterMs: 30, loss: 0.1 })
    const [near, far] = createLinkPair(scheduler, path(links.length), path(links.length + 9), { ordered: false })
    const send = near.send.bind(near)
    near.send = (channel, bytes) => {
      if (channel === 'datagram') log.push([...bytes])
      send(channel, bytes)
    }
    server.accept(far)
    links.push(near)
    return near
  }
  const host: ClientHost = {
    now,
    at,
    requestFrame: (run) => at(now() + 16, run),
    isAway: () => false,
    random: () => 0.5,
  }
  const game = client.defineGame(client.definition)
  const sample = () => {
    const [x, y] = [Math.sin(now() / 200), Math.cos(now() / 300)]
    return { move: { x, y }, look: { x, y: 1 }, aim: x, hold: x > 0 }
  }
  const rooms: Room<Shape>[] = []
  for (const link of [connect(), connect()]) {
    void client.joinOver(game, link, host, { sample, redial: async () => connect() }).then((room) => {
      watch(room, game, log)
      rooms.push(room)
    })
  }
  for (let ms = 0; ms < 4_000; ms += 5) {
    scheduler.runUntil(ms)
    await Promise.resolve()
    if (ms === 2_000) links[0]?.close({ code: 'CONNECTION_LOST', message: 'the test cut the link.' })
    for (const room of ms % 250 === 0 ? rooms : []) {
      if (game.presses.length > 0) room.press('jump' as never)
      if (game.toServer.length > 0) room.send('say', { n: ms / 5 })
    }
  }
  expect(rooms.map(({ stats }) => stats.reconnects).sort()).toEqual([0, 1])
  return [...log, ...rooms.map(({ stats }) => stats)].map((entry) => JSON.stringify(entry))
}

const NAMES = Object.keys(FEATURES)

it('the plugin and these tests know every constant of features.ts', () => {
  expect(Object.keys(FEATURE_WORDS)).toEqual(Object.keys(constants).sort())
  expect(NAMES).toEqual(Object.keys(constants).sort())
})

describe('a page that the plugin has shrunk', { timeout: 60_000 }, () => {
  // The code of physics has the words of many other features.
  const small = NAMES.filter((name) => name !== 'USES_PHYSICS')
  const halves = [0, 1].map((half) => small.filter((name, n) => n % 2 === half && name !== 'USES_MOTION'))
  const games = [[], ...halves, ['USES_MOTION'], ...NAMES.map((name) => [name]).slice(0, rounds(0, NAMES.length))]

  it.each(games.map((features) => ({ features })))(
    'plays exactly as the sources do, with $features',
    async ({ features }) => {
      const sources = await project(features)
      const { file, code } = await build(sources.root)
      expect(code).not.toMatch(/USES_|newestInputTick/)
      expect(code).toContain('{session:1}.session')
      expect(await play(await import(file), sources)).toEqual(await play(sources, sources))
    },
  )

  it('refuses a definition from outside that needs what was left out', async () => {
    const page: Client = await import((await build((await project([])).root)).file)
    // A step's call of `seenBy` or `spawn` is refused when it runs.
    for (const name of NAMES.filter((name) => name !== 'USES_SEEN_BY' && name !== 'USES_SPAWNS')) {
      const { definition } = await project([name])
      expect(() => page.defineGame(definition), name).toThrow(/built without .* shrink: false/)
    }
  })

  it.each(['USES_SEEN_BY', 'USES_SPAWNS'])('refuses a step from outside that needs %s', async (name) => {
    const page: Client = await import((await build((await project([])).root)).file)
    const sources = await project([name])
    await expect(play({ ...page, definition: sources.definition }, sources)).rejects.toThrow(/built without/)
  })

  it("keeps Vite's code for preloading only if the page has a dynamic import of its own", async () => {
    const { root } = await project([])
    writeFileSync(join(root, 'src/menu.js'), 'export const title = "Menu"')
    expect((await build(root)).code).not.toContain('vite:preloadError')
    expect((await build(root, {}, "export const menu = () => import('./menu.js')")).code).toContain('vite:preloadError')
  })

  it('keeps an internal name that the page uses, too', async () => {
    const { file } = await build((await project([])).root, {}, 'export const newest = (ring) => ring.newestTick')
    expect((await import(file)).newest({ newestTick: 7 })).toBe(7)
  })

  it('plays a game from outside if it contains no definition of its own', async () => {
    const bare = mkdtempSync(join(folder, 'bare-'))
    mkdirSync(join(bare, 'src'))
    writeFileSync(join(bare, 'src/game.js'), 'export const definition = globalThis.definition')
    const page: Client = await import((await build(bare)).file)
    const sources = await project(halves[0] ?? [])
    expect(await play({ ...page, definition: sources.definition }, sources)).toEqual(await play(sources, sources))
  })

  it.each([
    ['`shrink` is false', { shrink: false }, ''],
    ['it imports a module from outside', {}, "import 'https://example.com/mod.js'"],
    ['it does so later', {}, "export const load = () => import('https://example.com/mod.js')"],
    ['it computes what it imports', {}, 'export const load = (url) => import(/* @vite-ignore */ url)'],
    ['it computes a part of that', {}, 'export const load = (id) => import(/* @vite-ignore */ "/games/" + id)'],
  ])('is whole if %s', async (_when, options, more) => {
    const { code } = await build((await project([])).root, options, more)
    expect(code).toContain('newestTick')
    expect(code).toContain('messages wait for the server')
  })
})
