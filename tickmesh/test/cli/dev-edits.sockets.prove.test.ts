import { existsSync } from 'node:fs'
import { join } from 'tickmesh/client'
import { expect, it, onTestFailed, onTestFinished, vi } from 'vitest'
import { SampleProject } from './sample-project.ts'
import { game } from './vault-game/src/game.ts'

vi.setConfig({ testTimeout: 90_000 })
const PATIENT = { timeoutMs: 20_000 }
const RULES = 'src/server.ts'

async function develop(variables: Record<string, string>, ...flags: string[]) {
  const project = SampleProject.light(new URL('vault-game', import.meta.url))
  Object.assign(project.variables, { TICKMESH_MAX_BUSY_SHARE: '1' }, variables)
  const dev = project.runWithInput('dev', '--port', '0', '--host', '127.0.0.1', ...flags)
  onTestFinished(() => project.remove())
  onTestFailed(() => void process.stderr.write(dev.text()))
  const [, address = ''] = await dev.prints(/(http:\S+)/)
  await dev.prints(/Console/)
  const enter = async () => {
    const options = { guest: 'the-long-secret-of-ann', link: 'websocket', ...PATIENT } as const
    const room = await join(game, `${address.replace('http', 'ws')}tickmesh`, options)
    onTestFinished(() => void room.leave())
    return { room, earn: () => room.request('earn', {}, PATIENT) }
  }
  return { project, dev, address, enter }
}

it.each(['data/tickmesh.db', 'memory'])(
  'a match that saves in %s continues through edits and errors',
  async (where) => {
    const { project, dev, enter } = await develop({ TICKMESH_DATABASE: where })
    const ann = await enter()
    expect(await ann.earn()).toEqual({ gold: 1, shifts: 1 })
    project.change(RULES, 'WAGE = 1', 'WAGE = 10')
    await dev.prints(/the match continues\. Press r to/)
    expect(await ann.earn()).toEqual({ gold: 11, shifts: 2 })

    const paused = new Promise((end) => ann.room.onNotice(({ message }) => message?.includes('paused in') && end(0)))
    project.change(RULES, 'WAGE = 10', 'WAGE = ]')
    await dev.prints(/does not start/)
    await paused
    project.change(RULES, 'WAGE = ]', 'WAGE = 100')
    await dev.prints(/the match continues/)
    expect(await ann.earn()).toEqual({ gold: 111, shifts: 3 })

    ann.room.send('curse', { by: 9 })
    await dev.prints(/onTick threw an error, and was undone.*too cursed/)
    project.change(RULES, 'curse === 9', 'curse > 9')
    await dev.prints(/the match continues/)
    expect(await ann.earn()).toEqual({ gold: 211, shifts: 4 })
    expect(dev.text()).not.toContain('paid')

    dev.process.stdin?.end('r\n')
    await dev.prints(/Starting afresh[\s\S]*paid/)
    expect(await (await enter()).earn()).toEqual({ gold: 100, shifts: where === 'memory' ? 1 : 5 })

    project.change('src/game.ts', 'tickRate: 20', 'tickRate: 40')
    await dev.prints(/the match continues/)
    project.change('src/game.ts', 'curse: serverOnly', 'hex: serverOnly')
    await dev.prints(/drops miner\.curse and adds miner\.hex.*renamedFrom/)
    expect(existsSync(`${project.folder}/data/journals`)).toBe(false)
  },
)

it('an endless loop is named, and the match continues after its fix', async () => {
  const { project, dev, enter } = await develop({ TICKMESH_DATABASE: 'memory' })
  const ann = await enter()
  await ann.earn()
  project.change(RULES, 'onTick(room) {', 'onTick(room) {\nwhile (WAGE);')
  await dev.prints(new RegExp(`server.ts:${project.lineOf(RULES, 'while')}:\\d+: this loop has blocked`))
  project.change(RULES, 'while (WAGE);', '')
  await dev.prints(/the match continues/)
  expect(await ann.earn()).toEqual({ gold: 2, shifts: 2 })
})

it('--no-keep-matches starts a new match at each edit, and private files are not served', async () => {
  const { project, dev, address, enter } = await develop({}, '--no-keep-matches')
  await (await enter()).earn()
  project.change(RULES, 'WAGE = 1', 'WAGE = 10')
  await dev.prints(/starting its server anew/)
  expect(await (await enter()).earn()).toEqual({ gold: 10, shifts: 2 })

  const isServed = async (file: string) => {
    project.write({ [file]: 'sesame' })
    return (await (await fetch(address + file)).text()).includes('sesame')
  }
  for (const file of ['data/journals/shard-2/main.level', 'kept/main.journal', 'one.crash', 'cluster.key'])
    expect(await isServed(file), file).toBe(false)
  for (const file of ['data/map.txt', 'src/data/journals/day.txt']) expect(await isServed(file), file).toBe(true)
})
