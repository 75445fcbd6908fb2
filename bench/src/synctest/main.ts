/**
 * `npm run synctest [-- --seconds 60 --seed 1 --game arena|duel|path/to/module.ts --players 4 --json]` checks that a
 * game is deterministic. It computes every tick of a match at least twice, on the server and on the clients, and names
 * the entity and field that differ. The exit code is 1 if anything differs.
 */

import { parseArgs, styleText } from 'node:util'
import { syncTest } from 'tickmesh/testing'
import { syncTestText } from 'tickmesh/testing/advanced'
import { readCount } from '../../../tickmesh/src/commands/command-line.ts'
import { problemText } from '../problem-text.ts'
import { finish, heading, progress } from '../report.ts'
import { gameNames, loadGame } from './games.ts'

const PROGRESS_SECONDS = 10

const MAX_PLAYERS = 16

function readSettings() {
  const { values } = parseArgs({
    options: {
      seconds: { type: 'string' },
      seed: { type: 'string' },
      players: { type: 'string' },
      game: { type: 'string', default: 'arena' },
      json: { type: 'boolean', default: false },
    },
  })
  const { game, json } = values
  return {
    game,
    json,
    seconds: readCount(values.seconds, '--seconds', 60, 86_400),
    seed: readCount(values.seed, '--seed', 1, 1_000_000),
    players: readCount(values.players, '--players', 4, MAX_PLAYERS),
  }
}

async function run({ game, seconds, seed, players, json }: ReturnType<typeof readSettings>): Promise<void> {
  const played = await loadGame(game)
  if (played === undefined)
    throw new Error(
      `--game is "${game}", but must be ${gameNames.join(', ')}, or the path of a module that exports game and rules.`,
    )
  heading(`Determinism test: ${game}, seed ${seed}, ${seconds} s`)
  const result = await syncTest(played.game, played.rules, {
    seconds,
    seed,
    players,
    onProgress: (done) => {
      if (done % PROGRESS_SECONDS === 0 || done === seconds) progress(`${done} of ${seconds} s`)
    },
  })
  const color = result.difference === undefined ? 'green' : 'red'
  console.log(`  ${styleText(color, syncTestText(result))}`)
  if (result.difference !== undefined) {
    console.log(
      `  To repeat it: npm run synctest -- --game ${game} --seed ${seed} --seconds ${seconds} --players ${players}`,
    )
    process.exitCode = 1
  }
  finish(json ? ['--json'] : [], { game, seed, ok: result.difference === undefined, ...result })
}

try {
  await run(readSettings())
} catch (error) {
  console.error(problemText(error))
  process.exitCode = 1
}
