import type { ServeOptions } from './serve-options.ts'

/** The folder for journals, or undefined if the server writes none. */
export function journalDirOf({ cluster, keepMatches, matchesDir = 'data/journals' }: ServeOptions): string | undefined {
  return cluster?.standby?.journalDir ?? (keepMatches === true ? matchesDir : undefined)
}
