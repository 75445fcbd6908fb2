/** Lists, hashes and copies the files of a checkout. It needs no git, so it also works in a copy. */
import { createHash } from 'node:crypto'
import { cpSync, mkdirSync, readdirSync, readFileSync, symlinkSync } from 'node:fs'
import { dirname, join, posix } from 'node:path'

/** Tests may write here, each under a name of its own. Tools keep their caches in the dot folders of node_modules. */
const SCRATCH = /^(\.git|test-output|docs\/\.vitepress\/cache|.*\/dist\/(process|\.running)-.*)$|(^|\/)node_modules\/\./
const GENERATED = /(^|\/)(node_modules|dist|\.turbo)(\/|$)|^(lib|data|examples\/.*\/data)\/|\.(tgz|log|tsbuildinfo)$/
const PACKAGE = /(^|\/)node_modules\/(@[^/]+\/[^/]+|[^@/]+)$/

/** An installed package counts as one path. */
function pathsIn(root: string, folder = ''): string[] {
  return readdirSync(join(root, folder), { withFileTypes: true }).flatMap((entry) => {
    const path = posix.join(folder, entry.name)
    if (SCRATCH.test(path)) return []
    return entry.isDirectory() && !PACKAGE.test(path) ? pathsIn(root, path) : [path]
  })
}

/** The files that no build or installation has written. */
export function sourcePaths(root: string): string[] {
  return pathsIn(root)
    .filter((path) => !GENERATED.test(path))
    .sort()
}

export function hashOfFiles(root: string, paths: readonly string[]): string {
  const hash = createHash('sha256')
  for (const path of paths) hash.update(`\0${path}\0`).update(readFileSync(join(root, path)))
  return hash.digest('hex').slice(0, 16)
}

/**
 * Makes a copy in which a test can run commands that write, such as `npm pack`. The copy links to the installed packages,
 * but has workspaces of its own. The docs and the peers install their packages on first use, so those stay behind.
 */
export function copyCheckout(root: string, copy: string): void {
  for (const path of [...sourcePaths(root), 'node_modules/.tickmesh-setup']) cpSync(join(root, path), join(copy, path))
  const packages = pathsIn(root).filter((path) => PACKAGE.test(path) && !/^(docs|bench\/peers)\//.test(path))
  mkdirSync(join(root, 'node_modules/.cache'), { recursive: true })
  for (const path of [...packages, 'node_modules/.bin', 'node_modules/.cache']) {
    const [from, to] = [join(root, path), join(copy, path)]
    mkdirSync(dirname(to), { recursive: true })
    if (/node_modules\/(tickmesh$|@tickmesh\/)/.test(path))
      cpSync(from, to, { recursive: true, verbatimSymlinks: true })
    else symlinkSync(from, to, 'junction')
  }
}
