/** Gets the build of a checkout from the cache, and makes it first if it is missing. */
import { spawnSync } from 'node:child_process'
import { existsSync, mkdirSync, readFileSync, rmSync, statSync } from 'node:fs'
import { dirname } from 'node:path'
import { fileURLToPath } from 'node:url'
import { buildFileOf } from './build-inputs.mjs'

/** After this time, the process that began a build counts as killed. Two builds at once only waste time. */
const MAX_WAIT_MS = 20_000

/**
 * The file of a build has one line that says where each module is, and then their code. A process loads only a few
 * of the modules, and need not decode the others.
 * @param {ReadonlyMap<string, string>} modules
 */
export function packModules(modules) {
  /** @type {Record<string, [number, number]>} */
  const places = {}
  let end = 0
  for (const [path, code] of modules) {
    const start = end
    end += Buffer.byteLength(code)
    places[path] = [start, end]
  }
  return `${JSON.stringify(places)}\n${[...modules.values()].join('')}`
}

/** @param {Buffer} bytes */
function unpackModules(bytes) {
  const codeAt = bytes.indexOf('\n') + 1
  /** @type {Record<string, [number, number]>} */
  const places = JSON.parse(bytes.toString('utf8', 0, codeAt))
  const code = bytes.subarray(codeAt)
  return (/** @type {string} */ path) => {
    const place = places[path]
    return place && code.toString('utf8', ...place)
  }
}

/**
 * If several processes start at once, the first to create the build's folder runs the bundler. The others wait here.
 * @param {string} file
 */
function waitForOtherBuilder(file) {
  const folder = dirname(file)
  if (mkdirSync(folder, { recursive: true }) !== undefined) return
  const ageMs = () => Math.abs(Date.now() - (statSync(folder, { throwIfNoEntry: false })?.mtimeMs ?? 0))
  while (!existsSync(file) && ageMs() < MAX_WAIT_MS) Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, 50)
}

/**
 * Returns a function that gives the code of a module, by its path.
 * @param {string} root
 */
export function readBuild(root) {
  const file = buildFileOf(root)
  waitForOtherBuilder(file)
  if (existsSync(file)) return unpackModules(readFileSync(file))
  // Another process builds, so that the bundler's memory and threads do not stay in this one.
  const args = [fileURLToPath(new URL('build.mjs', import.meta.url)), root]
  const env = { ...process.env, NODE_OPTIONS: '' }
  const { status, stdout, stderr, error } = spawnSync(process.execPath, args, { env, encoding: 'utf8' })
  if (status === 0) return unpackModules(readFileSync(stdout))
  if (!existsSync(file)) rmSync(dirname(file), { recursive: true, force: true })
  throw new Error(`The sources in ${root} cannot be built.\n${error?.message ?? stderr}`)
}
