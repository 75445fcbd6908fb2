/** Rehearses a release: the workflow's own step publishes to a registry on loopback, from which games are made and played. */
import { mkdtemp, readFile, realpath, rm, writeFile } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { afterAll, beforeAll, expect, it, onTestFinished } from 'vitest'
import { parse } from 'yaml'
import { carryOut } from '../../../scripts/rigs/carried-out-dockerfile.ts'
import { freePort } from '../../../scripts/rigs/free-ports.ts'
import { repository, run, Servers } from './commands.ts'
import { expectOnlyServerPackages, START_PRUNED } from './images.ts'
import { otherProgram } from './other-programs.ts'
import { OwnRegistry } from './own-registry.ts'
import { tarball } from './shared-packages.ts'
import { expectToPlay, launchForStarters, PATIENT } from './starter-page.ts'

const read = (...path: string[]) => readFile(join(...path), 'utf8')
const { version } = JSON.parse(await read(repository, 'package.json'))
const GITHUB = {
  GITHUB_SERVER_URL: 'https://git.example',
  GITHUB_REPOSITORY: 'a/b',
  GITHUB_REF_NAME: `v${version}`,
  DOCS_URL: 'https://site.example',
}
const TOKEN = '0123456789abcdef'

let folder: string
let verdaccio: OwnRegistry

async function publish(variables = {}): Promise<string> {
  const { steps } = parse(await read(repository, '.github/workflows/release.yml')).jobs.publish
  const step = steps.find(({ id = '' }) => id === 'publish')
  return verdaccio.publish(join(folder, 'packages'), step.run, { ...GITHUB, ...variables })
}

/** Returns the new game's folder. */
async function createWith(name: 'npm' | 'pnpm' | 'Bun'): Promise<string> {
  const program = name === 'npm' ? ['npm'] : await otherProgram(name)
  const manager = (cwd: string, ...args: string[]) =>
    verdaccio.run(cwd, [...program, ...args], { npm_config_yes: 'true' })
  // Otherwise `create` could run a stranger's package.
  expect(await manager(verdaccio.variables.HOME, 'info', 'create-tickmesh', 'dist.tarball')).toContain(verdaccio.url)
  const game = `game-of-${name.toLowerCase()}`
  const args = [...(name === 'npm' ? ['--'] : []), game, '--starter', 'dots']
  expect(await manager(folder, 'create', 'tickmesh@latest', ...args)).toContain(`  ${name.toLowerCase()} install`)
  expect(JSON.parse(await read(folder, game, 'package.json')).dependencies.tickmesh).toBe(`^${version}`)
  return join(folder, game)
}

/** The package, after the first step of a release: the changelog's newest section gets the version's number. */
async function releasedTarball(): Promise<string> {
  await run(folder, ['tar', '-xzf', await tarball()])
  const changelog = join(folder, 'package', 'CHANGELOG.md')
  await writeFile(changelog, (await read(changelog)).replace(/^## Unreleased/m, `## ${version}`))
  await run(folder, ['tar', '-czf', 'released.tgz', 'package'])
  return join(folder, 'released.tgz')
}

beforeAll(async () => {
  folder = await realpath(await mkdtemp(join(tmpdir(), 'tickmesh-rehearsal-')))
  const released = await releasedTarball()
  await run(repository, ['node', 'scripts/release/pack.ts', released, join(folder, 'packages')], GITHUB)
  verdaccio = await OwnRegistry.start(folder)
  await publish()
})

afterAll(async () => {
  verdaccio?.stop()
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
  expect(await list(`packages/tickmesh-${version}.tgz`)).toBe(await list(await tarball()))
  const guide = await run(folder, ['tar', '-xOzf', `packages/tickmesh-${version}.tgz`, 'package/docs/guide/index.md'])
  expect(guide).toContain('npm create tickmesh@latest')
})

it.each(['pnpm', 'Bun'] as const)('%s creates a game', async (name) => {
  expect(await read(await createWith(name), 'src/game.ts')).toContain('defineGame')
})

it('npm creates a game whose image plays without development packages, and shows the version', async () => {
  const game = await createWith('npm')
  await verdaccio.run(game, ['npm', 'install'])
  await run(game, ['node_modules/.bin/tickmesh', 'deploy', 'fly'])
  const { root } = await carryOut(game, 'Dockerfile', await mkdtemp(join(folder, 'stages-')), verdaccio.variables)
  const image = join(root, 'game')
  await expectOnlyServerPackages(image)
  const [servers, port, browser] = [new Servers(), await freePort(), await launchForStarters()]
  onTestFinished(() => servers.stop())
  onTestFinished(() => browser.close())
  const flags = `--host localhost --port ${port} --console-read-tokens ann:${TOKEN}`.split(' ')
  const url = await servers.serve(image, port, [...START_PRUNED, ...flags])
  await expectToPlay(browser, (page) => page.goto(url))

  expect(await run(image, ['node_modules/.bin/tickmesh', '--version'])).toBe(`${version}\n`)
  expect(servers.output()).toContain(`Tickmesh ${version}`)
  expect(await (await fetch(`${url}/metrics`)).text()).toContain(`tickmesh_build_info{version="${version}"} 1`)
  const page = await browser.newPage()
  await page.goto(`${url}/dashboard`)
  await page.getByLabel('Token').fill(TOKEN)
  await page.keyboard.press('Enter')
  await expect.poll(() => page.locator('header').textContent(), PATIENT).toContain(`Tickmesh ${version}`)
  for (const command of ['account', 'backup', 'doctor', 'replay', 'restore', 'undo'])
    await run(image, ['node', `node_modules/tickmesh/lib/tickmesh/dist/cli/${command}.js`])
})
