/** `tickmesh start`: serves the built game and its page on one port. It needs neither Vite nor the sources. */
import { settingsHelp } from '@tickmesh/server'
import { installedVersion } from '../project/installed-package.ts'
import { builtFolders, servedPage, startOptions } from '../project/load-built-game.ts'
import { pageUrl } from '../project/page-url.ts'
import { ProjectError } from '../project/project-error.ts'
import { withKeptMatches } from '../project/restart-persistence-default.ts'
import { startBuilt } from '../project/start-built-game.ts'
import { behindTunnel, SHARE, startSharing } from '../share/share-by-tunnel.ts'
import { framedBy, type PageOptions } from '../static-page/page-headers.ts'
import { SUPERVISED } from '../supervisor/ipc-messages.ts'
import { takeShards } from '../supervisor/shard-count.ts'
import { stopWithNpm } from './stop-with-npm.ts'

const HELP = `  tickmesh start [flags]

  Runs the production build, by default on port 8080. Flags and environment variables override \`options\` in src/server.ts.

    --share                       prints a public URL, via a cloudflared or ngrok tunnel
    --shards auto|N               runs one process per core, or N, behind one port. Matches fail over between
                                  processes, and SIGHUP starts a rolling update to a new build. With --join
                                  or --authority, they join other machines: run the same command on each
    --shards fit|off              fit is auto if the machine has more than two cores and the game allows it, or else off
    --shard-url URL               with --shards: clients connect to their shard's own port, as uWebSockets.js requires.
                                  Give the first port's URL, such as ws://game.example:9001. Open two ports per shard

${settingsHelp()}
`

export async function run(given: readonly string[]): Promise<number> {
  if (given.includes('--help')) {
    console.log(HELP)
    return 0
  }
  if (process.env[SUPERVISED] !== undefined)
    return (await import('../supervisor/supervised-shard.ts')).runSupervised(given)
  const { shards, args } = await takeShards(given)
  if (args.includes(SHARE) && servedPage() === undefined)
    throw new ProjectError('--share has no client to share, because tickmesh.clientDir in package.json is false.')
  const share = args.includes(SHARE) ? await startSharing() : undefined
  if (shards !== undefined) {
    const { serveOnAllCores } = await import('../supervisor/serve-on-all-cores.ts')
    stopWithNpm()
    const ready: typeof sayWhere = (page, host) => {
      // The supervisor does not pass on its shards' start lines.
      console.log(`This is Tickmesh ${installedVersion()}.`)
      sayWhere(page, host)
    }
    return serveOnAllCores(shards, args, ready, share)
  }
  let host: string | undefined
  let pageOptions: PageOptions = {}
  const build = builtFolders()
  const server = await startBuilt(build, async (module) => {
    const read = startOptions(
      module.options,
      args.filter((arg) => arg !== SHARE),
      process.env,
    )
    const options = await withKeptMatches(read)
    host = options.host
    pageOptions = framedBy(module.page, options.frameAncestors)
    return share === undefined ? options : behindTunnel(options, options.cluster && '--cluster')
  })
  stopWithNpm()
  const url = pageUrl(server.url, build.page)
  sayWhere(url, host)
  const page = build.page === undefined ? undefined : { folder: build.page, options: pageOptions }
  share?.({ base: new URL(url).pathname, server: async () => url, page: async () => page })
  return await new Promise<never>(() => {})
}

function sayWhere(page: string, host: string | undefined): void {
  if (servedPage() !== undefined) console.log(`The game is at ${page}`)
  else console.log(`The game server is at ${page}, without a client. Allow your client's site with --origins.`)
  if (host === undefined) console.log('All computers of this network can reach it. To keep them out: --host localhost')
}
