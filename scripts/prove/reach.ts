/** Finds the files that a test reaches, apart from the packages' sources: rigs, benches and the programs that it starts. */
import { basename, dirname, join } from 'node:path/posix'
import type { Sources } from '../rigs/test-files.ts'

const COMMENT_LINE = /^ *(\/\/|\/?\*).*$/gm
const FILE_IN_STRING = /(?<![\w./-])[\w./-]+\.(tsx?|mjs|js)(?=['"`? ])/g
const IN_PACKAGE = /^(shared|server|client-sdk|tickmesh)\/src\//

export class Reach {
  /** The code of each file, without comments. */
  readonly #code = new Map<string, string>()
  readonly #namedBy = new Map<string, string[]>()

  constructor(sources: Sources) {
    for (const [path, text] of sources) {
      if (IN_PACKAGE.test(path)) continue
      this.#code.set(path, text.replaceAll(COMMENT_LINE, ''))
      this.#namedBy.set(path, [])
    }
    const byName = new Map<string, string[]>()
    for (const path of this.#code.keys()) byName.set(basename(path), [...(byName.get(basename(path)) ?? []), path])
    for (const [path, code] of this.#code)
      for (const [name] of code.matchAll(FILE_IN_STRING)) {
        // A string that is no relative path to a file may mean each file whose path ends like it.
        const [beside, end] = [join(dirname(path), name), `/${name.replace(/^(\.*\/)+/, '')}`]
        const named = sources.has(beside)
          ? [beside]
          : byName.get(basename(end))?.filter((one) => `/${one}`.endsWith(end))
        for (const one of named ?? []) this.#namedBy.get(one)?.push(path)
      }
  }

  /** Returns the files that match, and those that import or name one of them, directly or not. */
  filesReaching(matches: (path: string, code: string) => boolean): Set<string> {
    const found = new Set([...this.#code].filter(([path, code]) => matches(path, code)).map(([path]) => path))
    for (const known of found) for (const path of this.#namedBy.get(known) ?? []) found.add(path)
    return found
  }
}
