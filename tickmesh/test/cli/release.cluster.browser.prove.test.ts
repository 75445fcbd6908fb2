/** A release of a starter in a cluster, with a page in Chromium: two builds that differ only in a step. */
import { once } from 'node:events'
import { createServer, request } from 'node:http'
import { type AddressInfo, connect } from 'node:net'
import { expect, it, onTestFinished } from 'vitest'
import { freePort } from '../../../scripts/rigs/free-ports.ts'
import { launchHeadlessShell } from '../../../scripts/rigs/launch-headless-shell.ts'
import { rounds } from '../../../scripts/rigs/rounds.ts'
import { SampleProject } from './sample-project.ts'

const PATIENCE = { timeout: 60_000 }

interface Starter {
  readonly name: string
  /** A text in a step, and what the new version has in its place. */
  readonly step: readonly [string, string]
  /** The file of the page, and a text in it before which `room` is known. */
  readonly page: readonly [string, string]
  readonly hasHall: boolean
}

const STARTERS: readonly Starter[] = [
  {
    name: 'dots',
    step: ['9000', '7000'],
    page: ['src/page.ts', 'room.onFrame('],
    hasHall: false,
  },
  {
    name: 'party',
    step: ['radius = 10 +', 'radius = 9 +'],
    page: ['src/party.tsx', 'const isPlaying ='],
    hasHall: true,
  },
]

/** The page has its version and the id of its room as its title. */
async function build({ name, step, page: [file, text] }: Starter, version: 'old' | 'new'): Promise<SampleProject> {
  const folder = new URL(`../../../examples/starters/${name}`, import.meta.url)
  const project = new SampleProject(folder, ['@vitejs', 'react', 'react-dom', 'vite'])
  onTestFinished(() => project.remove())
  if (version === 'new') project.change('src/game.ts', ...step)
  project.change(file, text, `document.title = '${version} ' + room?.id\n${text}`)
  const building = project.run('build')
  expect([await building.exited, building.text()]).toEqual([0, expect.stringContaining('Built')])
  return project
}

/** Resolves when the shard is in the cluster. */
async function startShard(project: SampleProject, ...more: readonly string[]) {
  const flags = ['--port', '0', '--host', '127.0.0.1', '--cluster', 'game', '--ingress', 'proxy', '--log-level', 'info']
  const shard = project.run('start', ...flags, ...more)
  await shard.prints(/"event":"cluster-view"/)
  await expect.poll(() => shard.text(), PATIENCE).toContain('The game is at')
  return { ...shard, port: Number(/The game is at http:\/\/127\.0\.0\.1:(\d+)/.exec(shard.text())?.[1]) }
}

/** One address for players, which leads to the shard at `port()`. Returns its own port. */
async function startBalancer(port: () => number): Promise<number> {
  const server = createServer(({ url: path, headers }, response) => {
    request({ host: '127.0.0.1', port: port(), path, headers, agent: false }, (answer) =>
      answer.pipe(response.writeHead(answer.statusCode ?? 502, answer.headers)),
    )
      .on('error', () => response.destroy())
      .end()
  })
  server.on('upgrade', ({ url, headers }, socket) => {
    const shard = connect(port(), '127.0.0.1')
    const lines = Object.entries(headers).map(([name, value]) => `${name}: ${value}\r\n`)
    shard.write(`GET ${url} HTTP/1.1\r\n${lines.join('')}\r\n`)
    socket.on('error', () => shard.destroy()).pipe(shard)
    shard.on('error', () => socket.destroy()).pipe(socket)
  })
  onTestFinished(() => void server.close())
  await once(server.listen(0, '127.0.0.1'), 'listening')
  return (server.address() as AddressInfo).port
}

const starters = STARTERS.slice(0, rounds(1, STARTERS.length))

it.each(starters)('a page of $name reloads by itself into the new build', { timeout: 240_000 }, async (starter) => {
  const [before, after] = await Promise.all([build(starter, 'old'), build(starter, 'new')])
  const seed = await freePort()
  const old = await startShard(before, '--name', 'old', '--cluster-port', `${seed}`)
  const starting = startShard(after, '--name', 'new', '--cluster-port', '0', '--join', `127.0.0.1:${seed}`)
  let { port } = old
  const browser = await launchHeadlessShell()
  onTestFinished(() => browser.close())
  const page = await browser.newPage({ viewport: { width: 320, height: 320 } })
  await page.addInitScript("localStorage.setItem('name', 'Ada')")
  let loads = 0
  page.on('domcontentloaded', () => loads++)
  await page.goto(`http://127.0.0.1:${await startBalancer(() => port)}/`)
  const title = () => page.title().catch(() => 'between two pages')
  if (starter.hasHall) await page.getByText('New room').click()
  await expect.poll(title, PATIENCE).toMatch(starter.hasHall ? /^old [A-Z\d]{6}$/ : /^old main$/)
  const room = (await title()).slice('old '.length)

  port = (await starting).port
  old.process.kill('SIGTERM')
  await expect.poll(title, PATIENCE).toMatch(new RegExp(`^new ${room}`))
  expect(loads).toBe(2)
  expect(await old.exited).toBe(0)
})
