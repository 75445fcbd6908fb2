/** Finds the names in an options object that its function does not know, and what the author may have meant. */

import { nameWithSameWords, nearestName } from '../errors/did-you-mean.ts'
import { hasOwn } from '../platform/has-own.ts'
import { KNOWN_OPTIONS } from './known-options.ts'
import { HABITS } from './other-framework-hints.ts'
import { REMOVED_OPTIONS } from './removed-options.ts'
import type { Advice } from './usage-warning.ts'

/** A public function that takes options. */
export type Call = Exclude<keyof typeof KNOWN_OPTIONS, `${string}>${string}`>

/** An option of one of these is often given to another function. */
const HOMES = ['defineGame', 'defineRules', 'serve', 'join'] as const
const MAX_LISTED = 16

/** Also looks into the objects within `options`. */
export function unknownOptions(call: Call, options: unknown): Advice[] {
  const found: Advice[] = []
  const visit = (value: unknown, key: string, path: string): void => {
    if (Array.isArray(value)) for (const item of value) visit(item, key, path)
    const known = namesAt(key)
    if (known === undefined || !isLiteral(value)) return
    for (const name of Object.keys(value)) {
      const inner = `${key}>${known[0] === '*' ? '*' : name}`
      if (hasOwn(KNOWN_OPTIONS, inner)) visit(value[name], inner, `${path}${name}.`)
      const isKnown = known[0] === '*' || known.includes(name)
      if (isKnown || value[name] === undefined || isAuthorsOwn(name, value)) continue
      found.push({
        code: 'UNKNOWN_OPTION',
        where: call === 'defineGame' ? path + name : `${call}.${path}${name}`,
        problem: `${path}${name} is no option of ${call}, so it does nothing.`,
        remedy: remedyFor(name, known, value),
      })
    }
  }
  visit(options, call, '')
  return found
}

function namesAt(key: string): string[] | undefined {
  return (KNOWN_OPTIONS as Readonly<Record<string, string>>)[key]?.split(' ')
}

/** An instance of a class, such as an entity or a vector of three.js, has further properties with good reason. */
function isLiteral(value: unknown): value is Record<string, unknown> {
  const prototype = typeof value === 'object' && value !== null && Object.getPrototypeOf(value)
  return prototype && Object.getPrototypeOf(prototype) === null
}

/** Steps and hooks can read the author's own properties from `this`. */
function isAuthorsOwn(name: string, options: object): boolean {
  const reads = (code: string) =>
    code.includes(`this.${name}`) || (/=\s*this\b(?!\.)/.test(code) && code.includes(name))
  return Object.entries(options).some(([other, run]) => other !== name && typeof run === 'function' && reads(`${run}`))
}

function remedyFor(name: string, known: readonly string[], options: object): string {
  const habit = hasOwn(HABITS, name) ? HABITS[name] : REMOVED_OPTIONS.get(name)
  if (habit !== undefined) return habit
  const words = (one: string) => one.replace(/(?<=[a-z])[A-Z]/g, '-$&').toLowerCase()
  const missing = known.filter((one) => !(one in options))
  const spelt = missing.map(words)
  const home = HOMES.find((call) => namesAt(call)?.includes(name))
  const meant = nearestName(words(name), spelt) ?? (home ? undefined : nameWithSameWords(words(name), spelt))
  if (meant !== undefined) return `Did you mean ${missing[spelt.indexOf(meant)]}?`
  if (home !== undefined) return `Give it to ${home}.`
  if (['visible', 'hears', 'center'].includes(name)) return `Move it to rules.interest.${name}.`
  if (known.includes('options') && !name.startsWith('on')) return 'Remove it. Data of your own goes into `options`.'
  const listed = /^on[A-Z]/.test(name) ? known.filter((one) => /^on[A-Z]/.test(one)) : known
  if (listed.length === 0 || listed.length > MAX_LISTED) return 'Remove it, or keep its value in a constant.'
  return `Remove it, or use one of: ${listed.join(', ')}.`
}
