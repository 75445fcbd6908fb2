/** Finds the packages of Rapier that a file can import, without loading them. */
import { existsSync, readFileSync } from 'node:fs'
import { createRequire } from 'node:module'
import { join } from 'node:path'
import { RAPIER_PACKAGES } from '../physics/rapier-package.ts'

/** Rapier does not export its package.json, so this looks into the folders in which Node would look. */
export function installedVersion(name: string, importer: string): string | undefined {
  const folders = createRequire(importer).resolve.paths(name) ?? []
  const file = folders.map((folder) => join(folder, name, 'package.json')).find((path) => existsSync(path))
  return file === undefined ? undefined : JSON.parse(readFileSync(file, 'utf8')).version
}

export function hasRapier(importer: string): boolean {
  return Object.values(RAPIER_PACKAGES).some(({ name }) => installedVersion(name, importer) !== undefined)
}
