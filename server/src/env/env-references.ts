/**
 * Replaces the variables in a `.env` value. Vite uses dotenv-expand, which also cuts `pa$$word` to `pa$`, ignores single
 * quotes, and never returns from some cycles. So this code does the same only where a reference is unambiguous. Elsewhere
 * it keeps the text, and reports that Vite differs.
 */

export interface EnvScope {
  lookUp(name: string): string | undefined
  /** Reports a difference from Vite. The text follows "the value of NAME", and has no part of the value. */
  doubt(text: string): void
}

const REFERENCE = /\\\$|\$\{|\$[A-Za-z_]\w*/
const BRACED = /^\$\{(?<name>\w+)(?:(?<operator>:?[-+])(?<word>.*))?\}$/s
const IF_LITERAL = 'If the $ belongs to the value, put the value in single quotes.'

/** Replaces `$NAME`, `${NAME}`, `${NAME:-else}` and `${NAME:+then}`, also within each other and without the colon. */
export function expanded(text: string, scope: EnvScope): string {
  let result = ''
  let rest = text
  for (let match = REFERENCE.exec(rest); match !== null; match = REFERENCE.exec(rest)) {
    const reference = match[0] === '${' ? (bracedAt(rest, match.index) ?? match[0]) : match[0]
    const value = replacementOf(reference, scope)
    // An unknown form keeps its opening, and variables within it are still replaced.
    const used = value === undefined ? match[0] : reference
    result += rest.slice(0, match.index) + (value ?? used)
    rest = rest.slice(match.index + used.length)
  }
  return result + rest
}

/** Returns the text from the `${` at `start` to its `}`. Only another `${` nests, so `{` is an ordinary character. */
function bracedAt(text: string, start: number): string | undefined {
  let depth = 0
  for (const { 0: token, index } of text.slice(start).matchAll(/\\\$|\$\{|\}/g)) {
    if (token === '${') depth++
    if (token === '}' && --depth === 0) return text.slice(start, start + index + 1)
  }
  return undefined
}

/** Returns undefined if the reference stays as it is written. */
function replacementOf(reference: string, scope: EnvScope): string | undefined {
  if (reference === '\\$') return '$'
  if (!reference.startsWith('${')) {
    const value = scope.lookUp(reference.slice(1))
    if (value === undefined) scope.doubt(`keeps a $word that names no variable, which Vite would drop. ${IF_LITERAL}`)
    return value
  }
  const { name, operator, word = '' } = BRACED.exec(reference)?.groups ?? {}
  const value = name === undefined ? undefined : scope.lookUp(name)
  // `${a+b}` may well be part of a password, unless there is a variable `a`.
  if (name === undefined || (operator === '+' && value === undefined)) {
    scope.doubt(`keeps a \${ as text. Write \${NAME}, \${NAME:-else} or \${NAME:+then}. ${IF_LITERAL}`)
    return undefined
  }
  if (operator?.endsWith('+')) return value ? expanded(word, scope) : ''
  if (operator === '-' && value === '')
    scope.doubt('takes an empty variable where Vite takes the fallback. For the fallback, write :- instead of -.')
  return value === undefined || (value === '' && operator === ':-') ? expanded(word, scope) : value
}

/** Whether single quotes keep what looks like a reference to a variable, and not just like part of a password. */
export function hasQuotedReference(text: string, isSet: (name: string) => boolean): boolean {
  const references = [...text.matchAll(/\\\$|\$\{[^}]+\}|\$([A-Za-z_]\w*)/g)]
  return references.some(([, name]) => name === undefined || isSet(name))
}
