/** Reads what the files for a host must know about the game in this folder: its package, options and `.env` files. */
import { existsSync } from 'node:fs'
import { loadEnvFiles, readSettings, type ServeOptions } from '@tickmesh/server'
import { namesInEnvFiles } from '@tickmesh/server/internal'
import { resolveConfig } from 'vite'
import { findGameFile } from '../../project/game-module.ts'
import { type OwnClient, ownClient } from '../../project/own-client.ts'
import { type PackageFile, readPackageFile } from '../../project/package-file.ts'
import { ProjectError } from '../../project/project-error.ts'
import { configBesideScript } from '../../project/vite-config-file.ts'
import { whyOneProcess } from '../../supervisor/shard-count.ts'
import type { Problem } from '../../testing/check/problem.ts'
import { envFilesOf } from '../../vite/env-and-settings.ts'
import { loadGame } from '../../vite/load-game.ts'
import { inProject } from '../../vite/project-folder.ts'
import { adviseOnDatabase } from '../check/unnamed-database.ts'
import { type AuthorSettings, sortSettings } from './forwarded-settings.ts'
import { startVariables } from './parse-start-script.ts'
import type { Image } from './previous-deployment.ts'
import { findWorkspace } from './workspace.ts'

type Texts = Readonly<Record<string, string>>

export interface Project {
  readonly folder: string
  /** The root of the workspace, if the image needs more than the game's own package. */
  readonly workspace?: string | undefined
  /** The path of `--config`, if the script `build` would use another config. */
  readonly viteConfig?: string | undefined
  readonly packageFile: PackageFile
  /** Set if Vite does not build the client. */
  readonly ownClient?: OwnClient | undefined
  /** The options of the game's code, with the author's settings for production on top. */
  readonly options: ServeOptions
  /** The `.env` files for production, also those that do not exist. */
  readonly envFiles: readonly string[]
  /** The variables of these files that the build puts into the page. */
  readonly publicValues: Texts
  /** All their other variables, and those of the script `start`. */
  readonly settings: AuthorSettings
  /** The option `database` of the game's code. */
  readonly ownDatabase?: string | undefined
  /** Set if a variable offers PostgreSQL to a game that names no database. */
  readonly unnamedDatabase?: Problem | undefined
  readonly whyOneProcess?: string | undefined
}

/** `image` is what an earlier run has written. */
export async function readProject(image?: Image): Promise<Project> {
  const folder = process.cwd()
  findGameFile(folder)
  if (!existsSync('package.json')) throw new ProjectError('The game has no package.json. Create one: npm init')
  // This also makes NODE_ENV production, if it is not set. A dev server that came first would make it development.
  const config = await resolveConfig(
    { ...inProject(folder, 'build', []), logLevel: 'silent' },
    'build',
    'production',
    'production',
  )
  const game = await loadGame(folder, 'production')
  await game.close()
  const envFiles = envFilesOf(config, '.')
  for (const warning of loadEnvFiles(envFiles)) console.warn(warning)
  const names = namesInEnvFiles(envFiles)
  const isPublic = (name: string) => [config.envPrefix ?? 'VITE_'].flat().some((prefix) => name.startsWith(prefix))
  const valuesOf = (some: string[]) => Object.fromEntries(some.map((name) => [name, process.env[name] ?? '']))
  const packageFile = readPackageFile(folder)
  const settings = sortSettings(
    {
      ofFiles: valuesOf(names.filter((name) => !isPublic(name))),
      forProduction: namesInEnvFiles(envFiles.filter((file) => /\.production(?:\.local)?$/.test(file))),
      ofScript: startVariables(packageFile.scripts?.start) ?? {},
      ownDatabase: game.options.database,
    },
    image,
  )
  const options = readSettings([], settings.effective, game.options)
  const publicValues = valuesOf(names.filter(isPublic))
  const [unnamedDatabase] = adviseOnDatabase(game, folder)
  loadEnvFiles([])
  return {
    folder,
    workspace: findWorkspace(folder),
    viteConfig: configBesideScript(folder),
    packageFile,
    ownClient: ownClient(folder),
    options,
    envFiles,
    publicValues,
    settings,
    ownDatabase: game.options.database,
    unnamedDatabase,
    whyOneProcess: whyOneProcess(game, options),
  }
}
