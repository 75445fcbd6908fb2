/** What "An endless loop" of docs/manual/commands.md says, wherever the loop is. */
import { setTimeout as pass } from 'node:timers/promises'
import { fileURLToPath } from 'node:url'
import { join } from 'tickmesh/client'
import { expect, it, onTestFailed, onTestFinished, vi } from 'vitest'
import { SOURCE_FLAGS } from '../../../scripts/rigs/source-flags.ts'
import { type Running, SampleProject } from './sample-project.ts'
import { game } from './vault-game/src/game.ts'

vi.setConfig({ testTimeout: 240_000 })
const PATIENT = { timeoutMs: 30_000 }
const [RULES, GAME] = ['src/server.ts', 'src/game.ts']
const MAIN = fileURLToPath(new URL('../../src/cli/main.ts', import.meta.url))
const VITE = fileURLToPath(new URL('../../../node_modules/vite/bin/vite.js', import.meta.url))
const FLAGS = ['--port', '0', '--host', '127.0.0.1']
const TICK = 'onTick(room) {'
const LOOP = '\nfor (;;) {} // here\n'

async function develop(start = (project: SampleProject): Running => project.runWithInput('dev', ...FLAGS)) {
  const project = SampleProject.light(new URL('vault-game', import.meta.url))
  Object.assign(project.variables, { TICKMESH_MAX_BUSY_SHARE: '1', TICKMESH_DATABASE: 'memory' })
  const dev = start(project)
  onTestFinished(() => project.remove())
  onTestFailed(() => void process.stderr.write(dev.text()))
  const [, address = ''] = await dev.prints(/http(:\S+)/)
  await dev.prints(/Console/)
  const room = await join(game, `ws${address}tickmesh`, {
    guest: 'the-long-secret-of-ann',
    link: 'websocket',
    ...PATIENT,
  })
  onTestFinished(() => void room.leave())
  const earn = () => room.request('earn', {}, PATIENT)
  await earn()
  /** Saves `code` behind the text `after`, and returns a function that removes it. */
  const save = (after: string, code: string, file = RULES) => {
    project.change(file, after, after + code)
    return () => project.change(file, after + code, after)
  }
  const names = (words: string, file = RULES) =>
    dev.prints(new RegExp(`${file}:${project.lineOf(file, '// here')}:\\d+: ${words}`))
  return { dev, room, earn, save, names }
}

it('one match outlives a loop in each kind of place', async () => {
  const { dev, earn, save, names } = await develop()
  // The timer outlasts its loop, since a match ends if the new code lacks a timer that runs.
  save('character: worker,', ' timers: { spin() {} },')
  await dev.prints(/the match continues/)
  save("'too cursed')", "\n    if (room.tick % 20 === 0) room.schedule('spin', 0.1)")
  await dev.prints(/the match continues/)
  const places = [
    ['step(miner, { move, dig }) {', LOOP, GAME],
    [TICK, LOOP],
    ['spin() {', LOOP],
    [TICK, `if (room.tick % 20 === 0) setTimeout(() => {${LOOP}})`],
    [TICK, `if (room.tick % 20 === 0) void (async () => { await 0;${LOOP}})()`],
    [TICK, 'void (async () => {\nwhile (WAGE) await 0 // here\n})()'],
    [TICK, '\nouter: do { // here\nfor (const n of [1, 2]) if (n > 1) continue outer\n} while (WAGE)'],
    [TICK, '\nwhile (WAGE) { // here\ntry { for (let n = 0; n < 9; n++) Math.random() } catch {} }'],
    ['const WAGE = 1', LOOP],
  ] as const
  let gold = 1
  for (const [after, code, file] of places) {
    const fix = save(after, code, file)
    await names('this loop has blocked', file)
    fix()
    await dev.prints(/the match continues/)
    expect((await earn()).gold, code).toBe(++gold)
  }
})

it('a loop in a message handler is stopped, and the sender keeps its seat', async () => {
  const { dev, room, earn, save, names } = await develop()
  const fix = save('curse: (room, { seat }, { by }) =>', ` (() => {${LOOP}})() ??`)
  await dev.prints(/the match continues/)
  await earn()
  room.send('curse', { by: 1 })
  await names('this loop has blocked')
  fix()
  await dev.prints(/The sender keeps its seat[\s\S]*the match continues/)
  expect((await earn()).gold).toBe(3)
})

