/** Reads everything that the build of a checkout depends on. */
import { existsSync, readdirSync, readFileSync } from 'node:fs'
import { join, sep } from 'node:path'
import { cacheFolder, hashOf } from './cache.mjs'

export const PACKAGES = ['shared', 'server', 'client-sdk', 'tickmesh']
export const BUILDS = join(cacheFolder(), 'builds')
const TOOLS = ['build.mjs', 'chunks.mjs', 'cache.mjs', 'compile.mjs', '../../package-lock.json']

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

/**
 * Returns the text of each source file by its path, and the file that has the build of exactly these texts.
 * @param {string} root
 */
export function readBuildInputs(root) {
  const folders = PACKAGES.map((name) => join(root, name))
  const paths = folders.flatMap((folder) => sourcesIn(join(folder, 'src')))
  const sources = new Map(paths.map((path) => [path, readFileSync(path, 'utf8')]))
  const settings = [
    ...folders.map((folder) => join(folder, 'package.json')),
    ...TOOLS.map((name) => new URL(name, import.meta.url)),
  ]
  const hash = hashOf([
    process.version,
    paths.join(),
    ...sources.values(),
    ...settings.map((file) => readFileSync(file)),
  ])
  return { sources, file: join(BUILDS, hash, 'modules') }
}
