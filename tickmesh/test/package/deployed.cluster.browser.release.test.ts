/**
 * Carries out what `tickmesh deploy` writes for a host, behind Caddy, and replaces the container in that host's order.
 * A player in Chromium must keep its seat, in `quest` also through a release that throws, and its rollback.
 * No Docker is needed, and no host is contacted.
 */
import { once } from 'node:events'
import { cp, rm, symlink } from 'node:fs/promises'
import { connect, createServer } from 'node:net'
import { join } from 'node:path'
import type { Browser } from 'playwright-core'
import { afterAll, beforeAll, describe, expect, it, onTestFinished } from 'vitest'
import { findServer } from '../../../scripts/install/servers.mjs'
import { type CarriedOutImage, parseDockerfile } from '../../../scripts/rigs/carried-out-dockerfile.ts'
import { freePort } from '../../../scripts/rigs/free-ports.ts'
import { launchChromium } from '../../../scripts/rigs/launch-chromium.ts'
import { skipWebGl } from '../../../scripts/rigs/skip-webgl.ts'
import { Certificate, RealProxy } from '../../../test/proxies/real-proxy.ts'
import { startPostgres } from '../../../test/stores/postgres-process.ts'
import { PackedGame } from './packed-game.ts'

const PATIENT = { timeout: 90_000 }
const FILES: Readonly<Record<string, string>> = {
  compose: 'compose.yaml',
  fly: 'fly.toml',
  railway: '.railway/railway.ts',
  render: 'render.yaml',
}
/** What differs on this machine. It is also busy with other tests. */
const HERE = {
  TICKMESH_HOST: '127.0.0.1',
  TICKMESH_WEBRTC_BIND_ADDRESS: '',
  TICKMESH_WEBRTC_PORT_RANGE: '',
  TICKMESH_MAX_BUSY_SHARE: '1',
}

let game: PackedGame
let image: CarriedOutImage
let browser: Browser

const deploy = (target: string) =>
  game.exec('tickmesh', 'deploy', ...target.split(' '), '--domain', 'game.example.com', '--force')

/** Builds the image, and then a changed game into the project's own `dist`. */
async function prepare(starter: string): Promise<void> {
  game = new PackedGame()
  await game.create(starter)
  await game.install('pg')
  await deploy('compose')
  image = await game.buildLinkedImage()
  game.write({ 'src/game.ts': game.read('src/game.ts').replace('events: {', 'events: { added: {},') })
  if (starter === 'quest') {
    const mistake = `$& onRestore() { if (process.env.BAD_RELEASE) throw new Error('a mistake in the release') },`
    game.write({ 'src/server.ts': game.read('src/server.ts').replace('defineRules(game, {', mistake) })
  }
  await game.exec('tickmesh', 'build')
  browser = skipWebGl(await launchChromium())
}

/** Caddy, and behind it the host's switch, which sends new connections to `port`. */
async function startProxy() {
  const proxy = { port: 0, url: '' }
  const router = createServer((client) => {
    const server = connect(proxy.port, '127.0.0.1').on('error', () => client.destroy())
    client
      .on('error', () => server.destroy())
      .pipe(server)
      .pipe(client)
  })
  const routerPort = await freePort()
  await once(router.listen(routerPort, '127.0.0.1'), 'listening')
  const block = game
    .read('Caddyfile')
    .replace('{$SITE} {', 'game.example {\n\tbind 127.0.0.1')
    .replace('127.0.0.1:8080 {', `127.0.0.1:${routerPort} {\ntransport http {\nkeepalive off\n}`)
  const certificate = new Certificate()
  const caddy = new RealProxy('caddy', certificate.dir, await freePort(), [], block)
  onTestFinished(async () => {
    await caddy.stop()
    certificate.remove()
    router.close()
  })
  await caddy.ready(async () => caddy.printed.includes('serving initial configuration'))
  return Object.assign(proxy, { url: `https://localhost:${caddy.port}` })
}

async function newDatabase(): Promise<string> {
  const postgres = await startPostgres([])
  onTestFinished(() => postgres.end())
  await postgres.sql(`CREATE USER game PASSWORD 'secret'`)
  await postgres.sql('CREATE DATABASE game OWNER game')
  return `postgres://game:secret@127.0.0.1:${postgres.port}/game`
}

