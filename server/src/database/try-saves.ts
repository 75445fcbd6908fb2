/**
 * `@tickmesh/server/try-saves`, for `tickmesh diff`: tries a release and its rollback on the rows of a database, with the
 * code by which a server loads them. Games cannot rely on it.
 */

import type { CompiledGame } from '@tickmesh/shared/internal'
import { getOwn } from '@tickmesh/shared/internal'
import { nameOf } from '../features/characters/character-data.ts'
import { dryRunCharacter } from '../features/characters/character-load-dry-run.ts'
import { readStored } from '../features/characters/stored-character.ts'
import { dryRunWorld } from '../features/worlds/world-load-dry-run.ts'
import { isPersistent, type UntypedRules } from '../room/api/check-rules.ts'
import { isPlayerKey, playerKey, worldKey } from '../store/row-key.ts'
import type { Content } from '../store/store-api.ts'
import type { StoredRow } from './read-all-saves.ts'

export { allowsUpgrade } from '../room/backup/upgrade-room.ts'
export { stateRefusalBetween } from '../room/match/private-state.ts'
export { savedRows } from './read-all-saves.ts'
export type { UntypedRules }

export interface TriedGame {
  readonly game: CompiledGame
  readonly rules: UntypedRules
}

/** The mildest comes first. `ignored`: no game of the build loads the row. */
const VERDICTS = ['unchanged', 'converted', 'cut', 'refused', 'ignored'] as const
/** `alreadyUnfit`: the old build cuts, refuses or ignores the row in the same way today. */
export type Verdict = (typeof VERDICTS)[number] | 'alreadyUnfit'

interface Loaded {
  readonly verdict: (typeof VERDICTS)[number]
  /** Rows with the same `cause` are counted together. `detail` is about this row. */
  readonly causes: readonly { readonly cause: string; readonly detail?: string }[]
  /** Whether players would miss something, although the author's code does not say so. */
  readonly harms: boolean
  /** What the build would save. */
  readonly content?: Content | undefined
}

export interface Tally {
  readonly counts: Record<Verdict, number>
  readonly causes: { readonly verdict: Verdict; readonly cause: string; count: number; readonly examples: string[] }[]
}

export interface WayTrial {
  ok: boolean
  readonly characters: Tally
  readonly worlds: Tally
}

/** For each verdict. Further causes are counted as one. */
const MAX_CAUSES = 8
const MAX_EXAMPLES = 3
const MAX_LETTERS = 60
const IGNORED: Loaded = { verdict: 'ignored', causes: [{ cause: 'no game of this build loads it' }], harms: true }

/** `rollback` says what the old build does with the rows that the new one has loaded and saved. */
export async function trySaves(
  old: readonly TriedGame[],
  next: readonly TriedGame[],
  rows: AsyncIterable<StoredRow> | Iterable<StoredRow>,
): Promise<Record<'release' | 'rollback', WayTrial>> {
  const [release, rollback] = [newTrial(), newTrial()]
  for await (const { key, ...row } of rows) {
    const count = (trial: WayTrial, loaded: Loaded, mayBeKnown: boolean): void => {
      const isKnown = mayBeKnown && loaded.harms && isAlike(loaded, load(old, key, row))
      trial.ok &&= isKnown || !loaded.harms
      add(isPlayerKey(key) ? trial.characters : trial.worlds, key, isKnown ? 'alreadyUnfit' : loaded.verdict, loaded)
    }
    const loaded = load(next, key, row, old)
    count(release, loaded, true)
    // The new build may run already. A row that only the new build loads whole is then lost to its player in a rollback.
    if (loaded.content !== undefined) count(rollback, load(old, key, loaded.content), loaded.harms)
  }
  return { release, rollback }
}

