/**
 * `npm run bench -- train <module> <file> <constant>` learns a game's prior: the statistics with which its snapshots are
 * compressed. The module exports `game` and `training(): Iterable<TrainingTick>`, a generator of representative play. The
 * file gets `export const <constant> = '...'`.
 */

import { spawnSync } from 'node:child_process'
import { writeFile } from 'node:fs/promises'
import { resolve } from 'node:path'
import { fileURLToPath, pathToFileURL } from 'node:url'
import { type CompiledGame, type EventLog, SnapshotRing } from '@tickmesh/shared/internal'
import { SnapshotTrainer } from '../../shared/test/wire/snapshots/snapshot-trainer.ts'
import { readCommandLine } from './options.ts'

/**
 * Each snapshot is encoded several times: as the difference from the one before it (1), from the one before that (2),
 * and so on. 1 is listed twice, because it is the most frequent in play.
 */
const AGES = [1, 1, 2, 3, 4, 6]
const FULL_EVERY = 40
const LINE = 110

export interface TrainingTick {
  readonly tick: number
  /**
   * The world at the end of the tick, as `World.save` stores it. The training copies the array, so the generator may
   * reuse it.
   */
  readonly memory: Int32Array
  /** The events of the last 64 ticks. Leave this out if the game has no events. */
  readonly events?: EventLog
}

function learnPrior(game: CompiledGame, ticks: Iterable<TrainingTick>): string {
  const trainer = new SnapshotTrainer(game)
  const history = new SnapshotRing(128, game.worldInts)
  const plainTypes = new Uint8Array(game.entities.length)
  const heldAt = (tick: number) => history.find(tick)
  let frames = 0
  for (const { tick, memory, events } of ticks) {
    history.put(tick, memory)
    if (tick % game.ticksPerSnapshot !== 0) continue
    const current = history.find(tick)
    if (current === undefined) continue
    const common = { current, tick, heldAt, events, plainTypes }
    if (frames++ % FULL_EVERY === 0)
      trainer.body({ ...common, baseline: undefined, baselineTick: tick, earlier: undefined })
    for (const age of AGES) {
      const baselineTick = tick - age * game.ticksPerSnapshot
      const baseline = history.find(baselineTick)
      if (baseline === undefined || tick - baselineTick > 64) continue
      const earlier = history.find(baselineTick - age * game.ticksPerSnapshot)
      trainer.body({ ...common, baseline, baselineTick, earlier })
      trainer.tail(1 + (frames % game.maxPlayers), baseline, current)
    }
  }
  return trainer.build()
}

async function writePrior(file: string, constant: string, prior: string): Promise<void> {
  const lines = prior.match(new RegExp(`.{1,${LINE}}`, 'g')) ?? []
  const text = lines.map((line) => `  '${line}'`).join(' +\n')
  await writeFile(
    file,
    `/** Written by \`npm run bench -- train\`; do not edit. */\nexport const ${constant} =\n${text}\n`,
  )
  console.log(`${file}: ${prior.length} characters`)
}

export async function run(args: readonly string[]): Promise<void> {
  const [modulePath, file, constant] = readCommandLine(args, {}, 3).names
  if (modulePath === undefined || file === undefined || constant === undefined) {
    console.error('usage: npm run bench -- train <module> <file> <constant>')
    process.exitCode = 1
    return
  }
  if (!process.execArgv.includes('tsx')) {
    // The user's module may leave out file extensions or rely on its tsconfig.json, which only tsx supports.
    const main = fileURLToPath(new URL('./main.ts', import.meta.url))
    const command = ['--conditions=source', '--import', 'tsx', main, 'train', modulePath, file, constant]
    process.exitCode = spawnSync(process.execPath, command, { stdio: 'inherit' }).status ?? 1
    return
  }
  const module = (await import(pathToFileURL(resolve(modulePath)).href)) as {
    game: CompiledGame
    training(): Iterable<TrainingTick>
  }
  await writePrior(resolve(file), constant, learnPrior(module.game, module.training()))
}
