/**
 * Runs `tickmesh deploy` for new games, and plays what it has written: the Dockerfile, behind Caddy, on three machines as
 * in docs/operations/cluster.md, and the zip on a portal. Docker is not needed, and no host is contacted.
 */
import { type ChildProcess, spawnSync } from 'node:child_process'
import { once } from 'node:events'
import { existsSync } from 'node:fs'
import { chmod, mkdir, mkdtemp, readdir, readFile, rm, stat, writeFile } from 'node:fs/promises'
import { dirname, join } from 'node:path'
import { unzipSync } from 'fflate'
import type { Browser, Page } from 'playwright-core'
import { afterAll, afterEach, beforeAll, expect, it, onTestFinished, vi } from 'vitest'
import { parse } from 'yaml'
import { findServer } from '../../../scripts/install/servers.mjs'
import { type CarriedOutImage, carryOut } from '../../../scripts/rigs/carried-out-dockerfile.ts'
import { launchChromium } from '../../../scripts/rigs/launch-chromium.ts'
import { PORTAL_HOSTS, Portal } from '../../../scripts/rigs/portal.ts'
import { Certificate, RealProxy } from '../../../test/proxies/real-proxy.ts'
import { freeRow } from '../supervisor/cluster-command.ts'
import { repository, run } from './commands.ts'
import { PackedPackage } from './packed-package.ts'

const SLOW = 900_000
const MACHINES = ['a', 'b', 'c']
const TITLE = 'Bo"at$s \\ ö'
const TOKEN = '0123456789abcdef'
const COMPOSE = ['compose', '--domain', 'game.example.com', '--origins']

vi.setConfig({ testTimeout: SLOW })

let packed: PackedPackage
let game: string
let image: CarriedOutImage
let browser: Browser
let portal: Portal
const servers: ChildProcess[] = []
let printed = ''

const read = (name: string, folder = game) => readFile(join(folder, name), 'utf8')
const deploy = (args: readonly string[], folder = game) =>
  run(folder, ['node', 'node_modules/tickmesh/bin/tickmesh.js', 'deploy', ...args])

async function newGame(starter: string): Promise<string> {
  const folder = join(await mkdtemp(join(packed.folder, 'game-')), 'boats')
  await run(packed.folder, ['npx', 'tickmesh', 'new', folder, '--starter', starter])
  return folder
}

/** Lets each package manager reach the registry that npm has on this machine. */
async function registries(): Promise<Record<string, string>> {
  const registry = (await run(packed.folder, ['npm', 'config', 'get', 'registry'])).trim().replace(/\/$/, '')
  return { npm_config_registry: registry, YARN_NPM_REGISTRY_SERVER: registry, YARN_ENABLE_TELEMETRY: '0' }
}

async function build(folder: string): Promise<CarriedOutImage> {
  const stages = await mkdtemp(join(packed.folder, 'stages-'))
  await chmod(stages, 0o755)
  return await carryOut(folder, 'Dockerfile', stages, await registries())
}

/** The variables that a Compose file sets for the game. `values` are those of `.env`. */
function variablesOf(file: string, values: Readonly<Record<string, string>> = {}): Record<string, string> {
  const text = file.replaceAll(/\$\{(\w+)(?::-)?([^}]*)\}/g, (_all, name, usual) => values[name] ?? usual)
  return parse(text).services.game.environment
}

function start(variables: Readonly<Record<string, string>>, of = image): ChildProcess {
  const server = of.start([], variables)
  for (const stream of [server.stdout, server.stderr]) stream?.on('data', (bytes) => (printed += bytes))
  servers.push(server)
  return server
}

async function ready(port: number): Promise<string> {
  const url = `http://127.0.0.1:${port}`
  const isReady = () =>
    fetch(`${url}/readyz`).then(
      ({ ok }) => ok || printed,
      () => printed,
    )
  await expect.poll(isReady, { timeout: 60_000 }).toBe(true)
  return url
}

async function expectToPlay(open: (page: Page) => Promise<unknown>): Promise<void> {
  const page = await browser.newPage({ ignoreHTTPSErrors: true })
  let messages = 0
  page.on('websocket', (socket) => socket.on('framereceived', () => messages++))
  await open(page)
  await expect.poll(() => messages, { timeout: 60_000 }).toBeGreaterThan(20)
  await page.close()
}

/** Starts the image and Caddy as the Compose file does, and returns Caddy's host. Caddy gets a certificate, so it asks for none. */
async function startBehindCaddy(): Promise<string> {
  const port = await freeRow()
  start({
    ...variablesOf(await read('compose.yaml')),
    TICKMESH_PORT: `${port}`,
    TICKMESH_CONSOLE_CHANGE_TOKENS: `admin:${TOKEN}`,
  })
  await ready(port)
  const block = (await read('Caddyfile'))
    .replace('{$SITE} {', 'game.example {\n\tbind 127.0.0.1')
    .replace('127.0.0.1:8080', `127.0.0.1:${port}`)
  const certificate = new Certificate()
  const caddy = new RealProxy('caddy', certificate.dir, port + 1, [], block)
  onTestFinished(() => caddy.stop().then(() => certificate.remove()))
  await caddy.ready(async () => caddy.printed.includes('serving initial configuration'))
  return `localhost:${caddy.port}`
}

