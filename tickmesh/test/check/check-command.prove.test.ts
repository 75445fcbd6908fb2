import { execFile } from 'node:child_process'
import { fileURLToPath } from 'node:url'
import { expect, it, onTestFinished } from 'vitest'
import { FOR_SHORT_RUNS, SOURCE_FLAGS } from '../../../scripts/rigs/source-flags.ts'
import { SampleProject } from '../cli/sample-project.ts'
import { shareUncheckedSources } from './unchecked-sources.ts'

const PROGRAM = fileURLToPath(new URL('../../src/cli/main.ts', import.meta.url))
const FAULTY = fileURLToPath(new URL('./faulty-game', import.meta.url))
const unchecked = shareUncheckedSources()

function tickmesh(cwd: string, ...args: string[]): Promise<{ code: unknown; output: string }> {
  const node = [...FOR_SHORT_RUNS, ...SOURCE_FLAGS, PROGRAM, ...args]
  return new Promise((resolve) => {
    execFile(process.execPath, node, { cwd }, (error, output) => resolve({ code: error?.code ?? 0, output }))
  })
}

it('tickmesh check names the author’s line, and fails if there is an error', async () => {
  const project = new SampleProject(new URL('faulty-game', import.meta.url), ['typescript'])
  onTestFinished(() => project.remove())
  const paths = { tickmesh: [unchecked('tickmesh/src/index.ts')] }
  const compilerOptions = { strict: true, types: [], module: 'preserve', skipLibCheck: true, paths }
  project.write({ 'tsconfig.json': JSON.stringify({ compilerOptions }) })
  const { code, output } = await tickmesh(project.folder, 'check', '--json')
  expect(code).toBe(1)
  expect(JSON.parse(output)).toMatchObject({
    ok: false,
    lateInputs: [{ runInOwnTicks: true }],
    problems: [
      { code: 'NON_DETERMINISTIC', where: 'entities.dot.step', place: expect.stringMatching(/^src\/game\.ts:14:/) },
      { code: 'OUT_OF_RANGE', where: 'entities.dot.step', place: expect.stringMatching(/^src\/game\.ts:13:/) },
    ],
  })
})

it('tickmesh synctest fails if the game is not deterministic', async () => {
  const { code, output } = await tickmesh(FAULTY, 'synctest', '--seconds', '1')
  expect(code).toBe(1)
  expect(output).toMatch(/not deterministic: Math\.sin/)
})

it('tickmesh check gives rooms options, and gives pages their own variables', async () => {
  const project = new SampleProject(new URL('sharing-game', import.meta.url))
  onTestFinished(() => project.remove())
  const flags = ['--json', '--seconds', '1', '--room-options', '{"speed":5}']
  const { code, output } = await tickmesh(project.folder, 'check', ...flags)
  expect(code).toBe(1)
  expect(JSON.parse(output).problems).toEqual([
    expect.objectContaining({
      code: 'MODULE_STATE',
      where: 'entities.dot.x',
      message: expect.stringContaining('another value on the server than in a page'),
    }),
    expect.objectContaining({ code: 'ROOMS_SHARE_STATE', where: 'speed', place: 'src/game.ts:21:5' }),
    expect.objectContaining({ code: 'NO_TYPE_CHECK' }),
  ])
})

it('tickmesh check reports what the game throws late or rejects, beside its other findings', async () => {
  const project = new SampleProject(new URL('sharing-game', import.meta.url))
  onTestFinished(() => project.remove())
  const mistakes =
    "queueMicrotask(() => room.nothing()); (async () => { throw 'no' })(); setTimeout(() => room.close(), 1e6)"
  project.change('src/game.ts', 'speed = Number(room.options.speed ?? 1)', mistakes)
  const { code, output } = await tickmesh(project.folder, 'check', '--json', '--seconds', '1')
  expect(code).toBe(1)
  expect(JSON.parse(output).problems).toMatchObject([
    { message: 'TypeError: room.nothing is not a function', place: expect.stringMatching(/^src\/game\.ts:21:/) },
    { message: 'threw no' },
    { code: 'GLOBAL_TIMER', place: expect.stringMatching(/^src\/game\.ts:21:/) },
    { code: 'NO_TYPE_CHECK' },
  ])
})

it('tickmesh check says how late inputs run, and does not give the all-clear without TypeScript', async () => {
  const project = new SampleProject(new URL('sharing-game', import.meta.url))
  onTestFinished(() => project.remove())
  project.change('src/game.ts', 'speed = Number(room.options.speed ?? 1)', 'void room')
  project.change('src/game.ts', 'motion(dot', 'step(dot')
  const { code, output } = await tickmesh(project.folder, 'check', '--seconds', '1')
  expect([code, output]).toEqual([0, expect.stringMatching(/The check is incomplete.* found no problem/)])
  expect(output).toMatch(/runs late inputs in their own ticks.*\n {2}"dot" moves without a `motion`/)
  expect(output).not.toMatch(/No problem found|warning/)
})

