/** Reads the key `tickmesh` of package.json, with which a project declares that Vite does not build its client. */
import { existsSync, realpathSync } from 'node:fs'
import { basename, dirname, join, posix, resolve, sep, win32 } from 'node:path'
import { isRecord } from '@tickmesh/shared/internal'
import { BUILT_SERVER } from './build-output-paths.ts'
import { GAME_FILES } from './game-module.ts'
import { readPackageFile } from './package-file.ts'
import { ProjectError } from './project-error.ts'

/** The paths are relative to the project's folder, and have forward slashes. */
export interface OwnClient {
  /** The folder with the finished client. Undefined if another host serves it. */
  readonly clientDir: string | undefined
  /** The folder into which `tickmesh build` writes the server. */
  readonly serverDir: string
  /** The client has no bundler, and loads Tickmesh as one file from `clientDir`. */
  readonly browserBundle?: boolean
}

const KEYS = ['clientDir', 'serverDir', 'browserBundle']
const DEFAULT_SERVER_DIR = 'dist-server'

export const HOW_TO_DECLARE = `If another bundler builds your client, name its output folder in package.json. Tickmesh then builds only the server, into ${DEFAULT_SERVER_DIR}:
  npm pkg set tickmesh.clientDir=dist
If another host serves the client:
  npm pkg set tickmesh.clientDir=false --json
See node_modules/tickmesh/docs/manual/own-bundler.md`

/** Returns undefined if Vite builds the client. Throws if the declaration is wrong, or would publish the server. */
export function ownClient(root = ''): OwnClient | undefined {
  const declared = readPackageFile(root).tickmesh
  if (!isRecord(declared) || !KEYS.some((key) => key in declared)) return undefined
  const unknown = Object.keys(declared).find((key) => !KEYS.includes(key))
  if (unknown !== undefined)
    throw new ProjectError(`package.json has tickmesh.${unknown}, but the only keys are ${KEYS.join(', ')}.`)
  if (declared.clientDir === undefined)
    throw new ProjectError(`package.json has the key "tickmesh", but no tickmesh.clientDir.\n${HOW_TO_DECLARE}`)
  // `npm pkg set` writes a string, unless it gets --json.
  if (declared.clientDir === 'false')
    throw new ProjectError('tickmesh.clientDir in package.json is "false". Write false, without quotes.')
  const serverDir = readPath('serverDir', declared.serverDir ?? DEFAULT_SERVER_DIR)
  const clientDir = declared.clientDir === false ? undefined : readPath('clientDir', declared.clientDir)
  if (clientDir !== undefined) checkApart(root, clientDir, serverDir)
  const { browserBundle = false } = declared
  if (typeof browserBundle !== 'boolean')
    throw new ProjectError(
      `tickmesh.browserBundle in package.json is ${JSON.stringify(browserBundle)}, but must be true or false, without quotes.`,
    )
  if (browserBundle && clientDir === undefined)
    throw new ProjectError('tickmesh.browserBundle needs a folder for its file. Name one as tickmesh.clientDir.')
  return { clientDir, serverDir, browserBundle }
}

/** The folder of the built server, relative to the project's folder. */
export function serverDirOf(root = ''): string {
  return ownClient(root)?.serverDir ?? BUILT_SERVER
}

/** Throws if the project builds its own client. `remedy` is a sentence. */
export function requireViteClient(feature: string, remedy: string, root = ''): void {
  if (ownClient(root) !== undefined)
    throw new ProjectError(
      `${feature} needs a client that Vite builds, but package.json has tickmesh.clientDir. ${remedy}`,
    )
}

/** Follows links. Neither path has to exist. */
export function isInFolder(path: string, folder: string): boolean {
  return (realPath(resolve(path)) + sep).startsWith(realPath(resolve(folder)) + sep)
}

function realPath(path: string): string {
  if (existsSync(path)) return realpathSync.native(path)
  return dirname(path) === path ? path : join(realPath(dirname(path)), basename(path))
}

function readPath(key: string, value: unknown): string {
  const path = typeof value === 'string' ? posix.normalize(value.replaceAll('\\', '/')).replace(/(?<=.)\/$/, '') : '.'
  if (!/^\.\.?(?:\/|$)/.test(path) && !win32.isAbsolute(path)) return path
  throw new ProjectError(
    `tickmesh.${key} in package.json is ${JSON.stringify(value)}, but must be a path inside the project, such as "build".`,
  )
}

function checkApart(root: string, clientDir: string, serverDir: string): void {
  const [client, server] = [join(root, clientDir), join(root, serverDir)]
  if (isInFolder(server, client) || isInFolder(client, server))
    throw new ProjectError(
      `tickmesh.clientDir is "${clientDir}" and tickmesh.serverDir is "${serverDir}", but neither may contain the other: the client's folder is public, and each build empties the server's. Change one in package.json.`,
    )
  const rules = GAME_FILES.find((file) => existsSync(join(root, file)) && isInFolder(join(root, file), client))
  if (rules !== undefined)
    throw new ProjectError(
      `tickmesh.clientDir is "${clientDir}", so every player could download ${rules}. Give the client a folder of its own, such as "public".`,
    )
}
