/** Finds the value of each variable in `.env` files, and names the lines that Vite reads differently. */
import type { EnvEntry } from './env-parser.ts'
import { expanded, hasQuotedReference } from './env-references.ts'

export interface FileEntry extends EnvEntry {
  readonly file: string
}

export class EnvResolver {
  readonly warnings = new Set<string>()
  readonly #entries: readonly FileEntry[]
  readonly #real: ReadonlyMap<string, string | undefined>

  /** Later entries win over earlier ones, and real variables win over all. */
  constructor(entries: readonly FileEntry[], real: ReadonlyMap<string, string | undefined>) {
    this.#entries = entries
    this.#real = real
  }

  /**
   * `open` holds the entries that wait for this value. None is used within its own value, so `A=${A}b` builds on an
   * earlier A, and a cycle ends.
   */
  resolve(name: string, open: readonly FileEntry[] = []): string | undefined {
    if (this.#real.has(name)) return this.#real.get(name)
    const entry = this.#entries.findLast((one) => one.name === name && !open.includes(one))
    const user = open.at(-1)
    if (name === 'NODE_ENV') {
      if (entry && user) this.#warn(user, 'cannot use the NODE_ENV of a file, unlike in Vite. Write the value out.')
      return undefined
    }
    const first = open.find((one) => one.name === name)
    // `A=${A:-else}` alone is a usual way to write a default, and Vite agrees on it.
    if (first && (entry || first !== user || first.text.includes('+')))
      this.#warn(first, 'refers to itself, which Vite reads differently. Use a second variable.')
    if (entry === undefined) return undefined
    if (entry.isLiteral) return this.#literal(entry)
    return expanded(entry.text, {
      lookUp: (inner) => this.resolve(inner, [...open, entry]),
      doubt: (text) => this.#warn(entry, text),
    })
  }

  #literal(entry: FileEntry): string {
    // Clients get Vite's reading of a `VITE_` variable, so there every difference counts.
    const isSet = (name: string) =>
      entry.name.startsWith('VITE_') || this.#real.has(name) || this.#entries.some((one) => one.name === name)
    if (hasQuotedReference(entry.text, isSet))
      this.#warn(entry, 'keeps a $ in single quotes, unlike in Vite. Use double quotes, and \\$ for a literal $.')
    return entry.text
  }

  #warn({ file, line, name }: FileEntry, text: string): void {
    this.warnings.add(`${file}:${line}: the value of ${name} ${text}`)
  }
}
