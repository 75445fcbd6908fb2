/** Finds the name that somebody meant who made a typing mistake. */

/** Returns undefined if no name is similar: more than a quarter of the letters differ, and more than two. */
export function nearestName(wrong: string, names: Iterable<string>): string | undefined {
  let nearest: string | undefined
  let fewest = Math.max(2, Math.floor(wrong.length / 4)) + 1
  for (const name of names) {
    const edits = editsBetween(wrong, name)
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

/** How many letters must be added, removed or replaced to make one text of the other (Levenshtein distance). */
function editsBetween(one: string, other: string): number {
  let above = Array.from({ length: other.length + 1 }, (_, at) => at)
  for (let row = 1; row <= one.length; row++) {
    const edits = [row]
    for (let at = 1; at <= other.length; at++) {
      const replaced = (above[at - 1] ?? 0) + (one[row - 1] === other[at - 1] ? 0 : 1)
      edits.push(Math.min(replaced, (above[at] ?? 0) + 1, (edits[at - 1] ?? 0) + 1))
    }
    above = edits
  }
  return above[other.length] ?? 0
}
