/**
 * `npm run bench -- corrections` counts the corrections in each starter, and those that visibly move something. Its bots
 * play it as clients, as in `tickmesh bench`: in virtual time, on a WebSocket with a round trip of 100 ms, without jitter
 * or loss. One bot plays alone, and then as many as the starter fills a room with.
 *
 *     --only quest    only these starters, separated by commas
 *     --seconds 120   the measured time of each match
 *     --seed 1        seed of the random numbers
 *     --json          the last line is one JSON object
 */
import { fileURLToPath } from 'node:url'
import { factsOf } from '../../tickmesh/src/commands/bench/bench-player.ts'
import { gameCopy } from '../../tickmesh/src/commands/bench/load-game-in-worker.ts'
import { playCell } from '../../tickmesh/src/commands/bench/network-grid/measure-network-condition.ts'
import { option, readOptions, SEED } from './options.ts'
import { CORRECTION_HEADINGS, type CorrectionsRow, correctionCells } from './published/corrections-table.ts'
import { STARTERS, type Starter } from './published/parts.ts'
import { finish, heading, table } from './report.ts'

const NETWORK = { link: 'ordered', rttMs: 100, jitterMs: 0, lossPct: 0 } as const
const PLAYERS = { isRandom: false, sendsMessages: true, roomOptions: undefined, auth: undefined }

/** Without `roomSize`, the room has as many players as the starter's bots fill. */
export async function playStarter(starter: Starter, seconds: number, seed: number, roomSize?: number) {
  const path = `../../examples/starters/${starter}/src/${starter === 'dots' ? 'game' : 'server'}.ts`
  const choices = { ...PLAYERS, roomSize, seed, file: fileURLToPath(new URL(path, import.meta.url)) }
  const server = await gameCopy(choices.file, 'server')
  const { cell } = await playCell(server, { choices, condition: NETWORK }, seconds)
  return { starter, players: factsOf(server, choices).roomSize, ...cell }
}

export async function run(args: readonly string[]): Promise<void> {
  const known = { seed: SEED, only: option.list(STARTERS), seconds: option.number(120, 2, 3600) }
  const { seed, only, seconds } = readOptions(args, known)
  const rows: CorrectionsRow[] = []
  for (const starter of only)
    rows.push(await playStarter(starter, seconds, seed, 1), await playStarter(starter, seconds, seed))
  heading('Corrections on a clean network')
  table([CORRECTION_HEADINGS, ...rows.map(correctionCells)])
  finish(args, { seed, rows })
}
