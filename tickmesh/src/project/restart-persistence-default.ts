/** Decides whether `tickmesh start` keeps matches although no option says so, and in which folder. */
import { join } from 'node:path'
import { pinoLog, type ServeOptions } from '@tickmesh/server'
import { DEFAULT_JOURNAL_DIR, type InnerOptions } from '@tickmesh/server/internal'
import { messageOf } from '@tickmesh/shared/internal'
import { formerJournalDirOf, takeFormerJournals } from './former-journal-folder.ts'
import { lockJournals } from './journal-lock.ts'

/** Returns the options to add, if any. `isOneMachine`: `cluster` is that of `--shards`, without other machines. */
export function keepByDefault(options: ServeOptions, isOneMachine = false): InnerOptions | undefined {
  const { keepMatches, matchesDir, cluster } = options
  if (cluster?.standby?.journalDir !== undefined) return undefined
  const kept = turnOnByDefault(options)
  if (cluster === undefined || isOneMachine) return kept
  if (kept === undefined && keepMatches !== true) return undefined
  // Shards may share the working directory, but each has its own data folder, which outlives its process.
  const dir = matchesDir ?? (cluster.dataDir && join(cluster.dataDir, 'journals'))
  if (dir) return { ...kept, matchesDir: dir }
  return kept ?? { matchesDir: DEFAULT_JOURNAL_DIR }
}

function turnOnByDefault(options: ServeOptions): InnerOptions | undefined {
  const { keepMatches, agones, database, deployment } = options
  if (keepMatches !== undefined) return undefined
  // No process follows on a fleet's disk, and a match cannot resume without its saves.
  if (agones || database === 'memory') return undefined
  return { keepMatches: true, keepsOnDiskOnly: deployment === undefined }
}

/** For a process without a supervisor. A shard that has no folder to itself warns, and runs without journals. */
export async function withKeptMatches(given: ServeOptions): Promise<InnerOptions> {
  const kept = keepByDefault(given)
  const options = { ...given, ...kept }
  // A single server locks its folder itself.
  if (kept === undefined || options.cluster === undefined) return options
  const { logLevel, log = (line) => pinoLog(logLevel === undefined ? {} : { level: logLevel })(line) } = given
  const [dir, former] = [options.matchesDir, formerJournalDirOf(given)]
  const problem = await claimFolder(dir)
  if (problem === undefined) {
    if (dir !== undefined && former !== undefined) await takeFormerJournals(former, dir, log)
    return options
  }
  const message = `this shard keeps no matches on disk, so they end if all shards stop at once: ${problem}. Give each shard a writable --data-dir of its own, or add --no-keep-matches.`
  log({ level: 'warn', event: 'journal-failed', message })
  return { ...given, keepMatches: false }
}

/** Returns why the folder cannot be used, if so. */
async function claimFolder(dir: string | undefined): Promise<string | undefined> {
  if (dir === undefined) return 'it has no data folder'
  return await lockJournals(dir).then(
    () => undefined,
    (error: unknown) => `it cannot use ${dir} (${messageOf(error)})`,
  )
}
