/**
 * Finds the packages that a built server can load. A package manager's production install also keeps each development
 * package that is an optional peer of another, such as Vite and three.js. `@vercel/nft` leaves out a dependency whose
 * name is computed, as in `import(process.env.DRIVER)`, so the deployed server would fail.
 */
import { readdirSync, readFileSync } from 'node:fs'
import { join } from 'node:path'
import { findPackage } from '../../project/find-package.ts'
import { serverDirOf } from '../../project/own-client.ts'
import { readPackageFile } from '../../project/package-file.ts'

/** Tickmesh's server loads its other optional peers on demand. */
const PEERS_OUTSIDE_SERVER = ['react', 'vite']
/** The bundler writes each static import on one line. */
const IMPORTED_PACKAGE = /(?<=^(?:import|(?:import|export) .* from) ["'])(?:@[\w.-]+\/)?\w[\w.-]*(?=["'/])/gm

/** Only a development server loads Vite. */
const LAZY_PACKAGE = /(?<=\bimport\(["'])(?!vite["'/])(?:@[\w.-]+\/)?\w[\w.-]*(?=["'/])/g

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
  const server = join(root, serverDirOf(root))
  return readdirSync(server)
    .filter((file) => file.endsWith('.mjs'))
    .map((file) => readFileSync(join(server, file), 'utf8'))
    .flatMap((code) => [IMPORTED_PACKAGE, LAZY_PACKAGE].flatMap((pattern) => code.match(pattern) ?? []))
}

/** Describes each installed package that is left out although a kept one might load it. */
export function omittedPeers(packages: ReadonlySet<string>): string[] {
  return [...packages].flatMap((folder) => {
    const { name, peerDependencies = {} } = readPackageFile(folder)
    if (name === 'tickmesh') return []
    return Object.keys(peerDependencies)
      .filter((peer) => !peer.startsWith('@types/') && !packages.has(findPackage(peer, folder) ?? folder))
      .map((peer) => `${peer}, an optional peer of ${name}`)
  })
}

function neededBy(folder: string): string[] {
  const manifest = readPackageFile(folder)
  const peers = Object.keys(manifest.peerDependencies ?? {}).filter((peer) =>
    manifest.name === 'tickmesh'
      ? !PEERS_OUTSIDE_SERVER.includes(peer)
      : !manifest.peerDependenciesMeta?.[peer]?.optional,
  )
  const names = Object.keys({ ...manifest.dependencies, ...manifest.optionalDependencies })
  return [...names, ...peers].filter((name) => !name.startsWith('@types/'))
}
