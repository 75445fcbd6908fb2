/**
 * Runs `tickmesh build` for the arena and for hello. A server never writes a build that another one reads: it uses that
 * of `npm run build`, or gets a copy of its own. A hash of the sources says whether a build is up to date.
 */
import { execFile } from 'node:child_process'
import { createHash } from 'node:crypto'
import {
  cpSync,
  existsSync,
  mkdirSync,
  mkdtempSync,
  readdirSync,
  readFileSync,
  renameSync,
  rmSync,
  statSync,
  writeFileSync,
} from 'node:fs'
import { basename, dirname, join } from 'node:path'
import { promisify } from 'node:util'
import { deserialize, serialize } from 'node:v8'
import { isRunning } from '../tickmesh/src/processes/is-process-running.ts'
import { BUILT_SERVER } from '../tickmesh/src/project/build-output-paths.ts'

// These paths start at an example's folder, which may be in another checkout.
const COMMAND = '../../tickmesh/src/cli/main.ts'
const CACHE = '../../node_modules/.cache/tickmesh-examples'
const FRAMEWORK = [
  ...['shared', 'server', 'client-sdk', 'tickmesh'].flatMap((name) => [`${name}/src`, `${name}/package.json`]),
  'package-lock.json',
  'tsconfig.base.json',
].map((path) => `../../${path}`)
const HASH_FILE = `${BUILT_SERVER}/sources.hash`
/** The paths in `tsconfig.json` would be wrong in a copy. Vite finds the original in a parent folder. */
const NOT_COPIED = new Set(['dist', 'node_modules', 'test', 'data', '.turbo', 'tsconfig.json'])

const sourcesOf = (root: string) => readdirSync(root).filter((name) => !NOT_COPIED.has(name))

function hashOf(inputs: readonly (string | Buffer)[]): string {
  return inputs.reduce((hash, input) => hash.update(input).update('\0'), createHash('sha1')).digest('hex')
}

/** Another process may read the file at any time, and must never see half of it. */
function writeAtomically(file: string, content: Buffer): void {
  const unfinished = `${file}.${process.pid}`
  mkdirSync(dirname(file), { recursive: true })
  writeFileSync(unfinished, content)
  renameSync(unfinished, file)
}

/** Returns the path and the content of each file at or below `path`. */
function filesAt(root: string, path: string): [string, Buffer][] {
  const stats = statSync(join(root, path), { throwIfNoEntry: false })
  if (stats?.isDirectory()) return readdirSync(join(root, path)).flatMap((name) => filesAt(root, `${path}/${name}`))
  return stats?.isFile() ? [[path, readFileSync(join(root, path))]] : []
}

function hashOfSources(root: string): string {
  return hashOf([...sourcesOf(root), 'tsconfig.json', ...FRAMEWORK].flatMap((path) => filesAt(root, path)).flat())
}

const isBuiltFrom = (project: string, hash: string) => filesAt(project, HASH_FILE)[0]?.[1].toString() === hash

/** Builds the example in `root`, or a copy of it, into its `dist`. */
export async function buildExample(root: string, project = root, hash = hashOfSources(root)): Promise<void> {
  const args = ['--conditions=source', join(root, COMMAND), 'build']
  rmSync(join(project, HASH_FILE), { force: true })
  await promisify(execFile)(process.execPath, args, { cwd: project, env: { ...process.env, NODE_ENV: 'production' } })
  // After an edit during the build, the result may match neither version of the sources.
  if (hashOfSources(root) === hash) writeFileSync(join(project, HASH_FILE), hash)
}

/**
 * Returns a project folder with a build of the example's current sources. That is `root` if its build is up to date, or if
 * there is nothing to build with, as in an image. Otherwise it is a copy, which is deleted when this process ends.
 */
export async function builtExample(root: string): Promise<string> {
  if (!existsSync(join(root, COMMAND))) return root
  const hash = hashOfSources(root)
  if (isBuiltFrom(root, hash)) return root
  const copy = temporaryFolder(join(root, 'dist'))
  for (const name of sourcesOf(root)) cpSync(join(root, name), join(copy, name), { recursive: true })
  // The cache has the last build of each example. Vite writes these variables into the client.
  const cache = join(root, CACHE, `${basename(root)}-${process.version}`)
  const variables = Object.entries(process.env).filter(([name]) => name.startsWith('VITE_'))
  const key = hashOf([hash, ...variables.flat().map(String)])
  const cached: { key?: string; files?: [string, Buffer][] } = existsSync(cache) ? deserialize(readFileSync(cache)) : {}
  if (cached.key === key) {
    for (const [path, content] of cached.files ?? []) writeAtomically(join(copy, path), content)
    return copy
  }
  if (process.stdout.isTTY) console.log('Building …')
  await buildExample(root, copy, hash)
  try {
    if (isBuiltFrom(copy, hash)) writeAtomically(cache, serialize({ key, files: filesAt(copy, 'dist') }))
  } catch {
    // Windows does not replace a cache that another process is reading. The next start builds again.
  }
  return copy
}

/** The folder is inside the checkout, so that imports find its packages. Also deletes the folders of killed processes. */
function temporaryFolder(dist: string): string {
  const remove = (path: string) => rmSync(path, { recursive: true, force: true, maxRetries: 3 })
  mkdirSync(dist, { recursive: true })
  for (const name of readdirSync(dist)) {
    const owner = /^process-(\d+)-/.exec(name)?.[1]
    if (owner !== undefined && !isRunning(Number(owner))) remove(join(dist, name))
  }
  const folder = mkdtempSync(join(dist, `process-${process.pid}-`))
  process.once('exit', () => remove(folder))
  return folder
}
