/** The error that is thrown when a journal cannot be read, or when a replay gives another result than the recording. */
import { NetError, type NetErrorCode } from '../errors/error.ts'

/**
 * - `foreign`: the file is not a journal.
 * - `version`, `game`, `schema`: the journal has another format, or is from another game or another build of it.
 * - `corrupt`: bytes were changed.
 * - `truncated`: the end is missing.
 * - `diverged`: the replay gave another result than the recording.
 */
export type JournalProblem = 'foreign' | 'version' | 'game' | 'schema' | 'corrupt' | 'truncated' | 'diverged'

const CODES: Readonly<Record<JournalProblem, NetErrorCode>> = {
  foreign: 'MALFORMED',
  version: 'PROTOCOL_MISMATCH',
  game: 'GAME_MISMATCH',
  schema: 'SCHEMA_MISMATCH',
  corrupt: 'MALFORMED',
  truncated: 'MALFORMED',
  diverged: 'NON_DETERMINISTIC',
}

const REMEDIES: Readonly<Record<JournalProblem, string>> = {
  foreign: 'Give a file that a Tickmesh server recorded.',
  version: 'Replay it with the version of Tickmesh that recorded it.',
  game: 'Replay it with the game that recorded it.',
  schema: 'Replay it with the build of the game that recorded it.',
  corrupt: 'If this is a file, copy it again in binary mode. The part before the damage is not reliable, either.',
  truncated: 'Open it with allowTruncated to replay the part that is there.',
  diverged:
    "If the game's code has changed since, replay with the build that recorded it. If not, a step is not deterministic: run the sync test.",
}

export class JournalError extends NetError {
  readonly what: JournalProblem
  /** The byte where the problem begins; -1 if it is not known. */
  readonly offset: number
  readonly tick: number

  constructor(
    what: JournalProblem,
    problem: string,
    where: { readonly offset?: number; readonly tick?: number; readonly remedy?: string } = {},
  ) {
    super(CODES[what], problem, where.remedy ?? REMEDIES[what])
    this.what = what
    this.offset = where.offset ?? -1
    this.tick = where.tick ?? -1
  }
}
