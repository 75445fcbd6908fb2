import { existsSync, realpathSync } from 'node:fs'
import { dirname, join } from 'node:path'

/** Matches the package's name in an import. */
export const PACKAGE_NAME = /^(?:@[^/]+\/)?\w[^/:]*(?=\/|$)/

/** Looks for a package as Node does: in the `node_modules` of this folder, and of those above it. Returns its real path. */
export function findPackage(name: string, from: string): string | undefined {
  const folder = join(from, 'node_modules', name)
  if (existsSync(join(folder, 'package.json'))) return realpathSync(folder)
  return dirname(from) === from ? undefined : findPackage(name, dirname(from))
}
