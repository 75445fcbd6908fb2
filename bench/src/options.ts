/**
 * Reads the options of a bench. Each bench does this first, because a run takes minutes and a mistyped option must not
 * be ignored.
 */
import { parseArgs } from 'node:util'
import { FLAG, readArguments, TEXT } from '../../tickmesh/src/commands/command-line.ts'

/** Checks and converts the value of one option. `text` is undefined if the option is missing. */
type Reader<Value> = (text: string | undefined, flag: string) => Value
type Readers = Readonly<Record<string, Reader<unknown>>>
export type Options<Known extends Readers> = { readonly [Name in keyof Known]: ReturnType<Known[Name]> }

export const option = {
  flag: (text: string | undefined): boolean => text !== undefined,
  text: (text: string | undefined) => text,

  number<Fallback extends number | undefined>(fallback: Fallback, min: number, max: number): Reader<number | Fallback> {
    return (text, flag) => {
      if (text === undefined) return fallback
      if (Number(text) >= min && Number(text) <= max) return Number(text)
      throw new Error(`${flag} is ${text}, but must be a number from ${min} to ${max}.`)
    }
  },

  /** One of `all`, by default the first. */
  choice<const Name extends string>(all: readonly Name[]): Reader<Name> {
    return (text = all[0], flag) => {
      const found = all.find((name) => name === text)
      if (found === undefined) throw new Error(`${flag} has "${text}", but must be one of: ${all.join(', ')}.`)
      return found
    }
  },

  /** Some of `all`, as in `--only a,b`. They come in the order of `all`. */
  list<const Name extends string>(all: readonly Name[], fallback = all): Reader<Name[]> {
    return (text, flag) => {
      const given = text?.split(',').map((name) => option.choice(all)(name.trim(), flag)) ?? fallback
      return all.filter((name) => given.includes(name))
    }
  },
}

export const SEED = option.number(1, 1, 1_000_000)
export const JITTER_SHAPE = option.choice(['uniform', 'exponential'])

/** The key `warmUp` declares `--warm-up`. Every bench also takes `--json`. */
export function readOptions<Known extends Readers>(args: readonly string[], known: Known): Options<Known> {
  return readCommandLine(args, known, 0).options
}

/** Like `readOptions`, for a bench that also takes up to `maxNames` positional arguments. */
export function readCommandLine<Known extends Readers>(args: readonly string[], known: Known, maxNames: number) {
  const nameOf = (key: string) => key.replace(/[A-Z]/g, (capital) => `-${capital.toLowerCase()}`)
  const types: Record<string, typeof FLAG | typeof TEXT> = { json: FLAG }
  for (const [key, read] of Object.entries(known)) types[nameOf(key)] = read === option.flag ? FLAG : TEXT
  if (args.includes('--help')) throw new Error(`Options: --${Object.keys(types).join(' --')}`)
  const { values, names } = readArguments(args, types, maxNames, 'npm run bench -- <bench> --help')
  const options: Record<string, unknown> = {}
  for (const key in known) options[key] = known[key]?.(values[nameOf(key)]?.toString(), `--${nameOf(key)}`)
  return { options: options as Options<Known>, names }
}

/** Reads one option ahead of the others, because their names, defaults or bounds depend on it. */
export function peekOption<Value>(args: readonly string[], name: string, read: Reader<Value>): Value {
  const { values } = parseArgs({ args: [...args], options: { [name]: TEXT }, strict: false })
  return read(values[name]?.toString(), `--${name}`)
}