async function startHost(target: string, own: Readonly<Record<string, string>>) {
  const hostFile = FILES[target.split(' ')[0] ?? ''] ?? ''
  // The file of an earlier test would keep its --postgres.
  game.delete(hostFile)
  await deploy(target)
  const file = game.read(hostFile).replaceAll(/\$\{\w+:-([^}]*)\}/g, '$1')
  const written = [...file.matchAll(/(TICKMESH_\w+)(?:, value:|:| =) "([^"]*)"/g)].map(([, name, value]) => [
    name,
    value,
  ])
  const database = target.includes('--postgres') && { DATABASE_URL: await newDatabase() }
  const entrypoint = JSON.parse(parseDockerfile(game.read('Dockerfile')).at(-1)?.text ?? '')
  const [proxy, volume] = [await startProxy(), game.newFolder()]
  const host = { url: proxy.url, hasVolume: file.includes('/game/data'), printed: '', start }

  async function start(version: 'old' | 'new' | 'bad') {
    const [folder, port] = [host.hasVolume ? volume : game.newFolder(), await freePort()]
    const inImage = join(image.root, 'game')
    for (const name of ['dist', 'node_modules']) await rm(join(folder, name), { recursive: true, force: true })
    await cp(join(version === 'old' ? inImage : game.folder, 'dist'), join(folder, 'dist'), { recursive: true })
    for (const name of ['package.json', 'data']) await cp(join(inImage, name), join(folder, name), { recursive: true })
    await symlink(join(inImage, 'node_modules'), join(folder, 'node_modules'))
    const variables = { ...Object.fromEntries(written), ...database, ...HERE, ...own, TICKMESH_PORT: `${port}` }
    if (version === 'bad') variables.BAD_RELEASE = 'yes'
    const child = image.start([], variables, { root: folder, workdir: '/', entrypoint })
    const exit = once(child, 'exit')
    onTestFinished(() => void child.kill('SIGKILL'))
    for (const stream of [child.stdout, child.stderr]) stream?.on('data', (bytes) => (host.printed += bytes))
    const health = () =>
      fetch(`http://127.0.0.1:${port}/healthz`).then(
        ({ ok }) => ok,
        () => host.printed,
      )
    await expect.poll(health, PATIENT).toBe(true)
    proxy.port = port
    return (signal: NodeJS.Signals) => child.kill(signal) && exit
  }
  return host
}

/** If the server comes up just after a WebSocket has failed, the client returns by WebRTC alone. */
const REPORT_WEBRTC = `globalThis.RTCPeerConnection = class extends RTCPeerConnection {
  createDataChannel(label, options) {
    const channel = super.createDataChannel(label, options)
    if (label === 'reliable')
      channel.addEventListener('message', ({ data }) => receivedByWebRtc(new TextDecoder('latin1').decode(data)))
    return channel
  }
}`

async function openPlayer(url: string) {
  const page = await browser.newPage({ ignoreHTTPSErrors: true })
  onTestFinished(() => page.close())
  /** The player's id in each welcome. */
  const ids: string[] = []
  const received = (text: string) => void ids.push(...(/(?<=playerId.)[\da-f]{8}/.exec(text) ?? []))
  page.on('websocket', (socket) => socket.on('framereceived', ({ payload }) => received(payload.toString('latin1'))))
  await page.exposeFunction('receivedByWebRtc', received)
  await page.addInitScript(REPORT_WEBRTC)
  await page.goto(url, PATIENT)
  const status = () => page.locator('tickmesh-status span').textContent(PATIENT)
  return { page, ids, status }
}

async function playThrough(starter: string, target: string, own: Readonly<Record<string, string>>): Promise<void> {
  const host = await startHost(target, own)
  let stop = await host.start('old')
  const { page, ids, status } = await openPlayer(host.url)
  const playsOn = async (welcomes: number): Promise<void> => {
    await expect.poll(() => ids.length > welcomes || host.printed, PATIENT).toBe(true)
    await page.keyboard.press('KeyW', { delay: 3_000 })
    await expect.poll(status, PATIENT).toBe('')
    expect([...new Set(ids)], host.printed).toHaveLength(1)
  }
  await playsOn(0)
  const badRelease = starter === 'quest' ? (['bad', 'old'] as const) : []
  for (const version of ['new', 'old', ...badRelease] as const) {
    const welcomes = ids.length
    const beside = host.hasVolume ? undefined : await host.start(version)
    expect(await stop('SIGTERM'), host.printed).toEqual([0, null])
    if (host.hasVolume && !host.printed.includes('room-held')) await expect.poll(status, PATIENT).toBe('Updating …')
    stop = beside ?? (await host.start(version))
    if (version === 'bad') await expect.poll(() => host.printed, PATIENT).toContain('room-held')
    else await playsOn(welcomes)
  }
  if (host.hasVolume) {
    await stop('SIGKILL')
    const welcomes = ids.length
    await host.start('old')
    await playsOn(welcomes)
  }
}

describe.each([
  {
    starter: 'quest',
    hosts: [
      ['railway', 1],
      ['render', 2],
      ['render --postgres', 1],
    ],
  },
  {
    starter: 'strike',
    hosts: [
      ['compose', 1],
      ['fly --postgres', 1],
    ],
  },
] as const)(
  'a player of $starter keeps its seat through a deploy, a rollback and, with a volume, a kill',
  ({ starter, hosts }) => {
    beforeAll(() => prepare(starter))
    afterAll(async () => {
      await browser?.close()
      game.remove()
    })

    for (const [target, shards] of hosts)
      it(`on ${target}${shards > 1 ? ', with two shards' : ''}`, async ({ skip }) => {
        skip(/railway|render/.test(target) && process.getuid?.() !== 0, 'This image begins as root.')
        skip(!findServer('caddy'), 'Caddy is missing.')
        skip(target.includes('postgres') && !findServer('postgres'), 'PostgreSQL is missing.')
        await playThrough(starter, target, shards > 1 ? { TICKMESH_SHARDS: `${shards}` } : {})
      })
  },
)
