/**
 * Reads `.env` text with the two libraries that Vite uses. They cut some values without a word, so this file also
 * names the lines where that happens. No message has a value in it, because values may be secret.
 */
import { parseEnv } from 'node:util'
import { NetError } from '@tickmesh/shared'
import { expand } from 'dotenv-expand'
import type { Variables } from './normalize-setting.ts'

const NAME = String.raw`^[^\S\n]*(?:export )?[^\S\n]*[\w.-]+[^\S\n]*=[^\S\n]*`
const line = (value: RegExp) => new RegExp(`${NAME}(?:${value.source})`, 'gm')
const ESCAPE = 'If the $ belongs to the value, write \\$.'
const REFUSED = [
  // A quote that is left open would take the next lines, with their secrets, into a value that may be public.
  [line(/(["'`])(?:(?!\1)[\s\S])*\1[^\S\n]*[^\s#]/), 'text follows the closing quote.', 'Use another kind of quotes.'],
  [line(/'[^']*(?<!\\)\$[{A-Za-z_]/), 'single quotes do not protect a $.', `${ESCAPE} Otherwise use double quotes.`],
] as const
const DOUBTED = [
  [line(/(?:[^\s'"`#][^\n#]*)?(?<!\s)#/), 'the value ends before its #. If the # belongs to it, add quotes.'],
  [line(/[“‘„]|(?:"[^"]*|'[^']*)(?![\s\S])/), 'the quotes are part of the value. Put one straight quote at each end.'],
] as const

export function parsedEnv(file: string, whole: string, warnings: string[]): Variables {
  const text = whole.replaceAll(/\r\n?/g, '\n')
  const places = (pattern: RegExp) =>
    Array.from(text.matchAll(pattern), ({ index }) => `${file}:${text.slice(0, index).split('\n').length}`)
  for (const [pattern, problem, remedy] of REFUSED)
    for (const place of places(pattern)) throw new NetError('BAD_ARGUMENT', `${place}: ${problem}`, remedy)
  for (const [pattern, doubt] of DOUBTED) warnings.push(...places(pattern).map((place) => `${place}: ${doubt}`))
  const parsed = parseEnv(text)
  const values = Object.values(parsed).join('\n')
  for (const [index, one] of text.split('\n').entries()) {
    const isUsed = /^\s*(?:#|$)/.test(one) || new RegExp(NAME).test(one) || values.includes(one.split(/["'`]/)[0] ?? '')
    if (!isUsed) warnings.push(`${file}:${index + 1}: the line is ignored. Write NAME=value, or begin it with #.`)
  }
  return parsed
}

/** Stands in for a `$` that is only a character. dotenv-expand would cut `pa$$word` when it inserts that value. */
const DOLLAR = '\0'

/** Replaces the references in the files' values. Real variables win, and are taken as they are. */
export function expandedEnv(parsed: Variables, real: Variables, warnings: string[]): Variables {
  const masked = (variables: Variables, literal: RegExp) =>
    Object.entries(variables).map(([name, text = '']) => [name, text.replaceAll(literal, DOLLAR)] as const)
  const scope = Object.fromEntries([...masked(parsed, /\\\$|\$(?![{A-Za-z_])/g), ...masked(real, /\$/g)])
  const names = Object.keys(parsed).filter((name) => !(name in real))
  // One name at a time, because Vite has patched the library to see later lines.
  for (const name of names) {
    checkReferences([name], scope, warnings)
    expand({ parsed: { [name]: scope[name] ?? '' }, processEnv: scope })
  }
  return Object.fromEntries(names.map((name) => [name, scope[name]?.replaceAll(DOLLAR, '$')]))
}

/** `path` leads from the variable that is being replaced to the one whose value is checked. */
function checkReferences(path: readonly string[], scope: Variables, warnings: string[]): void {
  const name = path.at(-1) ?? ''
  const value = `In a .env file, the value of ${name}`
  for (const [, brace, target = '', rest] of scope[name]?.matchAll(/\$(\{?)(\w*)(?=(:?[-+])?)/g) ?? []) {
    const isSet = target in scope && target !== name
    if (!isSet && brace === '')
      throw new NetError('BAD_ARGUMENT', `${value} would be cut at a $ that names no variable.`, ESCAPE)
    if (!isSet && rest === undefined) warnings.push(`${value} has a \${…} that names no variable. ${ESCAPE}`)
    // The library never returns from a cycle, except from a default such as `A=${A:-1}`.
    if (path.includes(target) && path.length > 1)
      throw new NetError('BAD_ARGUMENT', `${value} depends on itself.`, 'Use a second variable, or define it first.')
    if (isSet) checkReferences([...path, target], scope, warnings)
  }
}
