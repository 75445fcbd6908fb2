#!/usr/bin/env node
/**
 * Finds a Chromium for the browser tests. If the machine has none, root gets Debian's package. Other users get an error
 * that says what to install. This file must not import npm packages, because it can run before `npm install`.
 */
import { existsSync, readdirSync } from 'node:fs'
import { homedir } from 'node:os'
import { join } from 'node:path'
import { fileURLToPath } from 'node:url'
import { candidatesInPath, configuredProgram, installDebianPackages, isExecutable } from './programs.mjs'

const names = ['chromium', 'chromium-browser', 'google-chrome-stable', 'google-chrome']
const macApps = [
  'Chromium.app/Contents/MacOS/Chromium',
  'Google Chrome.app/Contents/MacOS/Google Chrome',
  'Google Chrome for Testing.app/Contents/MacOS/Google Chrome for Testing',
  'Microsoft Edge.app/Contents/MacOS/Microsoft Edge',
]
/** Edge is a Chromium, too, and comes with Windows. */
const windowsApps = ['Google/Chrome/Application/chrome.exe', 'Microsoft/Edge/Application/msedge.exe']
const windowsFolders = ['PROGRAMFILES', 'PROGRAMFILES(X86)', 'LOCALAPPDATA'].flatMap((name) => process.env[name] ?? [])
const remedy =
  'Install Chromium or Chrome (on Debian: `sudo apt-get install chromium`), or set CHROMIUM_PATH to the executable.'

/** Returns the folder in which Playwright stores the browsers that it downloads. */
function playwrightCache() {
  const configured = process.env.PLAYWRIGHT_BROWSERS_PATH
  if (configured !== undefined && configured !== '' && configured !== '0') return configured
  if (process.platform === 'darwin') return join(homedir(), 'Library', 'Caches', 'ms-playwright')
  return join(process.env.XDG_CACHE_HOME ?? process.env.LOCALAPPDATA ?? join(homedir(), '.cache'), 'ms-playwright')
}

/** Returns the path of the newest Chromium that the user has downloaded with Playwright, if there is one. */
function playwrightChromium() {
  const cache = playwrightCache()
  if (!existsSync(cache)) return undefined
  const revision = (/** @type {string} */ name) => Number(name.slice(name.lastIndexOf('-') + 1))
  const installed = readdirSync(cache).filter((name) => /^chromium(_headless_shell)?-\d+$/.test(name))
  installed.sort((a, b) => revision(b) - revision(a))
  for (const name of installed) {
    for (const folder of readdirSync(join(cache, name))) {
      for (const program of ['chrome', 'chrome.exe', 'headless_shell', 'chrome-headless-shell', ...macApps]) {
        const file = join(cache, name, folder, program)
        if (isExecutable(file)) return file
      }
    }
  }
  return undefined
}

function findChromium() {
  const configured = configuredProgram('CHROMIUM_PATH', remedy)
  if (configured !== undefined) return configured
  const candidates = candidatesInPath(names)
  if (process.platform === 'darwin') candidates.push(...macApps.map((app) => join('/Applications', app)))
  candidates.push(...windowsApps.flatMap((app) => windowsFolders.map((folder) => join(folder, app))))
  return candidates.find(isExecutable) ?? playwrightChromium()
}

/**
 * Returns the path of a Chromium on this machine. Throws if there is none.
 * @returns {string}
 */
export function chromiumPath() {
  const found = findChromium()
  if (found === undefined)
    throw new Error(`found no Chromium. Run \`node scripts/install/chromium.mjs\` to install one. ${remedy}`)
  return found
}

/** Returns the path of Chromium's headless shell, unless the machine has none, or `CHROMIUM_PATH` names a browser. */
export function headlessShellPath() {
  return process.env.CHROMIUM_PATH ? undefined : candidatesInPath(['chromium-headless-shell']).find(isExecutable)
}

/**
 * Returns the path of a Chromium on this machine, and installs one first if there is none. The headless shell only
 * makes tests cheaper, so it may stay missing.
 * @returns {string}
 */
export function ensureChromium() {
  if (findChromium() === undefined) installDebianPackages(['chromium', 'chromium-headless-shell'])
  else if (!process.env.CHROMIUM_PATH && headlessShellPath() === undefined)
    installDebianPackages(['chromium-headless-shell'])
  const installed = findChromium()
  if (installed !== undefined) return installed
  throw new Error(`found no Chromium for the browser tests, and could not install one. ${remedy}`)
}

if (process.argv[1] === fileURLToPath(import.meta.url)) {
  try {
    console.log(ensureChromium())
  } catch (error) {
    console.error(`[chromium] ${error instanceof Error ? error.message : error}`)
    process.exitCode = 1
  }
}
