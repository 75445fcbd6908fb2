#!/usr/bin/env node
/**
 * Finds the proxies, the TURN server, Prometheus's `promtool`, etcd, PostgreSQL, PgBouncer and Serf, which some tests run.
 * Missing ones are unpacked from Debian's packages into a folder in node_modules. They are not installed, so none of
 * them runs as a service, and no root rights are needed. This file may import only Node's own modules.
 */
import { spawnSync } from 'node:child_process'
import { chmodSync, existsSync, mkdirSync, mkdtempSync, readdirSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { delimiter, join } from 'node:path'
import { fileURLToPath } from 'node:url'
import { candidatesInPath, configuredProgram, isExecutable, runLoudly } from './programs.mjs'

/** Each program, with the Debian package that has it. */
const PACKAGES = {
  nginx: 'nginx',
  haproxy: 'haproxy',
  caddy: 'caddy',
  promtool: 'prometheus',
  turnserver: 'coturn',
  etcd: 'etcd-server',
  postgres: 'postgresql',
  pgbouncer: 'pgbouncer',
  serf: 'serf',
}
/** The programs that Debian lacks, with their packages of conda-forge. */
const CONDA_PACKAGES = { actionlint: 'actionlint', consul: 'consul', 'kube-apiserver': 'kubernetes-server' }
/** What Debian's packages want for their web pages. The programs run without. */
const PAGE_PARTS = /^(libjs|fonts)-/

const unpacked = fileURLToPath(new URL('../../node_modules/.cache/tickmesh-servers', import.meta.url))
const conda = fileURLToPath(new URL('../../node_modules/.cache/tickmesh-conda', import.meta.url))

/** @typedef {keyof typeof PACKAGES} DebianProgram */
/** @typedef {DebianProgram | keyof typeof CONDA_PACKAGES} ServerProgram */

const DEBIAN_PROGRAMS = /** @type {DebianProgram[]} */ (Object.keys(PACKAGES))
export const SERVER_PROGRAMS = /** @type {ServerProgram[]} */ (Object.keys({ ...PACKAGES, ...CONDA_PACKAGES }))

const variableOf = (/** @type {ServerProgram} */ name) => `${name.toUpperCase().replace('-', '_')}_PATH`

/** @param {ServerProgram} name */
function remedy(name) {
  const source = `${{ ...PACKAGES, ...CONDA_PACKAGES }[name]} of ${name in PACKAGES ? 'Debian and Ubuntu' : 'conda-forge'}`
  return `Install it (package ${source}), or set ${variableOf(name)} to the executable.`
}

/**
 * Debian keeps PostgreSQL's programs out of the PATH, in one folder for each version.
 * @param {string} root
 */
function postgresFolders(root) {
  const versions = join(root, 'usr', 'lib', 'postgresql')
  return existsSync(versions) ? readdirSync(versions).map((version) => join(versions, version, 'bin')) : []
}

/**
 * Returns the path of a program on this machine, if there is one.
 * @param {ServerProgram} name
 * @returns {string | undefined}
 */
export function findServer(name) {
  const folders = ['/usr/sbin', '/usr/bin'].flatMap((folder) => [folder, join(unpacked, folder)])
  if (name in CONDA_PACKAGES) folders.push(join(conda, name, 'bin'))
  if (name === 'postgres') folders.push(...postgresFolders('/'), ...postgresFolders(unpacked))
  const candidates = [...candidatesInPath([name]), ...folders.map((folder) => join(folder, name))]
  return configuredProgram(variableOf(name), remedy(name)) ?? candidates.find(isExecutable)
}

/**
 * Returns the environment in which these programs find the libraries that were unpacked with them.
 * @returns {NodeJS.ProcessEnv}
 */
export function serverEnvironment() {
  const libraries = join(unpacked, 'usr', 'lib')
  /** @type {string[]} */
  let folders = []
  try {
    folders = readdirSync(libraries).filter((name) => name.includes('-linux-'))
  } catch {}
  const paths = [...folders.map((name) => join(libraries, name)), process.env.LD_LIBRARY_PATH ?? '']
  return { ...process.env, LD_LIBRARY_PATH: paths.filter((path) => path !== '').join(delimiter) }
}

/**
 * Returns the Debian packages that a package needs and that this machine lacks, with the package itself.
 * @param {string} name
 * @param {string[]} aptOptions
 */
function missingPackages(name, aptOptions) {
  const { stdout } = spawnSync('apt-get', [...aptOptions, 'install', '--simulate', '--no-install-recommends', name], {
    encoding: 'utf8',
  })
  const names = [...(stdout ?? '').matchAll(/^Inst (\S+)/gm)].map(([, found = '']) => found)
  return names.filter((found) => !PAGE_PARTS.test(found))
}

/**
 * @param {string} name
 * @param {string[]} aptOptions
 */
function unpack(name, aptOptions) {
  const wanted = missingPackages(name, aptOptions)
  if (wanted.length === 0) return
  const downloads = join(unpacked, 'downloads')
  mkdirSync(downloads, { recursive: true })
  const { status } = spawnSync('apt-get', [...aptOptions, 'download', ...wanted], {
    cwd: downloads,
    stdio: 'ignore',
    timeout: 120_000,
  })
  if (status === 0)
    for (const file of readdirSync(downloads)) runLoudly(name, 'dpkg', ['--extract', join(downloads, file), unpacked])
  rmSync(downloads, { recursive: true, force: true })
}

/**
 * Unpacks packages with new lists of packages. Only root may update the machine's own lists, so the new ones go into a
 * temporary folder.
 * @param {string[]} names
 */
function unpackWithNewLists(names) {
  if (names.length === 0 || !isExecutable('/usr/bin/apt-get')) return
  const folder = mkdtempSync(join(tmpdir(), 'tickmesh-apt-'))
  // If root runs apt-get, it downloads as another user.
  chmodSync(folder, 0o755)
  mkdirSync(join(folder, 'lists', 'partial'), { recursive: true })
  const aptOptions = ['-o', `Dir::State::Lists=${join(folder, 'lists')}`, '-o', `Dir::Cache=${folder}`]
  runLoudly('servers', 'apt-get', [...aptOptions, '-qq', 'update'])
  for (const name of names) unpack(name, aptOptions)
  rmSync(folder, { recursive: true, force: true })
}

/**
 * Gets the programs that this machine lacks: from Debian, or from conda-forge if there is a `micromamba`. If that fails,
 * it prints what to do.
 * @param {readonly ServerProgram[]} names
 */
export function ensureServers(names = DEBIAN_PROGRAMS) {
  const lacking = () => names.filter((name) => findServer(name) === undefined)
  const lackingOf = (/** @type {Record<string, string>} */ packages) =>
    Object.entries(packages).filter(([program]) => lacking().some((name) => name === program))
  for (const [, name] of lackingOf(PACKAGES)) unpack(name, [])
  // The machine's lists of packages may be missing, or so old that the files in them are gone.
  unpackWithNewLists(lackingOf(PACKAGES).map(([, name]) => name))
  const create = ['create', '--yes', '--quiet', '--override-channels', '-c', 'conda-forge', '--prefix']
  if (candidatesInPath(['micromamba']).some(isExecutable))
    for (const [program, name] of lackingOf(CONDA_PACKAGES))
      runLoudly('servers', 'micromamba', [...create, join(conda, program), name])
  for (const name of lacking())
    console.error(`[servers] there is no ${name}, so tests that need a real one will be skipped. ${remedy(name)}`)
  return names.map(findServer).filter((path) => path !== undefined)
}

if (process.argv[1] === fileURLToPath(import.meta.url)) console.log(ensureServers().join('\n'))
