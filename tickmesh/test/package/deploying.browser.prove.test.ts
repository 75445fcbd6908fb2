/**
 * Carries out the Dockerfile of docs/guide/deploying.md for a new game, and starts it with the variables of the
 * Compose files: alone, and on three machines as in docs/operations/cluster.md. Docker is not needed.
 */
import type { ChildProcess } from 'node:child_process'
import { mkdir, mkdtemp, readFile, writeFile } from 'node:fs/promises'
import { join } from 'node:path'
import type { Browser } from 'playwright-core'
import { afterAll, afterEach, beforeAll, expect, it } from 'vitest'
import { parse } from 'yaml'
import { type CarriedOutImage, carryOut } from '../../../scripts/carried-out-dockerfile.ts'
import { launchChromium } from '../../../scripts/launch-chromium.ts'
import { freeRow } from '../shards/cluster-command.ts'
import { repository, run } from './commands.ts'
import { PackedPackage } from './packed-package.ts'

const SLOW = 900_000
const PAGES = ['docs/guide/deploying.md', 'docs/operations/cluster.md']
const MACHINES = ['a', 'b', 'c']

let packed: PackedPackage
let folder: string
let guide: string
let image: CarriedOutImage
let browser: Browser
const servers: ChildProcess[] = []
let printed = ''

/** Returns the block of the guide that has this file. */
function fileOfGuide(name: string): string {
  const [, text] = new RegExp(`^\`\`\`\\w+ ${name.replaceAll('.', '\\.')}\n(.*?)^\`\`\``, 'ms').exec(guide) ?? []
  if (text === undefined) throw new Error(`${PAGES.join(' and ')} have no file ${name}.`)
  return text
}

/** The variables that a Compose file sets for the game. `values` are those of `.env`. */
function variablesOf(file: string, values: Readonly<Record<string, string>>): Record<string, string> {
  const text = fileOfGuide(file).replaceAll(/\$\{(\w+)(?::-)?([^}]*)\}/g, (_all, name: string, usual: string) => {
    return values[name] ?? usual
  })
  return parse(text).services.game.environment
}

function start(variables: Readonly<Record<string, string>>): void {
  const server = image.start([], variables)
  for (const stream of [server.stdout, server.stderr]) stream?.on('data', (bytes) => (printed += bytes))
  servers.push(server)
}

async function expectToPlay(port: number): Promise<void> {
  const isReady = () =>
    fetch(`http://127.0.0.1:${port}/readyz`).then(
      ({ ok }) => ok || printed,
      () => printed,
    )
  await expect.poll(isReady, { timeout: 60_000 }).toBe(true)
  const page = await browser.newPage()
  let messages = 0
  page.on('websocket', (socket) => socket.on('framereceived', () => messages++))
  await page.goto(`http://127.0.0.1:${port}`)
  await expect.poll(() => messages, { timeout: 60_000 }).toBeGreaterThan(20)
  await page.close()
}

beforeAll(async () => {
  packed = await PackedPackage.install('deploying-')
  folder = packed.folder
  guide = (await Promise.all(PAGES.map((page) => readFile(join(repository, page), 'utf8')))).join('\n')
  await run(folder, ['npx', 'tickmesh', 'new', 'boats', '--starter', 'dots'])
  const game = join(folder, 'boats')
  await run(game, ['npm', 'install', '--package-lock-only'])
  for (const name of ['Dockerfile', '.dockerignore']) await writeFile(join(game, name), fileOfGuide(name))
  const stages = join(folder, 'stages')
  await mkdir(stages)
  image = await carryOut(game, 'Dockerfile', stages)
  browser = await launchChromium()
}, SLOW)

afterEach(() => {
  for (const server of servers.splice(0)) server.kill('SIGKILL')
})

afterAll(async () => {
  await browser?.close()
  await packed?.remove()
}, SLOW)

it('a game in a container plays, as the guide says', async () => {
  const port = await freeRow()
  start({ ...variablesOf('compose.yaml', { SITE: 'game.example.com' }), TICKMESH_PORT: `${port}` })
  await expectToPlay(port)
})

it('three machines with the Compose files of the guide are one cluster', async () => {
  const port = await freeRow()
  const clusterPort = await freeRow()
  const key = join(folder, 'cluster.key')
  await writeFile(key, Buffer.alloc(32, 3).toString('base64'))
  for (const [at, shard] of MACHINES.entries()) {
    const values = { SHARD: shard, ADDRESS: '127.0.0.1', SITE: `${shard}.example.com` }
    start({
      ...variablesOf('compose.yaml', values),
      ...variablesOf('compose.override.yaml', values),
      TICKMESH_PORT: `${port + at}`,
      TICKMESH_CLUSTER_PORT: `${clusterPort + at}`,
      TICKMESH_JOIN: MACHINES.map((_, other) => `127.0.0.1:${clusterPort + other}`).join(),
      TICKMESH_PUBLIC_URL: `ws://127.0.0.1:${port + at}`,
      TICKMESH_KEY_FILE: key,
      TICKMESH_DATA_DIR: await mkdtemp(join(folder, shard)),
    })
  }
  for (const at of MACHINES.keys()) await expectToPlay(port + at)
})
