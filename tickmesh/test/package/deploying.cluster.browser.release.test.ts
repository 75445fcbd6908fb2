/**
 * Runs `tickmesh deploy` for a new game, and plays what it has written: the Dockerfile, behind Caddy, on three machines as
 * in docs/operations/cluster.md, and the zip on a portal. Docker is not needed, and no host is contacted.
 */
import { spawnSync } from 'node:child_process'
import { existsSync } from 'node:fs'
import { mkdir, readdir, readFile, writeFile } from 'node:fs/promises'
import { dirname, join } from 'node:path'
import { unzipSync } from 'fflate'
import type { Browser } from 'playwright-core'
import { afterAll, beforeAll, expect, it, onTestFinished } from 'vitest'
import { parse } from 'yaml'
import { findServer } from '../../../scripts/install/servers.mjs'
import type { CarriedOutImage } from '../../../scripts/rigs/carried-out-dockerfile.ts'
import { launchChromium } from '../../../scripts/rigs/launch-chromium.ts'
import { PORTAL_HOSTS, Portal } from '../../../scripts/rigs/portal.ts'
import { Certificate, RealProxy } from '../../../test/proxies/real-proxy.ts'
import { freeRow } from '../supervisor/cluster-command.ts'
import { repository } from './commands.ts'
import { startImage } from './images.ts'
import { PackedGame } from './packed-game.ts'
import { expectToPlay } from './starter-page.ts'

const MACHINES = ['a', 'b', 'c']
const TITLE = 'Bo"at$s \\ ö'
const TOKEN = '0123456789abcdef'
const COMPOSE = ['compose', '--domain', 'game.example.com', '--origins']

const game = new PackedGame()
let image: CarriedOutImage
let browser: Browser
let portal: Portal

const deploy = (...args: readonly string[]) => game.exec('tickmesh', 'deploy', ...args)

/** The variables that a Compose file sets for the game. `values` are those of `.env`. */
function variablesOf(file: string, values: Readonly<Record<string, string>> = {}): Record<string, string> {
  const text = file.replaceAll(/\$\{(\w+)(?::-)?([^}]*)\}/g, (_all, name, usual) => values[name] ?? usual)
  return parse(text).services.game.environment
}

/** Starts the image and Caddy as the Compose file does, and returns Caddy's host. Caddy gets a certificate, so it asks for none. */
async function startBehindCaddy(): Promise<string> {
  const port = await freeRow()
  const variables = { ...variablesOf(game.read('compose.yaml')), TICKMESH_CONSOLE_CHANGE_TOKENS: `admin:${TOKEN}` }
  await startImage(image, port, variables)
  const block = game
    .read('Caddyfile')
    .replace('{$SITE} {', 'game.example {\n\tbind 127.0.0.1')
    .replace('127.0.0.1:8080', `127.0.0.1:${port}`)
  const certificate = new Certificate()
  const caddy = new RealProxy('caddy', certificate.dir, port + 1, [], block)
  onTestFinished(() => caddy.stop().then(() => certificate.remove()))
  await caddy.ready(async () => caddy.printed.includes('serving initial configuration'))
  return `localhost:${caddy.port}`
}

beforeAll(async () => {
  portal = await Portal.start()
  await game.create('dots')
  await game.install()
  game.write({
    '.env': `SHOP_KEY=hush-hush\nVITE_TITLE='${TITLE.replaceAll('$', '\\$')}'\n`,
    'src/page.ts': `${game.read('src/page.ts')}\ndocument.title = import.meta.env.VITE_TITLE`,
  })
  expect(await deploy(...COMPOSE, `http://*.files.test:${portal.port}`)).toContain('.env there: SHOP_KEY\n')
  image = await game.buildLinkedImage()
  browser = await launchChromium(PORTAL_HOSTS)
})

afterAll(async () => {
  portal?.close()
  await browser?.close()
  game.remove()
})

it.skipIf(!findServer('caddy'))('the image plays behind Caddy, with the public values and without .env', async () => {
  const host = await startBehindCaddy()
  await expectToPlay(browser, async (page) => {
    expect((await page.request.get(`https://${host}/metrics`)).status()).toBe(404)
    const asAdmin = { data: {}, headers: { Authorization: `Bearer ${TOKEN}` } }
    expect((await page.request.post(`https://${host}/dashboard/api/overview`, asAdmin)).status()).toBe(200)
    await page.goto(`https://${host}`)
    expect(await page.title()).toBe(TITLE)
  })
  expect((await readdir(join(image.root, 'game'))).sort()).toEqual(['data', 'dist', 'node_modules', 'package.json'])
  expect(game.read('Dockerfile') + game.read('compose.yaml')).not.toContain('hush')
})

