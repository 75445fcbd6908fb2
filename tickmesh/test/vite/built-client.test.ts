/** Builds pages with the Vite plugin, and lets them play the same match as the client's sources. */
import { mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { dirname, join } from 'node:path'
import { fileURLToPath } from 'node:url'
import { type ClientHost, joinOver, type Room } from '@tickmesh/client'
import { RoomHost, type Rules } from '@tickmesh/server/host'
import { defineGame, type Game, type Shape } from '@tickmesh/shared'
import { createLinkPair, Impairment, type Link, requestOf, VirtualScheduler } from '@tickmesh/shared/internal'
import { createBuilder, type InlineConfig, mergeConfig, type Rolldown } from 'vite'
import { afterAll, describe, expect, it, vi } from 'vitest'
import { rounds } from '../../../scripts/rigs/rounds.ts'
import { blankPrior } from '../../../shared/src/wire/snapshots/compression-prior.ts'
import { makeLayout } from '../../../shared/src/wire/snapshots/snapshot-layout.ts'
import { BUILT_GAME, BUILT_SERVER } from '../../src/project/build-output-paths.ts'
import { tickmesh } from '../../src/vite/plugin.ts'
import { GAME_ENVIRONMENT } from '../../src/vite/server-environment.ts'
import { FEATURES, gameSource } from './feature-games.ts'

interface Client {
  readonly define: (definition: unknown) => Game
  readonly joinOver: typeof joinOver
  readonly game: Game
}

interface Project extends Client {
  readonly root: string
  readonly definition: unknown
  readonly rules: Rules<Shape>
}

const folder = mkdtempSync(join(tmpdir(), 'tickmesh-built-client-'))
afterAll(() => rmSync(folder, { recursive: true, force: true }))
const pathOf = (file: string) => JSON.stringify(fileURLToPath(new URL(`../../../${file}`, import.meta.url)))
const defineAny = defineGame as Client['define']
const TICKMESH = pathOf('shared/src/index.ts')

/** Writes a project whose game has these features, and loads it without a build. */
async function project(features: readonly string[]): Promise<Project> {
  const others = features.filter((name) => name !== 'prior')
  const plain = others.length < features.length ? defineAny((await project(others)).definition) : undefined
  const prior = plain === undefined ? '' : blankPrior(makeLayout(plain).modelCount).text
  const root = mkdtempSync(join(folder, 'game-'))
  mkdirSync(join(root, 'src'))
  const head = `import * as t from ${TICKMESH}\nconst PRIOR = '${prior}'\n`
  writeFileSync(join(root, 'src/game.js'), head + gameSource(features))
  const { definition, game, rules } = await import(join(root, 'src/game.js'))
  return { root, definition, game, rules, define: defineAny, joinOver }
}

interface Setup {
  readonly config?: InlineConfig
  /** Further code of the page. */
  readonly more?: string
  /** Further files, by their path in the project. */
  readonly files?: Readonly<Record<string, string>>
}

/** Builds a page that exports its client. Returns the code of all its chunks, and a function that runs the page. */
async function build(root: string, { config = {}, more = '', files = {} }: Setup = {}) {
  const page = `
    export { game } from './game.js'
    export { defineGame as define } from ${TICKMESH}
    export { joinOver } from ${pathOf('client-sdk/src/index.ts')}
    ${more}`
  for (const [path, text] of Object.entries({ 'src/page.js': page, ...files })) {
    mkdirSync(dirname(join(root, path)), { recursive: true })
    writeFileSync(join(root, path), text)
  }
  const input = join(root, 'src/page.js')
  const output = { name: 'page', entryFileNames: '[name].mjs', chunkFileNames: '[name]-[hash].mjs' }
  const rolldownOptions = { input, preserveEntrySignatures: 'strict', output }
  const usual = { root, plugins: [tickmesh()], logLevel: 'error', build: { rolldownOptions } }
  vi.stubEnv('NODE_ENV', 'production')
  try {
    const builder = await createBuilder(mergeConfig(usual, config))
    const { client } = builder.environments
    const built = (client && (await builder.build(client))) as Rolldown.RolldownOutput
    const code = built.output.map((file) => (file.type === 'chunk' ? file.code : '')).join('\n')
    const load = async (): Promise<Client> =>
      code.includes('var page=') ? new Function(`${code}; return page`)() : import(join(root, 'dist/page/page.mjs'))
    return { code, load }
  } finally {
    vi.unstubAllEnvs()
  }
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
  room.onAttributes(() =>
    log.push(
      room.attributes,
      [...room.players.values()].map(({ id: _random, ...player }) => player),
    ),
  )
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
  const { game } = client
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
      const press = room.press as (name: string, given?: unknown) => void
      for (const { name, values } of game.presses) press(name, values && { y: ms / 10 })
      if (game.toServer.length > 0) room.send('say', { n: ms / 5 })
      if (game.toServer.some(requestOf)) void room.request('say', { n: 1 }).then((answer) => log.push(answer))
    }
  }
  expect(rooms.map(({ stats }) => stats.reconnects).sort()).toEqual([0, 1])
  return [...log, ...rooms.map(({ stats }) => stats)].map((entry) => JSON.stringify(entry))
}

