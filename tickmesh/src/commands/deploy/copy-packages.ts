/** Copies some packages of a `node_modules`, in the layout of its package manager, without files that never run. */
import {
  copyFileSync,
  type Dirent,
  existsSync,
  mkdirSync,
  readdirSync,
  readlinkSync,
  realpathSync,
  symlinkSync,
} from 'node:fs'
import { dirname, join, posix, relative, sep } from 'node:path'
import { privateInPackage } from '../../project/private-files.ts'
import { contains, isMember, pathFrom } from './workspace.ts'

/** Folders with a dot are no packages: pnpm and Bun have their stores there, and Prisma its generated code. */
const PACKAGE = /(?:^|\/)node_modules\/(?:@[^/]+\/[^/]+|[^@./][^/]*)$/
const NEVER_LOADED = [
  /(?:^|\/)node_modules\/\.(?:cache|vite[^/]*)$/,
  /node_modules\/tickmesh\/(?:docs|deploy|lib\/(?:starters|browser|bundle\/client)|\w+\.md)$/,
  /\/(?:readme|changelog|history)\.md$/i,
  /\.[cm]?[jt]s\.map$/,
  // These builds of Rapier also have their WebAssembly inside their JavaScript, and the server uses that copy.
  /\/@dimforge\/rapier\dd-deterministic-compat\/.*\.wasm$/,
  // TypeScript's compiler reads its own declarations.
  /\.d\.[cm]?ts$(?<!\/lib\/lib\.[^/]+)/,
]

/** Writes `target/node_modules`. `root` and `packages` are real paths. */
export function copyPackages(root: string, packages: ReadonlySet<string>, target: string): void {
  copyFolders(root, ['node_modules'], packages, target)
}

/**
 * A workspace has several `node_modules`, which may have different versions of a package. So the copy keeps their layout
 * in `target/node_modules/.workspace`, and links to the packages that the game can import. Returns the paths of the
 * private files that it has left out.
 */
export function copyFromWorkspace(
  workspace: string,
  game: string,
  needed: ReadonlySet<string>,
  target: string,
): string[] {
  const mirror = join(target, 'node_modules/.workspace')
  // A dependency on the workspace's root would bring all projects along. The build has what the game imports from it.
  const packages = new Set([...needed].filter((folder) => !contains(folder, game)))
  const members = [...packages]
    .filter((folder) => isMember(workspace, folder))
    .map((folder) => pathFrom(workspace, folder))
  const searchedFrom = (folder: string): string[] => [
    posix.join(folder, 'node_modules'),
    ...(folder === '.' ? [] : searchedFrom(posix.dirname(folder))),
  ]
  const ofGame = searchedFrom(pathFrom(workspace, game) || '.')
  const privateFiles = copyFolders(
    workspace,
    [...members, ...members.flatMap(searchedFrom), ...ofGame],
    packages,
    mirror,
  )
  for (const folder of ofGame)
    for (const name of packageNames(join(mirror, folder))) {
      const link = join(target, 'node_modules', name)
      if (existsSync(link)) continue
      mkdirSync(dirname(link), { recursive: true })
      symlinkSync(relative(dirname(link), join(mirror, folder, name)), link, 'junction')
    }
  return privateFiles
}

function packageNames(folder: string): string[] {
  return (existsSync(folder) ? readdirSync(folder) : [])
    .filter((name) => !name.startsWith('.'))
    .flatMap((name) =>
      name.startsWith('@') ? readdirSync(join(folder, name)).map((inner) => `${name}/${inner}`) : name,
    )
}

/** `folders` are relative to `root`, and may be missing or overlap. Returns the private files among them. */
function copyFolders(
  root: string,
  folders: readonly string[],
  packages: ReadonlySet<string>,
  target: string,
): string[] {
  const privateFiles: string[] = []
  const visited = new Set<string>()
  const prefixes = [...packages].map((folder) => folder + sep)
  function isKept(path: string): boolean {
    const real = existsSync(path) ? realpathSync(path) + sep : ''
    return prefixes.some((prefix) => real.startsWith(prefix))
  }
  const isCopied = (path: string) => folders.some((folder) => contains(join(root, folder), realpathSync(path)))
  const isLocal = (path: string) => !realpathSync(path).includes(`${sep}node_modules${sep}`) && !isCopied(path)
  function copy(folder: string): void {
    if (visited.has(folder)) return
    visited.add(folder)
    const entries = readdirSync(join(root, folder), { withFileTypes: true })
    const isPrivate = privateInPackage(entries)
    for (const entry of entries) {
      const path = posix.join(folder, entry.name)
      const [from, to] = [join(root, path), join(target, path)]
      if (NEVER_LOADED.some((pattern) => pattern.test(path))) continue
      if ((entry.isSymbolicLink() || PACKAGE.test(path)) && !isKept(from)) continue
      // A workspace's own packages are working folders, which may have secrets and saves.
      if (!path.includes('node_modules/') && isPrivate(path)) privateFiles.push(path)
      // A link to a `file:` package would lead nowhere in the copy.
      else if (entry.isDirectory() || (PACKAGE.test(path) && isLocal(from))) copy(path)
      else copyEntry(entry, from, to)
    }
  }
  for (const folder of folders) if (existsSync(join(root, folder))) copy(folder)
  return privateFiles
}

function copyEntry(entry: Dirent, from: string, to: string): void {
  mkdirSync(dirname(to), { recursive: true })
  if (entry.isSymbolicLink()) symlinkSync(readlinkSync(from), to)
  else if (entry.isFile()) copyFileSync(from, to)
}
