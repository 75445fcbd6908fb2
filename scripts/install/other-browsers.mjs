/**
 * Finds Firefox and WebKitGTK, whose JavaScript engines must compute the same bits as those of Node and Chromium.
 * This file may import only Node's own modules, because it can run before `npm install`.
 */
import { existsSync, readdirSync } from 'node:fs'
import { candidatesInPath, configuredProgram, installDebianPackages, isExecutable } from './programs.mjs'

/** Debian keeps WebKitGTK's small browser out of the PATH, beside the library. */
function miniBrowsers() {
  const folders = existsSync('/usr/lib') ? readdirSync('/usr/lib').filter((name) => name.includes('-linux-')) : []
  return folders.flatMap((folder) =>
    ['webkit2gtk-4.1', 'webkitgtk-6.0'].map((version) => `/usr/lib/${folder}/${version}/MiniBrowser`),
  )
}

const PROGRAMS = {
  Firefox: { debianPackage: 'firefox-esr', candidates: () => candidatesInPath(['firefox-esr', 'firefox']) },
  WebKit: { debianPackage: 'webkit2gtk-driver', candidates: miniBrowsers },
  Xvfb: { debianPackage: 'xvfb', candidates: () => candidatesInPath(['Xvfb']) },
}

/** @typedef {keyof typeof PROGRAMS} BrowserProgram */

/** @param {BrowserProgram} name */
function remedy(name) {
  return `Install it (package ${PROGRAMS[name].debianPackage} of Debian), or set ${name.toUpperCase()}_PATH to the executable.`
}

/**
 * Returns the path of a program on this machine, if there is one.
 * @param {BrowserProgram} name
 */
export function findBrowserProgram(name) {
  return configuredProgram(`${name.toUpperCase()}_PATH`, remedy(name)) ?? PROGRAMS[name].candidates().find(isExecutable)
}

/**
 * Says what to install if this machine cannot run the browser. WebKitGTK needs a screen, which Xvfb provides.
 * @param {'Firefox' | 'WebKit'} browser
 */
export function whyMissing(browser) {
  /** @type {BrowserProgram[]} */
  const needed = browser === 'WebKit' ? [browser, 'Xvfb'] : [browser]
  const lacking = needed.filter((name) => findBrowserProgram(name) === undefined)
  return lacking.length === 0 ? undefined : lacking.map((name) => `There is no ${name}. ${remedy(name)}`).join(' ')
}

/** Installs the programs that this machine lacks, and returns the paths of all that it has then. */
export function ensureOtherBrowsers() {
  const names = /** @type {BrowserProgram[]} */ (Object.keys(PROGRAMS))
  const lacking = () => names.filter((name) => findBrowserProgram(name) === undefined)
  if (lacking().length > 0) installDebianPackages(lacking().map((name) => PROGRAMS[name].debianPackage))
  for (const name of lacking())
    console.error(`[browsers] there is no ${name}, so tests that need it will be skipped. ${remedy(name)}`)
  return names.map(findBrowserProgram).filter((path) => path !== undefined)
}
