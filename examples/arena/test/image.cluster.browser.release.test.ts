/**
 * Carries out deploy/Dockerfile, and starts the shards of deploy/compose.yaml from the result. Docker is not needed. The
 * shards run on this machine's Node instead of that of the image.
 */
import { type ChildProcess, spawn } from 'node:child_process'
import { once } from 'node:events'
import { mkdtemp, readdir, readFile, realpath, rm, stat, writeFile } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { fileURLToPath } from 'node:url'
import { afterAll, beforeAll, describe, expect, it, onTestFinished } from 'vitest'
import { parse } from 'yaml'
import { type CarriedOutImage, carryOut } from '../../../scripts/rigs/carried-out-dockerfile.ts'
import { launchChromium } from '../../../scripts/rigs/launch-chromium.ts'
import { shareUntilFailure } from '../../../scripts/rigs/shared-set-up.ts'
import { skipWebGl } from '../../../scripts/rigs/skip-webgl.ts'
import { freeRow } from '../../../tickmesh/test/supervisor/cluster-command.ts'

interface ComposeFile {
  readonly services: Readonly<
    Record<string, { readonly environment: Readonly<Record<string, string>>; readonly healthcheck: { test: string[] } }>
  >
}

const repository = fileURLToPath(new URL('../../../', import.meta.url))
const SLOW = 900_000
const IDLE_MS = 60_000
/** The shards take 117 to 120 MB. */
const MAX_IDLE_MB = 130
const MAX_IMAGE_MB = 40

let folder: string
let image: CarriedOutImage
let compose: ComposeFile
let startedMs = 0
let firstPort = 0
const shards: ChildProcess[] = []

beforeAll(async () => {
  folder = await realpath(await mkdtemp(join(tmpdir(), 'image-')))
  image = await carryOut(repository, 'deploy/Dockerfile', folder)
  const text = await readFile(join(repository, 'deploy/compose.yaml'), 'utf8')
  compose = parse(text, { merge: true })
}, SLOW)

afterAll(async () => {
  await rm(folder, { recursive: true, force: true })
}, SLOW)

/** Starts the services as Compose does. They share this machine's address, so each gets ports of its own. */
async function startServices(): Promise<void> {
  firstPort = await freeRow()
  const firstClusterPort = await freeRow()
  const key = join(folder, 'cluster.key')
  await writeFile(key, Buffer.alloc(32, 5).toString('base64'))
  const names = Object.keys(compose.services)
  const addressOf = (name: string): string => `127.0.0.1:${firstClusterPort + names.indexOf(name)}`
  for (const [at, [name, { environment }]] of Object.entries(compose.services).entries()) {
    const volume = await mkdtemp(join(folder, name))
    const shard = image.start([], {
      ...environment,
      TICKMESH_HOST: '127.0.0.1',
      TICKMESH_PORT: `${firstPort + at}`,
      TICKMESH_CLUSTER_PORT: `${firstClusterPort + at}`,
      TICKMESH_PUBLIC_URL: `ws://127.0.0.1:${firstPort + at}`,
      TICKMESH_JOIN: (environment.TICKMESH_JOIN ?? '').split(',').map(addressOf).join(),
      TICKMESH_KEY_FILE: key,
      TICKMESH_DATA_DIR: volume,
    })
    shard.stdout?.resume()
    shard.stderr?.on('data', (bytes) => /"level":"(warn|error)"/.test(`${bytes}`) && console.log(`${name}: ${bytes}`))
    shards.push(shard)
  }
  startedMs = performance.now()
  const isReady = (at: number) => fetch(`http://127.0.0.1:${firstPort + at}/readyz`).then(({ ok }) => ok, String)
  for (const at of shards.keys()) await expect.poll(() => isReady(at), { timeout: 60_000 }).toBe(true)
}

function killServices(): void {
  for (const shard of shards.splice(0)) shard.kill('SIGKILL')
}

async function residentMb({ pid }: ChildProcess): Promise<number> {
  const status = await readFile(`/proc/${pid}/status`, 'utf8')
  return Number(/VmRSS:\s+(\d+)/.exec(status)?.[1]) / 1024
}

async function sizeMb(of: string): Promise<number> {
  const files = await readdir(of, { recursive: true, withFileTypes: true })
  const sizes = files.filter((file) => file.isFile()).map((file) => stat(join(file.parentPath, file.name)))
  return (await Promise.all(sizes)).reduce((sum, { size }) => sum + size, 0) / 1_000_000
}

it('the image is small, and has no keys, build tools or sources', async () => {
  expect(await sizeMb(image.root)).toBeLessThan(MAX_IMAGE_MB)
  const files = await readdir(image.root, { recursive: true })
  const unwanted = /\.(key|pem|tgz)$|\.env|node_modules\/(vite|tsx|esbuild|typescript|phaser)$|(^|\/)server\/src(\/|$)/
  expect(files.filter((name) => unwanted.test(name))).toEqual([])
})

describe('with the services of compose.yaml,', () => {
  shareUntilFailure(startServices, killServices)

  it.runIf(process.platform === 'linux')(
    `three idle shards take less than ${MAX_IDLE_MB} MB each, a minute after their first start`,
    async () => {
      const idleMs = () => performance.now() - startedMs
      await expect.poll(idleMs, { timeout: 2 * IDLE_MS, interval: 1_000 }).toBeGreaterThan(IDLE_MS)
      const memory = await Promise.all(shards.map(residentMb))
      console.log(`Idle shards on Node ${process.versions.node}: ${memory.map((mb) => mb.toFixed(0)).join(', ')} MB`)
      for (const mb of memory) expect(mb).toBeLessThan(MAX_IDLE_MB)
    },
    SLOW,
  )

  it('the page of each shard plays', async () => {
    const browser = skipWebGl(await launchChromium())
    onTestFinished(() => browser.close())
    for (const at of shards.keys()) {
      const page = await browser.newPage()
      await page.goto(`http://127.0.0.1:${firstPort + at}/?quality=low`)
      await page.getByLabel('Your name').fill(`Ann ${at}`)
      await page.getByRole('button', { name: 'Play' }).click()
      await page.getByRole('button', { name: 'Quick match' }).click()
      const isPlaying = () => (window as unknown as { __arena: { state: string } }).__arena.state === 'playing'
      await page.waitForFunction(isPlaying, undefined, { timeout: 60_000 })
      await page.close()
    }
  })

  it('the health check of the containers knows whether a shard is ready', async () => {
    const [{ healthcheck }] = Object.values(compose.services) as [ComposeFile['services'][string]]
    const [, program = '', flag = '', script = ''] = healthcheck.test
    const check = async (port: number): Promise<number> => {
      const child = spawn(program, [flag, script.replace('8081', `${port}`)], { stdio: 'ignore' })
      const [code] = await once(child, 'exit')
      return code
    }
    expect(await check(firstPort)).toBe(0)
    const [shard] = shards
    const ended = once(shard as ChildProcess, 'exit')
    shard?.kill('SIGTERM')
    await expect.poll(() => check(firstPort), { timeout: 30_000 }).toBe(1)
    const [code] = await ended
    expect(code).toBe(0)
  })
})
