/** A single server on Bun and on Deno, from the packed package, with the commands of the docs. Its players run on Node. */
import { once } from 'node:events'
import { readFileSync } from 'node:fs'
import { join } from 'tickmesh/client'
import { afterAll, afterEach, beforeAll, describe, expect, it } from 'vitest'
import { WebSocket } from 'ws'
import { freePort } from '../../../scripts/rigs/free-ports.ts'
import { game } from './coin-game.ts'
import { run } from './commands.ts'
import { otherProgram } from './other-programs.ts'
import { PackedGame } from './packed-game.ts'

const PATIENT = { timeout: 20_000 }
const OWN_SERVER = `import { readSettings, serve, stopOnSignals } from 'tickmesh/server'
import { game, rules } from './src/game.ts'

const handleRequest = (_request, response) => response.end()
stopOnSignals(await serve(game, rules, readSettings(process.argv.slice(2), process.env, { handleRequest })))
`

const packed = new PackedGame()
beforeAll(async () => {
  packed.write({
    'package.json': { type: 'module', scripts: { start: 'tickmesh start' } },
    'src/game.ts': readFileSync(new URL('coin-game.ts', import.meta.url), 'utf8'),
    'index.html': '<!doctype html>',
    'server.ts': OWN_SERVER,
  })
  await packed.install('vite', 'node-datachannel')
  await packed.exec('tickmesh', 'build')
})
afterEach(() => packed.stop())
afterAll(() => packed.remove())

describe.each([
  { name: 'Bun', built: ['--bun', 'run', 'start'], own: ['--no-env-file', 'server.ts'] },
  { name: 'Deno', built: ['task', 'start'], own: ['run', '-A', 'server.ts'] },
] as const)('a server on $name', ({ name, ...commands }) => {
  let runtime: string[]
  beforeAll(async () => {
    runtime = await otherProgram(name)
    // The other runtime's killed servers have left matches that belong to its database.
    packed.delete('data')
  })

  async function start(kind: keyof typeof commands, ...flags: string[]): Promise<string> {
    const port = await freePort()
    const all = `--host 127.0.0.1 --port ${port} --database data/${name}-${kind}.db --drain-ms 300`.split(' ')
    await packed.serve(packed.folder, port, [...runtime, ...commands[kind], ...all, ...flags])
    return `ws://127.0.0.1:${port}/tickmesh`
  }

  it.each(['built', 'own'] as const)(
    'is played, and saves in SQLite when it is stopped in mid-match: %s',
    async (kind) => {
      for (const coins of [1, 2]) {
        // In a resumed match, the second visit would continue the first.
        const room = await join(game, await start(kind, '--keep-matches=off'), {
          guest: 'a secret of one guest',
          sample: () => ({ move: { x: 1, y: 0 } }),
        })
        let seen = 0
        room.onFrame(({ mole }) => {
          seen = [...mole][0]?.coins ?? 0
        })
        await expect.poll(() => seen, PATIENT).toBe(coins)
        expect(await packed.stopGently()).toBe(0)
        await room.leave()
      }
    },
  )

  it('takes more than the 16 players that even a busy server takes', async () => {
    const url = await start('built')
    const rooms = await Promise.all(Array.from({ length: 16 }, () => join(game, url)))
    // The server decides whether it is busy after a second.
    let frames = 0
    rooms[0]?.onFrame(() => void frames++)
    await expect.poll(() => frames, PATIENT).toBeGreaterThan(120)
    rooms.push(...(await Promise.all(Array.from({ length: 4 }, () => join(game, url)))))
    expect(new Set(rooms.map(({ seat }) => seat)).size).toBe(20)
    await Promise.all(rooms.map((room) => room.leave()))
  })

  it('takes a player over WebRTC', async () => {
    const room = await join(game, await start('built', '--webrtc'), { link: 'webrtc' })
    expect(room.stats.link).toBe('webrtc')
    await room.leave()
  })

  it('closes a connection that sends too large a message', async () => {
    const socket = new WebSocket(await start('built'))
    await once(socket, 'open')
    socket.send(new Uint8Array(100_000))
    const [code] = await once(socket, 'close')
    expect(code).toBe(1009)
  })

  it('refuses --shards', async () => {
    const started = run(packed.folder, [...runtime, ...commands.built, '--host', '127.0.0.1', '--shards', '2'])
    await expect(started).rejects.toThrow(`--shards does not work on ${name}`)
  })
})

it('warns if Bun has loaded the variables of development', async (context) => {
  packed.write({ '.env.development': 'SECRET=test\n' })
  context.onTestFinished(() => packed.delete('.env.development'))
  const bun = await otherProgram('Bun')
  // The wrong flag ends the server after it has loaded the game.
  const output = (...words: string[]) => run(packed.folder, [...bun, ...words, 'start', '--wrong']).catch(String)
  const program = 'node_modules/tickmesh/bin/tickmesh.js'
  expect(await output(program)).toContain('Bun reads .env')
  expect(await output('--no-env-file', program)).not.toContain('Bun reads .env')
  expect(await output('--bun', 'run')).not.toContain('Bun reads .env')
})
