/** Finds the tests that do exactly the same in `npm test` and in `npm run prove`, so that `prove:rest` can leave them out. */
import { readdirSync, readFileSync } from 'node:fs'
import { join, posix } from 'node:path'

const NO_SOURCES = /^(\..*|node_modules|test-output|dist)$/
const COMMENT_LINE = /^ *(\/\/|\/?\*).*$/gm
const FILE_IN_STRING = /(?<![\w./-])[\w./-]+\.(tsx?|mjs|js)(?=['"`?])/g
const VARIABLE = 'FULL_ROUNDS'

/** Returns the text of each source file, by its path from `root`. */
export function readSources(root: string, folder = '', sources = new Map<string, string>()): Map<string, string> {
  for (const entry of readdirSync(join(root, folder), { withFileTypes: true })) {
    const path = posix.join(folder, entry.name)
    if (NO_SOURCES.test(entry.name) || path === 'lib') continue
    if (entry.isDirectory()) readSources(root, path, sources)
    else if (/\.(tsx?|mjs|js)$/.test(path)) sources.set(path, readFileSync(join(root, path), 'utf8'))
  }
  return sources
}

/**
 * Returns the files that the strings in a file may mean: its imports, and the programs that it starts. A string that is
 * not the way from this file to another one may mean each file whose path ends like it.
 */
function filesNamedIn(path: string, sources: ReadonlyMap<string, string>): string[] {
  const code = (sources.get(path) ?? '').replaceAll(COMMENT_LINE, '')
  return [...code.matchAll(FILE_IN_STRING)].flatMap(([named]) => {
    const beside = posix.join(posix.dirname(path), named)
    if (sources.has(beside)) return [beside]
    const end = `/${named.replace(/^(\.*\/)+/, '')}`
    return [...sources.keys()].filter((other) => `/${other}`.endsWith(end))
  })
}

/** A file may depend on the mode if it has the variable, or names a file that may. In doubt, a test runs twice. */
function dependingOnMode(sources: ReadonlyMap<string, string>): Set<string> {
  const named = [...sources.keys()].map((path) => ({ path, files: filesNamedIn(path, sources) }))
  const found = new Set([...sources].filter(([, text]) => text.includes(VARIABLE)).map(([path]) => path))
  for (const known of found) for (const { path, files } of named) if (files.includes(known)) found.add(path)
  return found
}

/** Returns the paths of the quick test files that do not depend on the mode. */
export function sameInBothModes(sources: ReadonlyMap<string, string>): string[] {
  const depending = dependingOnMode(sources)
  // Packages are imported by their names, which the search does not follow.
  if ([...depending].some((path) => /(^|\/)src\//.test(path))) return []
  const isQuickTest = (path: string) => path.endsWith('.test.ts') && !path.endsWith('.prove.test.ts')
  return [...sources.keys()].filter((path) => isQuickTest(path) && !depending.has(path))
}