it('tickmesh check names the file that imports a package for browsers', async () => {
  const project = new SampleProject(new URL('sharing-game', import.meta.url))
  onTestFinished(() => project.remove())
  project.write({
    'node_modules/engine/package.json': '{ "name": "engine" }',
    'node_modules/engine/index.js': 'window.engine = {}',
    'src/hero.ts': "import 'engine'",
  })
  project.change('src/game.ts', 'let speed = 1', "import './hero.ts'; let speed = 1")
  const { code, output } = await tickmesh(project.folder, 'check')
  expect([code, output]).toEqual([1, expect.stringMatching(/src\/hero\.ts: .*"engine" needs a browser/)])
})

it('tickmesh check fails at a captured Math.cos, and at a map that a restart empties', async () => {
  const project = new SampleProject(new URL('sharing-game', import.meta.url))
  onTestFinished(() => project.remove())
  project.change('src/game.ts', 'let speed = 1', 'const { cos } = Math, logs = new Map()')
  project.change('src/game.ts', 'speed * move.x', 'cos(1) * move.x')
  const rules = 'logs.set(room.id, []) }, onTick(room) { logs.get(room.id).push(room.tick)'
  project.change('src/game.ts', 'speed = Number(room.options.speed ?? 1)', rules)
  const { code, output } = await tickmesh(project.folder, 'check', '--json', '--seconds', '1')
  expect(JSON.parse(output).problems.slice(0, 2)).toMatchObject([
    { level: 'error', code: 'NON_DETERMINISTIC', place: expect.stringMatching(/^src\/game\.ts:13:/) },
    { level: 'error', code: 'THROWS_AFTER_RESUME', place: expect.stringMatching(/^src\/game\.ts:21:/) },
  ])
  expect(code).toBe(1)
})

/** Returns the findings as `CODE where line`, for a game with a character and these lines in its rules. */
async function findingsOfRules(...lines: string[]): Promise<string[]> {
  const project = new SampleProject(new URL('sharing-game', import.meta.url))
  onTestFinished(() => project.remove())
  const head = [
    "import { defineCharacter, defineGame, defineRules, int, request } from 'tickmesh'",
    'const toServer = { board: {}, sail: request({}) }, hero = defineCharacter({ initial: { gold: 5 } })',
    "export const game = defineGame({ id: 'ferry', entities: { dot: { fields: { gold: int(0, 9) } } }, messages: { toServer } })",
    'export const rules = defineRules(game, { character: hero,',
  ]
  project.write({ 'src/game.ts': [...head, ...lines, '})'].join('\n') })
  const { problems } = JSON.parse((await tickmesh(project.folder, 'check', '--json', '--seconds', '9')).output)
  return problems.flatMap(({ code, where, place }: Record<string, string>) =>
    place === undefined ? [] : `${code} ${where} ${place.split(':', 2).join(':')}`,
  )
}

it('tickmesh check names the lines of removed options', async () => {
  const found = await findingsOfRules(
    'readOnlyCopies: true,',
    'upgrade: {',
    'keepCopies: true },',
    'messages: { board() {}, sail() {} }',
  )
  expect(found.filter((one) => one.startsWith('UNKNOWN_OPTION')).sort()).toEqual([
    'UNKNOWN_OPTION defineRules.readOnlyCopies src/game.ts:5',
    'UNKNOWN_OPTION defineRules.upgrade.keepCopies src/game.ts:7',
  ])
})

it('tickmesh check names the line of a call that fails after its function has returned', async () => {
  const toll = ['hero.change(player, (data) => void data.gold--)', "room.travel(player, { room: 'island' }) },"]
  const found = await findingsOfRules(
    'messages: { board(room, player) {',
    ...toll,
    'sail(room, player) {',
    ...toll,
    '}',
  )
  expect(found.sort()).toEqual([
    'BAD_STATE rules.messages.board src/game.ts:7',
    'BAD_STATE rules.messages.sail src/game.ts:10',
  ])
})

it('tickmesh check names the lines of async rules that write', async () => {
  const found = await findingsOfRules(
    'messages: { async board(room, player) {',
    'hero.change(player, (data) => void data.gold--) },',
    'async sail(room) { await null',
    "room.spawn('dot') } },",
    'async onDispose(room) {',
    "return () => room.spawn('dot') },",
  )
  expect(found.sort()).toEqual([
    'BAD_STATE rules.messages.board src/game.ts:6',
    'BAD_STATE rules.messages.sail src/game.ts:8',
    'BAD_STATE rules.onDispose src/game.ts:9',
  ])
})

it('tickmesh check names the hook that overwrites an edit', async () => {
  const found = await findingsOfRules(
    "onJoin: (room, player) => void room.spawn('dot', { owner: player.seat, gold: hero.of(player).gold }),",
    'onLeave: (room, player) => hero.change(player, (data) => { data.gold = room.world.dot.ownedBy(player.seat).gold }),',
    'messages: { board() {}, sail() {} }',
  )
  expect(found).toEqual(['EDIT_OVERWRITTEN rules.onLeave src/game.ts:6'])
})
