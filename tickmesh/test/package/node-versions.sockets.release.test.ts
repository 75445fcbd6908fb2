/** Serves and plays a game from the packed package, with and without uWebSockets.js. Older versions of Node come from npm. */
import { spawnSync } from 'node:child_process'
import { cp } from 'node:fs/promises'
import { join } from 'node:path'
import { afterAll, beforeAll, expect, it } from 'vitest'
import { nodeForUws } from '../../../scripts/rigs/node-for-uws.ts'
import { nodeOf } from '../../../scripts/rigs/other-node.ts'
import { run } from './commands.ts'
import { PackedGame } from './packed-game.ts'

const TICKMESH = 'node_modules/tickmesh/bin/tickmesh.js'
/** The only release of uWebSockets.js on npm. It has native code up to Node 20. */
const UWS = 'uWebSockets.js@npm:@trufflesuite/uws-js-unofficial@20.30.0-unofficial.0'

const packed = new PackedGame()

beforeAll(async () => {
  await packed.install('--ignore-scripts', UWS)
  await cp(new URL('node-program.mjs', import.meta.url), join(packed.folder, 'node-program.mjs'))
})

afterAll(() => packed.remove())

/** A built game that says where its Tickmesh comes from, and visits its own server. */
const BUILT_GAME = `import { defineGame } from 'tickmesh'
for (const name of ['client', 'server', 'testing', 'local', 'tiled'])
  await import('tickmesh/' + name)
if (!String(Math.sin).includes('native')) throw new Error('Math was replaced without the import')
await import('tickmesh/deterministic-math')
if (String(Math.sin).includes('native')) throw new Error('Math was not replaced')
console.log(import.meta.resolve('tickmesh'))
export const game = defineGame({ id: 'empty', input: {}, entities: {} })
export const rules = { lasting: true }
export const options = { ops: { trustLoopback: true }, console: { readTokens: [{ name: 'ann', token: '0123456789abcdef' }] } }
export async function onServer({ url, port }) {
  const room = await (await import('tickmesh/client')).join(game, url)
  const answers = ['/', '/metrics', '/dashboard'].map(async (path) => (await fetch('http://127.0.0.1:' + port + path)).status)
  console.log('seat', room.seat, ...(await Promise.all(answers)))
  await room.leave()
}`

it.each([
  ['bundle', []],
  ['tickmesh/dist', ['--import=tickmesh/server']],
])('"tickmesh start" runs from lib/%s with the flags %j', async (from, flags) => {
  packed.write({ 'dist/page/index.html': '<!doctype html>', 'dist/server/game.mjs': BUILT_GAME })
  // Otherwise the match of the last run resumes.
  packed.delete('data')
  const start = [TICKMESH, 'start', '--host=127.0.0.1', '--port=0', '--sleep-after-ms=1']
  const printed = await run(packed.folder, [process.execPath, ...flags, ...start])
  expect(printed).toContain(`/lib/${from}/`)
  expect(printed).toContain('seat 1 200 200 200')
  expect(printed).not.toContain('NON_DETERMINISTIC')
})

it.for(['12', '24'])('on Node %s, the command only says which Node it needs', async (major) => {
  const { status, stdout, stderr } = spawnSync(await nodeOf(major), [TICKMESH, 'start'], {
    cwd: packed.folder,
    encoding: 'utf8',
  })
  expect([status, stdout]).toEqual([1, ''])
  expect(stderr).toMatch(new RegExp(`^Tickmesh needs Node 26 or newer, but this is Node ${major}\\..*\n$`))
})

it.for([
  ['26', 'auto', 'ws'],
  ['26', 'uWebSockets.js', 'ws'],
  ['20', 'uWebSockets.js', 'uWebSockets.js'],
] as const)('Node %s serves and plays a game with the transport %s, on %s', async ([major, asked, used]) => {
  // The server would look for bans in an earlier test's database, which Node 20 cannot open.
  packed.delete('data')
  const { path, env } = major === '20' ? await nodeForUws() : { path: process.execPath, env: {} }
  const printed = await run(packed.folder, [path, 'node-program.mjs', asked], env)
  // Node may print warnings after the result.
  const result = JSON.parse(printed.split('\n')[0] ?? '')
  expect(result.node).toMatch(new RegExp(`^v${major}\\.`))
  expect(result.transport).toBe(used)
  expect(result.log.includes('transport-missing')).toBe(asked !== 'auto' && used === 'ws')
  expect(result.answers).toEqual(used === 'ws' ? ['200 true', '200 true'] : ['200 true'])
})
