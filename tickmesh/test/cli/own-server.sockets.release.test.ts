/** Runs the programs of docs/guide/own-server.md and docs/operations/settings.md, as they stand there. */
import { once } from 'node:events'
import { readFileSync } from 'node:fs'
import { io } from 'socket.io-client'
import { join } from 'tickmesh/client'
import { afterAll, beforeAll, expect, it, onTestFinished } from 'vitest'
import { WebSocket } from 'ws'
import { projectsOf } from '../../../docs/.vitepress/projects.ts'
import { game } from './sample-game/src/game.ts'
import { SampleProject } from './sample-project.ts'

const project = SampleProject.light(undefined, ['express', 'socket.io', 'fastify', '@fastify', 'hono', '@hono', 'ws'])
const SHARD = ['--cluster', 'apps', '--cluster-port', '0', '--found', 'alone', '--host', '127.0.0.1']

beforeAll(async () => {
  for (const page of ['guide/own-server.md', 'operations/settings.md']) {
    const markdown = readFileSync(new URL(`../../../docs/${page}`, import.meta.url), 'utf8')
    const files = projectsOf(page, markdown).flatMap((each) => [...each.files])
    project.write(Object.fromEntries(files.filter(([name]) => name.endsWith('.mjs'))))
  }
  expect(await project.run('build', '--base', '/play/').exited).toBe(0)
})
afterAll(() => project.remove())

/** Starts a program, and checks that its game has a build name, the page and bots. */
async function playIn(file: string, flags: readonly string[] = []) {
  const program = project.runProgram([file, '--webrtc', ...flags], { PORT: '0', LOG_LEVEL: 'info' })
  const [, port] = await program.prints(/players connect at ws:\/\/[^:]+:(\d+)\S+ by ws\. The game's build is \w+/)
  const host = `127.0.0.1:${port}`
  const page = await fetch(`http://${host}/play`)
  expect(page.url).toBe(`http://${host}/play/`)
  const [, script] = /src="(\/play\/assets\/[^"]+\.js)"/.exec(await page.text()) ?? []
  expect((await fetch(`http://${host}${script}`)).headers.get('content-type')).toContain('javascript')
  const room = await join(game, `ws://${host}/play/tickmesh`, { link: 'webrtc' })
  await expect.poll(() => room.players.size).toBe(3)
  const other = await join(game, `ws://${host}/tickmesh`, { link: 'websocket' })
  const stop = async () => {
    await Promise.all([room.leave(), other.leave()])
    program.process.kill('SIGTERM')
    expect(await program.exited).toBe(0)
  }
  return { host, stop }
}

async function echoOf(file: string, host: string): Promise<string> {
  if (file === 'express.mjs') {
    const socket = io(`http://${host}`, { transports: ['websocket'], reconnection: false })
    onTestFinished(() => void socket.close())
    return await new Promise((resolve) => socket.on('chat', resolve).emit('chat', 'hello'))
  }
  const socket = new WebSocket(`ws://${host}/echo`)
  await once(socket, 'open')
  socket.send('hello')
  const [answer] = await once(socket, 'message')
  socket.close()
  return String(answer)
}

it.each([
  ['express.mjs', 'a shard', 'Cannot GET /metrics'],
  ['fastify.mjs', 'alone', 'Route GET:/metrics not found'],
  ['hono.mjs', 'alone', '404 Not Found'],
])('%s, %s, has the game and keeps its own routes, WebSockets, limits and errors', async (file, how, notFound) => {
  const { host, stop } = await playIn(file, how === 'alone' ? [] : SHARD)
  const text = async (path: string) => (await fetch(`http://${host}${path}`)).text()
  const post = (body: string) =>
    fetch(`http://${host}/api/levels`, { method: 'POST', headers: { 'content-type': 'application/json' }, body })
  expect(JSON.parse(await text('/api/players')).players).toBeGreaterThan(1)
  expect(await (await post(JSON.stringify(Array(1_000_000).fill(0)))).json()).toEqual({ tiles: 1_000_000 })
  expect((await post('{')).status).toBe(400)
  expect(await text('/metrics')).toContain(notFound)
  expect(await text('/tickmesh/metrics')).toContain('tickmesh_')
  expect(await echoOf(file, host)).toBe('hello')
  await stop()
})

it('routes.mjs answers its route beside the game', async () => {
  const { host, stop } = await playIn('routes.mjs')
  expect(await (await fetch(`http://${host}/api/players`)).json()).toHaveProperty('players')
  await stop()
})

it('the program of the settings page keeps build name, page and bots', async () => {
  const { stop } = await playIn('main.mjs')
  await stop()
})
