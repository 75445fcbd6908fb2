/**
 * `npm run bench -- rollback` measures what it costs to save, restore and re-simulate a world, and how much memory the
 * server allocates per tick, and what a room pays for the console's past.
 */

import { round } from '../figures.ts'
import { readOptions } from '../options.ts'
import { finish, heading, judged, progress, table } from '../report.ts'
import { BYTES_GOAL, measureAllocation } from './measure-allocation.ts'
import { pastCost } from './replay-buffer-cost.ts'
import { type Resimulated, ROLLBACK_TICKS, resimulate } from './resimulate.ts'

const COPY_GOAL = 2

function row(result: Resimulated): string[] {
  return [
    `${result.entities} entities`,
    `${result.worldBytes}`,
    `${round(result.saveNs)} + ${round(result.restoreNs)}`,
    `${round(result.copyNs)} each way`,
    judged(round(result.saveRestoreVsCopy, 2), COPY_GOAL),
    `${round(result.rollbackMicros, 1)}`,
    `${Math.round(result.ticksPerSecond)}`,
  ]
}

export async function run(args: readonly string[]): Promise<void> {
  readOptions(args, {})
  heading(`Rollback: restore a snapshot and simulate ${ROLLBACK_TICKS} ticks again`)
  progress('worlds of 100 and of 1,000 entities')
  const results = [resimulate(100), resimulate(1000)]
  table([
    [
      '',
      'bytes',
      'save + restore, ns',
      'copy, ns',
      'relative to a copy',
      `${ROLLBACK_TICKS} ticks, us`,
      'ticks per second',
    ],
    ...results.map(row),
  ])
  progress('Allocations: 10,000 ticks of a server with 16 players, with inputs, frames and acknowledgements')
  const allocated = measureAllocation({ warmTicks: 20_000, ticks: 10_000 })
  table([
    ['', ''],
    ['bytes allocated per tick', judged(allocated.bytesAllocatedPerTick, BYTES_GOAL)],
    ['bytes allocated per received input message', String(allocated.bytesAllocatedPerInput)],
    ['frames sent', String(allocated.framesSent)],
  ])
  progress("The console's past: the ticks of a room with 16 players, with and without it")
  const pasts = [pastCost(16), pastCost(1008)]
  table([
    ['', 'a tick without it, us', 'it adds, us', 'it adds, %', 'memory, MB'],
    ...pasts.map(({ entities, tickMicros, addedMicros, addedPercent, bytes }) => [
      `${entities} entities`,
      ...[tickMicros, addedMicros, addedPercent, bytes / 1e6].map((figure) => `${round(figure, 1)}`),
    ]),
  ])
  const mismatches = results.reduce((sum, result) => sum + result.mismatches, 0)
  if (mismatches > 0)
    throw new Error(
      `${mismatches} rollbacks ended in a different world. Look for code in the simulation that is not deterministic.`,
    )
  const of = (entities: number, figure: keyof Resimulated) =>
    round(results.find((result) => result.entities === entities)?.[figure] ?? Number.NaN, 3)
  finish(args, {
    saveRestoreVsCopy: Math.max(of(100, 'saveRestoreVsCopy'), of(1000, 'saveRestoreVsCopy')),
    saveRestoreVsCopy100: of(100, 'saveRestoreVsCopy'),
    saveRestoreVsCopy1000: of(1000, 'saveRestoreVsCopy'),
    ticksPerSecond: of(1000, 'ticksPerSecond'),
    ticksPerSecond100: of(100, 'ticksPerSecond'),
    ticksPerSecond1000: of(1000, 'ticksPerSecond'),
    rollbackMicros100: of(100, 'rollbackMicros'),
    rollbackMicros1000: of(1000, 'rollbackMicros'),
    bytesAllocatedPerTick: allocated.bytesAllocatedPerTick,
    bytesAllocatedPerInput: allocated.bytesAllocatedPerInput,
    framesSent: allocated.framesSent,
    pasts,
    mismatches,
  })
}
