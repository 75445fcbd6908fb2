/** Makes up options for a second room, because what rules keep in a module often comes from `room.options`. */
import type { Rules } from '@tickmesh/server/host'
import type { RoomOptions } from './throwaway-match.ts'

const MAX_ROOMS = 16
const MAX_TEXTS = 4

/** `names` are the options that the rules read. Each guess sets one of them. */
export function guessOptions(names: Iterable<string>, rules: Rules, source = ''): RoomOptions[] {
  const onCreate = String(rules.onCreate)
  const guesses = [...names]
    .filter((name) => /^\w+$/.test(name))
    .flatMap((name) => {
      const compared = textsIn(`${onCreate}\n${source}`, new RegExp(`\\b${name}\\s*[!=]==?\\s*['"]([\\w -]+)['"]`, 'g'))
      const texts = [...new Set([...compared, ...textsIn(onCreate, /['"]([\w-]+)['"]/g)])].slice(0, MAX_TEXTS)
      return [3, true, ...texts, false].map((value, rank) => ({ rank, options: { [name]: value } }))
    })
  return guesses
    .sort((a, b) => a.rank - b.rank)
    .slice(0, MAX_ROOMS)
    .map(({ options }) => options)
}

function textsIn(code: string, pattern: RegExp): string[] {
  return [...code.matchAll(pattern)].map(([, text = '']) => text)
}
