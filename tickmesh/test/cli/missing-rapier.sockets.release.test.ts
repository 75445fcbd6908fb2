/** What authors see who have not installed Rapier. The project has a copy of Tickmesh, which cannot find this repository's. */
import { cpSync, mkdirSync, readdirSync, readFileSync, rmSync, symlinkSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { fileURLToPath } from 'node:url'
import { afterEach, beforeEach, expect, it, vi } from 'vitest'
import { SampleProject } from './sample-project.ts'

const REPOSITORY = fileURLToPath(new URL('../../..', import.meta.url))
const RAPIER = '@dimforge/rapier2d-deterministic-compat'
const { peerDependencies } = JSON.parse(readFileSync(join(REPOSITORY, 'tickmesh/package.json'), 'utf8'))
const COMMAND = `npm install --save-exact ${RAPIER}@${peerDependencies[RAPIER]}`

// Each test compiles the copy anew.
vi.setConfig({ testTimeout: 180_000 })

let project: SampleProject

beforeEach(() => {
  project = new SampleProject(undefined, ['@tickmesh'])
  const copy = join(project.folder, 'framework')
  const link = join(project.folder, 'node_modules', 'tickmesh')
  for (const name of ['src', 'package.json'])
    cpSync(join(REPOSITORY, 'tickmesh', name), join(copy, name), { recursive: true })
  rmSync(link)
  symlinkSync(copy, link)
})
afterEach(() => project.remove())

function usePhysics(): void {
  const file = join(project.folder, 'src/game.ts')
  const start = "import { physics2d } from 'tickmesh/physics2d'\nexport const physics = physics2d()\n"
  writeFileSync(file, start + readFileSync(file, 'utf8'))
}

function installOtherRapier(): void {
  const folder = join(project.folder, 'node_modules', RAPIER)
  mkdirSync(folder, { recursive: true })
  writeFileSync(join(folder, 'package.json'), JSON.stringify({ version: '0.19.3', type: 'module', main: 'index.js' }))
  writeFileSync(join(folder, 'index.js'), "export const init = async () => {}\nexport const version = () => '0.19.3'")
}

it('a game without bodies is built without Rapier, and its page has no physics', async () => {
  expect(await project.run('build').exited).toBe(0)
  const assets = join(project.folder, 'dist/page/assets')
  const code = readdirSync(assets).map((name) => readFileSync(join(assets, name), 'utf8'))
  expect(code.length).toBeGreaterThan(0)
  expect(code.join()).not.toMatch(/rapier|WebAssembly/i)
})

it.each([
  ['none', () => {}],
  ['0.19.3', installOtherRapier],
])('build and dev name the command that installs Rapier, if %s is installed', async (installed, install) => {
  usePhysics()
  install()
  const build = project.run('build')
  expect(await build.exited).toBe(1)
  const dev = project.run('dev', '--port', '0', '--host', 'localhost')
  await dev.prints(/does not start\.\n.*\n/)
  for (const text of [build.text(), dev.text()]) {
    expect(text).toContain(`but ${installed} is installed`)
    expect(text).toContain(COMMAND)
  }
})
