/** Rehearses a release: the workflow's own step publishes to a registry on loopback, from which games are made and played. */
import { existsSync } from 'node:fs'
import { mkdtemp, readFile, realpath, rm } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { dirname, join } from 'node:path'
import type { Browser } from 'playwright-core'
import { afterAll, afterEach, beforeAll, expect, it, onTestFinished, vi } from 'vitest'
import { parse } from 'yaml'
import { carryOut } from '../../../scripts/rigs/carried-out-dockerfile.ts'
import { freePort } from '../../../scripts/rigs/free-ports.ts'
import { launchChromium } from '../../../scripts/rigs/launch-chromium.ts'
import { skipWebGl } from '../../../scripts/rigs/skip-webgl.ts'
import { hasLastRelease, LAST_RELEASE, unpackRelease } from '../../../test/differential/release-sources.ts'
import { repository, run, Servers } from './commands.ts'
import { otherProgram } from './other-programs.ts'
import { OwnRegistry } from './own-registry.ts'
import { putTarball } from './packed-package.ts'

vi.setConfig({ testTimeout: 900_000, hookTimeout: 900_000 })

const read = (...path: string[]) => readFile(join(...path), 'utf8')
const { version } = JSON.parse(await read(repository, 'package.json'))
const GITHUB = {
  GITHUB_SERVER_URL: 'https://git.example',
  GITHUB_REPOSITORY: 'a/b',
  GITHUB_REF_NAME: `v${version}`,
  DOCS_URL: 'https://site.example',
}
const TICKMESH = ['node', 'node_modules/tickmesh/bin/tickmesh.js']
const TOKEN = '0123456789abcdef'
const PATIENT = { timeout: 90_000 }

const servers = new Servers()
let folder: string
let tarball: string
let verdaccio: OwnRegistry
let browser: Browser

async function publish(variables = {}): Promise<string> {
  const { steps } = parse(await read(repository, '.github/workflows/release.yml')).jobs.publish
  const step = steps.find(({ id = '' }) => id === 'publish')
  return verdaccio.publish(join(folder, 'packages'), step.run, { ...GITHUB, ...variables })
}

function start(game: string, port: number, shards = 'off'): Promise<string> {
  const flags = `--host localhost --port ${port} --keep-matches --max-busy-share 1 --console-read-tokens ann:${TOKEN}`
  return servers.serve(game, port, [...TICKMESH, 'start', '--shards', shards, ...flags.split(' ')])
}

async function metric(url: string, name: string): Promise<number> {
  const text = await (await fetch(`${url}/metrics`)).text()
  return Number.parseFloat(text.split(`\n${name} `)[1] ?? '')
}

async function openPlayer(url: string) {
  const page = await browser.newPage()
  onTestFinished(() => page.close())
  /** `ids` has the player's id in each welcome. */
  const seen = { ids: [] as string[], errors: [] as string[], loads: 0 }
  page.on('pageerror', ({ message }) => seen.errors.push(message)).on('load', () => seen.loads++)
  page.on('websocket', (socket) =>
    socket.on('framereceived', ({ payload }) => {
      seen.ids.push(...(/(?<=playerId.)[\da-f]{8}/.exec(payload.toString('latin1')) ?? []))
    }),
  )
  await page.goto(url, PATIENT)
  async function play(welcomes = 1): Promise<void> {
    await expect.poll(() => seen.ids.length >= welcomes || servers.output(), PATIENT).toBe(true)
    const sent = await metric(url, 'tickmesh_frames_sent_total')
    await page.keyboard.press('KeyD', { delay: 1_000 })
    await expect.poll(() => metric(url, 'tickmesh_frames_sent_total'), PATIENT).toBeGreaterThan(sent + 20)
    await expect.poll(() => page.locator('tickmesh-status span').textContent(), PATIENT).toBe('')
    expect(seen.errors).toEqual([])
  }
  return { page, seen, play }
}

/** Returns the folder in which the game's image runs its server. */
async function buildImage(game: string): Promise<string> {
  await run(game, [...TICKMESH, 'deploy', 'fly'])
  const image = await carryOut(game, 'Dockerfile', await mkdtemp(join(folder, 'stages-')), verdaccio.variables)
  return join(image.root, 'game')
}

beforeAll(async () => {
  folder = await realpath(await mkdtemp(join(tmpdir(), 'tickmesh-rehearsal-')))
  tarball = await putTarball(folder)
  await run(repository, ['node', 'scripts/release/pack.ts', tarball, join(folder, 'packages')], GITHUB)
  verdaccio = await OwnRegistry.start(folder)
  await publish()
  browser = skipWebGl(await launchChromium())
})

afterEach(() => servers.stop())

afterAll(async () => {
  verdaccio?.stop()
  await browser?.close()
  await rm(folder, { recursive: true, force: true, maxRetries: 3 })
})

it('publishes nothing if npm is set to another registry', async () => {
  await expect(publish({ npm_config_registry: `${verdaccio.url}other/` })).rejects.toThrow("not this test's registry")
})

