import { existsSync, readFileSync, statSync } from 'node:fs'
import { join } from 'tickmesh/client'
import { type LogLine, serve } from 'tickmesh/server'
import { expect, it, onTestFailed, onTestFinished, vi } from 'vitest'
import { unpackCrash } from '../../../server/src/journal/crash-file.ts'
import { unpackNotes } from '../../../server/src/room/backup/state-change-codec.ts'
import { SampleProject } from './sample-project.ts'
import { game, rules } from './vault-game/src/server.ts'

vi.setConfig({ testTimeout: 90_000 })
const PATIENT = { timeoutMs: 20_000 }
const soon = <T>(read: () => T) => expect.poll(read, { timeout: 20_000 })

async function enter(url: string, name: string) {
  const room = await join(game, url, {
    guest: `the-long-secret-of-${name}`,
    link: 'websocket',
    sample: () => ({ move: { x: -1, y: 0 } }),
    ...PATIENT,
  })
  onTestFinished(() => void room.leave())
  return room
}

type Joined = Awaited<ReturnType<typeof enter>>
type Provoke = (bob: Joined, ann: Joined) => unknown

/** Bob, in seat 2, makes a production server fail. Returns `tickmesh dev` on its crash file. */
async function openCrash(provoke: Provoke) {
  const project = SampleProject.light(new URL('vault-game', import.meta.url))
  onTestFinished(() => project.remove())
  const lines: LogLine[] = []
  const server = await serve(
    game,
    { ...rules, effects: { pay() {} } },
    {
      ...{ host: '127.0.0.1', development: false, database: 'memory', limits: { maxBusyShare: 1 } },
      matchesDir: `${project.folder}/volume`,
      log: (line) => void lines.push(line),
    },
  )
  onTestFinished(() => server.close())
  const [ann, bob] = [await enter(server.url, 'ann'), await enter(server.url, 'bob')]
  await provoke(bob, ann)
  const logged = (event: string) => lines.find((line) => line.event === event)
  await soon(() => logged('crash-kept')).toBeDefined()
  await server.close()
  const file = /is in (.*\.crash)/.exec(logged('crash-kept')?.message ?? '')?.[1] ?? ''
  project.variables.TICKMESH_MAX_BUSY_SHARE = '1'
  const dev = project.runWithInput('dev', '--port', '0', '--host', '127.0.0.1', '--crash', file, '--seat', '2')
  onTestFailed(() => void process.stderr.write(dev.text()))
  const [, address = ''] = await dev.prints(/machine: +(http:\S+)/)
  await dev.prints(/paused before tick \d+\. .* seats 1, 2\./)
  const press = (key: string) => dev.process.stdin?.write(`${key}\n`)
  return {
    project,
    dev,
    file,
    press,
    failure: lines.find(({ error }) => error),
    url: `${address.replace('http', 'ws')}tickmesh`,
  }
}

it('a step throws again with the same inputs, and its author plays on after the fix', async () => {
  const { project, dev, file, press, failure, url } = await openCrash((bob) => {
    bob.send('curse', { by: 1 })
    return bob.request('earn', {}, PATIENT).then(() => bob.press('dig'))
  })
  expect(failure?.error?.message).toBe('the tunnel falls on 1 gold')
  expect(Object.keys(failure ?? {})).not.toContain('error')
  expect(statSync(file).mode & 0o777).toBe(0o600)
  const kinds = unpackNotes(unpackCrash(readFileSync(file), file).keyframe.session)?.map(([kind]) => kind)
  expect([kinds?.includes('who'), kinds?.includes('secrets')]).toEqual([true, false])

  for (const name of ['one-visitor', 'the-next']) {
    const visitor = await enter(url, name)
    expect(visitor.seat).toBe(2)
    await visitor.leave()
  }
  press('c')
  const [, line] = await dev.prints(/the tunnel falls on 1 gold\s+at src\/game\.ts:(\d+)/)
  expect(Number(line)).toBe(project.lineOf('src/game.ts', 'the tunnel'))

  project.change('src/game.ts', 'curse > 0', 'curse > 1')
  await dev.prints(/paused before/)
  const author = await enter(url, 'the-author')
  expect(author.seat).toBe(2)
  let drawn: number | undefined
  author.onFrame((view) => {
    drawn = view.miner.ownedBy(2)?.gold
  })
  await soon(() => drawn).toBe(1)
  press('c')
  await dev.prints(/The tick has run without an error/)
  expect(await author.request('earn', {}, PATIENT)).toEqual({ gold: 2, shifts: 2 })
  await author.leave()
  await dev.prints(/rules\.effects\.pay would run/)
  expect([dev.text().includes('paid'), existsSync(`${project.folder}/data`)]).toEqual([false, false])
})

it.each<[string, Provoke, string]>([
  ['message', (bob) => bob.send('curse', { by: 9 }), 'too cursed'],
  ['join', (bob) => void enter(bob.url, 'cy').catch(() => {}), 'too cursed'],
  ['leave', (_, ann) => ann.leave(), 'no foreman'],
])('the %s that has led to the failure happens again', async (kind, provoke, error) => {
  const { dev, press, failure } = await openCrash(provoke)
  press('c')
  const [again] = await dev.prints(/The cause: .*/)
  expect(again).toContain(error)
  expect(failure?.message).toContain(again)
  // A resumed room loads a character only after its first save.
  if (kind !== 'join') await dev.prints(/The tick has thrown/)
})