const NAMES = Object.keys(FEATURES)

describe('a production build', { timeout: 60_000 }, () => {
  it('sends the origins of shots, even if only the server has the code that casts rays', async () => {
    const sources = await project(['presses', 'rayFilters'])
    const step = FEATURES.rayFilters?.step ?? ''
    const file = join(sources.root, 'src/game.js')
    const source = readFileSync(file, 'utf8')
    writeFileSync(file, source.replace(step, `if (import.meta.env.SSR) { ${step} }`))
    const page = await (await build(sources.root)).load()
    const unbuilt = join(sources.root, 'src/as-on-the-client.js')
    writeFileSync(unbuilt, source.replace(step, ''))
    const { game } = await import(unbuilt)
    expect(await play(page, sources)).toEqual(await play({ ...sources, game }, sources))
  })

  // Physics takes long, and `motion` would replace `linear`.
  const combinable = NAMES.filter((name) => name !== 'physics' && name !== 'motion')
  const halves = [0, 1].map((half) => combinable.filter((_name, n) => n % 2 === half))
  const games = [[], ...halves, ['motion'], ['physics']].slice(0, rounds(4, 5))

  it.for(games.map((features) => ({ features })))(
    'plays exactly as the sources do, with $features',
    { tags: ['long'] },
    async ({ features }) => {
      const sources = await project(features)
      // Vite would preload the imports of Rapier's chunk through `document`, which Node lacks.
      const config = features.includes('physics') ? { build: { modulePreload: false } } : {}
      const page = await (await build(sources.root, { config })).load()
      expect(await play(page, sources)).toEqual(await play(sources, sources))
    },
  )

  it('plays a game whose definition comes from outside of the bundle', { tags: ['long'] }, async () => {
    const page = await (await build((await project([])).root)).load()
    const sources = await project(['angles', 'events', 'messages', 'motion', 'presses', 'seenBy', 'spawns'])
    const game = page.define(sources.definition)
    expect(await play({ ...page, game }, sources)).toEqual(await play(sources, sources))
  })
})

describe('a page with other build settings', { tags: ['long'], timeout: 60_000 }, () => {
  const output = (options: Rolldown.OutputOptions): Setup => ({
    config: { build: { rolldownOptions: { output: options } } },
  })
  const assigning = { target: 'es2020', assumptions: { setPublicClassFields: true } }

  it.each<[string, Setup]>([
    ['a CommonJS project', { files: { 'package.json': '{ "type": "commonjs" }' } }],
    ['one file', output({ codeSplitting: false })],
    ['a plain script', output({ format: 'iife' })],
    [
      'a chunk for the client',
      output({ codeSplitting: { groups: [{ name: 'vendor', test: /(shared|client-sdk).src/ }] } }),
    ],
    ['no minifier', { config: { build: { minify: false } } }],
    ['esbuild and an old target', { config: { build: { minify: 'esbuild', target: 'es2020', sourcemap: true } } }],
    ...['es2017', 'safari15'].map((target): [string, Setup] => [target, { config: { build: { target } } }]),
    ['class fields as assignments', { config: { oxc: assigning } }],
  ])('plays exactly as the sources do, with %s', async (_settings, setup) => {
    const sources = await project(['motion', 'flags', 'presses', 'events', 'seenBy'])
    const page = await (await build(sources.root, setup)).load()
    expect(page.game.schemaHash).toBe(sources.game.schemaHash)
    expect(await play(page, sources)).toEqual(await play(sources, sources))
  })

  it("gets a server that Node can import, whatever the page's format and target are", async () => {
    const { root, game } = await project([])
    writeFileSync(join(root, 'src/server.js'), "export * from './game.js'; export const map = await Promise.resolve(7)")
    const build = { target: 'es2017', rolldownOptions: { output: { format: 'iife' } } } as const
    const builder = await createBuilder({ root, plugins: [tickmesh()], logLevel: 'error', build })
    const server = builder.environments[GAME_ENVIRONMENT]
    if (server !== undefined) await builder.build(server)
    expect(await import(join(root, BUILT_SERVER, BUILT_GAME))).toMatchObject({ map: 7, game: { id: game.id } })
  })

  it('calls no function that Safari 15 or Chrome 80 lacks, because a build target does not add those', async () => {
    const entries = ['client', 'netgraph', 'controls/index']
    const more = entries.map((entry, n) => `export * as entry${n} from ${pathOf(`tickmesh/src/${entry}.ts`)}`)
    const { code } = await build((await project([])).root, { more: more.join('\n') })
    const newer =
      /Object\.hasOwn\(|structuredClone\(|\.(?:toSorted|toReversed|toSpliced|findLast\w*|replaceAll)\(|\.at\(-/g
    expect(code.match(newer)).toBeNull()
  })
})
