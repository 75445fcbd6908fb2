/**
 * Finds and installs programs that tests need, but that are no npm packages. This file may import only Node's own
 * modules, because it can run before `npm install`.
 */
import { spawnSync } from 'node:child_process'
import { accessSync, constants, existsSync, readFileSync } from 'node:fs'
import { delimiter, join } from 'node:path'

/** Time limit for one command, in ms. Without a network, package managers would keep trying for very long. */
const INSTALL_MS = 300_000

/** @param {string} file */
export function isExecutable(file) {
  try {
    accessSync(file, constants.X_OK)
    return true
  } catch {
    return false
  }
}

/**
 * Returns the program that an environment variable names, or undefined if the variable is not set. Throws an error that
 * ends with `remedy` if the program cannot be executed.
 * @param {string} variable
 * @param {string} remedy
 */
export function configuredProgram(variable, remedy) {
  const configured = process.env[variable]
  if (configured === undefined || configured === '') return undefined
  if (isExecutable(configured)) return configured
  throw new Error(`${variable} is ${configured}, which cannot be executed. ${remedy}`)
}

/**
 * Returns the paths that programs with these names could have in the folders of PATH. Earlier names come first.
 * @param {string[]} names
 */
export function candidatesInPath(names) {
  const folders = (process.env.PATH ?? '').split(delimiter).filter((folder) => folder !== '')
  return names.flatMap((name) => folders.map((folder) => join(folder, name)))
}

/**
 * Runs a command and shows its output. Returns true if it succeeded.
 * @param {string} label
 * @param {string} command
 * @param {string[]} args
 * @param {Record<string, string>} [extraEnv]
 */
export function runLoudly(label, command, args, extraEnv = {}) {
  console.log(`[${label}] ${command} ${args.join(' ')}`)
  const env = { ...process.env, ...extraEnv }
  return spawnSync(command, args, { stdio: ['ignore', 'inherit', 'inherit'], env, timeout: INSTALL_MS }).status === 0
}

/**
 * Installs packages of Debian. Does nothing without root rights, or on another system. Ubuntu counts as another system,
 * because its packages of browsers download them from a store.
 * @param {string[]} names
 */
export function installDebianPackages(names) {
  const isDebian = existsSync('/etc/os-release') && /^ID=debian$/m.test(readFileSync('/etc/os-release', 'utf8'))
  if (!isDebian || process.getuid?.() !== 0) return
  const quiet = { DEBIAN_FRONTEND: 'noninteractive' }
  runLoudly('setup', 'apt-get', ['update'], quiet)
  runLoudly('setup', 'apt-get', ['install', '-y', ...names], quiet)
}
