/**
 * Keeps a copy of each build that shards run. So a shard that is restarted gets the same build as the others, even if
 * `tickmesh build` has replaced it meanwhile, or is writing it.
 */
import { constants, existsSync, readdirSync, realpathSync, rmSync } from 'node:fs'
import { cp } from 'node:fs/promises'
import { dirname, extname, join, resolve } from 'node:path'
import { fileURLToPath } from 'node:url'
import { workspaceAbove } from '@tickmesh/server/internal'
import { isRunning } from '../processes/is-process-running.ts'
import { type BuiltFolders, builtFolders } from '../project/load-built-game.ts'
import { RUNS_FROM_SOURCES } from '../project/runs-from-sources.ts'

export interface Build extends BuiltFolders {
  /** The game's folder. */
  readonly folder: string
  /** The program `tickmesh` that the game has installed. */
  readonly program: string
  readonly original: BuiltFolders
}

const OWN_PROGRAM = fileURLToPath(new URL(`../cli/main${extname(import.meta.url)}`, import.meta.url))
const COPY = /^\.running-(\d+)-/
const copies = new Set<string>()
let taken = 0

/** Throws if the folder has no build. */
export async function takeBuild(given: string): Promise<Build> {
  builtFolders(resolve(given) === process.cwd() ? '' : given)
  const folder = realpathSync(given)
  const original = builtFolders(folder)
  const installed = [folder, workspaceAbove(folder) ?? folder]
    .map((place) => join(place, 'node_modules/tickmesh/bin/tickmesh.js'))
    .find(existsSync)
  const program = RUNS_FROM_SOURCES ? OWN_PROGRAM : (installed ?? OWN_PROGRAM)
  // The copies stand beside the original, so that imports and source maps find the same files.
  const dist = dirname(original.server)
  const name = join(dist, `.running-${process.pid}-${++taken}`)
  const build = { folder, program, original, server: `${name}-server`, page: original.page && `${name}-page` }
  if (taken === 1) process.once('exit', () => copies.forEach(remove))
  removeAbandoned(dist)
  try {
    for (const part of ['server', 'page'] as const) {
      const [from, to] = [original[part], build[part]]
      if (from === undefined || to === undefined) continue
      copies.add(to)
      await cp(from, to, {
        recursive: true,
        preserveTimestamps: true,
        mode: constants.COPYFILE_FICLONE,
      })
    }
    return build
  } catch {
    // The folder is read-only, as in many containers. Then the build cannot change either.
    dropBuild(build)
    return { ...build, ...original }
  }
}

/** A deployment may have deleted the copy. A shard then starts with what is there now. */
export function foldersOf({ server, page, original }: Build): BuiltFolders {
  return existsSync(server) && existsSync(page ?? server) ? { server, page } : original
}

/** Call this when no shard runs the build any more. */
export function dropBuild({ server, page }: Build): void {
  for (const folder of [server, page]) if (folder !== undefined && copies.delete(folder)) remove(folder)
}

/** A supervisor that was killed has left its copies. In a container, it had the same process id as this supervisor. */
function removeAbandoned(dist: string): void {
  for (const name of readdirSync(dist)) {
    const id = Number(COPY.exec(name)?.[1] ?? 0)
    const path = join(dist, name)
    if (id === process.pid ? !copies.has(path) : id > 0 && !isRunning(id)) remove(path)
  }
}

function remove(folder: string): void {
  try {
    rmSync(folder, { recursive: true, force: true })
  } catch {
    // The copy belongs to another user, and only takes space.
  }
}
