/** Runs a starter as its image does. */
import { appendFile, cp } from 'node:fs/promises'
import { join as pathOf } from 'node:path'
import { expect, onTestFinished } from 'vitest'
import type * as Dots from '../../../examples/starters/dots/src/game.ts'
import { freePort } from '../../../scripts/rigs/free-ports.ts'
import type * as Client from '../../src/client.ts'
import { IMAGE_NODE_FLAGS, IMAGE_VARIABLES } from '../../src/commands/deploy/dockerfile.ts'
import { run, type Servers } from './commands.ts'

const TICKMESH = 'node_modules/tickmesh/bin/tickmesh.js'
const PATIENCE = { timeout: 60_000 }

/** `source` is a new game from the starter dots, with its packages installed. */
export async function expectImageToSurviveKill(source: string, servers: Servers): Promise<void> {
  const node = process.execPath
  const image = pathOf(source, '../image')
  await run(source, [node, TICKMESH, 'build'])
  await run(source, [node, TICKMESH, 'prune', image])
  await cp(pathOf(source, 'dist'), pathOf(image, 'dist'), { recursive: true })
  await appendFile(pathOf(image, 'dist/server/game.mjs'), "\nconsole.log(import.meta.resolve('tickmesh'))")

  const port = await freePort()
  const variables = Object.entries(IMAGE_VARIABLES).map((pair) => pair.join('='))
  const start = [
    'env',
    ...variables,
    node,
    ...IMAGE_NODE_FLAGS,
    TICKMESH,
    'start',
    '--host=127.0.0.1',
    `--port=${port}`,
  ]
  const page = await servers.serve(image, port, start)
  expect(servers.output()).toMatch(/\/image\/node_modules\/tickmesh\/lib\/bundle\//)

  const { join }: typeof Client = await import(pathOf(source, 'node_modules/tickmesh/lib/tickmesh/dist/client.js'))
  const { game }: typeof Dots = await import(pathOf(source, 'dist/server/game.mjs'))
  const move = { x: -1, y: 0 }
  const room = await join(game, `ws://127.0.0.1:${port}`, { sample: () => ({ move }), retryMs: 60_000 })
  onTestFinished(() => room.leave())
  const ownDot = () => [...room.debug.server.dot].find(({ owner }) => owner === room.seat)
  await expect.poll(() => ownDot()?.x, PATIENCE).toBe(0)
  const id = ownDot()?.id

  servers.stop()
  await servers.serve(image, port, start)
  const metrics = async () => (await fetch(`${page}/metrics`)).text()
  await expect.poll(metrics, PATIENCE).toMatch(/^tickmesh_resumes_total\S* [1-9]/m)
  move.x = 1
  await expect.poll(() => ownDot()?.x, PATIENCE).toBe(1_000)
  expect(ownDot()?.id).toBe(id)
}
