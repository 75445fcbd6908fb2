/** `tickmesh doctor`: says what will not work for players of the built game, with the flags of `tickmesh start`. */

import { settingsHelp } from '@tickmesh/server'
import { askDoctor, serverNeedsDatabase } from '@tickmesh/server/internal'
import { gamesOf } from '../project/game-module.ts'
import { loadBuiltGame, startOptions } from '../project/load-built-game.ts'
import { framedBy } from '../static-page/page-headers.ts'
import { clusterOfShard, joinsMachines } from '../supervisor/multi-machine.ts'
import { sharingOptions } from '../supervisor/port-sharing.ts'
import { takeShards } from '../supervisor/shard-count.ts'

const HELP = `  tickmesh doctor [--json] [flags of tickmesh start]

  Diagnoses deployment problems: addresses, ports, proxies, certificates, disks and more. If the server is running,
  checks that server. --public-url also works without a cluster. Exits with code 1 if it finds a problem.

${settingsHelp()}
`

export async function run(given: readonly string[]): Promise<number> {
  if (given.includes('--help')) {
    console.log(HELP)
    return 0
  }
  process.env.NODE_ENV ??= 'production'
  const { shards, args } = await takeShards(given)
  const module = await loadBuiltGame()
  const allRules = gamesOf(module).map(({ rules }) => rules)
  const { text, isWell } = await askDoctor(args, process.env, (rest, variables) => {
    const read = (shards === undefined ? startOptions : sharingOptions)(module.options, rest, variables)
    // Among other machines, the first shard stands for this machine.
    const options =
      shards !== undefined && read.cluster !== undefined && joinsMachines(read)
        ? { ...read, cluster: clusterOfShard(read.cluster, read.host, { number: 1, shards }) }
        : { ...read, isOneMachine: shards !== undefined }
    // Throws if the start would.
    framedBy(module.page, options.frameAncestors)
    return { ...options, needsDatabase: serverNeedsDatabase(allRules, options) }
  })
  console.log(text)
  return isWell ? 0 : 1
}
