/** Installs, builds and starts new games with pnpm, Yarn and Bun. new-game-suite.ts does that with npm. */
import { appendFile, mkdtemp, readFile, rm } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { afterAll, beforeAll, expect, it } from 'vitest'
import { freePort } from '../../../scripts/rigs/free-ports.ts'
import { run, Servers } from './commands.ts'
import { otherProgram } from './other-programs.ts'
import { PackedPackage } from './packed-package.ts'
import { runStarterTests } from './starter-tests.ts'

const SLOW = 600_000
export const WITH_RAPIER = ['crates', 'football', 'racers']

let packed: PackedPackage
beforeAll(async () => {
  packed = await PackedPackage.install('tickmesh-installers-')
}, SLOW)
afterAll(() => packed.remove(), SLOW)

export function installerSuite(name: 'pnpm' | 'Yarn 1' | 'Yarn 4' | 'Bun', games: readonly string[]): void {
  const servers = new Servers()
  /** No folder above it has node_modules, which would hide a missing dependency. */
  let folder: string
  let installer: string[]
  beforeAll(async () => {
    folder = await mkdtemp(join(tmpdir(), 'tickmesh-games-'))
    installer = await otherProgram(name, folder)
  }, SLOW)
  afterAll(async () => {
    servers.stop()
    await rm(folder, { recursive: true, force: true })
  }, SLOW)

  it.each(games)('installs %s, and its scripts work', async (starter) => {
    const game = join(folder, starter)
    await run(packed.folder, ['npx', 'tickmesh', 'new', game, '--starter', starter])
    // Each package then finds only those that it names.
    await appendFile(join(game, 'pnpm-workspace.yaml'), 'hoist: false\n')
    await run(game, [...installer, 'install'])
    await run(game, [...installer, 'run', 'build'])
    if (name === 'pnpm' || starter === 'dots') {
      // Racers reads its inputs only after the countdown.
      const seconds = starter === 'racers' ? '6' : '1'
      expect(await run(game, [...installer, 'run', 'check', '--seconds', seconds])).toContain('No problem found.')
      await runStarterTests(game, [...installer, 'run', 'test'])
    }
    const port = await freePort()
    const url = await servers.serve(game, port, [
      ...installer,
      'run',
      'start',
      '--host',
      'localhost',
      '--port',
      `${port}`,
    ])
    await servers.stopGently()
    await expect(fetch(url)).rejects.toThrow()

    const further = `${game}-further`
    await run(game, ['npx', 'tickmesh', 'new', further])
    const { dependencies } = JSON.parse(await readFile(join(further, 'package.json'), 'utf8'))
    expect(dependencies.tickmesh).toMatch(/^file:tickmesh-.*\.tgz$/)
  })
}
