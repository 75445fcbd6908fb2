/** Runs a game as its image does. */
import { cp } from 'node:fs/promises'
import { join } from 'node:path'
import { expect, onTestFinished } from 'vitest'
import type { CarriedOutImage } from '../../../scripts/rigs/carried-out-dockerfile.ts'
import { IMAGE_NODE_FLAGS, IMAGE_VARIABLES } from '../../src/commands/deploy/dockerfile.ts'
import { run } from './commands.ts'
import type { PackedGame } from './packed-game.ts'

/** The command of an image, for the folder that `prune` returns. */
export const START_PRUNED = [
  'env',
  ...Object.entries(IMAGE_VARIABLES).map((pair) => pair.join('=')),
  process.execPath,
  ...IMAGE_NODE_FLAGS,
  'node_modules/tickmesh/bin/tickmesh.js',
  'start',
]

/** Returns a folder with those files of a built game that its image would have. */
export async function prune(game: PackedGame): Promise<string> {
  const pruned = game.newFolder()
  await game.exec('tickmesh', 'prune', pruned)
  for (const name of ['dist', 'package.json'])
    await cp(join(game.folder, name), join(pruned, name), { recursive: true })
  return pruned
}

export async function expectOnlyServerPackages(folder: string): Promise<void> {
  const files = await run(folder, ['find', 'node_modules', '-name', 'package.json'])
  expect(files).not.toMatch(/node_modules\/(vite|rolldown|three|typescript)\//)
  const megabytes = Number.parseInt(await run(folder, ['du', '-sm', 'node_modules']), 10)
  expect(megabytes).toBeLessThan(files.includes('@dimforge') ? 75 : 65)
}

/** Runs the image until the test ends, and resolves when it is ready. */
export async function startImage(
  image: CarriedOutImage,
  port: number,
  variables: Readonly<Record<string, string>> = {},
) {
  const here = {
    PORT: `${port}`,
    TICKMESH_HOST: '127.0.0.1',
    ...('TICKMESH_PORT' in variables && { TICKMESH_PORT: `${port}` }),
  }
  const server = image.start([], { ...variables, ...here })
  onTestFinished(() => void server.kill('SIGKILL'))
  let printed = ''
  for (const stream of [server.stdout, server.stderr]) stream?.on('data', (bytes) => (printed += bytes))
  const url = `http://127.0.0.1:${port}`
  const isReady = async () => (await fetch(`${url}/readyz`).catch(() => undefined))?.ok || printed
  await expect.poll(isReady, { timeout: 60_000 }).toBe(true)
  return { server, url }
}
