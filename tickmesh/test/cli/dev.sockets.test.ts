import { join } from 'tickmesh/client'
import { afterAll, describe, expect, it } from 'vitest'
import { IS_WINDOWS, NO_SIGNALS } from '../../../scripts/rigs/windows.ts'
import { game } from './sample-game/src/game.ts'
import { SampleProject } from './sample-project.ts'

const ACTION = { method: 'POST', headers: { 'Content-Type': 'application/json' }, body: '{}' }

const projects: SampleProject[] = []
afterAll(() => Promise.all(projects.map((project) => project.remove())))

function newProject(): SampleProject {
  const project = SampleProject.light()
  projects.push(project)
  return project
}

/** Joins the game through Vite's port, and returns what the rules say to a new player. */
async function greeting(address: string, id = 'main'): Promise<string> {
  const room = await join(game, `${address.replace('http', 'ws')}tickmesh`, { room: id })
  try {
    await expect.poll(() => room.attributes.greeting, { timeout: 10_000 }).not.toBe('')
    return room.attributes.greeting
  } finally {
    await room.leave()
  }
}

describe('tickmesh dev', () => {
  it('serves page and game at one address, runs changed rules, and keeps the old ones while the code is broken', async ({
    skip,
  }) => {
    const project = newProject()
    const dev = project.run('dev', '--port', '0', '--host', '127.0.0.1')
    const [, address = ''] = await dev.prints(/(http:\S+)/)
    expect(await (await fetch(address)).text()).toContain('/@vite/client')
    expect(await (await fetch(`${address}tickmesh/rtc`, { method: 'POST' })).json()).toEqual({ webrtc: false })
    expect(await greeting(address)).toBe('hello')
    const [, consoleAddress = ''] = await dev.prints(/Console: (\S+)/)
    const session = (page: string) => fetch(`${page}/api/session`, ACTION)
    expect((await session(`${address}dashboard`)).status).toBe(404)

    project.change('src/game.ts', "'hello' })", "'hello' ]")
    await dev.prints(/src\/game\.ts:15:\d+: .*Expected/)
    // The running match waits for the fix.
    expect(await greeting(address, 'other')).toBe('hello')

    project.change('src/game.ts', "'hello' ]", "'good day' })")
    await dev.prints(/The game has changed/)
    expect(await greeting(address)).toBe('good day')
    expect(await (await session(consoleAddress)).json()).toMatchObject({ rights: ['read', 'change', 'dev'] })

    // Some editors empty a file first, and then replace it.
    project.changeInSteps('src/game.ts', "'good day'", "'good evening'")
    await expect.poll(() => greeting(address), { timeout: 20_000 }).toBe('good evening')

    project.change('src/game.ts', 'export const rules', 'const rules')
    await dev.prints(/src\/game\.ts exports no "rules"\. Write: export const rules = defineRules/)
    skip(IS_WINDOWS, NO_SIGNALS)
    dev.process.kill('SIGINT')
    expect(await dev.exited).toBe(0)
  })

  it('restarts for a file that the rules read, but not for one that they also write', { tags: ['long'] }, async () => {
    const project = newProject()
    project.write({
      'maps/map.json': '{ "tileset": "words.txt" }',
      'maps/words.txt': 'first',
      'visits.txt': '',
      'src/server.ts': `import fs from 'node:fs'
        import { readFile } from 'node:fs/promises'
        export { game } from './game.ts'
        const { tileset } = JSON.parse(await readFile('maps/map.json', 'utf8'))
        export const rules = {
          onJoin(room) {
            fs.writeFileSync('visits.txt', fs.readFileSync('visits.txt') + '.')
            room.setAttributes({ greeting: word })
          },
        }
        const word = fs.readFileSync('maps/' + tileset, 'utf8')`,
    })
    const dev = project.run('dev', '--port', '0', '--host', '127.0.0.1')
    const [, address = ''] = await dev.prints(/(http:\S+)/)
    expect(await greeting(address)).toBe('first')
    project.write({ 'maps/words.txt': 'second' })
    await expect.poll(() => greeting(address), { timeout: 20_000 }).toBe('second')
    project.write({ 'maps/map.json': '{ "tileset": "new.txt" }' })
    await dev.prints(/ENOENT.*new\.txt/)
    expect(await greeting(address, 'other')).toBe('second')
    project.write({ 'maps/new.txt': 'third' })
    await expect.poll(() => greeting(address), { timeout: 20_000 }).toBe('third')
    expect(dev.text().match(/The game has changed/g)).toHaveLength(2)
  })

  it('delays WebSockets and WebRTC by --rtt, also after a change, and with the plugin in the configuration', {
    tags: ['long'],
  }, async () => {
    const project = newProject()
    project.change('src/game.ts', 'export const bots', 'export const options = { webrtc: true }\nexport const bots')
    const config = "import { tickmesh } from 'tickmesh/vite'\nexport default { plugins: [tickmesh()] }"
    project.write({ 'vite.config.mjs': config })
    const dev = project.run('dev', '--port', '0', '--host', '127.0.0.1', '--rtt', '300')
    const [, address = ''] = await dev.prints(/(http:\S+)/)
    await dev.prints(/Bad network: 300 ms round trip/)
    for (const link of ['websocket', 'webrtc'] as const) {
      const room = await join(game, `${address.replace('http', 'ws')}tickmesh`, { link })
      // A busy machine only makes this longer.
      await expect.poll(() => room.stats.rttMs).toBeGreaterThan(290)
      await room.leave()
      project.change('src/game.ts', 'import', '// One more line.\nimport')
      await dev.prints(/The game has changed/)
    }
  })

  it('names the right line of an error after many edits', { tags: ['long'] }, async () => {
    const project = newProject()
    const game = 'src/game.ts'
    project.change(game, 'defineRules(game, {', "defineRules(game, {\n  onLeave() { throw new Error('no goal') },")
    const dev = project.run('dev', '--port', '0', '--host', '127.0.0.1')
    const [, address = ''] = await dev.prints(/(http:\S+)/)
    for (let edit = 0; edit < 4; edit++) {
      await greeting(address)
      const [, line] = await dev.prints(/no goal\s+at src\/game\.ts:(\d+)/)
      expect(Number(line)).toBe(project.lineOf(game, 'no goal'))
      project.change(game, 'import', '// One more line.\nimport')
      await dev.prints(/The game has changed/)
    }
  })
})
