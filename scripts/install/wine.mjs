/**
 * Finds and installs what runs Windows' Node on Linux: Wine, a linker for DLLs, and Node from conda-forge. This file may
 * import only Node's own modules, because it can run before `npm install`.
 */
import { existsSync } from 'node:fs'
import { join } from 'node:path'
import { fileURLToPath } from 'node:url'
import { candidatesInPath, installDebianPackages, isExecutable, runLoudly } from './programs.mjs'

export const WINDOWS_NODE = fileURLToPath(new URL('../../node_modules/.cache/tickmesh-windows-node', import.meta.url))
const PACKAGES = ['wine', 'wine64', 'binutils-mingw-w64-x86-64']

const has = (/** @type {string} */ name) => candidatesInPath([name]).some(isExecutable)
const hasWine = () => has('wine') && has('x86_64-w64-mingw32-ld')
const hasNode = () => existsSync(join(WINDOWS_NODE, 'node.exe'))

function whyUnwanted() {
  if (process.env.NO_WINE) return 'NO_WINE is set.'
  return process.platform === 'linux' && process.arch === 'x64' ? undefined : 'The tests under Wine need Linux on x64.'
}

/** Says what this machine lacks to run Windows' Node, if anything. */
export function whyNoWine() {
  if (hasWine() && hasNode()) return whyUnwanted()
  const remedy = `Install Debian's ${PACKAGES.join(', ')}, put micromamba on the PATH, and run \`npm run prove\`.`
  return whyUnwanted() ?? `There is no ${hasWine() ? "Windows' Node for Wine" : 'Wine'}. ${remedy}`
}

/** Installs what it can, and says what still lacks. */
export function ensureWine() {
  if (whyUnwanted() !== undefined || !(hasNode() || has('micromamba'))) return whyNoWine()
  if (!hasWine()) installDebianPackages(['--no-install-recommends', ...PACKAGES])
  const create = ['create', '--yes', '--quiet', '--prefix', WINDOWS_NODE, '--platform', 'win-64']
  if (hasWine() && !hasNode()) runLoudly('setup', 'micromamba', [...create, '-c', 'conda-forge', 'nodejs=22.22.2'])
  return whyNoWine()
}
