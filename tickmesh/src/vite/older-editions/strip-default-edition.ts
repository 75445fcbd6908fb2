/**
 * Hides the implied edition from the build name, so that naming it does not make a new version of the game. Any change
 * here renames the builds of released games with `edition: 2`, which ends their running matches.
 */
import { IMPLIED_EDITION } from '@tickmesh/shared/internal'

const COMMENTS_AND_STRINGS = /\/\*[\s\S]*?\*\/|\/\/.*|'(?:\\.|[^'\\\n])*'|"(?:\\.|[^"\\\n])*"|`(?:\\.|[^`\\])*`/g
const ALIAS = /\bdefineGame\s+as\s+(\w+)/g
const PROPERTY = `(?<![\\w$])edition\\s*:\\s*${IMPLIED_EDITION}(?:\\s+as\\s+const)?`
/** The property on a line of its own, before another property on its line, or after the last one. */
const NAMED = new RegExp(
  `\\n[ \\t]*${PROPERTY}[ \\t]*,[ \\t]*(?=\\n)|${PROPERTY}\\s*, ?|,\\s*${PROPERTY}(?=\\s*\\})`,
  'g',
)

/**
 * Returns a module's text as it was before its calls of `defineGame` named that edition. This reads text, because Vite 7
 * parses no TypeScript. A spelling that it misses only makes a new version.
 */
export function withoutImpliedEdition(text: string): string {
  if (!text.includes('defineGame')) return text
  const code = text.replace(COMMENTS_AND_STRINGS, (found) => found.replace(/[^\n]/g, ' '))
  const names = ['defineGame', ...[...code.matchAll(ALIAS)].map(([, alias]) => alias)]
  const calls = new RegExp(`\\b(?:${names.join('|')})\\s*\\(\\s*\\{`, 'g')
  const starts = [...code.matchAll(calls)].map((found) => found.index + found[0].length)
  const named = [...code.matchAll(NAMED)].filter(({ index }) =>
    starts.some((start) => start <= index && staysInObject(code.slice(start, index))),
  )
  return named.reduceRight(
    (rest, found) => rest.slice(0, found.index) + rest.slice(found.index + found[0].length),
    text,
  )
}

/** True if this code, which follows an opening brace, ends directly inside that brace. */
function staysInObject(code: string): boolean {
  let depth = 0
  for (const letter of code) {
    if (letter === '{') depth++
    else if (letter === '}' && --depth < 0) return false
  }
  return depth === 0
}
