/** `tickmesh prune`: copies the packages that the built server needs, for an image. It deletes nothing. */
import { existsSync, realpathSync } from 'node:fs'
import { join, resolve, sep } from 'node:path'
import { readArguments } from '../commands/command-line.ts'
import { copyPackages } from '../commands/deploy/copy-packages.ts'
import { omittedPeers, serverPackages } from '../commands/deploy/server-packages.ts'
import { BUILT_SERVER } from '../project/build-output-paths.ts'
import { ProjectError } from '../project/project-error.ts'

export async function run(args: readonly string[], root = realpathSync('.')): Promise<number> {
  const [folder] = readArguments(args, {}, 1).names
  if (folder === undefined) throw new ProjectError('Name a folder for the copy: npx tickmesh prune ../pruned')
  const copy = resolve(root, folder, 'node_modules')
  if (existsSync(copy) || copy.startsWith(join(root, 'node_modules', sep)))
    throw new ProjectError(`Cannot write ${copy}. Name a new folder outside of node_modules.`)
  if (!existsSync(join(root, BUILT_SERVER)))
    throw new ProjectError(`${BUILT_SERVER} is missing. Run "npx tickmesh build" first.`)
  if (!existsSync(join(root, 'node_modules/tickmesh')))
    throw new ProjectError(
      'node_modules/tickmesh is missing. Install the packages in this folder, not in one above it.',
    )
  const packages = serverPackages(root)
  copyPackages(root, packages, resolve(root, folder))
  console.log(`Copied the server's packages to ${copy}.`)
  for (const peer of omittedPeers(packages))
    console.log(`Left out ${peer}. If the server needs it, list it in "dependencies".`)
  return 0
}
