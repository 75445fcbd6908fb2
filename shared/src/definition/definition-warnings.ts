/** Finds mistakes in a definition with which the game still runs. */
import { unknownOptions } from '#check-options'
import type { CompiledGame } from '../game/compiled-game.ts'
import type { UntypedDefinition } from '../game/untyped-definition.ts'
import type { Advice } from '../options/usage-warning.ts'

const FEWEST_SNAPSHOTS = 10
const MAX_SNAPSHOTS = 30
/** The rates that the advice may name, the best first. */
const GOOD_RATES = [20, 21, 19, 22, 18, 23, 17, 24, 16, 25, 15, 26, 27, 28, 29, 30]

export function definitionWarnings(
  given: UntypedDefinition,
  { tickRate, snapshotRate }: Pick<CompiledGame, 'tickRate' | 'snapshotRate'>,
): Advice[] {
  return [
    ...(given.snapshotRate === undefined ? adviseOnRates(tickRate, snapshotRate) : []),
    ...unknownOptions('defineGame', given),
  ]
}

/** `snapshotRate` is the default for this `tickRate`. The default itself must stay: it is part of the schema hash. */
function adviseOnRates(tickRate: number, snapshotRate: number): Advice[] {
  const isLow = snapshotRate < Math.min(FEWEST_SNAPSHOTS, tickRate)
  if (!isLow && snapshotRate <= MAX_SNAPSHOTS) return []
  const effect = isLow ? 'Players see each other late.' : 'So many snapshots cost bytes and CPU.'
  return [
    {
      code: 'SNAPSHOT_RATE',
      where: 'snapshotRate',
      problem: `snapshotRate is left out and must divide the tickRate ${tickRate}, so it is ${snapshotRate} a second. ${effect}`,
      remedy: `Write "${nearestGoodPair(tickRate)}". To keep the rate, write "snapshotRate: ${snapshotRate}".`,
    },
  ]
}

function nearestGoodPair(tickRate: number): string {
  for (let distance = 0; ; distance++)
    for (const ticks of [tickRate - distance, tickRate + distance]) {
      const snapshots = GOOD_RATES.find((rate) => ticks % rate === 0)
      if (snapshots !== undefined) return `tickRate: ${ticks}, snapshotRate: ${snapshots}`
    }
}