it('a loop in a bot is stopped', async () => {
  const { dev, earn, save, names } = await develop()
  const bots = `\nimport { defineBots } from 'tickmesh'\nexport const bots = defineBots(game, { fill: 2, play() {${LOOP}} })`
  const fix = save('const WAGE = 1', bots)
  await names('this loop has blocked')
  fix()
  await dev.prints(/the match continues/)
  expect((await earn()).gold).toBe(2)
})

it('a loop in an effect is stopped, and the effect runs after the fix', async () => {
  const { dev, room, earn, save, names } = await develop()
  const fix = save('pay: () =>', ` (() => {${LOOP}})() ??`)
  await dev.prints(/the match continues/)
  await earn()
  void room.leave()
  await names('this loop has blocked')
  fix()
  await dev.prints(/The game has changed/)
  await dev.prints(/paid/)
})

it.each(['{ x: all.length }', '1', 'new Array(1000).fill(0)'])(
  'a loop that collects %s is stopped without a save',
  async (item) => {
    const { dev, earn, save } = await develop()
    const fix = save(TICK, `const all: unknown[] = []\nfor (;;) all.push(${item})\n`)
    await dev.prints(/was filling the memory/)
    fix()
    await dev.prints(/the match continues/)
    expect((await earn()).gold).toBe(2)
  },
)

it('a long job runs to its end, and Ctrl+C then still ends the match in order', async () => {
  const { dev, earn, save, names } = await develop((project) => project.run('dev', ...FLAGS))
  save('const WAGE = 1', '\nfor (const end = Date.now() + 5000; Date.now() < end; ) {} // here\n')
  await names('this loop has blocked')
  await dev.prints(/the match continues/)
  expect((await earn()).gold).toBe(2)
  await pass(1_000)
  dev.process.kill('SIGINT')
  expect(await dev.exited).toBe(0)
  expect(dev.text()).toContain('paid')
})

it('a hang limit that the author has set still kills the dev server', async () => {
  const { dev, save } = await develop((project) => {
    project.variables.TICKMESH_HANG_MS = '3000'
    return project.run('dev', ...FLAGS)
  })
  save(TICK, `if (room.tick % 20 === 0 && room.players.size > 0) {${LOOP}}`)
  await dev.prints(/blocked for 3 s, so the process is killed/)
})

it("the author's own Vite outlives a loop, and obeys Ctrl+C in the next", async () => {
  const { dev, earn, save, names } = await develop((project) => {
    project.write({
      'vite.config.js': "import { tickmesh } from 'tickmesh/vite'\nexport default { plugins: [tickmesh()] }",
    })
    return project.runProgram([VITE, '--configLoader', 'native', ...FLAGS], {})
  })
  const fix = save(TICK, LOOP)
  await names('this loop has blocked')
  fix()
  await dev.prints(/the match continues/)
  expect((await earn()).gold).toBe(2)
  save(TICK, LOOP)
  await names('this loop has blocked')
  dev.process.kill('SIGINT')
  await dev.exited
})

it('code that cannot be stopped is named, and Ctrl+C ends it', async () => {
  const { dev, save, names } = await develop()
  save(TICK, "\nvoid /^(a+)+$/.test('a'.repeat(99) + '!') // here\n")
  await names('this code has blocked')
  dev.process.kill('SIGINT')
  await dev.exited
  expect(dev.process.signalCode).toBe('SIGINT')
})

it.each(['as the loop begins', 'later'])('a terminal in raw mode obeys Ctrl+C %s', async (when) => {
  const command = [process.execPath, ...SOURCE_FLAGS, MAIN, 'dev', ...FLAGS].map((part) => `'${part}'`).join(' ')
  const { dev, save, names } = await develop((project) =>
    project.runScript(`exec script -qec "exec ${command}" /dev/null`),
  )
  save(TICK, `console.log('looping');${LOOP}`)
  await (when === 'later' ? names('this loop has blocked') : dev.prints(/looping/))
  dev.process.stdin?.write('\x03')
  expect(await dev.exited).toBe(130)
})
