/** Trains a prior on the release's recording, and stores it with the probabilities that the release reads from it. */
import { execFileSync } from 'node:child_process'
import { writeFileSync } from 'node:fs'
import { gzipSync } from 'node:zlib'
import { parsePrior } from '@tickmesh/shared/internal'
import { scratchFolder, target } from './archive.ts'

const folder = scratchFolder()
writeFileSync(
  `${folder}/training.mjs`,
  `import { readFileSync } from 'node:fs'
  import { openJournal, Replay } from '${new URL('../../../shared/src/index.ts', import.meta.url)}'
  import { tanks } from '${new URL('../games/tanks.ts', import.meta.url)}'
  export const game = tanks
  export function* training() {
    const replay = new Replay(openJournal(new Uint8Array(readFileSync('${target}/tanks.tickmesh')), tanks))
    while (replay.step()) yield { tick: replay.tick, memory: replay.world.ints }
  }`,
)
const train = ['bench/src/main.ts', 'train', `${folder}/training.mjs`, `${folder}/prior.mjs`, 'prior']
execFileSync(process.execPath, [...process.execArgv, ...train])
const { prior } = await import(`${folder}/prior.mjs`)
const models = [...parsePrior(prior, prior.split('.')[2].length / 2).models]
writeFileSync(`${target}/tanks-prior.json.gz`, gzipSync(JSON.stringify({ prior, models })))
