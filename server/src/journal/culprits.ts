/**
 * Reads a list of what was blamed for the recent crashes, with one entry for each crash. A culprit is the id of a match, or
 * of an effect. The strikes against its rows (store/row-blame.ts) stand before a match. The notes of releases up to 0.7.0
 * have a room's name, which stands for any match in that room.
 */

/** After crashes by this many of its effects, a match is blamed too. Otherwise it could queue new ones for ever. */
const MAX_EFFECTS = 3

export function roomOf(culprit: string): string {
  return culprit.split('/', 1).join()
}

/** The match itself, or the one that has queued the effect. */
export function matchOf(culprit: string): string {
  return culprit.split('/', 2).join('/')
}

export function isEffect(culprit: string): boolean {
  return culprit.indexOf('/') !== culprit.lastIndexOf('/')
}

export function isSameCulprit(noted: string | undefined, id: string): boolean {
  return noted === id || (noted === roomOf(id) && !isEffect(id))
}

/** How many crashes count against this match or effect. */
export function strikesOf(culprits: readonly string[], id: string): number {
  if (culprits.length === 0) return 0
  const prefix = `${matchOf(id)}/`
  const effects = new Set(culprits.filter((culprit) => culprit.startsWith(prefix)))
  return culprits.filter((culprit) => isSameCulprit(culprit, id)).length + (effects.size >= MAX_EFFECTS ? 1 : 0)
}

/** Two lists may tell of the same crashes, so each culprit is in the result as often as in the list that has it more. */
export function mergeCulprits(a: readonly string[], b: readonly string[]): readonly string[] {
  const countIn = (list: readonly string[], id: string) => list.filter((culprit) => culprit === id).length
  return [...a, ...b.filter((id, at) => countIn(b.slice(0, at + 1), id) > countIn(a, id))]
}
