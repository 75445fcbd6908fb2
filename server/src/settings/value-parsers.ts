/** What the value of a flag or variable may be, and how its text is read. */
import { isIP } from 'node:net'
import { readOriginsFlag } from '../connections/allowed-origins.ts'
import { IpRangeSet } from '../connections/ip-range-set.ts'
import { bare, withHome } from '../env/normalize-setting.ts'
import { whyNoPath } from '../env/validate-path.ts'
import { levelNamed } from '../operations/pino-log.ts'

export interface ValueParser {
  /** Stands for the value in help texts, such as `PORT`. Empty for flags without a value. */
  readonly shape: string
  /** Completes "must be ..." in errors. */
  readonly allowed: string
  /** Returns undefined if the text is not allowed. */
  read(text: string): unknown
  /** What to write instead of a text that is not allowed, if `allowed` does not make that clear. */
  remedy?(text: string): string | undefined
}

export function isList({ shape }: ValueParser): boolean {
  return shape.endsWith(',...')
}

export function text(shape: string): ValueParser {
  return { shape, allowed: 'a string', read: (given) => given }
}

/** A file or folder. */
export function path(shape: string): ValueParser {
  return {
    shape,
    allowed: 'a path',
    read: (given) => (whyNoPath(given) === undefined ? withHome(given) : undefined),
    remedy(given) {
      const wrong = whyNoPath(given)
      return wrong && `It is ${wrong.is}. ${wrong.remedy}`
    },
  }
}

/** A text of a certain form. `allowed` describes it. */
export function textLike(shape: string, form: RegExp, allowed: string): ValueParser {
  return { shape, allowed, read: (given) => (form.test(given) ? given : undefined) }
}

export function wholeNumber(min: number, max: number, shape = 'N'): ValueParser {
  const number = decimal(min, max)
  const read = (given: string) => (Number.isInteger(number.read(given)) ? Number(given) : undefined)
  return { ...number, shape, allowed: `a whole number from ${min} to ${max}`, read }
}

/** A number that may have decimal places, such as a rate or a share. */
export function decimal(min: number, max: number, shape = 'N'): ValueParser {
  /** In many countries, 30.000 is thirty thousand. */
  const isAmbiguous = (given: string) => /^[1-9]\d{0,2}\.\d{3}$/.test(given) && max >= 1_000
  return {
    shape,
    remedy: (given) =>
      isAmbiguous(given)
        ? `The dot may separate thousands or decimal places. Write ${given.replace('.', '')} for thousands, or else ${given.endsWith('0') ? Number(given) : `${given}0`}.`
        : undefined,
    allowed: `a number from ${min} to ${max}`,
    read(given) {
      const value = /^\d+(\.\d+)?$/.test(given) && !isAmbiguous(given) ? Number(given) : Number.NaN
      return value >= min && value <= max ? value : undefined
    },
  }
}

/** One of some words. */
export function choice(...words: readonly string[]): ValueParser {
  const allowed = `${words.slice(0, -1).join(', ')} or ${words.at(-1)}`
  return { shape: words.join('|'), allowed, read: (given) => wordOf(words, given) }
}

function wordOf(words: readonly string[], given: string): string | undefined {
  return words.find((word) => word.toLowerCase() === given.toLowerCase())
}

export const logLevel: ValueParser = { ...choice('silent', 'error', 'warn', 'info'), read: levelNamed }

/** On with `--flag`, off with `--no-flag`. */
export const onOrOff: ValueParser = {
  shape: '',
  allowed: 'true or false',
  read(given) {
    if (/^(?:true|yes|on|1)$/i.test(given)) return true
    return /^(?:false|no|off|0)$/i.test(given) ? false : undefined
  },
}

/** Texts between commas, or on lines of their own. If the whole value is one of `words`, it stays as it is. */
export function list(shape: string, ...words: readonly string[]): ValueParser {
  return {
    shape,
    allowed: 'a list with commas between its items',
    read(given) {
      const word = wordOf(words, given)
      if (word !== undefined) return word
      const items = [...new Set(split(given, /[,\r\n]/))]
      return items.length === 0 ? undefined : items
    },
  }
}

/** Secrets between commas or white space, because files have one per line. */
export const keys: ValueParser = {
  shape: 'KEY,...',
  allowed: 'one key or more',
  read: (given) => split(given, /[\s,]+/),
}

/** Secrets, each behind a name and a colon. `first` and `second` are the properties for these two. */
function namedSecrets(things: string, first: string, second: string): ValueParser {
  return {
    shape: `${first}:${second},...`.toUpperCase(),
    allowed: `a list of ${things}, each as ${first}:${second}`,
    read(given) {
      const pairs = split(given, /[\s,]+/).map((item) => /^([^:]+):(.+)$/.exec(item))
      if (pairs.includes(null)) return undefined
      return pairs.map((pair) => ({ [first]: pair?.[1], [second]: pair?.[2] }))
    },
  }
}

/** Keys for tickets. */
export const namedKeys = namedSecrets('keys', 'id', 'secret')
export const namedTokens = namedSecrets('tokens', 'name', 'token')

/** One UDP port, or a range of them. */
export const portRange: ValueParser = {
  shape: 'FIRST-LAST',
  allowed: 'a port, or two with a dash between them, such as 40000-40100',
  read(given) {
    const [, first = '', last = first] = /^(\d{1,5})(?:-(\d{1,5}))?$/.exec(given) ?? []
    const begin = Number(first)
    const end = Number(last)
    return begin > 0 && begin <= end && end <= 65_535 ? { begin, end } : undefined
  },
}

/** Returns the texts between the separators, without white space or quotes around them, and without empty ones. */
function split(given: string, between: RegExp): string[] {
  return given
    .split(between)
    .map(bare)
    .filter((item) => item !== '')
}

/** Web pages, as browsers name them: `https://game.example` also for `https://game.example/`. */
export const origins: ValueParser = {
  shape: 'URL,...',
  allowed: '* or a list of origins such as https://game.example',
  read(given) {
    const items = split(given, /,/)
    return items.length === 1 && items[0] === '*' ? '*' : readOriginsFlag(items)
  },
}

/** The shards of `--join`: names or IP addresses, with a port or without. */
export const seeds: ValueParser = {
  shape: 'HOST:PORT,...',
  allowed: 'a list of names or IP addresses, each with a port or without, such as game-1:7946',
  read(given) {
    const items = split(given, /,/)
    const areSeeds = items.every((item) => isIP(item) !== 0 || /^(?:\[[0-9a-f:.]+\]|[\w.-]+)(?::\d{1,5})?$/i.test(item))
    return areSeeds && items.length > 0 ? items : undefined
  },
}

/** Addresses of proxies. */
export const proxies: ValueParser = {
  shape: 'ADDRESS,...',
  allowed: 'a list of IP addresses, ranges such as 10.0.0.0/8, or loopback, linklocal, private',
  read(given) {
    const items = split(given, /,/)
    try {
      new IpRangeSet(items)
      return items.length === 0 ? undefined : items
    } catch {
      return undefined
    }
  },
}
