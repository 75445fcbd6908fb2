/** Removes the types from one file. */
import { execFileSync } from 'node:child_process'
import { existsSync, readFileSync } from 'node:fs'
import { createRequire } from 'node:module'
import { join } from 'node:path'
import { pathToFileURL } from 'node:url'
import { cacheFolder, hashOf, sourceMapComment, writeAtomically } from './cache.mjs'

const require = createRequire(import.meta.url)
const CACHE = cacheFolder()
export const COMPILER_OPTIONS = { target: 'node26', typescript: { onlyRemoveTypeImports: true } }
const COMPILER = JSON.stringify([COMPILER_OPTIONS, require('rolldown/package.json').version])

/**
 * No tsconfig.json is read, because the sources of an earlier release come without theirs.
 * @param {string} path
 * @param {string} source
 * @param {Record<string, string>} define expressions to replace
 */
export function compile(path, source, define = {}) {
  /** @type {typeof import('rolldown/utils')} */
  const { transformSync } = require('rolldown/utils')
  const options = { ...COMPILER_OPTIONS, define, sourcemap: true }
  const { code, map, errors } = transformSync(path, source, { ...options, tsconfig: false })
  if (errors.length > 0) throw new SyntaxError(errors.map(({ message }) => message).join('\n'))
  return { code, map: map ?? null }
}

/**
 * Hooks cannot `require` rolldown while the program is still importing it. Another process compiles then.
 * @param {string} path
 * @param {string} source
 * @returns {ReturnType<typeof compile>}
 */
function compileDuringImports(path, source) {
  try {
    return compile(path, source)
  } catch (error) {
    if (!(error instanceof Error && 'code' in error && error.code === 'ERR_REQUIRE_ESM_RACE_CONDITION')) throw error
  }
  const program = `import { readFileSync } from 'node:fs'
    import { compile } from ${JSON.stringify(import.meta.url)}
    console.log(JSON.stringify(compile(${JSON.stringify(path)}, readFileSync(0, 'utf8'))))`
  const options = { input: source, env: { ...process.env, NODE_OPTIONS: '' }, maxBuffer: 2 ** 28 }
  return JSON.parse(execFileSync(process.execPath, ['--input-type=module', '--eval', program], options).toString())
}

/** @param {string} path */
export function compileWithCache(path) {
  const source = readFileSync(path, 'utf8')
  const file = join(CACHE, `${hashOf([COMPILER, path, source])}.js`)
  if (existsSync(file)) return readFileSync(file, 'utf8')
  const { code, map } = compileDuringImports(path, source)
  const sourceMap = { ...map, sources: [pathToFileURL(path)], sourcesContent: undefined }
  const text = code + sourceMapComment(path, `${file}.map`)
  writeAtomically(`${file}.map`, JSON.stringify(sourceMap))
  writeAtomically(file, text)
  return text
}
