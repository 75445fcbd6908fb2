import type { Shape } from 'tickmesh'
import type { TestMatch, TestPlayer } from 'tickmesh/testing'
import { type Cell, type Part, timed } from './row.ts'

/** Times `ms` of a match, and counts the bytes that `player` receives meanwhile. */
export async function timedPlay<S extends Shape>(
  { match, player }: { readonly match: TestMatch<S>; readonly player: TestPlayer<S> },
  part: Part,
  ms = 2_000,
): Promise<Cell> {
  const from = player.room.stats.bytesIn
  const cell = await timed(() => match.run(ms), part)
  return { ...cell, also: { 'kB/s': (player.room.stats.bytesIn - from) / ms } }
}

/** Lets players join, and plays until their joins have settled. `player` is the first. */
export async function started<S extends Shape>(
  match: TestMatch<S>,
  players = 1,
  options: (index: number) => Parameters<TestMatch<S>['join']>[0] = () => ({}),
) {
  const player = await match.join(options(0))
  for (let index = 1; index < players; index++) await match.join(options(index))
  await match.run(1_000)
  return { match, player }
}
