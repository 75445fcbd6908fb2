/**
 * `npm run bench -- genres` tries the settings that the guide gives for each genre. A game's bots play it as clients, as in
 * `tickmesh bench`: in virtual time, on a WebSocket with a round trip of 100 ms. Each game is played with its own
 * settings, and with an input delay of 50 ms and a snapshot in every tick. The fighter also tries each of the two alone.
 *
 *     --only fighter  only these games, separated by commas
 *     --seed 1        seed of the random numbers
 *     --json          the last line is one JSON object
 */
import { fileURLToPath } from 'node:url'
import { gameCopy } from '../../../tickmesh/src/commands/bench/load-game-in-worker.ts'
import { playCell } from '../../../tickmesh/src/commands/bench/network-grid/measure-network-condition.ts'
import { option, readOptions, SEED } from '../options.ts'
import { finish, heading, table } from '../report.ts'

const GAMES = ['strike', 'land', 'quest', 'football', 'racers', 'party', 'fighter']
const NETWORK = { link: 'ordered', rttMs: 100, jitterMs: 0, lossPct: 0 } as const
const SECONDS = 120
const PLAYERS = { roomSize: 4, isRandom: false, sendsMessages: true, roomOptions: undefined, auth: undefined }

export async function run(args: readonly string[]): Promise<void> {
  const { seed, only } = readOptions(args, { seed: SEED, only: option.list(GAMES) })
  const rows = []
  for (const game of only) {
    const path = game === 'fighter' ? './fighter.ts' : `../../../examples/starters/${game}/src/server.ts`
    const choices = { ...PLAYERS, seed, file: fileURLToPath(new URL(path, import.meta.url)) }
    const server = await gameCopy(choices.file, 'server')
    const { tickRate, snapshotRate, inputDelayTicks } = server.game
    const own = { inputDelayTicks, snapshotRate }
    const both = { inputDelayTicks: Math.round(tickRate / 20), snapshotRate: tickRate }
    const alone =
      game === 'fighter'
        ? [
            { ...both, snapshotRate },
            { ...both, inputDelayTicks },
          ]
        : []
    for (const changes of [own, ...alone, both]) {
      const { cell } = await playCell(server, { choices, condition: NETWORK, changes }, SECONDS)
      const { correctionsPerMinute, pressToScreenMs, othersAgeMs, bytesPerSecond, seconds } = cell
      rows.push({ game, ...changes, correctionsPerMinute, pressToScreenMs, othersAgeMs, bytesPerSecond, seconds })
    }
  }
  heading('Settings by genre')
  table([
    ['', 'input delay', 'snapshots/s', 'corrections/min', 'press to screen, ms', "others' age, ms", 'bytes/s', 's'],
    ...rows.map((row) => Object.values(row).map(String)),
  ])
  finish(args, { seed, rows })
}
