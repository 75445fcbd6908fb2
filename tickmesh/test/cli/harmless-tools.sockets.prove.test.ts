/** Tools leave production alone, and a dev server keeps its sources to this machine. */
import { existsSync, readdirSync, rmSync } from 'node:fs'
import { fileURLToPath } from 'node:url'
import { join } from 'tickmesh/client'
import { checkGame, syncTest } from 'tickmesh/testing'
import { expect, it, onTestFinished, vi } from 'vitest'
import { WebSocket } from 'ws'
import { clusterIn, startCluster } from '../supervisor/cluster-command.ts'
import { ask, scriptOf } from './fake-tunnel.ts'
import { game } from './sample-game/src/game.ts'
import { SampleProject } from './sample-project.ts'

vi.setConfig({ testTimeout: 180_000 })
const LOCAL = ['--port', '0', '--host', '127.0.0.1']
const PHONE = { 'x-forwarded-for': '203.0.113.7' }
const soon = <T>(read: () => T) => expect.poll(read, { timeout: 60_000 })

/** Everything that would reach production leaves a file in `touched`. */
function payingProject() {
  const project = SampleProject.light()
  onTestFinished(() => project.remove())
  project.write({
    'touched/.keep': '',
    '.env': 'TICKMESH_DATABASE=./touched/saves.db\nTICKMESH_RECORD=touched/recordings\nTICKMESH_MAX_BUSY_SHARE=1',
    'src/server.ts': `import { writeFileSync } from 'node:fs'
      export { game } from './game.ts'
      const touch = (name) => () => writeFileSync(${JSON.stringify(`${project.folder}/touched/`)} + name, '')
      export const rules = {
        onJoin(room) { room.effect('pay'); room.effect('charge') },
        effects: { pay: touch('pay'), charge: touch('charge') },
        answers: { charge(room, { refusal }) { room.setAttributes({ greeting: refusal ? 'refused' : 'SERVER_SECRET' }) } },
      }
      export const onServer = touch('onServer')`,
  })
  const touched = () => readdirSync(`${project.folder}/touched`).filter((name) => name !== '.keep')
  return { project, touched }
}

async function greeting(address: string): Promise<string> {
  const room = await join(game, `${address.replace('http', 'ws')}tickmesh`, { timeoutMs: 30_000 })
  await soon(() => room.attributes.greeting).not.toBe('')
  const { greeting } = room.attributes
  await room.leave()
  return greeting
}

it.each([
  ['check', '--seconds', '1'],
  ['synctest', '--seconds', '1'],
  ['bench', '--only', 'websocket 20 0 0', '--seconds', '2'],
])('%s calls no effect, and says so', async (...args) => {
  const { project, touched } = payingProject()
  const tool = project.run(...args)
  expect(await tool.exited, tool.text()).toBe(0)
  expect(tool.text()).toMatch(/rules\.answers get a refusal/)
  expect(touched()).toEqual([])
})

it('the test functions with random players call no effect, and their answers get a refusal', async () => {
  const [pay, answer] = [vi.fn(), vi.fn()]
  const rules = { onJoin: (room) => void room.effect('pay'), effects: { pay }, answers: { pay: answer } }
  await checkGame({ game, rules }, { seconds: 1 })
  await syncTest(game, rules, { seconds: 1 })
  expect(pay).not.toHaveBeenCalled()
  expect(answer.mock.lastCall?.[1].refusal.code).toBe('REQUEST_REFUSED')
})

