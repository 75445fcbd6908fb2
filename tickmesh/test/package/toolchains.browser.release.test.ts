/**
 * Gives the packed package to projects with their own compiler and bundler. Each gets the game in `toolchains/game`, and
 * its configuration from another folder there. Playing is not enough: an author's mistakes must show, too.
 */
import { cp, readdir } from 'node:fs/promises'
import { join } from 'node:path'
import type { Browser } from 'playwright-core'
import { afterAll, afterEach, beforeAll, expect, it } from 'vitest'
import { launchHeadlessShell } from '../../../scripts/rigs/launch-headless-shell.ts'
import { expectBoatToSail, newBoatsPage } from './boats-page.ts'
import { PackedGame } from './packed-game.ts'

interface Toolchain {
  readonly name: string
  readonly folder: string
  /** A package without a version has that of the starters. */
  readonly packages: readonly string[]
  /** More keys of package.json. */
  readonly manifest?: object
  /** Starts the dev servers, and returns the URL of the page. */
  dev(): Promise<string>
  /** The lines of the `build` script. */
  readonly build: readonly string[]
  /** The folder of the built client. */
  readonly clientDir: string
  /** What `tickmesh check` says in place of type errors, if the project's TypeScript is too old. */
  readonly refusal?: RegExp
}

const ESBUILD = 'esbuild src/main.ts --bundle --outdir=public'

const TOOLCHAINS: readonly Toolchain[] = [
  {
    name: "Vite 6 and TypeScript 5.7, with moduleResolution node, and without Node's types or skipLibCheck",
    folder: 'vite-6',
    packages: ['vite@6.0.7', 'typescript@5.7.3'],
    dev: () => listen('tickmesh dev'),
    build: ['tickmesh build'],
    clientDir: 'dist/page',
  },
  {
    name: 'Vite 7 and the plugin, with its own conditions and an old prebundle',
    folder: 'vite-7',
    packages: ['vite@7.3.8', 'typescript@5.9.3'],
    manifest: { type: 'module' },
    async dev() {
      project.write({ 'before.config.js': 'export default {}' })
      await exec('vite optimize --config before.config.js')
      return await listen('vite')
    },
    build: ['tickmesh build'],
    clientDir: 'dist/page',
  },
  {
    name: 'webpack 5 and the oldest TypeScript',
    folder: 'webpack',
    packages: [
      'html-webpack-plugin@5.6.8',
      'ts-loader@9.5.2',
      'typescript@5.0.2',
      'vite',
      'webpack@5.114.5',
      'webpack-cli@6.0.1',
      'webpack-dev-server@5.2.2',
    ],
    manifest: { tickmesh: { clientDir: 'dist' } },
    dev: async () =>
      listen(`webpack serve --mode development --env server=${await listen('tickmesh dev', '/@vite/client')}`),
    build: ['webpack --mode production', 'tickmesh build'],
    clientDir: 'dist',
  },
  {
    name: 'esbuild and Phaser 3.55',
    folder: 'esbuild',
    packages: ['esbuild@0.28.2', 'phaser@3.55.2', 'typescript', 'vite'],
    manifest: { tickmesh: { clientDir: 'public' } },
    async dev() {
      await exec(`${ESBUILD} --conditions=development`)
      return await listen('tickmesh dev')
    },
    build: [`${ESBUILD} --minify --conditions=production`, 'tickmesh build'],
    clientDir: 'public',
  },
  {
    name: 'Vite 8 and a TypeScript that is too old',
    folder: 'old-typescript',
    packages: ['vite', 'typescript@4.9.5'],
    dev: () => listen('tickmesh dev'),
    build: ['tickmesh build'],
    clientDir: 'dist/page',
    refusal: /this project has TypeScript 4\.9\.5, but Tickmesh needs 5\.0 or newer/,
  },
]

const LAST_LINE_OF_STEP = /^ *boat\.x = .*/m
/** Only a development client refuses this write. The server may do it. */
const FORBIDDEN_WRITE = 'for (const buoy of ctx.world.buoy) buoy.bumps = 1'
/** A production client has neither the check nor its text. */
const REASON = 'this client does not predict the entity, so only the server can change it'
const FULL_TEXT = `buoy.bumps was written, but ${REASON}. Let clients predict it`

let browser: Browser
let project: PackedGame

const exec = (line: string) => project.exec(...line.split(' '))
const listen = (line: string, path?: string) => project.listen([...line.split(' '), '--host', 'localhost'], path)

async function install({ folder, packages, manifest }: Toolchain): Promise<void> {
  project = new PackedGame()
  for (const name of ['game', folder])
    await cp(new URL(`toolchains/${name}`, import.meta.url), project.folder, { recursive: true })
  project.write({ 'package.json': { name: 'boats', private: true, ...manifest } })
  await project.install('--save-dev', '--save-exact', ...packages)
}

/** Runs `action` while the boat's step has one more line. */
async function withMistake(line: string, action: () => Promise<void>): Promise<void> {
  const correct = project.read('src/game.ts')
  project.write({ 'src/game.ts': correct.replace(LAST_LINE_OF_STEP, `$&\n${line}`) })
  await action()
  project.write({ 'src/game.ts': correct })
}

async function expectTypesToBeChecked({ refusal }: Toolchain): Promise<void> {
  if (refusal === undefined) expect(await exec('tsc --noEmit')).toBe('')
  await withMistake('boat.y += move.z', async () => {
    const printed = await exec('tickmesh check --seconds 1').catch(String)
    expect(printed).toMatch(refusal ?? /src\/game\.ts:12:16.*TS2339: Property 'z'/s)
    expect(printed.match(/\bTS\d+:/g) ?? [], printed).toHaveLength(refusal === undefined ? 1 : 0)
  })
}

async function expectDevelopmentError(toolchain: Toolchain): Promise<void> {
  await withMistake(FORBIDDEN_WRITE, async () => {
    const { page, problems } = await newBoatsPage(browser)
    await page.goto(await toolchain.dev(), { timeout: 120_000 })
    await expect.poll(() => problems.join('\n'), { timeout: 60_000 }).toContain(FULL_TEXT)
    expect(problems.join('\n')).not.toContain('[tickmesh server]')
    await page.close()
    project.stop()
  })
}

async function expectBuildToPlay({ build, clientDir }: Toolchain): Promise<void> {
  for (const line of build) await exec(line)
  const files = await readdir(join(project.folder, clientDir), { recursive: true })
  expect(files.filter((name) => name.endsWith('.js') && project.read(join(clientDir, name)).includes(REASON))).toEqual(
    [],
  )
  const boats = await newBoatsPage(browser)
  await boats.page.goto(await listen('tickmesh start'))
  await expectBoatToSail(boats)
  expect(await boats.page.evaluate("'tickmesh' in window")).toBe(false)
}

beforeAll(async () => {
  browser = await launchHeadlessShell()
})

afterEach(async () => {
  for (const context of browser.contexts()) await context.close()
  project.remove()
})

afterAll(() => browser?.close())

it.for(TOOLCHAINS.map((toolchain) => [toolchain.name, toolchain] as const))(
  'a project finds its mistakes, builds and plays with %s',
  async ([, toolchain]) => {
    await install(toolchain)
    await expectTypesToBeChecked(toolchain)
    await expectDevelopmentError(toolchain)
    await expectBuildToPlay(toolchain)
  },
)
