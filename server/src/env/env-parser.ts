/**
 * Reads the text of a `.env` file. Node's `parseEnv` reads the same file differently in each version, and it and dotenv
 * drop lines without a word.
 */

export interface EnvEntry {
  readonly name: string
  readonly line: number
  /** The value without its quotes. Variables in it are not replaced yet. */
  readonly text: string
  /** True for a value in single quotes, in which `$` is only a character. */
  readonly isLiteral: boolean
}

export interface EnvText {
  readonly entries: readonly EnvEntry[]
  /** Each begins with the number of its line. None has a value in it, because values may be secret. */
  readonly doubts: readonly string[]
}

const NAME = String.raw`(?:export[^\S\n]+)?(?<name>[\w.-]+)[^\S\n]*(?:=|:(?=[^\S\n]))(?<gap>[^\S\n]*)`
/** A quote ends a value only if nothing but a comment follows it. So JSON can stand in any quotes. */
const QUOTED = String.raw`(?<quote>["'\x60])(?<quoted>[^\n]*?|(?:\\\k<quote>|(?!\k<quote>)[^])*)\k<quote>[^\S\n]*(?:#[^\n]*)?`
const PLAIN = String.raw`(?<plain>[^#\n]*)(?<comment>#[^\n]*)?`
const LINE = new RegExp(String.raw`[^\S\n]*(?:${NAME}(?:${QUOTED}|${PLAIN})|(?<other>[^\n]*))(?:\n|$)`, 'g')

export function parseEnvText(whole: string): EnvText {
  const entries: EnvEntry[] = []
  const doubts: string[] = []
  let line = 1
  for (const match of whole.replaceAll(/\r\n?/g, '\n').matchAll(LINE)) {
    const { name, gap, quote, quoted = '', plain = '', comment, other = '' } = match.groups ?? {}
    if (name === undefined) {
      if (/^[^#]/.test(other)) doubts.push(`${line}: the line is ignored. Write NAME=value, or begin it with #.`)
    } else if (quote !== undefined) {
      const text = quote === '"' ? quoted.replaceAll('\\n', '\n') : quoted
      entries.push({ name, line, text, isLiteral: quote === "'" })
      if (quote === '"' && text.includes('\\r'))
        doubts.push(
          `${line}: the value of ${name} keeps its \\r as text, unlike in Vite 6 and 7. Remove it, or use single quotes.`,
        )
    } else {
      entries.push({ name, line, text: plain.trim(), isLiteral: false })
      if (comment !== undefined && !/\s$/.test(`${gap}${plain}`))
        doubts.push(`${line}: the value of ${name} ends before its #. If the # belongs to it, put the value in quotes.`)
      else if (/^["'`“‘„]/.test(plain))
        doubts.push(`${line}: the quotes are part of the value of ${name}. Put one straight quote at each end.`)
    }
    line += match[0].split('\n').length - 1
  }
  return { entries, doubts }
}
