/** The names of all files in a journal folder. `dev`, Git and Docker leave out what `JOURNAL_FILES` lists. */

export const DEFAULT_JOURNAL_DIR = 'data/journals'

export const ENDING = '.journal'
/** A new file has this ending until it is complete. Then it replaces the old file. */
export const BESIDE = '.journal.new'
export const LEVEL = '.level'
/** An upgrade may change the level. The new one has this ending for as long as the old journal needs the old one. */
export const NEXT_LEVEL = '.level.new'
/** Added to the files of a match that did not resume. */
export const ASIDE = '.lost'
/** This file has the name of the ended journal that was set aside after its work was done, so that no start takes it back. */
export const FINISHED = `.finished${ASIDE}`
export const ENDED = '.ended'
/** These two are added to the name of an ended journal. reclaim-lent-journals.ts reads the second. */
export const ENDED_LEVEL = '-level'
const LENT = '-lent'
export const CRASH = '.crash'
export const GIVEN_UP_EFFECTS = 'given-up-effects.jsonl'
export const OUTBOX = '.outbox'
/** With `--shards`, each shard has such a folder in the journal folder. */
export const SHARD_FOLDER = /^shard-\d+$/
export const CRASH_COUNTS = 'server'
export const MATCH_HISTORY = 'match-history.jsonl'

/** Patterns as in `.gitignore`. These names are private wherever they are. */
export const JOURNAL_FILES = [
  ...[ENDING, BESIDE, ENDING + ASIDE, NEXT_LEVEL, LEVEL + ASIDE, FINISHED].map((ending) => `*${ending}`),
  ...[ENDED, ENDED + ENDED_LEVEL, ENDED + LENT, CRASH, OUTBOX, `${OUTBOX}.new`].map((ending) => `*${ending}`),
  GIVEN_UP_EFFECTS,
  MATCH_HISTORY,
]

/** An author's own files may have these names too. So they are private only beside one of `JOURNAL_FILES`. */
export const FILES_BESIDE_JOURNALS = [`*${LEVEL}`, CRASH_COUNTS]
