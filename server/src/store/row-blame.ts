/**
 * What a saved world or character has done to servers. Its data outlives the match that is blamed for a crash, so each
 * crash is also a *strike* against the rows in use. The database keeps a row's newest strikes beside it, as text.
 */
import type { Hold, RowBlame } from './store-api.ts'

/** A row gets at most one strike for each hold, however many processes report it. */
export interface Strike extends Hold {
  /** True for a world whose code ran for a player with a character. That is the likelier cause. */
  readonly isShared: boolean
}

export const MAX_BLAME_LENGTH = 2_000
/** Takes the place of code and weight when an operator has changed the row. The strikes up to this hold are void. */
export const LIFTED = 'lifted 0'
/** Older strikes do not count. */
export const STRIKE_MS = 86_400_000

const FULL_WEIGHT = 3
const FIRST_REFUSAL_MS = 600_000
const MAX_REFUSAL_MS = 21_600_000
/** Other shards accept no longer culprit. */
const MAX_CULPRIT_LENGTH = 512

const codeWord = (code: string | undefined) => (code === undefined ? '-' : `=${encodeURIComponent(code)}`)

/** An entry without its time. */
export function entryOf({ hold, isShared }: Strike, code: string | undefined): string {
  return `${hold} ${codeWord(code)} ${isShared ? 1 : FULL_WEIGHT}`
}

/** How long a server with this code must not load the row. One strike may be chance, and each further one doubles the time. */
export function refusalMsOf({ text, nowMs }: RowBlame, code: string | undefined): number {
  const entries = Array.from(text.matchAll(/(\d+) (\d+) (\S+) (\d);/g), ([, atMs, hold, under, weight]) => ({
    atMs: Number(atMs),
    hold: Number(hold),
    under,
    weight: Number(weight),
  }))
  const liftedHold = Math.max(0, ...entries.map(({ hold, weight }) => (weight === 0 ? hold : 0)))
  // The map keeps the last entry of each hold, which is its first report.
  const strikes = [...new Map(entries.map((entry) => [entry.hold, entry])).values()].filter(
    ({ under, hold, atMs }) => under === codeWord(code) && hold > liftedHold && nowMs - atMs < STRIKE_MS,
  )
  const count = Math.floor(strikes.reduce((sum, { weight }) => sum + weight, 0) / FULL_WEIGHT)
  if (count < 2) return 0
  // If the game is not built, a fix cannot be told from the bug.
  const forMs = code === undefined ? FIRST_REFUSAL_MS : Math.min(MAX_REFUSAL_MS, FIRST_REFUSAL_MS * 2 ** (count - 2))
  return Math.max(0, Math.max(...strikes.map(({ atMs }) => atMs)) + forMs - nowMs)
}

/** How a crash note names a strike, beside matches and effects. Undefined if the key is too long. */
export function culpritOf({ key, hold, isShared }: Strike): string | undefined {
  const culprit = `@${key.replace(/[\s,/%]/g, encodeURIComponent)}:${hold}${isShared ? '?' : ''}`
  return culprit.length <= MAX_CULPRIT_LENGTH ? culprit : undefined
}

export function strikesIn(culprits: readonly string[]): Strike[] {
  return culprits.flatMap((culprit) => {
    const [, key, hold, mark] = /^@(.+):(\d+)(\??)$/.exec(culprit) ?? []
    try {
      return key === undefined ? [] : { key: decodeURIComponent(key), hold: Number(hold), isShared: mark === '?' }
    } catch {
      // The note is damaged.
      return []
    }
  })
}
