/** Copies some packages of a `node_modules`, in the layout of its package manager, without files that never run. */
import { copyFileSync, existsSync, mkdirSync, readdirSync, readlinkSync, realpathSync, symlinkSync } from 'node:fs'
import { dirname, join, posix, sep } from 'node:path'

/** Folders with a dot are no packages: pnpm and Bun have their stores there, and Prisma its generated code. */
const PACKAGE = /(?:^|\/)node_modules\/(?:@[^/]+\/[^/]+|[^@./][^/]*)$/
const NEVER_LOADED = [
  /^node_modules\/\.(?:cache|vite[^/]*)$/,
  /node_modules\/tickmesh\/(?:docs|deploy|lib\/starters|\w+\.md)$/,
  /\/(?:readme|changelog|history)\.md$/i,
  /\.[cm]?[jt]s\.map$/,
  // TypeScript's compiler reads its own declarations.
  /\.d\.[cm]?ts$(?<!\/lib\/lib\.[^/]+)/,
]

/** Writes `target/node_modules`. `root` and `packages` are real paths. */
export function copyPackages(root: string, packages: ReadonlySet<string>, target: string): void {
  const prefixes = [...packages].map((folder) => folder + sep)
  function isKept(path: string): boolean {
    const real = existsSync(path) ? realpathSync(path) + sep : ''
    return prefixes.some((prefix) => real.startsWith(prefix))
  }
  const isLocal = (path: string) => !realpathSync(path).includes(`${sep}node_modules${sep}`)
  function copy(folder: string): void {
    for (const entry of readdirSync(join(root, folder), { withFileTypes: true })) {
      const path = posix.join(folder, entry.name)
      const [from, to] = [join(root, path), join(target, path)]
      if (NEVER_LOADED.some((pattern) => pattern.test(path))) continue
      if ((entry.isSymbolicLink() || PACKAGE.test(path)) && !isKept(from)) continue
      // A link to a `file:` package would lead nowhere in the copy.
      if (entry.isDirectory() || (PACKAGE.test(path) && isLocal(from))) copy(path)
      else {
        mkdirSync(dirname(to), { recursive: true })
        if (entry.isSymbolicLink()) symlinkSync(readlinkSync(from), to)
        else copyFileSync(from, to)
      }
    }
  }
  copy('node_modules')
}
