/** Where the running Tickmesh is, and from where it was installed. */
import { createHash } from 'node:crypto'
import { existsSync, readFileSync, writeFileSync } from 'node:fs'
import { basename, dirname, join, resolve } from 'node:path'
import { fileURLToPath } from 'node:url'
import { ProjectError } from './project-error.ts'
import { RUNS_FROM_SOURCES } from './runs-from-sources.ts'

interface PackageFile {
  readonly name?: string
  readonly private?: boolean
  readonly dependencies?: { readonly tickmesh?: string }
  readonly devDependencies?: { readonly tickmesh?: string }
}

interface LockFile {
  readonly packages?: Readonly<Record<string, { readonly resolved?: string }>>
}

/** The folder of the package that users install. In the repository it is the root, not the workspace `tickmesh`. */
function packageFolder(): string {
  for (let folder = dirname(fileURLToPath(import.meta.url)); dirname(folder) !== folder; folder = dirname(folder)) {
    const file = join(folder, 'package.json')
    if (!existsSync(file)) continue
    const { name, private: isPrivate }: PackageFile = JSON.parse(readFileSync(file, 'utf8'))
    if (name === 'tickmesh' && isPrivate !== true) return folder
  }
  throw new ProjectError('The package.json of Tickmesh is missing. Delete node_modules, and install again.')
}

export function installedVersion(): string {
  return JSON.parse(readFileSync(join(packageFolder(), 'package.json'), 'utf8')).version
}

/** The client as one module, for a page without a bundler. */
export function browserBundleFile(mode: 'development' | 'production'): string {
  return join(packageFolder(), 'lib', 'browser', `${mode}.js`)
}

/** The folder that has one folder for each starter game. */
export function startersFolder(): string {
  return join(packageFolder(), ...(RUNS_FROM_SOURCES ? ['examples', 'starters'] : ['lib', 'starters']))
}

/**
 * Returns what the `package.json` of a new game must say to get the same Tickmesh as the one that runs. If the running
 * Tickmesh came from a packed file, the game gets a copy of it, so that its folder also works on other machines.
 */
export function provideTickmesh(game: string): string {
  const dependency = installedDependency()
  const file = dependency.slice('file:'.length)
  if (!dependency.startsWith('file:') || !file.endsWith('.tgz') || !existsSync(file)) return dependency
  return `file:${copyPacked(file, game)}`
}

/** Returns the copy's name, which has a hash of its content. Yarn 1 would install an older file of the same name from its cache. */
export function copyPacked(file: string, game: string): string {
  const bytes = readFileSync(file)
  const hash = createHash('sha256').update(bytes).digest('hex').slice(0, 8)
  const name = basename(file).replace(/(?:-[\da-f]{8})?\.tgz$/, `-${hash}.tgz`)
  writeFileSync(join(game, name), bytes)
  return name
}

function installedDependency(): string {
  const folder = packageFolder()
  const version = installedVersion()
  // In the repository, `npm run new` packs Tickmesh first.
  if (basename(dirname(folder)) !== 'node_modules') return `file:${join(folder, `tickmesh-${version}.tgz`)}`
  // pnpm keeps each package in a further node_modules, inside that of the project.
  const project = dirname(dirname(folder)).replace(/[\\/]node_modules[\\/]\.(?:pnpm|bun)[\\/].*/, '')
  return dependencyFrom(sourceIn(project), version, project)
}

/** From where a project got Tickmesh. Undefined for a registry, unless npm's lock file names it. */
export function sourceIn(project: string): string | undefined {
  const read = (name: string) =>
    existsSync(join(project, name)) ? JSON.parse(readFileSync(join(project, name), 'utf8')) : undefined
  const lock: LockFile | undefined = read('node_modules/.package-lock.json') ?? read('package-lock.json')
  const { dependencies, devDependencies }: PackageFile = read('package.json') ?? {}
  const source =
    lock?.packages?.['node_modules/tickmesh']?.resolved ?? dependencies?.tickmesh ?? devDependencies?.tickmesh
  if (source === undefined || /^(?:file|https?|git[\w+]*):/.test(source)) return source
  // Yarn and Bun write the path of a packed file without "file:".
  return source.endsWith('.tgz') ? `file:${source}` : undefined
}

/** `resolved` is the source that `project` names. */
export function dependencyFrom(resolved: string | undefined, version: string, project: string): string {
  if (resolved === undefined || resolved.endsWith(`/tickmesh/-/tickmesh-${version}.tgz`)) return `^${version}`
  // The paths of local files are relative to the project.
  if (resolved.startsWith('file:')) return `file:${resolve(project, resolved.slice('file:'.length))}`
  return resolved
}
