/** `tickmesh doctor`: says what will not work for players of the built game, with the flags of `tickmesh start`. */

import { askDoctor } from '@tickmesh/server/advanced'
import { settingsHelp } from '@tickmesh/server/authors'
import { DEFAULT_DATABASE } from '@tickmesh/server/database'
import { serverNeedsDatabase } from '@tickmesh/server/internal'
import { loadBuiltGame, startOptions } from '../project/built-game.ts'
import { framedBy } from '../static-page/page-headers.ts'

const HELP = `  tickmesh doctor [--json] [flags of tickmesh start]

  Says what will not work for players: addresses, ports, proxies, certificates, disks and more. If the server runs already,
  the running one is examined. --public-url works without a cluster, too. The exit code is 1 if there is a problem.

${settingsHelp()}
`

export async function run(args: readonly string[]): Promise<number> {
  if (args.includes('--help')) {
    console.log(HELP)
    return 0
  }
  process.env.NODE_ENV ??= 'production'
  const { options, page, rules, games = [] } = await loadBuiltGame()
  const allRules = [rules, ...games.map((further) => further.rules)]
  const { text, isWell } = await askDoctor(args, process.env, (rest, variables) => {
    const given = startOptions(options, rest, variables)
    // Throws if the start would.
    framedBy(page, given.frameAncestors)
    return serverNeedsDatabase(allRules, given) ? { database: DEFAULT_DATABASE, ...given } : given
  })
  console.log(text)
  return isWell ? 0 : 1
}
