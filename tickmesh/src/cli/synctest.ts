/** `tickmesh synctest`: tests that the server and all browsers compute the same match. */

import { styleText } from 'node:util'
import { FLAG, readArguments, readCount, TEXT } from '../commands/command-line.ts'
import { gamesOf } from '../project/game-module.ts'
import { standInNotice } from '../testing/stand-in-effects.ts'
import { syncTest } from '../testing/sync-test.ts'
import { syncTestText } from '../testing/sync-test-report.ts'
import { loadGame } from '../vite/load-game.ts'

export async function run(args: readonly string[]): Promise<number> {
  const { values } = readArguments(args, { seconds: TEXT, seed: TEXT, players: TEXT, json: FLAG })
  const settings = {
    seconds: readCount(values.seconds, '--seconds', 60, 86_400),
    seed: readCount(values.seed, '--seed', 1, 1_000_000),
    players: readCount(values.players, '--players', 4, 1_000),
  }
  const loaded = await loadGame(process.cwd())
  try {
    let code = 0
    const notice = standInNotice(gamesOf(loaded))
    if (notice !== undefined && values.json !== true) console.log(notice)
    for (const { game, rules, bots } of gamesOf(loaded)) {
      const result = await syncTest(game, rules, { ...settings, bots })
      const ok = result.difference === undefined
      const id = loaded.games && game.id
      if (values.json === true) console.log(JSON.stringify({ ok, game: id, seed: settings.seed, ...result }))
      else console.log(styleText(ok ? 'green' : 'red', `${id ? `${id}: ` : ''}${syncTestText(result)}`))
      if (!ok) code = 1
    }
    return code
  } finally {
    await loaded.close()
  }
}
