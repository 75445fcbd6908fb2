/** Computes a recorded match again as fast as possible, and says what it contains. */
import { type Game, type OpenOptions, openJournal, type ReplayPlayer } from '@tickmesh/shared'
import { JournalVerifier } from '@tickmesh/shared/internal'
import type { RecordingFile } from './recording-file.ts'

type Score = Readonly<Record<string, unknown>>

/** What `tickmesh replay --json` prints. */
export interface CheckedRecording {
  readonly file: string
  readonly room: string
  readonly startedAt: string
  /** Undefined if the file has no end. */
  readonly endReason: string | undefined
  readonly bytes: number
  readonly ticks: number
  readonly keyframes: number
  readonly matchSeconds: number
  readonly replaySeconds: number
  readonly speed: number
  /** The seat and the last attributes of each player who took part, also of those who left before the end. */
  readonly scores: readonly Score[]
}

export interface CheckOptions extends OpenOptions {
  /** Attributes by which `scores` are sorted: the highest value first, or the lowest if the name begins with `-`. */
  readonly rank: readonly string[]
}

/** Throws JournalError if the file is refused, or if a tick has another result than the recording. */
export function checkRecording(game: Game, { file, bytes }: RecordingFile, options: CheckOptions): CheckedRecording {
  const journal = openJournal(bytes, game, { allowTruncated: options.allowTruncated === true })
  const check = new JournalVerifier(journal)
  const everybody = new Map<string, ReplayPlayer>()
  const startedMs = performance.now()
  do for (const player of check.replay.players.values()) everybody.set(player.id, player)
  while (check.step())
  const replaySeconds = (performance.now() - startedMs) / 1000
  const ticks = journal.lastTick - journal.firstTick
  const matchSeconds = ticks / game.tickRate
  return {
    file,
    room: journal.head.room,
    startedAt: journal.head.startedAt,
    endReason: journal.endReason,
    bytes: bytes.length,
    ticks,
    keyframes: journal.keyframes.length,
    matchSeconds,
    replaySeconds,
    speed: matchSeconds / Math.max(1e-9, replaySeconds),
    scores: ranked([...everybody.values()], options.rank).map(({ seat, attributes }) => ({ seat, ...attributes })),
  }
}

function ranked(players: ReplayPlayer[], rank: readonly string[]): ReplayPlayer[] {
  return players.sort((a, b) => {
    for (const key of rank) {
      const name = key.replace(/^-/, '')
      const lead = Number(b.attributes[name]) - Number(a.attributes[name])
      if (lead) return name === key ? lead : -lead
    }
    return a.seat - b.seat
  })
}

const MAX_LISTED = 20
const MAX_CHARACTERS = 120

export function recordingText(checked: CheckedRecording): string {
  const { file, room, startedAt, ticks, matchSeconds, replaySeconds, speed, bytes, keyframes, endReason, scores } =
    checked
  const length = `${Math.floor(matchSeconds / 60)}:${String(Math.floor(matchSeconds % 60)).padStart(2, '0')} min`
  const size = `${(bytes / 1024).toFixed(0)} KiB, ${((bytes * 60) / 1024 / Math.max(1, matchSeconds)).toFixed(0)} KiB a minute`
  const lines = [
    file,
    `Room "${room}"${startedAt === '' ? '' : `, recorded ${startedAt}`}: ${length} (${size})`,
    `${ticks} ticks simulated again: ${ticks} hashes and ${keyframes} keyframes match.`,
    `It took ${replaySeconds.toFixed(2)} s, ${speed.toFixed(0)} times as fast as the match.`,
    endReason === undefined ? 'The end of the file is missing.' : `It ended: ${endReason}`,
    '',
    `Players: ${scores.length}${scores.length > MAX_LISTED ? '. --json lists all.' : ''}`,
    // A game without attributes has only the seats to list.
    ...scores.slice(0, MAX_LISTED).flatMap((score) => (Object.keys(score).length > 1 ? [scoreText(score)] : [])),
  ]
  return ['', ...lines.map((line) => `  ${printable(line)}`.trimEnd())].join('\n')
}

function scoreText(score: Score): string {
  const text = Object.entries(score)
    .map(([name, value]) => `${name} ${JSON.stringify(value)}`)
    .join(', ')
  return text.length > MAX_CHARACTERS ? `${text.slice(0, MAX_CHARACTERS)}…` : text
}

/** Texts of a recording come from players, so they must not steer the terminal. */
export function printable(text: string): string {
  return text.replace(/[\p{Cc}\p{Bidi_Control}\u2028\u2029]/gu, ' ')
}
