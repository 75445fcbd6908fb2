/** Reads a package.json, and the commands in its scripts. */
import { existsSync, readFileSync } from 'node:fs'
import { join } from 'node:path'

type Texts = Readonly<Record<string, string>>

/** A path, or a target for each condition. */
export type ImportTarget = string | { readonly [condition: string]: ImportTarget }

export interface PackageFile {
  readonly name?: string
  readonly version?: string
  readonly packageManager?: string
  readonly devEngines?: { readonly packageManager?: object }
  readonly imports?: Readonly<Record<string, ImportTarget>>
  readonly scripts?: Texts
  readonly tickmesh?: unknown
  readonly dependencies?: Texts
  readonly optionalDependencies?: Texts
  readonly devDependencies?: Texts
  readonly peerDependencies?: Texts
  readonly peerDependenciesMeta?: Readonly<Record<string, { readonly optional?: boolean }>>
}

/** The words of a shell line, and the operators between its commands. */
const WORDS = /(?:"[^"]*"|'[^']*'|`[^`]*`|\$\([^)]*\)|[^\s;&|])+|[;&|]+/g

/** Returns an empty object if the folder has none. */
export function readPackageFile(folder: string): PackageFile {
  const file = join(folder, 'package.json')
  // Some editors of Windows begin a file with a byte order mark.
  return existsSync(file) ? JSON.parse(readFileSync(file, 'utf8').trimStart()) : {}
}

/** Finds a command such as `tickmesh start` in a script, and returns the words around it, up to the next operators. */
export function findCommand(script: string, program: 'tickmesh' | 'vite', ...names: readonly string[]) {
  const words = (script.match(WORDS) ?? []).map((word) => word.replaceAll(/"([^"]*)"|'([^']*)'/g, '$1$2'))
  const at = words.findIndex(
    (word, index) =>
      word.replaceAll(/^.*[/\\]|\.js$/g, '') === program &&
      names.every((name, next) => words[index + next + 1] === name),
  )
  if (at < 0) return undefined
  const isOperator = (word: string) => /^[;&|]+$/.test(word)
  const rest = [...words.slice(at + 1 + names.length), ';']
  return {
    before: words.slice(words.slice(0, at).findLastIndex(isOperator) + 1, at),
    after: rest.slice(0, rest.findIndex(isOperator)),
  }
}
