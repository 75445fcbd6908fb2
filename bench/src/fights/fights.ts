/**
 * `npm run bench -- fights` measures whether what a player saw is what happens. Each part has its method at the top of its
 * file. All but the figures of CPU come from virtual time, so the same seed gives the same result.
 *
 *     --only shots    only these parts, separated by commas
 *     --seed 1        seed of the random numbers
 *     --quick         few samples, to try the bench
 *     --json          the last line is one JSON object
 */

import { styleText } from 'node:util'
import { option, readOptions, SEED } from '../options.ts'
import { finish, heading, table } from '../report.ts'
import { type FightRow, type FightSettings, meetsGoal } from './fight-row.ts'

export const PARTS: Readonly<Record<string, () => Promise<{ measure(settings: FightSettings): Promise<FightRow[]> }>>> =
  {
    shots: () => import('./shots.ts'),
    'changed-page': () => import('./modified-client.ts'),
    'kill-cam': () => import('./kill-cam.ts'),
    walks: () => import('./walks.ts'),
    mesh: () => import('./mesh.ts'),
    blocks: () => import('./blocks.ts'),
  }

function cellsOf(row: FightRow): string[] {
  const { what, value, unit, atLeast, atMost, of } = row
  const bounds = Object.entries({ 'at least': atLeast, 'at most': atMost }).filter(([, bound]) => bound !== undefined)
  const goal = bounds.map(([words, bound]) => `${words} ${bound}`).join(', ')
  const verdict = meetsGoal(row) ? styleText('green', goal) : styleText('red', `missed: ${goal}`)
  return [what, `${value} ${unit}`.trim(), verdict, String(of ?? '')]
}

export async function run(args: readonly string[]): Promise<void> {
  const given = readOptions(args, { seed: SEED, only: option.list(Object.keys(PARTS)), quick: option.flag })
  const settings = { seed: given.seed, isQuick: given.quick }
  const parts: Record<string, FightRow[]> = {}
  for (const [name, load] of Object.entries(PARTS)) {
    if (!given.only.includes(name)) continue
    heading(`Fights: ${name}`)
    const rows = await (await load()).measure(settings)
    table([['', 'measured', 'goal', 'samples'], ...rows.map(cellsOf)])
    parts[name] = rows
  }
  finish(args, { seed: settings.seed, parts })
}
