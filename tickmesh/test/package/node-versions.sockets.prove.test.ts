/**
 * Serves and plays a game from the packed package on each version of Node that users have, with and without
 * uWebSockets.js. The versions come from npm.
 */
import { cp, mkdir, writeFile } from 'node:fs/promises'
import { join } from 'node:path'
import { afterAll, beforeAll, describe, expect, it } from 'vitest'
import { nodeOf } from '../../../scripts/rigs/other-node.ts'
import { run } from './commands.ts'
import { PackedPackage } from './packed-package.ts'

const SLOW = 300_000
/** The only release of uWebSockets.js on npm. It has native code up to Node 20. */
const UWS = 'uWebSockets.js@npm:@trufflesuite/uws-js-unofficial@20.30.0-unofficial.0'

let packed: PackedPackage

beforeAll(async () => {
  packed = await PackedPackage.install('tickmesh-node-')
  await run(packed.folder, ['npm', 'install', '--ignore-scripts', UWS])
  await cp(new URL('node-program.mjs', import.meta.url), join(packed.folder, 'node-program.mjs'))
}, SLOW)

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
  ['22', 'tickmesh/dist', []],
  ['24', 'bundle', []],
  ['26', 'bundle', []],
  ['24', 'tickmesh/dist', ['--import=tickmesh/server']],
])('on Node %s, "tickmesh start" runs from lib/%s with the flags %j', { timeout: SLOW }, async (major, from, flags) => {
  for (const part of ['server', 'page']) await mkdir(join(packed.folder, 'dist', part), { recursive: true })
  await writeFile(join(packed.folder, 'dist/page/index.html'), '<!doctype html>')
  await writeFile(join(packed.folder, 'dist/server/game.mjs'), BUILT_GAME)
  const start = ['node_modules/tickmesh/bin/tickmesh.js', 'start', '--host=127.0.0.1', '--port=0', '--sleep-after-ms=1']
  const printed = await run(packed.folder, [await nodeOf(major), ...flags, ...start])
  expect(printed).toContain(`/lib/${from}/`)
  expect(printed).toContain('seat 1 200 200 200')
  expect(printed).not.toContain('NON_DETERMINISTIC')
})

describe.each(['20', '22', '24', '26'])('Node %s', (major) => {
  it.for(['auto', 'uWebSockets.js'])(
    'serves and plays a game with the transport %s',
    { timeout: SLOW },
    async (transport, context) => {
      const node = await nodeOf(major).catch((error: Error) =>
        context.skip(`npm cannot get Node ${major}: ${error.message}`),
      )
      const printed = await run(packed.folder, [node, 'node-program.mjs', transport])
      // Node may print warnings after the result.
      const result = JSON.parse(printed.split('\n')[0] ?? '')
      expect(result.node).toMatch(new RegExp(`^v${major}\\.`))
      const isNative = transport !== 'auto' && major === '20'
      expect(result.transport).toBe(isNative ? 'uWebSockets.js' : 'ws')
      expect(result.log.includes('transport-missing')).toBe(transport !== 'auto' && !isNative)
      expect(result.answers).toEqual(isNative ? ['200 true'] : ['200 true', '200 true'])
    },
  )
})
