/** Loads a game that `tickmesh build` has built, and the options with which `tickmesh start` serves it. */
import { existsSync, readdirSync, readFileSync } from 'node:fs'
import nodeModule from 'node:module'
import { basename, isAbsolute, join } from 'node:path'
import { pathToFileURL } from 'node:url'
import { readSettings, type ServeOptions, type Variables } from '@tickmesh/server'
import { VERSION, withJournalDirKept } from '@tickmesh/server/internal'
import { BUILT_GAME, BUILT_PAGE, BUILT_SERVER, CODE_HASH, COPY_OF } from './build-output-paths.ts'
import { loadBuiltEnv } from './env-files.ts'
import { type GameModule, liveGameModule } from './game-module.ts'
import { ownClient, serverDirOf } from './own-client.ts'
import { ProjectError } from './project-error.ts'
import { checkPublicFiles } from './public-folder-guard.ts'

const DEFAULT_PORT = 8080

/** The two folders that `tickmesh start` serves. */
export interface BuiltFolders {
  readonly server: string
  /** Undefined if another host serves the client. */
  readonly page: string | undefined
}

/** Finds the build of the project in `root`. Throws if there is none. */
export function builtFolders(root = ''): BuiltFolders {
  const isOwn = ownClient(root) !== undefined
  const [server, page] = [join(root, serverDirOf(root)), servedPage(root)]
  const game = join(server, BUILT_GAME)
  if (!existsSync(game)) throw new ProjectError(`${game} is missing. Run "npx tickmesh build" first.`)
  if (page === undefined) return { server, page }
  if (!hasHtml(page)) {
    const remedy = isOwn ? 'Build your client, or correct tickmesh.clientDir.' : 'Run "npx tickmesh build" first.'
    throw new ProjectError(`${join(page, 'index.html')} is missing. ${remedy}`)
  }
  if (isOwn) checkPublicFiles(page)
  return { server, page }
}

/** Finds the server in a copy of `dist`, or of `tickmesh.serverDir`. */
export function builtServerIn(folder: string): string | undefined {
  const inDist = join(folder, basename(BUILT_SERVER))
  if (existsSync(join(inDist, BUILT_GAME))) return inDist
  return existsSync(join(folder, CODE_HASH)) ? folder : undefined
}

/** A Vite config may name other entries than `index.html`. */
function hasHtml(folder: string): boolean {
  if (existsSync(join(folder, 'index.html'))) return true
  return existsSync(folder) && readdirSync(folder, { recursive: true }).some((name) => `${name}`.endsWith('.html'))
}

/** Loads a built game, by default from the folder `dist` of the current project. */
export async function loadBuiltGame({ server } = builtFolders()): Promise<GameModule> {
  const file = join(server, BUILT_GAME)
  loadBuiltEnv(server)
  const codeHash = codeHashIn(server)
  return { ...liveGameModule(await import(pathToFileURL(file).href).catch(explainMissingFile), file), codeHash }
}

/** Tickmesh is not in the build, and can be upgraded without a new one. */
function codeHashIn(server: string): string | undefined {
  const file = join(server, CODE_HASH)
  return existsSync(file) ? `${readFileSync(file, 'utf8').trim()}@${VERSION}` : undefined
}

/** Loads it for a server in this process: in production mode, and with errors that name the author's files and lines. */
export function loadToServe(build?: BuiltFolders): Promise<GameModule> {
  process.env.NODE_ENV ??= 'production'
  process.setSourceMapsEnabled(true)
  // Node would read the source map of each package at once, and Rapier's has megabytes.
  const nodeFlags = `${process.execArgv} ${process.env.NODE_OPTIONS}`
  nodeModule.setSourceMapsSupport?.(true, { nodeModules: nodeFlags.includes('--enable-source-maps') })
  return loadBuiltGame(build)
}

/** The build cannot copy a file that server code names by a plain path, such as `maps/arena.json`. */
function explainMissingFile(error: NodeJS.ErrnoException): never {
  if (error?.code !== 'ENOENT' || error.path === undefined || isAbsolute(error.path)) throw error
  throw new ProjectError(
    `The game's server code needs "${error.path}", which is not in ${process.cwd()}. Copy it there. ` +
      "Or name it as in new URL('../maps/arena.json', import.meta.url): the build then copies it into dist.",
  )
}

/** The folder that the server serves. Undefined if another host serves the client. */
export function servedPage(root = ''): string | undefined {
  const own = ownClient(root)
  return own === undefined ? builtPage(root) : own.clientDir && join(root, own.clientDir)
}

/** The folder of the page: that of `build.outDir`, unless only `dist` was brought to this machine. */
export function builtPage(root = ''): string {
  const copy = join(root, BUILT_PAGE)
  const note = join(copy, COPY_OF)
  if (!existsSync(note)) return copy
  const named = readFileSync(note, 'utf8')
  const original = isAbsolute(named) ? named : join(root, named)
  return hasHtml(original) ? original : copy
}

/** The options that `src/server.ts` exports, with what the operator set by flags and variables on top. */
export function startOptions(own: ServeOptions, args: readonly string[], variables: Variables): ServeOptions {
  return withJournalDirKept(readSettings(args, variables, { ...own, port: own.port ?? DEFAULT_PORT }))
}
