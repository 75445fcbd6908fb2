/**
 * Packs Tickmesh once, and installs it once, with all that the starters need. A game gets hard links to these packages,
 * because npm takes about 20 s of CPU time to unpack them.
 */
import { existsSync, readFileSync } from 'node:fs'
import { copyFile, mkdtemp, readdir, rm, writeFile } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join, posix } from 'node:path'
import { copyCheckout } from '../../../scripts/rigs/checkout.ts'
import { starters } from '../../src/cli/starters.ts'
import { copyPacked } from '../../src/project/installed-package.ts'
import { cachedFolder } from './cached-folder.ts'
import { repository, run } from './commands.ts'

type Ranges = Readonly<Record<string, string>>

/** A package.json, or a package in a lock file. */
interface Manifest {
  readonly dependencies?: Ranges
  readonly devDependencies?: Ranges
  readonly optionalDependencies?: Ranges
  readonly peerDependencies?: Ranges
  readonly peerDependenciesMeta?: Readonly<Record<string, { readonly optional?: boolean }>>
  readonly bin?: Ranges
}

interface LockFile {
  readonly packages: Readonly<Record<string, Manifest>>
}

const readJson = <T>(...path: string[]): T => JSON.parse(readFileSync(join(...path), 'utf8'))

function rangesIn(project: string): Ranges {
  const { dependencies, devDependencies, optionalDependencies } = readJson<Manifest>(project, 'package.json')
  return { ...dependencies, ...devDependencies, ...optionalDependencies }
}

/** `npm pack` writes `lib` and `dist`, so it runs in a copy of the checkout. */
async function pack(destination: string): Promise<void> {
  const copy = await mkdtemp(join(tmpdir(), 'tickmesh-pack-'))
  try {
    // After a change of the lock file, the copy would install through its links to this checkout's packages.
    await run(repository, ['node', 'scripts/setup.mjs'])
    copyCheckout(repository, copy)
    await run(copy, ['npm', 'pack', '--silent', '--pack-destination', destination])
  } finally {
    await rm(copy, { recursive: true, force: true })
  }
}

/** The path of the package's tarball. */
export async function tarball(): Promise<string> {
  const packed = await cachedFolder('packed', pack)
  return join(packed, ...(await readdir(packed)))
}

/** A project that has Tickmesh, and the packages of all starters. Tests must not change it. */
export function sharedProject(): Promise<string> {
  return cachedFolder('installed', async (folder) => {
    // This is the name that `tickmesh new` gives to its copy.
    const tickmesh = `file:${copyPacked(await tarball(), folder)}`
    const dependencies = Object.assign({}, ...starters().map((starter) => rangesIn(starter.folder)), { tickmesh })
    await writeFile(join(folder, 'package.json'), JSON.stringify({ private: true, dependencies }))
    await run(folder, ['npm', 'install'])
  })
}

/** The paths of these packages in a lock file, and of all that they need. Optional peers are left out, as npm does. */
function pathsNeededFor(names: readonly string[], { packages }: LockFile): Set<string> {
  function find(name: string, from: string): string[] {
    const path = posix.join(from, 'node_modules', name)
    if (path in packages) return [path]
    return from === '.' ? [] : find(name, posix.dirname(from))
  }
  // The loop also visits the paths that it adds.
  const paths = new Set(names.flatMap((name) => find(name, '.')))
  for (const path of paths) {
    const { dependencies, optionalDependencies, peerDependencies, peerDependenciesMeta } = packages[path] ?? {}
    const peers = Object.keys(peerDependencies ?? {}).filter((name) => !peerDependenciesMeta?.[name]?.optional)
    for (const name of [...Object.keys({ ...dependencies, ...optionalDependencies }), ...peers])
      for (const found of find(name, path)) paths.add(found)
  }
  return paths
}

/** Gives the folder `to` hard links to these paths of `from`, or copies if it is on another file system. */
export async function hardLink(from: string, paths: readonly string[], to: string): Promise<void> {
  const copy = ['cp', '--archive', '--parents', ...paths, to]
  await run(from, copy.toSpliced(1, 0, '--link')).catch(() => run(from, copy))
}

/**
 * Gives a project Tickmesh, the shared packages that its package.json or `more` names, and lock files for them. So
 * `npm install` has only the rest to do there, and a package that the project does not name is missing.
 * Returns the name of the project's tarball.
 */
export async function linkPackages(project: string, more: readonly string[] = []): Promise<string> {
  const shared = await sharedProject()
  const [offered, wanted] = [rangesIn(shared), rangesIn(project)]
  const names = Object.keys(offered).filter((name) => wanted[name] === offered[name] || more.includes(name))
  const lock = readJson<LockFile>(shared, 'package-lock.json')
  const paths = pathsNeededFor(['tickmesh', ...names], lock)
  const outermost = [...paths].filter((path) => !path.includes('/node_modules/'))
  const commands = outermost.flatMap((path) => Object.keys(lock.packages[path]?.bin ?? {}))
  // A lock file also lists the packages of other platforms.
  const files = [...outermost, ...commands.map((name) => `node_modules/.bin/${name}`)].filter((path) =>
    existsSync(join(shared, path)),
  )
  await hardLink(shared, [...new Set(files)], project)
  // npm trusts the second file only if it is newer than all packages.
  for (const name of ['package-lock.json', 'node_modules/.package-lock.json']) {
    const { packages, ...rest } = readJson<LockFile>(shared, name)
    const kept = Object.entries(packages).filter(([path]) => path === '' || paths.has(path))
    await writeFile(join(project, name), JSON.stringify({ ...rest, packages: Object.fromEntries(kept) }))
  }
  const name = String(offered.tickmesh).slice('file:'.length)
  await copyFile(join(shared, name), join(project, name))
  return name
}
