/** What "A breakpoint in the rules" of docs/manual/commands.md says, with a real debugger and a real minute. */
import { once } from 'node:events'
import { SourceMap } from 'node:module'
import { setTimeout as pass } from 'node:timers/promises'
import { fileURLToPath } from 'node:url'
import { join } from 'tickmesh/client'
import { expect, it, onTestFinished } from 'vitest'
import { WebSocket } from 'ws'
import { game } from './sample-game/src/game.ts'
import { SampleProject } from './sample-project.ts'

const MAIN = fileURLToPath(new URL('../../src/cli/main.ts', import.meta.url))
const PATIENCE = { timeout: 30_000 }

interface Location {
  readonly scriptId: string
  readonly lineNumber: number
  readonly columnNumber: number
}

/** What the test reads of the inspector's messages. */
interface Message {
  readonly id?: number
  readonly params?: { scriptId?: string; sourceMapURL?: string; callFrames?: { location: Location }[] }
}

it('a breakpoint shows its line in the rules, and a minute later the same player plays on', async () => {
  const project = new SampleProject()
  onTestFinished(() => project.remove())
  project.change('src/game.ts', '  onJoin(', '  onTick() {\n    debugger\n  },\n  onJoin(')
  const dev = project.runProgram(['--inspect=127.0.0.1:0', MAIN, 'dev', '--port', '0', '--host', '127.0.0.1'], {})
  const [inspectorUrl] = await dev.prints(/ws:\S+/)
  const [, address] = await dev.prints(/this machine: +http(\S+)/)
  const room = await join(game, `ws${address}tickmesh`, { sample: () => ({ move: { x: 1, y: 0 } }) })
  onTestFinished(() => void room.leave())
  await expect.poll(() => room.stats.serverTick, PATIENCE).toBeGreaterThan(60)

  const inspector = new WebSocket(inspectorUrl)
  const messages: Message[] = []
  inspector.on('message', (data) => messages.push(JSON.parse(String(data))))
  await once(inspector, 'open')
  inspector.send(JSON.stringify({ id: 1, method: 'Debugger.enable' }))
  const stop = () => messages.find(({ params }) => params?.callFrames)?.params?.callFrames?.[0]?.location
  await expect.poll(stop, PATIENCE).toBeDefined()
  const { scriptId, lineNumber = 0, columnNumber = 0 } = stop() ?? {}
  const [, map = ''] =
    messages.find(({ params }) => params?.scriptId === scriptId)?.params?.sourceMapURL?.split(',') ?? []
  const source = new SourceMap(JSON.parse(Buffer.from(map, 'base64').toString())).findEntry(lineNumber, columnNumber)
  expect(source).toMatchObject({
    originalSource: 'game.ts',
    originalLine: project.lineOf('src/game.ts', 'debugger') - 1,
  })

  await pass(60_000)
  const { serverTick } = room.stats
  expect([room.open, room.connection.state]).toEqual([true, 'reconnecting'])
  // Without a debugger, the server goes on.
  inspector.terminate()
  await expect.poll(() => room.stats.serverTick, PATIENCE).toBeGreaterThan(serverTick + 60)
  expect([room.open, room.connection.state]).toEqual([true, 'connected'])
}, 180_000)