it('replay runs beside the server that has made the recording, and leaves its files alone', async () => {
  const { project, touched } = payingProject()
  const dev = project.run('dev', ...LOCAL)
  expect(await greeting((await dev.prints(/(http:\S+)/))[1] ?? '')).toBe('SERVER_SECRET')
  expect(touched()).toEqual(expect.arrayContaining(['charge', 'onServer', 'pay', 'saves.db']))
  const recordings = () => readdirSync(`${project.folder}/touched/recordings`)
  const before = recordings()
  for (const name of ['charge', 'onServer', 'pay']) rmSync(`${project.folder}/touched/${name}`)
  const replay = project.run('replay', 'touched/recordings', '--allow-truncated', ...LOCAL)
  const [, address = ''] = await replay.prints(/Watch it at (http:[^#\s]+)/)
  expect(await greeting(address)).toBe('refused')
  await expectNoSources(new URL(address).origin, project.folder)
  await replay.prints(/rules\.effects\.\w+ would run now/)
  expect(recordings()).toEqual(before)
  expect(touched().filter((name) => !/saves|recordings|sock/.test(name))).toEqual([])
  expect(existsSync(`${project.folder}/data`)).toBe(false)
})

it("cluster's bots cause no effect, and stay out of the database that a variable names", async () => {
  const { project, touched } = payingProject()
  expect(await project.run('build').exited).toBe(0)
  const cluster = await startCluster(clusterIn(project.folder), '--shards', '1', '--bots', '1')
  onTestFinished(() => void cluster.child.kill('SIGKILL'))
  await cluster.table('a bot that plays', (_, summary) => /\b[1-9]\d* players?/.test(summary))
  expect(await greeting(`http://127.0.0.1:${cluster.port}/`)).toBe('refused')
  cluster.order('quit')
  await cluster.exited
  expect(touched().sort()).toEqual(['onServer', 'recordings'])
})

function opens(url: string, headers: Record<string, string>, protocols: string[] = []): Promise<boolean> {
  return new Promise((resolve) => {
    const socket = new WebSocket(url.replace('http', 'ws'), protocols, { headers })
    socket.on('open', () => resolve(true)).on('error', () => resolve(false))
    onTestFinished(() => socket.terminate())
  })
}

async function expectNoSources(origin: string, folder: string): Promise<void> {
  const files = ['/src/server.ts', '/src/server.ts?raw', `/@fs${encodeURI(folder)}/src/server.ts`, '/package.json']
  for (const path of [...files, '/@vite/client'])
    for (const method of ['GET', 'POST'])
      expect((await ask(origin, path, method, PHONE)).status, `${method} ${path}`).toBeGreaterThanOrEqual(404)
  expect([await opens(origin, PHONE, ['vite-hmr']), await opens(origin, {}, ['vite-hmr'])]).toEqual([false, true])
  expect(await opens(`${origin}/tickmesh`, PHONE)).toBe(true)
  expect((await ask(origin, '/tickmesh/rtc', 'POST', PHONE)).body).toBe('{"webrtc":false}')
}

it('dev gives other machines the built client and the game, and reloads them when the client changes', async () => {
  const { project } = payingProject()
  const [, origin = ''] = await project.run('dev', ...LOCAL).prints(/(http:\S+)\//)
  const get = async (path: string) => (await ask(origin, path, 'GET', PHONE)).body
  expect(await scriptOf(origin)).toContain('/@vite/client')
  const scripts = async () =>
    Promise.all([...(await get('/')).matchAll(/src="(.*?)"/g)].map(([, path]) => get(path ?? '')))
  const [code, reload] = await scripts()
  expect(code).toContain('greeting')
  expect(code).not.toContain('SERVER_SECRET')
  await expectNoSources(origin, project.folder)
  expect(await get('/tickmesh-reload.js')).toBe(reload)
  project.change('src/page.ts', 'document.title =', "document.title = 'edited' +")
  await soon(() => get('/tickmesh-reload.js')).not.toBe(reload)
  expect((await scripts())[0]).toContain('edited')
})

it('plain Vite with the plugin gives other machines only the built client and the game', async () => {
  const { project } = payingProject()
  project.write({
    'own.config.mjs': "import { tickmesh } from 'tickmesh/vite'\nexport default { plugins: [tickmesh()] }",
  })
  const vite = fileURLToPath(new URL('bin/vite.js', import.meta.resolve('vite/package.json')))
  const running = project.runProgram([vite, '--config', 'own.config.mjs', '--configLoader', 'native', ...LOCAL], {})
  const [, origin = ''] = await running.prints(/(http:\S+)\//)
  const get = async (path: string) => (await ask(origin, path, 'GET', PHONE)).body
  const code = await get(/src="(.*?)"/.exec(await get('/'))?.[1] ?? '')
  expect([code.includes('greeting'), code.includes('SERVER_SECRET')]).toEqual([true, false])
  await expectNoSources(origin, project.folder)
})

it("dev gives other machines only the files of the author's own bundler", async () => {
  const { project } = payingProject()
  project.write({ 'package.json': '{ "type": "module", "tickmesh": { "clientDir": "out" } }', 'out/index.html': 'one' })
  const [, origin = ''] = await project.run('dev', ...LOCAL).prints(/(http:\S+)\//)
  const get = async (path: string) => (await ask(origin, path, 'GET', PHONE)).body
  expect(await get('/')).toBe('one<script src="/tickmesh-reload.js"></script>')
  await expectNoSources(origin, project.folder)
  const reload = await get('/tickmesh-reload.js')
  project.write({ 'out/index.html': 'two' })
  await soon(() => get('/tickmesh-reload.js')).not.toBe(reload)
})
