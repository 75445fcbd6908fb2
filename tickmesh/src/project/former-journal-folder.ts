/**
 * Up to 0.8.0, a cluster with `keepMatches` and a game before edition 5 kept its journals in `data/journals`, and not in
 * its `--data-dir`. This moves them, so that their matches resume.
 */
import { existsSync, readdirSync } from 'node:fs'
import { join, resolve } from 'node:path'
import type { Log, ServeOptions } from '@tickmesh/server'
import { DEFAULT_JOURNAL_DIR, moveJournals, SHARD_FOLDER } from '@tickmesh/server/internal'
import { messageOf } from '@tickmesh/shared/internal'
import { whileLocked } from './journal-lock.ts'

/** The folder that these options may have used, if their default is another. Pass them without the defaults. */
export function formerJournalDirOf({ keepMatches, matchesDir, cluster }: ServeOptions): string | undefined {
  const hasOwnFolder = (matchesDir ?? cluster?.standby?.journalDir) !== undefined
  return keepMatches === true && !hasOwnFolder && cluster?.dataDir !== undefined ? DEFAULT_JOURNAL_DIR : undefined
}

/** Call this before a shard reads `dir`. It leaves the folder of a running server alone. */
export async function takeFormerJournals(former: string, dir: string, log: Log): Promise<void> {
  if (!existsSync(former) || resolve(former) === resolve(dir)) return
  try {
    const folders = ['', ...readdirSync(former).filter((name) => SHARD_FOLDER.test(name))]
    const hasJournals = (name: string) =>
      readdirSync(join(former, name)).some((file) => /\.(journal|ended)$/.test(file))
    if (!folders.some(hasJournals)) return
    await whileLocked(former, () => {
      for (const name of folders) moveJournals(join(former, name), join(dir, name))
    })
  } catch (error) {
    const message = `the matches in ${former} do not resume here, because they cannot be moved to ${dir}: ${messageOf(error)}. If they are this shard's, start it with --matches-dir ${former}.`
    log({ level: 'warn', event: 'journal-failed', message })
  }
}
