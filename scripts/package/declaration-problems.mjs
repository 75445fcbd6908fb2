/**
 * Follows the imports of the package's declarations from each entry point. Without `skipLibCheck`, an author's compiler
 * checks every file that it reaches, even for a type that the game never uses.
 */
import { posix } from 'node:path'

/** Only Node runs these entry points, so their users have Node's types. */
const NODE_ENTRY = /^\.\/(?:server|testing|vite)\b/
/** The types of the rules, which are all that a client may reach of the server. */
const RULES_API = /^server\/dist\/(?:rules|room\/api\/[\w-]+|interest\/interest-api)\.d\.ts$/
/** Types that TypeScript 5.0 lacks, or the `lib` of ES2020. */
const TOO_NEW =
  /\b(?:(?:Map|Set|Array|String)Iterator|IteratorObject|WeakRef|WeakKey|(?:Async)?Disposable|ErrorOptions|PromiseWithResolvers)\b|\w+<ArrayBuffer(?:Like)?>(?<=(?:\dArray|View)<\w+>)/
const IMPORT = /(?<=(?:\bfrom |\bimport\(|\bimport |<reference types=)['"])[^'"]+/g

/**
 * Returns one line for each problem.
 * @param {Record<string, { types: string }>} exports of the workspace `tickmesh`
 * @param {(path: string) => string} read gets a path from `lib`
 */
export function declarationProblems(exports, read) {
  const entries = Object.entries(exports)
  /** @param {typeof entries} some */
  const reachedFrom = (some) =>
    reachedFiles(
      some.map(([, { types }]) => posix.join('tickmesh', types)),
      read,
    )
  const problems = []
  for (const [path, code] of reachedFrom(entries)) {
    const [name] = TOO_NEW.exec(code) ?? []
    if (name !== undefined) problems.push(`${path} uses ${name}, which older projects lack. Write out an older type.`)
  }
  for (const [path, code] of reachedFrom(entries.filter(([entry]) => !NODE_ENTRY.test(entry)))) {
    // One wrong import leads to hundreds of the server's files. Only that import is reported.
    if (!isForClients(path)) continue
    for (const target of importsOf(path, code).filter((one) => !isForClients(one)))
      problems.push(
        `${path} imports ${target}, which a client's types must not need. Move the type to a file of its own.`,
      )
  }
  return problems
}

/** @param {string} target a path from `lib`, or a package's name */
function isForClients(target) {
  return isOwnFile(target) && (!target.startsWith('server/') || RULES_API.test(target))
}

/** @param {string} target */
function isOwnFile(target) {
  return /\.d\.c?ts$/.test(target)
}

/**
 * Returns paths from `lib` for relative imports, and the specifier for all others.
 * @param {string} path
 * @param {string} code
 */
function importsOf(path, code) {
  return (code.match(IMPORT) ?? []).map((specifier) =>
    specifier.startsWith('.')
      ? posix.join(posix.dirname(path), specifier).replace(/\.(c?)[jt]s$/, '.d.$1ts')
      : specifier,
  )
}

/**
 * Returns the code of each file, without its doc comments.
 * @param {readonly string[]} starts
 * @param {(path: string) => string} read
 */
function reachedFiles(starts, read) {
  const paths = new Set(starts)
  /** @type {Map<string, string>} */
  const files = new Map()
  // The loop also visits the paths that it adds.
  for (const path of paths) {
    const code = read(path).replaceAll(/\/\*[\s\S]*?\*\//g, '')
    files.set(path, code)
    for (const target of importsOf(path, code)) if (target.endsWith('.d.ts')) paths.add(target)
  }
  return files
}
