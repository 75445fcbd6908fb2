/** Runs the README's commands in cmd.exe, with Windows' Node and npm, under Wine. */
import { afterAll, afterEach, beforeAll, beforeEach, expect, it } from 'vitest'
import { whyNoWine } from '../../../scripts/install/wine.mjs'
import { freePort } from '../../../scripts/rigs/free-ports.ts'
import { WineClone } from './wine-clone.ts'

const SLOW = { timeout: 600_000 }
const lacking = whyNoWine()
const windows = new WineClone()

beforeAll(() => (lacking === undefined ? windows.prepare() : undefined), SLOW.timeout)
beforeEach(({ skip }) => skip(lacking !== undefined, lacking))
afterEach(() => (lacking === undefined ? windows.stop() : undefined))
afterAll(() => windows.remove(), SLOW.timeout)

/** Starts a server, and returns its page. */
async function pageOf(folder: string, line: string): Promise<string> {
  const port = await freePort()
  const { text } = windows.start(folder, `${line} -- --host 127.0.0.1 --port ${port}`)
  await expect.poll(text, { timeout: 180_000 }).toContain(`http://127.0.0.1:${port}`)
  return await (await fetch(`http://127.0.0.1:${port}`)).text()
}

it('npm start serves the arena, and passes an exit code on', SLOW, async () => {
  expect(await pageOf('repo', 'npm start')).toContain('<script')
  const wrong = windows.start('repo', 'npm start -- --bots many')
  expect([await wrong.exited, wrong.text()]).toEqual([1, expect.stringMatching(/--bots is "many"/)])
})

it('npm test finds Edge, and runs tests', SLOW, async () => {
  // These tests start no browser, so an empty file will do.
  windows.write('Program Files (x86)/Microsoft/Edge/Application/msedge.exe', '')
  const printed = await windows.succeed('repo', 'npm test -- cli/new.test vite/inject-build-name')
  expect(printed).toMatch(/browser: C:.*msedge\.exe[\s\S]*tests: [1-9]\d* passed, 0 failed, 0 skipped/)
})

it('npm run new makes a game that can be developed, built and served', SLOW, async () => {
  const game = 'my games/boats'
  expect(await windows.succeed('repo', 'npm run new -- "..\\my games\\boats"')).toContain(`cd "../${game}"`)
  await windows.install(game, { tickmesh: 'tickmesh/bin/tickmesh.js' })
  expect(await pageOf(game, 'npm run dev')).toContain('/@vite/client')
  await windows.stop()
  await windows.succeed(game, 'npm run build')
  expect(await pageOf(game, 'npm start')).toContain('assets/')
})

it('npm run cluster reads its input, and says that it cannot freeze a shard', SLOW, async () => {
  const ports = `--port ${await freePort()} --cluster-port ${await freePort()}`
  const printed = await windows.succeed('repo', `npm run cluster -- --shards 1 --bots 0 ${ports}`, 'freeze 1\nquit\n')
  expect(printed).toContain('Node cannot freeze a process on Windows.')
  expect(printed).not.toContain('frozen')
})
