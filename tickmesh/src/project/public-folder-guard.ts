/** Keeps private files out of `tickmesh.clientDir`, which is public, and saved data out of `tickmesh.serverDir`. */
import { readdirSync } from 'node:fs'
import { join, posix, resolve, sep } from 'node:path'
import type { ServeOptions } from '@tickmesh/server'
import { DEFAULT_DATABASE, DEFAULT_JOURNAL_DIR } from '@tickmesh/server/internal'
import { isHidden } from '../static-page/page-paths.ts'
import { CODE_HASH } from './build-output-paths.ts'
import { isInFolder, ownClient } from './own-client.ts'
import { isPrivate } from './private-files.ts'
import { ProjectError } from './project-error.ts'

/** Throws if the folder has a key, a journal, a database or a built server. Hidden files are never served. */
export function checkPublicFiles(folder: string): void {
  const names = readdirSync(folder, { recursive: true, encoding: 'utf8' }).map((name) => name.replaceAll(sep, '/'))
  const found = names.find((name) => !isHidden(name) && (isPrivate(name) || posix.basename(name) === CODE_HASH))
  if (found === undefined) return
  const what = isPrivate(found)
    ? `${join(folder, found)} may hold secrets or saves`
    : `${join(folder, found, '..')} has a built server`
  throw new ProjectError(`${what}, and every player could download it from tickmesh.clientDir. Move or delete it.`)
}

/** Throws if the server would write its data where players can download it, or where the next build deletes it. */
export function checkDataPaths({ database, matchesDir, record, cluster }: ServeOptions, root = ''): void {
  const own = ownClient(root)
  if (own === undefined) return
  const { clientDir, serverDir } = own
  const paths = [
    database ?? DEFAULT_DATABASE,
    matchesDir ?? DEFAULT_JOURNAL_DIR,
    record?.dir,
    cluster?.dataDir,
    cluster?.standby?.journalDir,
  ]
  const refuse = (folder: string, danger: string): void => {
    const found = paths.find((path) => typeof path === 'string' && isInFolder(resolve(root, path), join(root, folder)))
    if (found !== undefined)
      throw new ProjectError(`The server would write to ${found}, but ${danger}. Choose a path outside of it.`)
  }
  if (clientDir !== undefined)
    refuse(clientDir, `every player can download what is in ${clientDir} (tickmesh.clientDir)`)
  refuse(serverDir, `each build empties ${serverDir} (tickmesh.serverDir)`)
}
