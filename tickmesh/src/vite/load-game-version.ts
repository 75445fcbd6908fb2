/**
 * Loads a version of a game as `tickmesh build` makes it, so that it has its build name. All is built or copied into a
 * folder inside the current project, where it finds that project's packages.
 */

import { execFileSync } from 'node:child_process'
import { cpSync, readdirSync, statSync } from 'node:fs'
import { join, resolve } from 'node:path'
import { pathToFileURL } from 'node:url'
import { loadEnvFiles } from '@tickmesh/server'
import { createBuilder, type Plugin } from 'vite'
import { BUILT_GAME } from '../project/build-output-paths.ts'
import { loadBuiltEnv } from '../project/env-files.ts'
import { findGameFile, type GameModule, gameModule } from '../project/game-module.ts'
import { builtServerIn } from '../project/load-built-game.ts'
import { ProjectError } from '../project/project-error.ts'
import { type Chunk, chunksOf } from './built-chunks.ts'
import { explainError } from './explain-error.ts'
import { tickmesh } from './plugin.ts'
import { inProject } from './project-folder.ts'
import { GAME_ENVIRONMENT } from './server-environment.ts'

/** `source` is the folder of a project, a `dist` folder, a built server, or a git revision. `scratch` is a folder that does not exist yet. */
export async function loadVersion(source: string, scratch: string): Promise<GameModule> {
  const server = join(scratch, 'server')
  const built = builtServerIn(source)
  const isFolder = statSync(source, { throwIfNoEntry: false })?.isDirectory() === true
  if (built !== undefined) cpSync(built, server, { recursive: true })
  else await buildServer(isFolder ? resolve(source) : checkOut(source, scratch), server, source)
  // Both versions get the variables of this project, as they would on one machine.
  loadBuiltEnv(server)
  try {
    return gameModule(await import(pathToFileURL(join(server, BUILT_GAME)).href), source)
  } catch (error) {
    throw failure(source, error, scratch)
  }
}

/** `source` is for error messages. `input` is a file to build in place of the game's. */
export async function buildServer(root: string, outDir: string, source: string, input?: string): Promise<Chunk[]> {
  findGameFile(root)
  // Vite would take the variables of the version before for real ones.
  loadEnvFiles([])
  const elsewhere: Plugin = {
    name: 'tickmesh:out-dir',
    enforce: 'post',
    config: () => ({
      environments: { [GAME_ENVIRONMENT]: { build: { outDir, rollupOptions: input === undefined ? {} : { input } } } },
    }),
  }
  try {
    const builder = await createBuilder({ ...inProject(root, 'build', [tickmesh(), elsewhere]), logLevel: 'silent' })
    const environment = builder.environments[GAME_ENVIRONMENT]
    if (environment === undefined) throw new Error(`Vite has no environment "${GAME_ENVIRONMENT}".`)
    return chunksOf(await builder.build(environment))
  } catch (error) {
    throw failure(source, error, root)
  }
}

function failure(source: string, error: unknown, root: string): ProjectError {
  const { message, stack } = explainError(error, root)
  return new ProjectError(`The game of "${source}" cannot be loaded.\n${message}\n${stack}`.trimEnd())
}

/** Writes the current project's files of a revision, and returns their folder. An index of its own leaves git's untouched. */
function checkOut(revision: string, scratch: string): string {
  const env = { ...process.env, GIT_INDEX_FILE: `${scratch}.index` }
  const git = (...args: string[]) => execFileSync('git', args, { env, encoding: 'utf8', stdio: 'pipe' }).trim()
  const files = join(scratch, 'files')
  try {
    git('read-tree', git('rev-parse', '--verify', '--end-of-options', `${revision}^{tree}`))
    git('checkout-index', '--all', `--prefix=${files}/`)
    return withEnvFiles(join(files, git('rev-parse', '--show-prefix')))
  } catch {
    throw new ProjectError(
      `"${revision}" is neither a folder nor a git revision of this project. Name the old version's folder, its dist folder, or a revision such as HEAD.`,
    )
  }
}

/** Adds this project's `.env` files that git does not have, because their values can be part of the build name. */
function withEnvFiles(folder: string): string {
  for (const file of readdirSync('.'))
    if (/^\.env(\.|$)/.test(file) && statSync(file).isFile()) cpSync(file, join(folder, file), { force: false })
  return folder
}