beforeAll(async () => {
  packed = await PackedPackage.install('deploying-')
  await chmod(packed.folder, 0o755)
  portal = await Portal.start()
  game = await newGame('dots')
  await run(game, ['npm', 'install'])
  await writeFile(join(game, '.env'), `SHOP_KEY=hush-hush\nVITE_TITLE='${TITLE.replaceAll('$', '\\$')}'\n`)
  await writeFile(
    join(game, 'src/page.ts'),
    `${await read('src/page.ts')}\ndocument.title = import.meta.env.VITE_TITLE`,
  )
  expect(await deploy([...COMPOSE, `http://*.files.test:${portal.port}`])).toContain('.env there: SHOP_KEY\n')
  image = await build(game)
  browser = await launchChromium(PORTAL_HOSTS)
}, SLOW)

afterEach(() => {
  for (const server of servers.splice(0)) server.kill('SIGKILL')
})

afterAll(async () => {
  portal?.close()
  await browser?.close()
  await packed?.remove()
}, SLOW)

it.skipIf(!findServer('caddy'))('the image plays behind Caddy, with the public values and without .env', async () => {
  const host = await startBehindCaddy()
  await expectToPlay(async (page) => {
    expect((await page.request.get(`https://${host}/metrics`)).status()).toBe(404)
    const asAdmin = { data: {}, headers: { Authorization: `Bearer ${TOKEN}` } }
    expect((await page.request.post(`https://${host}/dashboard/api/overview`, asAdmin)).status()).toBe(200)
    await page.goto(`https://${host}`)
    expect(await page.title()).toBe(TITLE)
  })
  expect((await readdir(join(image.root, 'game'))).sort()).toEqual(['data', 'dist', 'node_modules', 'package.json'])
  expect((await read('Dockerfile')) + (await read('compose.yaml'))).not.toContain('hush')
})

it.skipIf(!findServer('caddy'))('the zip plays on a portal, with the server of the image', async () => {
  const host = await startBehindCaddy()
  await deploy(['zip', '--domain', host])
  const unpacked = await mkdtemp(join(packed.folder, 'upload-'))
  for (const [name, bytes] of Object.entries(unzipSync(await readFile(join(game, 'dist/boats.zip'))))) {
    await mkdir(dirname(join(unpacked, name)), { recursive: true })
    await writeFile(join(unpacked, name), bytes)
  }
  expect((await readdir(unpacked)).sort()).toEqual(['assets', 'index.html'])
  await expectToPlay((page) => portal.show(page, portal.upload(unpacked), 'blocked'))
  // `dist` has the usual page again, which is that of the image.
  expect(await read('dist/page/index.html')).toBe(await read('game/dist/page/index.html', image.root))
})

it('the zip names a path that a portal lacks, and refuses a page that would not find its server', async () => {
  const page = await read('src/page.ts')
  onTestFinished(() => writeFile(join(game, 'src/page.ts'), page))
  onTestFinished(() => rm(join(game, 'public'), { recursive: true }))
  await mkdir(join(game, 'public/maps'), { recursive: true })
  await writeFile(join(game, 'public/maps/a.json'), '{}')
  await writeFile(join(game, 'src/page.ts'), `${page}\nfetch('/maps/a.json')`)
  expect(await deploy(['zip', '--domain', 'game.example.com'])).toContain('Write "./maps/"')
  await writeFile(join(game, 'src/page.ts'), page.replace('import.meta.env.VITE_SERVER_URL', "''"))
  await expect(deploy(['zip', '--domain', 'game.example.com'])).rejects.toThrow('would not join')
})

it('files that differ are replaced only with --force, and line ends do not count', async () => {
  const text = await read('Dockerfile')
  await writeFile(join(game, 'Dockerfile'), `${text}# mine\n`)
  await expect(deploy(['fly'])).rejects.toThrow('other content: Dockerfile.')
  expect([await read('Dockerfile'), existsSync(join(game, 'fly.toml'))]).toEqual([`${text}# mine\n`, false])
  await deploy(['fly', '--force'])
  expect(await read('Dockerfile')).toBe(text)
  await writeFile(join(game, 'Dockerfile'), text.replaceAll('\n', '\r\n'))
  await deploy(['fly'])
})

