#!/usr/bin/env node
/**
 * Prepares a clone: installs the npm packages if they are missing, or if they were installed for another lock file
 * or platform. npm scripts that need packages run this first. It may import only Node's own modules.
 * `--browser` also installs a Chromium for the browser tests. `--servers` unpacks the proxies, `promtool`, etcd,
 * PostgreSQL, PgBouncer and Serf, which `npm run prove` runs. `--release` installs these, and all other browsers and servers.
 */
import { spawnSync } from 'node:child_process'
import { createHash } from 'node:crypto'
import { existsSync, mkdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { fileURLToPath } from 'node:url'
import { ensureChromium } from './install/chromium.mjs'
import { ensureOtherBrowsers } from './install/other-browsers.mjs'
import { ensureServers, SERVER_PROGRAMS } from './install/servers.mjs'

const root = fileURLToPath(new URL('..', import.meta.url))
const stampFile = join(root, 'node_modules', '.tickmesh-setup')

/** Returns a text that changes when the packages must be installed again. They suit every version of Node. */
function wantedStamp() {
  const lock = createHash('sha256')
    .update(readFileSync(join(root, 'package-lock.json')))
    .digest('hex')
  return `${process.platform} ${process.arch} ${lock}\n`
}

/** Returns the environment without npm settings that would make `npm install` leave out packages, or do nothing. */
function cleanEnvironment() {
  const unwanted =
    /^npm_config_(omit|include|only|also|production|dev|optional|workspaces?|include_workspace_root|ignore_scripts|global|location|dry_run|package_lock_only|package_lock|prefix)$/i
  return Object.fromEntries(Object.entries(process.env).filter(([name]) => !unwanted.test(name.replaceAll('-', '_'))))
}

function install() {
  console.log('[setup] installing the dependencies (the first time takes about half a minute)')
  rmSync(stampFile, { force: true })
  const npm = process.env.npm_execpath?.endsWith('npm-cli.js') ? [process.execPath, process.env.npm_execpath] : ['npm']
  const [command = 'npm', ...first] = npm
  const args = [...first, 'install', '--no-save', '--include=dev', '--include=optional', '--no-fund', '--no-audit']
  const startedAt = Date.now()
  const shell = command === 'npm' && process.platform === 'win32'
  const { status, error } = spawnSync(command, args, {
    cwd: root,
    env: cleanEnvironment(),
    stdio: ['ignore', 'inherit', 'inherit'],
    shell,
  })
  if (status !== 0) {
    throw new Error(
      `\`npm install\` failed (${error?.message ?? `exit ${status}`}). Solve the problem that it reports above, then run the same command again.`,
    )
  }
  writeFileSync(stampFile, wantedStamp())
  console.log(`[setup] dependencies installed in ${((Date.now() - startedAt) / 1000).toFixed(1)} s`)
}

/**
 * The npm scripts start Node with `exec`. Otherwise Debian's shell stays between npm and Node, and passes no signal on.
 * On Windows, npm runs scripts with cmd.exe, which has no `exec`. So it gets one that just runs its arguments, in a
 * folder that npm puts on the PATH.
 */
function provideExec() {
  const folder = join(root, 'node_modules', '.bin')
  mkdirSync(folder, { recursive: true })
  if (!existsSync(join(folder, 'exec.cmd'))) writeFileSync(join(folder, 'exec.cmd'), '@%*\r\n')
}

function checkNode() {
  if (Number.parseInt(process.versions.node, 10) < 26)
    throw new Error(`Node ${process.versions.node} is too old: Tickmesh needs 26 or newer (https://nodejs.org).`)
}

try {
  checkNode()
  const isReady = existsSync(stampFile) && readFileSync(stampFile, 'utf8') === wantedStamp()
  if (!isReady) install()
  if (process.platform === 'win32') provideExec()
  if (process.argv.includes('--browser')) ensureChromium()
  if (process.argv.includes('--servers')) ensureServers()
  if (process.argv.includes('--release')) {
    ensureChromium()
    ensureOtherBrowsers()
    ensureServers(SERVER_PROGRAMS)
  }
} catch (error) {
  console.error(`[setup] ${error instanceof Error ? error.message : error}`)
  process.exitCode = 1
}
