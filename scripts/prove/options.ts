/** Reads the command line of `npm run prove`. */
import { parseArgs } from 'node:util'

const OPTIONS = {
  rest: { type: 'boolean' },
  fresh: { type: 'boolean' },
  failed: { type: 'boolean' },
  record: { type: 'boolean' },
  tenth: { type: 'string' },
  ci: { type: 'string' },
  search: { type: 'string' },
  seed: { type: 'string' },
} as const
const UNIT_MS: Readonly<Record<string, number>> = { s: 1_000, m: 60_000, h: 3_600_000 }

/** True if there is an option of Vitest, such as `-t`, or a file with a line number. */
export function isForVitest(args: readonly string[]): boolean {
  return args.some((arg) => (arg.startsWith('-') ? !(arg.replaceAll(/^--|=.*/g, '') in OPTIONS) : /:\d+$/.test(arg)))
}

function numberIn(name: string, text: string | undefined, form: RegExp, remedy: string): number | undefined {
  if (text === undefined) return undefined
  if (!form.test(text)) throw new Error(`--${name} is "${text}". Give ${remedy}.`)
  return Number.parseInt(text, 10) * (UNIT_MS[text.slice(-1)] ?? 1)
}

export function readOptions(args: string[]) {
  const { values, positionals: names } = parseArgs({ args, options: OPTIONS, allowPositionals: true })
  const { tenth, ci, search, seed, ...switches } = values
  if (seed !== undefined && search === undefined) throw new Error('--seed needs --search. Other runs have fixed seeds.')
  if (search !== undefined && ((tenth ?? ci) !== undefined || Object.keys(switches).length > 0))
    throw new Error('--search takes only --seed and names of files.')
  if (ci !== undefined && tenth !== undefined) throw new Error('--ci runs only the long tests. Leave out --tenth.')
  if (switches.record && (switches.rest || tenth !== undefined))
    throw new Error('--record measures whole files. Give their names instead of --rest or --tenth.')
  if (ci !== undefined && !/^[\w~^./-]+$/.test(ci)) throw new Error(`--ci is "${ci}". Give a commit, such as HEAD.`)
  return {
    ...switches,
    names,
    tenth: numberIn('tenth', tenth, /^\d$/, 'a number from 0 to 9'),
    ci,
    searchMs: numberIn('search', search, /^[1-9]\d{0,2}[sm]$|^[1-9]\d?h$/, 'a time such as 90s, 30m or 2h'),
    seed: numberIn('seed', seed, /^\d{1,9}$/, 'the number that the search printed'),
  }
}
