/**
 * The stored files that need a server's process or a cluster. `prove` opens a sample, with every set-up and format, and
 * `prove:release` opens the others.
 */
import { keptMatchesSuite } from './kept-matches-suite.ts'
import { servedMatchesSuite } from './served-matches-suite.ts'
import { shardFoldersSuite } from './shard-folders-suite.ts'
import { postgresForDumps } from './stored-files.ts'

const SAMPLE = [
  '0.1.0/tanks-shard',
  '0.2.0/pair',
  '0.5.0/kept-shards-killed',
  '0.6.0/kept-handover',
  '0.7.0/kept-single-stopped',
  '0.8.0/kept-cluster-stopped',
  '0.8.0/servers/dice-edition-1-cluster-killed',
  '0.8.0/servers/dice-edition-3-world-saved',
  '0.8.0/servers/dice-edition-4-handover',
  '0.8.0/servers/dice-edition-5-world-killed',
  '0.9.0/kept-cluster-killed',
  '0.9.0/kept-shards-stopped',
  '0.9.0/kept-single-killed',
]

export function serversSuite(part: 'sample' | 'others'): void {
  const isChosen = (release: string, archive: string) =>
    SAMPLE.includes(`${release}/${archive}`) === (part === 'sample')
  const loadDump = postgresForDumps()
  keptMatchesSuite(isChosen, loadDump)
  servedMatchesSuite(isChosen, loadDump)
  shardFoldersSuite(isChosen)
}
