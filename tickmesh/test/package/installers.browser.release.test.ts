/** Installs, builds and deploys a new game with pnpm, Yarn and Bun. The new game's test does that with npm. */
import { once } from 'node:events'
import { readdir, readFile, stat } from 'node:fs/promises'
import { join } from 'node:path'
import { afterAll, beforeAll, describe, expect, it, onTestFinished } from 'vitest'
import { parse } from 'yaml'
import { freePort } from '../../../scripts/rigs/free-ports.ts'
import { run } from './commands.ts'
import { expectOnlyServerPackages, startImage } from './images.ts'
import { otherProgram } from './other-programs.ts'
import { PackedGame } from './packed-game.ts'
import { expectToPlay, launchForStarters } from './starter-page.ts'
import { runStarterTests } from './starter-tests.ts'

/** `crates` has Rapier and a native package, and `quest` has a database. */
describe.each([
  ['pnpm', 'crates'],
  ['Yarn 1', 'quest'],
  ['Yarn 4', 'crates'],
  ['Bun', 'dots'],
] as const)('%s with %s', (name, starter) => {
  let game: PackedGame
  let installer: string[]

  beforeAll(async () => {
    game = new PackedGame()
    installer = await otherProgram(name)
    await game.create(starter)
    // Each package then finds only those that it names.
    game.write({ 'pnpm-workspace.yaml': `${game.read('pnpm-workspace.yaml')}hoist: false\n` })
    await run(game.folder, [...installer, 'install'])
  })
  afterAll(() => game.remove())

  it('runs the scripts of the game, which can create further games', async () => {
    const script = [...installer, 'run']
    await run(game.folder, [...script, 'build'])
    expect(await run(game.folder, [...script, 'check', '--seconds', '1'])).toContain('No problem found.')
    await runStarterTests(game.folder, [...script, 'test'])
    const port = await freePort()
    const url = await game.serve(game.folder, port, [...script, 'start', '--host', 'localhost', '--port', `${port}`])
    await game.stopGently()
    await expect(fetch(url)).rejects.toThrow()

    const further = join(game.newFolder(), 'further')
    await run(game.folder, ['npx', 'tickmesh', 'new', further])
    const { dependencies } = JSON.parse(await readFile(join(further, 'package.json'), 'utf8'))
    expect(dependencies.tickmesh).toMatch(/^file:tickmesh-.*\.tgz$/)
  })

  it('builds an image that writes to a volume of root as an ordinary user, and stops by SIGTERM', async ({ skip }) => {
    skip(process.getuid?.() !== 0, 'The image for Render begins as root, as in a container.')
    await game.exec('tickmesh', 'deploy', 'render')
    const image = await game.buildImage()
    await expectOnlyServerPackages(join(image.root, 'game'))
    const pairs: { key: string; value: string }[] = parse(game.read('render.yaml')).services[0].envVars
    const variables = Object.fromEntries(pairs.map(({ key, value }) => [key, value]))
    const { server, url } = await startImage(image, await freePort(), variables)
    const browser = await launchForStarters()
    onTestFinished(() => browser.close())
    await expectToPlay(browser, (page) => page.goto(url))
    server.kill('SIGTERM')
    expect(await once(server, 'exit')).toEqual([0, null])
    const data = join(image.root, 'game/data')
    const written = await readdir(data)
    expect(written).toContain(starter === 'quest' ? 'tickmesh.db' : 'compile-cache')
    for (const file of written) expect((await stat(join(data, file))).uid, file).toBe(1000)
  })
})
