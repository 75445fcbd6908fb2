import { readdirSync, readFileSync, rmSync } from 'node:fs'
import { setTimeout as wait } from 'node:timers/promises'
import { join } from 'tickmesh/client'
import { afterAll, describe, expect, it, onTestFinished } from 'vitest'
import { IS_WINDOWS, NO_SIGNALS } from '../../../scripts/rigs/windows.ts'
import { game } from './sample-game/src/game.ts'
import { type Running, SampleProject } from './sample-project.ts'

const project = SampleProject.light()
afterAll(() => project.remove())

let building: Running | undefined
/** Builds the game once for all tests. */
async function built(): Promise<void> {
  building ??= project.run('build')
  const outcome = [await building.exited, building.text()]
  expect(outcome).toEqual([0, expect.stringContaining('Built dist/page and dist/server')])
}

describe('tickmesh build and start', () => {
  it('start says that the game must be built first', { tags: ['long'] }, async () => {
    const start = project.run('start')
    expect(await start.exited).toBe(1)
    expect(start.text()).toContain('dist/server/game.mjs is missing. Run "npx tickmesh build" first.')
  })

  it('build leaves out the report of predictions that stay wrong', async () => {
    await built()
    const folder = `${project.folder}/dist/page/assets`
    const code = readdirSync(folder).map((name) => `${name} ${readFileSync(`${folder}/${name}`, 'utf8')}`)
    expect(code.join()).toContain('WebSocket')
    expect(code.filter((text) => /STAYS_MISPREDICTED|prediction-diagnostics/.test(text))).toHaveLength(0)
  })

  it('serve the page and a match with bots on one port, and stop gently', async ({ skip }) => {
    await built()
    const start = project.run(
      'start',
      '--port',
      '0',
      '--frame-ancestors',
      'https://a.example,https://*.b.example',
      '--frame-ancestors',
      'https://c.example/',
    )
    const [, port = ''] = await start.prints(/http:\/\/localhost:(\d+)/)
    const page = await fetch(`http://localhost:${port}`)
    expect(page.headers.get('content-security-policy')).toBe(
      "frame-ancestors 'self' https://a.example https://*.b.example https://c.example",
    )
    const [, script = ''] = /src="(\/assets\/[^"]+\.js)"/.exec(await page.text()) ?? []
    expect((await fetch(`http://localhost:${port}${script}`)).status).toBe(200)

    const room = await join(game, `ws://localhost:${port}/tickmesh`)
    await expect.poll(() => room.players.size, { timeout: 10_000 }).toBe(3)
    expect(room.attributes.greeting).toBe('hello')
    await room.leave()
    skip(IS_WINDOWS, NO_SIGNALS)
    start.process.kill('SIGTERM')
    expect(await start.exited).toBe(0)
  })

  it('start makes the game a shard of a cluster, and stops gently when npx gets SIGTERM', {
    tags: ['long'],
  }, async () => {
    await built()
    const flags = [
      '--cluster',
      'boats',
      '--name',
      'a',
      '--cluster-port',
      '0',
      '--host',
      '127.0.0.1',
      '--log-level',
      'info',
    ]
    const npx = project.runWithNpx('start', '--port', '0', ...flags)
    await npx.prints(/"event":"cluster-view"/)
    const [, port = ''] = /The game is at http:\/\/127\.0\.0\.1:(\d+)/.exec(npx.text()) ?? []
    const room = await join(game, `ws://127.0.0.1:${port}/tickmesh`)
    expect(room.attributes.greeting).toBe('hello')
    await room.leave()
    npx.process.kill('SIGTERM')
    // The server has inherited the output, so this waits for its end, too.
    await npx.exited
    expect(npx.text()).toContain('"event":"draining"')
  })

  it('start ends when npx is killed', { tags: ['long'] }, async () => {
    await built()
    const npx = project.runWithNpx('start', '--port', '0')
    await npx.prints(/http:\/\/localhost:\d+/)
    npx.process.kill('SIGKILL')
    await npx.exited
  })

  it('start goes on if a script of npm has started it in the background', { tags: ['long'] }, async () => {
    await built()
    const script = project.runScript('tickmesh start --port 0 & echo "started $!"; read -r line')
    const [, id = ''] = await script.prints(/started (\d+)/)
    const [url] = await script.prints(/http:\/\/localhost:\d+/)
    // The script ends with its input. The server would notice that within half a second.
    script.process.stdin?.end()
    await wait(1_500)
    expect((await fetch(url)).status).toBe(200)
    process.kill(Number(id))
    await script.exited
  })

  it('build names the file and line of a mistake', { tags: ['long'] }, async () => {
    project.change('src/page.ts', 'import { join }', 'import { join ')
    const build = project.run('build')
    expect(await build.exited).toBe(1)
    expect(build.text()).toMatch(/The game cannot be built\.\nsrc\/page\.ts:1:\d+: /)
  })
})

describe('a game under a base, whose server reads a file by a plain path', { tags: ['long'] }, () => {
  it('has the same address under dev and start, and start says which file is missing', async () => {
    const boats = SampleProject.light()
    onTestFinished(() => boats.remove())
    boats.write({
      'vite.config.mjs': "export default { base: '/boats/' }",
      'map.txt': 'desert',
      'src/server.ts': "import { readFileSync } from 'node:fs'\nreadFileSync('map.txt')\nexport * from './game.ts'",
    })
    const [dev] = await boats.run('dev', '--port', '0').prints(/http:\/\/localhost:\d+/)
    const answer = await fetch(`${dev}/boats?room=final`, { redirect: 'manual' })
    expect([answer.status, answer.headers.get('location')]).toEqual([302, '/boats/?room=final'])
    expect(await boats.run('build', '--base', '/ships/').exited).toBe(0)
    await boats.run('start', '--port', '0').prints(/The game is at http:\/\/localhost:\d+\/ships\/\n/)
    rmSync(`${boats.folder}/map.txt`)
    const start = boats.run('start', '--port', '0')
    expect([await start.exited, start.text()]).toEqual([1, expect.stringContaining('server code needs "map.txt"')])
  })
})
