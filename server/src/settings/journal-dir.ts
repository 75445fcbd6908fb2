import { join } from 'node:path'
import { DEFAULT_JOURNAL_DIR, GIVEN_UP_EFFECTS } from '../journal/file-names.ts'
import type { InnerOptions, ServeOptions } from './serve-options.ts'

/** The folder for journals, or undefined if the server writes none. */
export function journalDirOf({
  cluster,
  keepMatches,
  matchesDir = DEFAULT_JOURNAL_DIR,
}: ServeOptions): string | undefined {
  return cluster?.standby?.journalDir ?? (keepMatches === true ? matchesDir : undefined)
}

export function givenUpEffectsFileOf(options: ServeOptions): string {
  return join(journalDirOf(options) ?? options.matchesDir ?? DEFAULT_JOURNAL_DIR, GIVEN_UP_EFFECTS)
}

/** The folder for crash files. A server of your own that writes no journals keeps those only if it has `matchesDir`. */
export function crashDirOf(options: InnerOptions): string | undefined {
  const dir =
    journalDirOf(options) ?? options.matchesDir ?? (options.codeHash === undefined ? undefined : DEFAULT_JOURNAL_DIR)
  return dir === undefined || options.isUnderDev === true ? undefined : join(dir, 'crashes')
}
