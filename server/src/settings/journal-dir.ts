import { basename, dirname, join } from 'node:path'
import { isUnderTest } from '../env/normalize-setting.ts'
import { DEFAULT_JOURNAL_DIR, GIVEN_UP_EFFECTS, OUTBOX, SHARD_FOLDER } from '../journal/file-names.ts'
import type { InnerOptions, ServeOptions } from './serve-options.ts'

/** `cluster.standby.journalDir` means `keepMatches` in that folder. */
export function withJournalDirKept<Options extends ServeOptions>(options: Options): Options {
  if (options.cluster?.standby?.journalDir === undefined || options.keepMatches === true) return options
  return { ...options, keepMatches: true, keepsOnDiskOnly: options.deployment === undefined }
}

/** The folder for journals, or undefined if the server writes none. */
export function journalDirOf({
  cluster,
  keepMatches,
  matchesDir = DEFAULT_JOURNAL_DIR,
}: ServeOptions): string | undefined {
  return keepMatches === true ? (cluster?.standby?.journalDir ?? matchesDir) : undefined
}

export function givenUpEffectsFileOf(options: ServeOptions): string {
  return join(journalDirOf(options) ?? options.matchesDir ?? DEFAULT_JOURNAL_DIR, GIVEN_UP_EFFECTS)
}

/** The shards of a machine share the file, so that it outlasts a change of their number. */
export function outboxFileOf(options: InnerOptions): string {
  const { matchesDir, cluster, isUnderDev } = options
  const dir =
    journalDirOf(options) ?? matchesDir ?? (cluster?.dataDir ? join(cluster.dataDir, 'journals') : DEFAULT_JOURNAL_DIR)
  // `dev` must not call the effects of a production server in the same folder, nor leave it any.
  return join(
    SHARD_FOLDER.test(basename(dir)) ? dirname(dir) : dir,
    `${isUnderDev === true ? 'dev' : 'effects'}${OUTBOX}`,
  )
}

/** A test must not leave effects to the next test or to a real server, unless it names a folder. */
export function keepsOutboxFile(options: ServeOptions): boolean {
  return !isUnderTest() || (journalDirOf(options) ?? options.matchesDir ?? options.cluster?.dataDir) !== undefined
}

/** The folder for crash files. A server of your own that writes no journals keeps those only if it has `matchesDir`. */
export function crashDirOf(options: InnerOptions): string | undefined {
  const dir =
    journalDirOf(options) ?? options.matchesDir ?? (options.codeHash === undefined ? undefined : DEFAULT_JOURNAL_DIR)
  return dir === undefined || options.isUnderDev === true ? undefined : join(dir, 'crashes')
}
