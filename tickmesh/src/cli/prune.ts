/** `tickmesh prune`: copies the packages that the built server needs, for an image. It deletes nothing. */
import { existsSync, readdirSync, realpathSync } from 'node:fs'
import { dirname, join, resolve } from 'node:path'
import { workspaceAbove } from '@tickmesh/server/internal'
import { readArguments } from '../commands/command-line.ts'
import { copyFromWorkspace, copyPackages } from '../commands/deploy/copy-packages.ts'
import { checkIgnoreCopy } from '../commands/deploy/dockerignore.ts'
import { omittedPeers, serverPackages } from '../commands/deploy/server-packages.ts'
import { contains, findWorkspace, pathFrom } from '../commands/deploy/workspace.ts'
import { findPackage } from '../project/find-package.ts'
import { serverDirOf } from '../project/own-client.ts'
import { ProjectError } from '../project/project-error.ts'

export async function run(args: readonly string[], root = realpathSync('.')): Promise<number> {
  const [folder] = readArguments(args, {}, 1).names
  if (folder === undefined) throw new ProjectError('Name a folder for the copy: npx tickmesh prune ../pruned')
  const target = resolve(root, folder)
  const copy = join(target, 'node_modules')
  if (existsSync(copy) || pathFrom(root, target).split('/').includes('node_modules'))
    throw new ProjectError(`Cannot write ${copy}. Name a new folder outside of node_modules.`)
  if (!existsSync(join(root, serverDirOf(root))))
    throw new ProjectError(`${serverDirOf(root)} is missing. Run "npx tickmesh build" first.`)
  const tickmesh = findPackage('tickmesh', root)
  // A game may still have the lock file from before it moved into a workspace.
  const workspace = findWorkspace(root) ?? (contains(root, tickmesh ?? root) ? undefined : workspaceAbove(root))
  if (![root, workspace ?? root].some((place) => existsSync(join(place, 'node_modules/tickmesh'))))
    throw new ProjectError(
      'node_modules/tickmesh is missing. Install the packages in this folder, or in its workspace.',
    )
  const packages = serverPackages(root)
  if (workspace === undefined) copyPackages(root, packages, target)
  else {
    checkTarget(workspace, root, target)
    // Each image's build runs this command, also long after `tickmesh deploy`.
    const warning = checkIgnoreCopy(workspace, root)
    if (warning !== undefined) console.warn(warning)
    for (const path of copyFromWorkspace(workspace, root, packages, target))
      console.log(`Left out ${path}, because files with such names may hold secrets or saves.`)
  }
  console.log(`Copied the server's packages to ${copy}.`)
  for (const peer of omittedPeers(packages))
    console.log(`Left out ${peer}. If the server needs it, list it in "dependencies".`)
  return 0
}

/** A new `node_modules` in or above a project would change which packages that project loads. */
function checkTarget(workspace: string, game: string, target: string): void {
  if (!contains(workspace, target) && !contains(target, workspace)) return
  const isInOther = (folder: string): boolean =>
    folder !== game &&
    !contains(folder, workspace) &&
    (existsSync(join(folder, 'package.json')) || isInOther(dirname(folder)))
  if (isInOther(target) || (existsSync(target) && readdirSync(target).length > 0))
    throw new ProjectError(
      `A copy in ${target} could affect the workspace's projects. Name a new folder outside of them.`,
    )
}
