/**
 * Finds the packages that a built server can load. A package manager's production install also keeps each development
 * package that is an optional peer of another, such as Vite and three.js.
 */
import { readdirSync, readFileSync } from 'node:fs'
import { join } from 'node:path'
import { BUILT_SERVER } from '../../project/built-files.ts'
import { findPackage } from '../../project/find-package.ts'

interface Manifest {
  readonly name?: string
  readonly dependencies?: object
  readonly optionalDependencies?: object
  readonly peerDependencies?: object
  readonly peerDependenciesMeta?: Readonly<Record<string, { readonly optional?: boolean }>>
}

/** Tickmesh's server loads its other optional peers on demand. */
const PEERS_OUTSIDE_SERVER = ['react', 'vite']
/** The bundler writes each static import on one line. */
const IMPORTED_PACKAGE = /(?<=^(?:import|(?:import|export) .* from) ["'])(?:@[\w.-]+\/)?\w[\w.-]*(?=["'/])/gm

/** Returns their real paths. All `dependencies` count, because code can compute a name, and Node can preload a package. */
export function serverPackages(root: string): ReadonlySet<string> {
  // The loop also visits the folders that it adds.
  const folders = new Set([root, ...importedPackages(root).flatMap((name) => findPackage(name, root) ?? [])])
  for (const folder of folders)
    for (const found of neededBy(folder).flatMap((name) => findPackage(name, folder) ?? [])) folders.add(found)
  folders.delete(root)
  return folders
}

function importedPackages(root: string): string[] {
  return readdirSync(join(root, BUILT_SERVER))
    .filter((file) => file.endsWith('.mjs'))
    .flatMap((file) => readFileSync(join(root, BUILT_SERVER, file), 'utf8').match(IMPORTED_PACKAGE) ?? [])
}

function neededBy(folder: string): string[] {
  // Some editors of Windows begin a file with a byte order mark.
  const manifest: Manifest = JSON.parse(readFileSync(join(folder, 'package.json'), 'utf8').trimStart())
  const peers = Object.keys(manifest.peerDependencies ?? {}).filter((peer) =>
    manifest.name === 'tickmesh'
      ? !PEERS_OUTSIDE_SERVER.includes(peer)
      : !manifest.peerDependenciesMeta?.[peer]?.optional,
  )
  const names = Object.keys({ ...manifest.dependencies, ...manifest.optionalDependencies })
  return [...names, ...peers].filter((name) => !name.startsWith('@types/'))
}