/** Several games may load one character. The worst result counts. */
function load(games: readonly TriedGame[], key: string, row: Content, replaced: readonly TriedGame[] = []): Loaded {
  const all = games.flatMap((one) => {
    const { game, rules } = one
    const worlds = worldKey(game.id, '')
    if (key.startsWith(worlds) && isPersistent(rules, key.slice(worlds.length))) return loadWorld(one, row)
    const previous = replaced.find((old) => old.game.id === game.id || (replaced.length === 1 && games.length === 1))
    return rules.character && key.startsWith(playerKey(nameOf(rules.character.definition), ''))
      ? loadCharacter(one, row, previous)
      : []
  })
  return all.sort((a, b) => VERDICTS.indexOf(b.verdict) - VERDICTS.indexOf(a.verdict))[0] ?? IGNORED
}

function loadCharacter(game: TriedGame, row: Content, previous?: TriedGame): Loaded {
  const { outcome, cause = '', cuts, content } = dryRunCharacter(game, row, previous)
  if (content === undefined) return { verdict: 'refused', causes: [{ cause }], harms: true }
  if (outcome === 'same') return { verdict: 'unchanged', causes: [], harms: false, content }
  if (outcome === 'cut') return { verdict: 'cut', causes: cuts.map((cause) => ({ cause })), harms: true, content }
  const [before = {}, after = {}] = [row, content].map(({ data }) => readStored(data)?.data)
  const causes = Object.keys({ ...before, ...after }).flatMap((name) => {
    const values = [before, after].map((data) => JSON.stringify(getOwn(data, name)) ?? 'none')
    return values[0] === values[1] ? [] : { cause: `${name} changes`, detail: values.map(shortened).join(' → ') }
  })
  return { verdict: 'converted', causes, harms: false, content }
}

function loadWorld(game: TriedGame, row: Content): Loaded {
  const tried = dryRunWorld(game, row)
  if (tried.verdict === 'refused') return { verdict: 'refused', causes: [{ cause: tried.cause }], harms: true }
  const { verdict, cuts, content } = tried
  const causes = cuts.map(({ place, fate, count, cause }) => ({
    cause: `${place} is ${fate === 'aside' ? 'set aside' : fate === 'evicted' ? 'removed, after onLeave' : 'deleted, as the rules say'}`,
    detail: `${count} of them${cause === '' ? '' : `: ${cause}`}`,
  }))
  const harms = cuts.some(({ fate }) => fate !== 'dropped')
  return { verdict: verdict === 'same' ? 'unchanged' : verdict, causes, harms, content }
}

function isAlike(now: Loaded, before: Loaded): boolean {
  if (now.verdict !== before.verdict) return false
  return now.verdict !== 'cut' || now.causes.every((one) => before.causes.some(({ cause }) => cause === one.cause))
}

function add({ counts, causes }: Tally, key: string, verdict: Verdict, loaded: Loaded): void {
  counts[verdict]++
  for (const { cause, detail } of loaded.causes) {
    const known = causes.filter((one) => one.verdict === verdict)
    let same = known.find((one) => withoutNumbers(one.cause) === withoutNumbers(cause)) ?? known[MAX_CAUSES]
    if (same === undefined) {
      same = { verdict, cause: known.length < MAX_CAUSES ? cause : 'other causes', count: 0, examples: [] }
      causes.push(same)
    }
    const own = [key, ...(cause === same.cause ? [] : [cause]), ...(detail === undefined ? [] : [detail])]
    if (same.count++ < MAX_EXAMPLES) same.examples.push(own.join(', '))
  }
}

function withoutNumbers(text: string): string {
  return text.replace(/\b\d[\d.]*/g, '')
}

function shortened(text: string): string {
  return text.length > MAX_LETTERS ? `${text.slice(0, MAX_LETTERS)} …` : text
}

function newTrial(): WayTrial {
  const tally = (): Tally => ({
    counts: { unchanged: 0, converted: 0, cut: 0, refused: 0, ignored: 0, alreadyUnfit: 0 },
    causes: [],
  })
  return { ok: true, characters: tally(), worlds: tally() }
}