it.skipIf(!findServer('caddy'))('the zip plays on a portal, with the server of the image', async () => {
  const host = await startBehindCaddy()
  await deploy('zip', '--domain', host)
  const unpacked = game.newFolder()
  for (const [name, bytes] of Object.entries(unzipSync(await readFile(join(game.folder, 'dist/boats.zip'))))) {
    await mkdir(dirname(join(unpacked, name)), { recursive: true })
    await writeFile(join(unpacked, name), bytes)
  }
  expect((await readdir(unpacked)).sort()).toEqual(['assets', 'index.html'])
  await expectToPlay(browser, (page) => portal.show(page, portal.upload(unpacked), 'blocked'))
  // `dist` has the usual page again, which is that of the image.
  expect(game.read('dist/page/index.html')).toBe(await readFile(join(image.root, 'game/dist/page/index.html'), 'utf8'))
})

it('the zip names a path that a portal lacks, and refuses a page that would not find its server', async () => {
  const page = game.read('src/page.ts')
  onTestFinished(() => game.write({ 'src/page.ts': page }))
  onTestFinished(() => game.delete('public'))
  game.write({ 'public/maps/a.json': '{}' })
  game.write({ 'src/page.ts': `${page}\nfetch('/maps/a.json')` })
  expect(await deploy('zip', '--domain', 'game.example.com')).toContain('Write "./maps/"')
  game.write({ 'src/page.ts': page.replace('import.meta.env.VITE_SERVER_URL', "''") })
  await expect(deploy('zip', '--domain', 'game.example.com')).rejects.toThrow('would not join')
})

it('files that differ are replaced only with --force, and line ends do not count', async () => {
  const text = game.read('Dockerfile')
  game.write({ Dockerfile: `${text}# mine\n` })
  await expect(deploy('fly')).rejects.toThrow('other content: Dockerfile.')
  expect([game.read('Dockerfile'), existsSync(join(game.folder, 'fly.toml'))]).toEqual([`${text}# mine\n`, false])
  await deploy('fly', '--force')
  expect(game.read('Dockerfile')).toBe(text)
  game.write({ Dockerfile: text.replaceAll('\n', '\r\n') })
  await deploy('fly')
})

it('three machines with the Compose files are one cluster', async () => {
  const port = await freeRow()
  const clusterPort = await freeRow()
  const key = join(game.newFolder(), 'cluster.key')
  await writeFile(key, Buffer.alloc(32, 3).toString('base64'))
  const guide = await readFile(join(repository, 'docs/operations/cluster.md'), 'utf8')
  const [, override = ''] = /^```yaml compose\.override\.yaml\n(.*?)^```/ms.exec(guide) ?? []
  const starting = MACHINES.map((shard, at) =>
    startImage(image, port + at, {
      ...variablesOf(game.read('compose.yaml')),
      ...variablesOf(override, { SHARD: shard, ADDRESS: '127.0.0.1', SITE: `${shard}.example.com` }),
      TICKMESH_CLUSTER_PORT: `${clusterPort + at}`,
      TICKMESH_JOIN: MACHINES.map((_, other) => `127.0.0.1:${clusterPort + other}`).join(),
      TICKMESH_PUBLIC_URL: `ws://127.0.0.1:${port + at}`,
      TICKMESH_KEY_FILE: key,
      TICKMESH_DATA_DIR: game.newFolder(),
    }),
  )
  for (const { url } of await Promise.all(starting)) await expectToPlay(browser, (page) => page.goto(url))
})

it('Compose accepts its file', async ({ skip }) => {
  // Docker may be installed without Compose.
  const hasCompose = spawnSync('docker', ['compose', 'version']).status === 0
  const programs = join(game.newFolder(), 'conda')
  if (!hasCompose) {
    if (spawnSync('micromamba', ['--version']).status !== 0) skip('This needs Compose, or micromamba to get it.')
    await game.exec('micromamba', 'create', '-y', '-p', programs, '-c', 'conda-forge', 'docker-compose')
  }
  const program = hasCompose ? ['docker', 'compose'] : [join(programs, 'bin/docker-compose')]
  expect(JSON.parse(await game.exec(...program, 'config', '--format', 'json')).services).toMatchObject({
    game: { environment: { SHOP_KEY: 'hush-hush' }, stop_grace_period: '45s', volumes: [{ target: '/game/data' }] },
    https: { environment: { SITE: 'game.example.com' } },
  })
})

it("Railway's SDK accepts its file, with a volume and with PostgreSQL", async () => {
  const railway = new PackedGame()
  onTestFinished(() => railway.remove())
  await railway.create('dots')
  railway.write({ '.env': 'SHOP_KEY=hush-hush' })
  await railway.install('pg', 'railway@3.16.0')
  const resources = async (...flags: string[]) => {
    expect(await railway.exec('tickmesh', 'deploy', 'railway', '--force', ...flags)).toContain('railway@3.16.0')
    const checks = ['--ignoreConfig', '--noEmit', '--strict', '--skipLibCheck', '--module', 'nodenext']
    await railway.exec('tsc', ...checks, '.railway/railway.ts')
    railway.write({ 'railway.mjs': railway.read('.railway/railway.ts') })
    const print = "import('./railway.mjs').then(async (file) => console.log(JSON.stringify(await file.default())))"
    return JSON.parse(await railway.exec('node', '--eval', print)).resources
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
