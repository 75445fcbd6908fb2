/**
 * Finds after a build what would end `tickmesh start`. It runs only code that can reach no database and no secret, in a
 * process without variables. All other code is left to `tickmesh check`.
 */

import { spawnSync } from 'node:child_process'
import { mkdtempSync, rmSync } from 'node:fs'
import { isBuiltin } from 'node:module'
import { join, resolve } from 'node:path'
import { pathToFileURL } from 'node:url'
import { BUILT_GAME } from '../project/build-output-paths.ts'
import { serverDirOf } from '../project/own-client.ts'
import { ProjectError } from '../project/project-error.ts'
import type { Chunk } from './built-chunks.ts'
import { ownPlaces } from './explain-error.ts'
import { buildServer } from './load-game-version.ts'

const WITHOUT_EFFECTS = /^(?:tickmesh(?:\/physics[23]d|\/deterministic-math)?|@tickmesh\/shared)$/
const REACHES_OUT = /\b(?:process|globalThis|global|fetch|WebSocket|EventSource|require|eval)\b|\bimport\s*[.(]/
const LONGEST_MS = 20_000
const LOADER = `process.setSourceMapsEnabled(true)
import(process.argv[1]).catch((error) => {
  if (error?.name === 'NetError') require('node:fs').writeSync(3, JSON.stringify([error.message, error.stack]))
}).then(() => process.exit())`

/** Throws if the definition is wrong. Returns warnings. */
export async function smokeTestBuild(page: readonly Chunk[], server: readonly Chunk[]): Promise<string[]> {
  const entry = server.find(({ fileName }) => fileName === BUILT_GAME)
  if (entry === undefined) return []
  if (isHarmless(entry, (name) => WITHOUT_EFFECTS.test(name))) load(serverDirOf())
  else {
    const loaded = server.filter((chunk) => chunk === entry || entry.imports.includes(chunk.fileName))
    for (const [file, { code }] of loaded.flatMap(({ modules }) => Object.entries(modules))) {
      const isInPage = page.some(({ modules }) => file in modules)
      if (code?.includes('defineGame(')) await tryAlone(file, isInPage)
    }
  }
  // A program of the author's own may serve this build, so this is no error.
  const missing = ['game', 'rules'].filter((name) => !entry.exports.some((one) => one === name || one.startsWith('*')))
  return missing.map((name) => `The game's server exports no "${name}", so "tickmesh start" cannot serve it.`)
}

function isHarmless({ code, imports }: Chunk, mayImport: (name: string) => boolean): boolean {
  const withoutComments = code.replaceAll(/^\s*(?:\/\/.*|\/\*[\s\S]*?\*\/)/gm, '')
  return imports.every(mayImport) && !REACHES_OUT.test(withoutComments)
}

/** Builds and loads the file with the definition, without the server's code. The packages of a page run in any browser. */
async function tryAlone(file: string, isInPage: boolean): Promise<void> {
  const folder = mkdtempSync(resolve(serverDirOf(), 'definition-'))
  try {
    const [chunk, ...others] = await buildServer(process.cwd(), folder, file, file).catch(() => [])
    const mayImport = (name: string) => WITHOUT_EFFECTS.test(name) || (isInPage && !isBuiltin(name))
    if (chunk !== undefined && others.length === 0 && isHarmless(chunk, mayImport)) load(folder)
  } finally {
    rmSync(folder, { recursive: true, force: true })
  }
}

function load(folder: string): void {
  const args = ['--eval', LOADER, pathToFileURL(join(folder, BUILT_GAME)).href]
  const { output } = spawnSync(process.execPath, [...process.execArgv, ...args], {
    env: { NODE_ENV: 'production' },
    stdio: ['ignore', 'ignore', 'ignore', 'pipe'],
    timeout: LONGEST_MS,
    encoding: 'utf8',
  })
  const [message, stack]: string[] = JSON.parse(output?.[3] || '[]')
  if (message === undefined) return
  const place = ownPlaces(stack, process.cwd()).slice(0, 1)
  throw new ProjectError(`The game is built, but its server would not start.\n${[...place, message].join(': ')}`)
}
