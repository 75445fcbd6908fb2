/** `npm run cluster`: `tickmesh cluster` for the arena, which is built first if its sources have changed. */
import { existsSync, realpathSync } from 'node:fs'
import { join } from 'node:path'
import { fileURLToPath } from 'node:url'
import { run } from '../../../tickmesh/src/cli/cluster.ts'
import { takeBuild } from '../../../tickmesh/src/supervisor/build-copies.ts'
import { builtExample } from '../../build-example.ts'
import { problemOf } from './command-line.ts'

/** `roll` also takes a whole checkout of this repository. */
async function findBuild(folder: string) {
  const arena = [join(folder, 'examples/arena')].find(existsSync) ?? folder
  // The next `roll` looks for changes in `folder`.
  return { ...(await takeBuild(await builtExample(arena))), folder: realpathSync(arena) }
}

process.env.NODE_ENV ??= 'development'
try {
  const args = ['--cluster', 'arena', '--no-messages', ...process.argv.slice(2)]
  await run(args, findBuild, fileURLToPath(new URL('..', import.meta.url)))
} catch (error) {
  console.error(problemOf(error))
  process.exit(1)
}
