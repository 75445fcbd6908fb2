/** Reads everything that the build of a checkout depends on. */
import { existsSync, readdirSync, readFileSync, statSync } from 'node:fs'
import { dirname, join, sep } from 'node:path'
import { fileURLToPath } from 'node:url'
import { cacheFolder, hashOf, writeAtomically } from './cache.mjs'

export const PACKAGES = ['shared', 'server', 'client-sdk', 'tickmesh']
export const BUILDS = join(cacheFolder(), 'builds')
const TOOLS = ['build.mjs', 'chunks.mjs', 'cache.mjs', 'compile.mjs', 'read-build.mjs', '../../package-lock.json']
/** On the coarsest file systems, two changes within this time can get the same time stamp. */
const CLOCK_STEP_MS = 3_000

/**
 * False for a folder with only some of the sources.
 * @param {string} root
 */
export function isCheckout(root) {
  return PACKAGES.every((name) => existsSync(join(root, name, 'package.json')))
}

/**
 * @param {string} folder
 * @returns {string[]}
 */
function sourcesIn(folder) {
  return readdirSync(folder, { withFileTypes: true }).flatMap((entry) => {
    const path = folder + sep + entry.name
    return entry.isDirectory() ? sourcesIn(path) : /^[^.].*(?<!\.d)\.ts$/.test(entry.name) ? [path] : []
  })
}

/** @param {string} root */
function inputFiles(root) {
  const folders = PACKAGES.map((name) => join(root, name))
  const paths = folders.flatMap((folder) => sourcesIn(join(folder, 'src')))
  const settings = [
    ...folders.map((folder) => join(folder, 'package.json')),
    ...TOOLS.map((name) => fileURLToPath(new URL(name, import.meta.url))),
  ]
  return { paths, settings }
}

/**
 * Returns the text of each source file by its path, and the file that has the build of exactly these texts.
 * @param {string} root
 */
export function readBuildInputs(root) {
  const { paths, settings } = inputFiles(root)
  const sources = new Map(paths.map((path) => [path, readFileSync(path, 'utf8')]))
  const hash = hashOf([
    process.version,
    paths.join(),
    ...sources.values(),
    ...settings.map((file) => readFileSync(file)),
  ])
  return { sources, file: join(BUILDS, hash, 'modules') }
}

/**
 * Returns the same file as `readBuildInputs`, but reads no source if none has changed since the last call. Like Git, it
 * trusts the time of a file's last change (`ctime`), which a program cannot set.
 * @param {string} root
 */
export function buildFileOf(root) {
  const { paths, settings } = inputFiles(root)
  const settledMs = Date.now() - CLOCK_STEP_MS
  let [stamps, newestMs] = [process.version, 0]
  for (const path of [...paths, ...settings]) {
    const { ino, size, mtimeMs, ctimeMs } = statSync(path)
    stamps += `\0${path} ${ino} ${size} ${mtimeMs} ${ctimeMs}`
    newestMs = Math.max(newestMs, ctimeMs)
  }
  const note = join(dirname(BUILDS), `${hashOf([stamps])}.build`)
  if (existsSync(note)) return readFileSync(note, 'utf8')
  const { file } = readBuildInputs(root)
  if (newestMs < settledMs) writeAtomically(note, file)
  return file
}
