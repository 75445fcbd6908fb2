/** A stand-in for the tunnel program of `--share`. It prints what the real one prints, and the tests send what that sends. */
import { once } from 'node:events'
import { chmodSync, readFileSync } from 'node:fs'
import { type IncomingMessage, request } from 'node:http'
import { join as joinPath } from 'node:path'
import { text } from 'node:stream/consumers'
import { join } from 'tickmesh/client'
import { expect, onTestFinished } from 'vitest'
import { WebSocket } from 'ws'
import { game } from './sample-game/src/game.ts'
import { SampleProject } from './sample-project.ts'

const HOST = 'friends.example'
const OUTPUT = {
  cloudflared: `INF Terms of Use (https://www.cloudflare.com/website-terms/)
INF |  Your quick Tunnel has been created! Visit it at (it may take some time to be reachable):  |
INF |  https://${HOST}                    |
INF Registered tunnel connection connIndex=0`,
  ngrok: `lvl=info msg="update available" url=https://ngrok.com/download
lvl=info msg="started tunnel" obj=tunnels name=command_line addr=http://127.0.0.1:1 url=https://${HOST}`,
}
const PRIVATE = [
  ...['/.env', '/src/game.ts', '/src/game.ts?raw', '/../src/game.ts', '/@vite/client', '/__open-in-editor'],
  ...['/metrics', '/readyz', '/dashboard', '/dashboard/state', '/tickmesh/visit', '/../server/game.mjs'],
]

/** A game with a secret, source maps, and a limit of one connection for each address. It is removed after the test. */
export function projectToShare(): SampleProject {
  const project = new SampleProject()
  onTestFinished(() => project.remove())
  // So no real tunnel can be found.
  project.variables.PATH = joinPath(project.folder, 'bin')
  const options =
    "export const options = { limits: { connectionsPerAddress: 1 } }\nexport const page = { allow: ['https://fonts.example'] }"
  project.change('src/game.ts', 'export const bots', `${options}\nexport const bots`)
  project.write({ '.env': 'KEY=secret', 'vite.config.mjs': 'export default { build: { sourcemap: true } }' })
  return project
}

export function install(project: SampleProject, name: keyof typeof OUTPUT): void {
  const program = `#!${process.execPath}
const origin = process.argv.find((arg) => arg.startsWith('http:'))
require('node:fs').writeFileSync('tunnel.json', JSON.stringify({ origin, id: process.pid }))
console.${name === 'ngrok' ? 'log' : 'error'}(${JSON.stringify(OUTPUT[name])})
setTimeout(() => {}, 120_000)`
  project.write({ [`bin/${name}`]: program })
  chmodSync(joinPath(project.folder, 'bin', name), 0o755)
}

export async function share(project: SampleProject, ...args: readonly string[]) {
  const command = project.run(...args, '--share', '--port', '0', '--host', '127.0.0.1')
  await command.prints(/Link for friends: https:\/\/friends\.example\n/)
  const tunnel: { origin: string; id: number } = JSON.parse(
    readFileSync(joinPath(project.folder, 'tunnel.json'), 'utf8'),
  )
  return { command, ...tunnel }
}

/** Without headers, the request looks like one of a program on this machine. */
export async function ask(origin: string, path: string, method = 'GET', headers = {}) {
  const [answer]: IncomingMessage[] = await once(request(origin, { path, method, headers }).end(), 'response')
  return { status: answer?.statusCode, headers: answer?.headers, body: answer === undefined ? '' : await text(answer) }
}

export async function scriptOf(origin: string): Promise<string> {
  return /src="(.*?)"/.exec((await ask(origin, '/')).body)?.[1] ?? ''
}

export async function expectOnlyTheGame(project: SampleProject, origin: string): Promise<void> {
  const page = await ask(origin, '/', 'GET', { host: HOST })
  expect(page.headers?.['content-security-policy']).toContain(`wss://${HOST} https://fonts.example`)
  const script = await scriptOf(origin)
  const { body } = await ask(origin, script)
  expect(body).toContain('greeting')
  expect(body).not.toContain('onJoin')
  for (const path of [...PRIVATE, `${script}.map`, `/@fs${encodeURI(project.folder)}/src/game.ts`])
    expect((await ask(origin, path)).status, path).toBe(404)

  const url = origin.replace('http', 'ws')
  const knock = (forwardedFor: string, from = HOST) =>
    new Promise<string>((resolve) => {
      const headers = { host: HOST, origin: `https://${from}`, 'x-forwarded-for': forwardedFor }
      const socket = new WebSocket(`${url}/tickmesh?shard=1`, { headers })
      socket.on('open', () => resolve('open')).on('error', ({ message }) => resolve(message))
    })
  expect(await knock('203.0.113.1')).toBe('open')
  expect(await knock('203.0.113.1, 203.0.113.2')).toBe('open')
  // A shard answers 503, because it would wait for a hello: the client might return to a seat.
  expect(await knock('203.0.113.9, 203.0.113.1')).toMatch(/429|503/)
  expect(await knock('203.0.113.3', 'other.example')).toContain('403')
  const why = await ask(origin, '/tickmesh/origin?tickmesh', 'POST', { host: HOST, origin: 'https://other.example' })
  expect(why.body).toContain('ORIGIN_REFUSED')

  const room = await join(game, `${url}/tickmesh`, { link: 'auto' })
  await expect.poll(() => room.attributes.greeting, { timeout: 20_000 }).toBe('hello')
  await room.leave()
}