it('three machines with the Compose files are one cluster', async () => {
  const port = await freeRow()
  const clusterPort = await freeRow()
  const key = join(packed.folder, 'cluster.key')
  await writeFile(key, Buffer.alloc(32, 3).toString('base64'))
  const guide = await read('docs/operations/cluster.md', repository)
  const [, override = ''] = /^```yaml compose\.override\.yaml\n(.*?)^```/ms.exec(guide) ?? []
  for (const [at, shard] of MACHINES.entries()) {
    start({
      ...variablesOf(await read('compose.yaml')),
      ...variablesOf(override, { SHARD: shard, ADDRESS: '127.0.0.1', SITE: `${shard}.example.com` }),
      TICKMESH_PORT: `${port + at}`,
      TICKMESH_CLUSTER_PORT: `${clusterPort + at}`,
      TICKMESH_JOIN: MACHINES.map((_, other) => `127.0.0.1:${clusterPort + other}`).join(),
      TICKMESH_PUBLIC_URL: `ws://127.0.0.1:${port + at}`,
      TICKMESH_KEY_FILE: key,
      TICKMESH_DATA_DIR: await mkdtemp(join(packed.folder, shard)),
    })
  }
  for (const at of MACHINES.keys()) await expectToPlay(async (page) => page.goto(await ready(port + at)))
})

it('Compose accepts its file', async ({ skip }) => {
  // Docker may be installed without Compose.
  const hasCompose = spawnSync('docker', ['compose', 'version']).status === 0
  const programs = join(packed.folder, 'conda')
  if (!hasCompose) {
    if (spawnSync('micromamba', ['--version']).status !== 0) skip('This needs Compose, or micromamba to get it.')
    await run(game, ['micromamba', 'create', '-y', '-p', programs, '-c', 'conda-forge', 'docker-compose'])
  }
  const program = hasCompose ? ['docker', 'compose'] : [join(programs, 'bin/docker-compose')]
  expect(JSON.parse(await run(game, [...program, 'config', '--format', 'json'])).services).toMatchObject({
    game: { environment: { SHOP_KEY: 'hush-hush' }, stop_grace_period: '45s', volumes: [{ target: '/game/data' }] },
    https: { environment: { SITE: 'game.example.com' } },
  })
})

it("Railway's SDK accepts its file, with a volume and with PostgreSQL", async () => {
  const folder = await newGame('dots')
  await writeFile(join(folder, '.env'), 'SHOP_KEY=hush-hush')
  await run(folder, ['npm', 'install', 'pg', 'railway@3.16.0'])
  const resources = async (...flags: string[]) => {
    expect(await deploy(['railway', '--force', ...flags], folder)).toContain('railway@3.16.0')
    const checks = ['--ignoreConfig', '--noEmit', '--strict', '--skipLibCheck', '--module', 'nodenext']
    await run(folder, ['npx', 'tsc', ...checks, '.railway/railway.ts'])
    await writeFile(join(folder, 'railway.mjs'), await read('.railway/railway.ts', folder))
    const print = "import('./railway.mjs').then(async (file) => console.log(JSON.stringify(await file.default())))"
    return JSON.parse(await run(folder, ['node', '--eval', print])).resources
  }
  expect(await resources()).toMatchObject([
    {
      deploy: { numReplicas: 1, sleepApplication: false, drainingSeconds: 45, healthcheckPath: '/healthz' },
      variables: { SHOP_KEY: { type: 'preserve' } },
      volumeAttachments: { saves: { mountPath: '/game/data' } },
    },
    { type: 'volume' },
  ])
  expect(await resources('--postgres')).toMatchObject([
    { variables: { DATABASE_URL: { type: 'reference' }, TICKMESH_DATABASE: { value: 'env://DATABASE_URL' } } },
    { type: 'database' },
  ])
})

// The image for Render begins as root, as in a container.
it.skipIf(process.getuid?.() !== 0).each([
  ['pnpm', ['pnpm@latest']],
  ['Yarn 1', ['yarn@1']],
  ['Yarn 4', ['--package=@yarnpkg/cli-dist@4', 'yarn']],
  ['Bun', ['bun@1']],
])('a game of %s saves on a volume of root as an ordinary user, and stops by SIGTERM', async (_name, program) => {
  const folder = await newGame('quest')
  // Without this file, Yarn takes the game for a part of the project above.
  if (program.includes('yarn')) await writeFile(join(folder, 'yarn.lock'), '')
  await run(folder, ['npx', '--yes', ...program, 'install'], { ...(await registries()), CI: '' })
  await deploy(['render'], folder)
  const built = await build(folder)
  const pairs: { key: string; value: string }[] = parse(await read('render.yaml', folder)).services[0].envVars
  const port = await freeRow()
  const here = { PORT: `${port}`, TICKMESH_HOST: '127.0.0.1' }
  const server = start({ ...Object.fromEntries(pairs.map(({ key, value }) => [key, value])), ...here }, built)
  await expectToPlay(async (page) => page.goto(await ready(port)))
  server.kill('SIGTERM')
  expect(await once(server, 'exit')).toEqual([0, null])
  expect((await stat(join(built.root, 'game/data/tickmesh.db'))).uid).toBe(1000)
})
