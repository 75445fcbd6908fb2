/** Finds the name that somebody meant who made a typing mistake. */
import { distance } from 'fastest-levenshtein'

/** Returns undefined if no name is similar: more than a quarter of the letters differ, and more than two. */
export function nearestName(wrong: string, names: Iterable<string>): string | undefined {
  let nearest: string | undefined
  let fewest = Math.max(2, Math.floor(wrong.length / 4)) + 1
  for (const name of names) {
    const edits = distance(wrong, name)
    if (edits < fewest) {
      fewest = edits
      nearest = name
    }
  }
  return nearest
}

/** Finds the name that has all words of `wrong`, or no others: `tls-cert-file` for `tls-cert`, `origins` for `allowed-origins`. */
export function nameWithSameWords(wrong: string, names: readonly string[]): string | undefined {
  const hasAll = (whole: string, part: string) => part.split('-').every((word) => whole.split('-').includes(word))
  const longestFirst = names.toSorted((one, other) => other.length - one.length)
  return longestFirst.findLast((name) => hasAll(name, wrong)) ?? longestFirst.find((name) => hasAll(wrong, name))
}
