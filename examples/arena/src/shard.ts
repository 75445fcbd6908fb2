/** `npm run shard`: `tickmesh start` with the arena's defaults. The arena is built first if its sources have changed. */
import { join } from 'node:path'
import { fileURLToPath } from 'node:url'
import { pinoLog } from '@tickmesh/server'
import { builtFolders } from '../../../tickmesh/src/project/load-built-game.ts'
import { pageUrl } from '../../../tickmesh/src/project/page-url.ts'
import { withKeptMatches } from '../../../tickmesh/src/project/restart-persistence-default.ts'
import { startBuilt } from '../../../tickmesh/src/project/start-built-game.ts'
import { builtExample } from '../../build-example.ts'
import { startBots } from './bots/start-bots.ts'
import { problemOf } from './command-line.ts'
import { readShardSettings, SHARD_USAGE } from './shard-settings.ts'

async function start(args: readonly string[]): Promise<void> {
  const { options, bots } = readShardSettings(args, process.env)
  const arena = fileURLToPath(new URL('..', import.meta.url))
  process.env.NODE_ENV ??= 'development'
  const build = builtFolders(await builtExample(arena))
  const server = await startBuilt(build, () =>
    // A shard without a data folder is only a trial, and needs no warning.
    options.cluster.dataDir === undefined ? options : withKeptMatches(options),
  )
  const page = pageUrl(server.url, build.page)
  const cluster = `Cluster "${options.cluster.cluster}": ${server.cluster?.address}; dashboard at ${page}/dashboard`
  if (process.stdout.isTTY) console.log(`\n  Arena: ${page}\n  ${cluster}\n  Ctrl-C stops the shard.\n`)
  const crowd = startBots(join(build.server, 'game.mjs'), server.url, bots, options)
  for (const signal of ['SIGTERM', 'SIGINT']) process.once(signal, () => void crowd?.stop())
}

try {
  const args = process.argv.slice(2)
  if (args.includes('--help') || args.includes('-h')) console.log(SHARD_USAGE)
  else await start(args)
} catch (error) {
  const message = problemOf(error)
  if (process.stderr.isTTY) console.error(`\n  ${message}\n\n  \`npm run shard -- --help\` lists all flags.\n`)
  else pinoLog({ level: 'error' })({ level: 'error', event: 'not-started', message })
  process.exit(1)
}