it('both packages name their repository, and a second run skips them', async () => {
  const output = await publish()
  for (const name of ['tickmesh', 'create-tickmesh']) {
    expect(output).toContain(`::${name}@${version} is published already`)
    const { versions, readme } = await (await fetch(verdaccio.url + name)).json()
    expect(versions[version].repository.url).toBe('git+https://git.example/a/b.git')
    expect(readme).toContain(`(https://git.example/a/b/blob/v${version}/docs/guide/index.md)`)
  }
  const list = (file: string) => run(folder, ['tar', '-tzf', file])
  expect(await list(`packages/tickmesh-${version}.tgz`)).toBe(await list(tarball))
  const guide = await run(folder, ['tar', '-xOzf', `packages/tickmesh-${version}.tgz`, 'package/docs/guide/index.md'])
  expect(guide).toContain('npm create tickmesh@latest')
})

it.each([
  ['npm', 'strike'],
  ['pnpm', 'crates'],
  ['Bun', 'dots'],
] as const)(
  '%s creates %s, whose image plays without development packages, and shows the version',
  async (name, starter) => {
    const program = name === 'npm' ? ['npm'] : await otherProgram(name, folder)
    const manager = (cwd: string, ...args: string[]) =>
      verdaccio.run(cwd, [...program, ...args], { npm_config_yes: 'true' })
    // Otherwise `create` could run a stranger's package.
    expect(await manager(verdaccio.variables.HOME, 'info', 'create-tickmesh', 'dist.tarball')).toContain(verdaccio.url)
    const args = [...(name === 'npm' ? ['--'] : []), starter, '--starter', starter]
    expect(await manager(folder, 'create', 'tickmesh@latest', ...args)).toContain(`  ${name.toLowerCase()} install`)
    const game = join(folder, starter)
    expect(JSON.parse(await read(game, 'package.json')).dependencies.tickmesh).toBe(`^${version}`)
    await manager(game, 'install')

    const image = await buildImage(game)
    const files = await run(image, ['find', 'node_modules', '-name', 'package.json'])
    expect(files).not.toMatch(/node_modules\/(vite|rolldown|three|typescript)\//)
    const megabytes = Number.parseInt(await run(image, ['du', '-sm', 'node_modules']), 10)
    expect(megabytes).toBeLessThan(starter === 'crates' ? 75 : 65)
    const url = await start(image, await freePort())
    const { page, play } = await openPlayer(url)
    await play()

    expect(await run(image, ['node_modules/.bin/tickmesh', '--version'])).toBe(`${version}\n`)
    expect(servers.output()).toContain(`Tickmesh ${version}`)
    expect(await metric(url, `tickmesh_build_info{version="${version}"}`)).toBe(1)
    await page.goto(`${url}/dashboard`)
    await page.getByLabel('Token').fill(TOKEN)
    await page.keyboard.press('Enter')
    await expect.poll(() => page.locator('header').textContent(), PATIENT).toContain(`Tickmesh ${version}`)
    await page.screenshot({ path: join(repository, 'test-output/rehearsal-console.png') })
    for (const command of ['account', 'doctor', 'replay', 'restore', 'undo'])
      await run(image, ['node', `node_modules/tickmesh/lib/tickmesh/dist/cli/${command}.js`])
  },
)

it.skipIf(!hasLastRelease)(
  'a game of the last release upgrades, and an open tab keeps its match and seat',
  async () => {
    const release = unpackRelease(LAST_RELEASE, 'package.json', 'bin', 'examples/starters')
    onTestFinished(() => rm(dirname(release), { recursive: true }))
    // Until today's version is raised, neither npm nor the log could tell the two packages apart.
    const files = ['package.json', 'server/src/platform/version.ts']
    await run(release, ['sed', '-i', `/"version"\\|VERSION/s/${version}/0.0.1/`, ...files])
    await run(release, ['node', 'scripts/build-package.mjs'])
    await run(release, ['npm', 'pack', '--silent', '--ignore-scripts'])
    const game = join(folder, 'old')
    await run(release, ['node', 'bin/tickmesh.js', 'new', game, '--starter', 'quest'])
    await verdaccio.run(game, ['npm', 'install'])
    await run(game, ['npm', 'run', 'build'])

    // A match waits only briefly for its server, so the new one is built beside the old one.
    const next = join(folder, 'next')
    await run(folder, ['cp', '-a', game, next])
    await verdaccio.run(next, ['npm', 'install', 'tickmesh@latest'])
    expect(JSON.parse(await read(next, 'package.json')).dependencies.tickmesh).toBe(`^${version}`)
    const image = await buildImage(next)

    const port = await freePort()
    const { page, seen, play } = await openPlayer(await start(game, port))
    await play()
    const [build = 'no build name'] = /The game's build is \w+/.exec(servers.output()) ?? []
    const welcomes = seen.ids.length
    expect(await servers.stopGently()).toBe(0)
    await run(folder, ['cp', '-a', join(game, 'data'), image])
    await start(image, port)
    await play(welcomes + 1)
    expect(servers.output()).toContain(`${build}. This is Tickmesh ${version}`)
    expect([new Set(seen.ids).size, seen.loads]).toEqual([1, 1])
    await page.reload()
    await play(welcomes + 2)
    await run(image, [...TICKMESH, 'backup', 'copy.db'])
    expect(existsSync(join(image, 'copy.db'))).toBe(true)
    await servers.stopGently()
    await start(image, await freePort(), '2')
    expect(servers.output()).toContain(`Tickmesh ${version}`)
  },
)
