/** Finds the workspace (monorepo) from which a game's image must be built. */
import { existsSync } from 'node:fs'
import { isAbsolute, join, relative, sep } from 'node:path'
import { isWorkspace, LOCK_FILES, workspaceAbove } from '@tickmesh/server/internal'
import { findPackage } from '../../project/find-package.ts'
import { readPackageFile } from '../../project/package-file.ts'

/** Returns its root. A game with a lock file stands alone, unless it is the root and has `workspace:` packages. */
export function findWorkspace(game: string): string | undefined {
  if (!LOCK_FILES.some(([, file]) => existsSync(join(game, file)))) return workspaceAbove(game)
  const hasMembers = Object.values(dependenciesOf(game)).some((source) => source.startsWith('workspace:'))
  return hasMembers && isWorkspace(game) ? game : undefined
}

/** The workspace's own packages that the game needs, each after those that it needs itself. */
export function neededMembers(workspace: string, game: string, seen = new Set([game, workspace])): string[] {
  return Object.keys(dependenciesOf(game)).flatMap((name) => {
    const folder = findPackage(name, game)
    if (folder === undefined || seen.has(folder) || !isMember(workspace, folder)) return []
    return [...neededMembers(workspace, folder, seen.add(folder)), folder]
  })
}

export function isMember(workspace: string, folder: string): boolean {
  return contains(workspace, folder) && !relative(workspace, folder).split(sep).includes('node_modules')
}

export function contains(folder: string, path: string): boolean {
  const inner = relative(folder, path)
  return inner.split(sep)[0] !== '..' && !isAbsolute(inner)
}

/** The relative path with forward slashes, or '' for the same folder. */
export function pathFrom(folder: string, path: string): string {
  return relative(folder, path).replaceAll(sep, '/')
}

function dependenciesOf(folder: string): Readonly<Record<string, string>> {
  const { dependencies, devDependencies, optionalDependencies } = readPackageFile(folder)
  return { ...devDependencies, ...optionalDependencies, ...dependencies }
}
