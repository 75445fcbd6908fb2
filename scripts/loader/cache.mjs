/** The loader's cache. Each entry is named by a hash of all that it was made from, so an entry is never stale. */
import { createHash, randomUUID } from 'node:crypto'
import { accessSync, constants, existsSync, lstatSync, mkdirSync, renameSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { dirname, join, relative, sep } from 'node:path'
import { fileURLToPath } from 'node:url'

const MAP_COMMENT = '\n//# sourceMappingURL='

/** An operator may run `npm run shard` as a user who cannot write to the checkout. */
export function cacheFolder() {
  const inCheckout = fileURLToPath(new URL('../../node_modules/.cache/tickmesh-sources', import.meta.url))
  try {
    mkdirSync(inCheckout, { recursive: true })
    accessSync(inCheckout, constants.W_OK)
    return inCheckout
  } catch (cause) {
    const user = process.getuid?.() ?? 0
    const folder = join(tmpdir(), `tickmesh-sources-${user}`)
    mkdirSync(folder, { recursive: true, mode: 0o700 })
    if (lstatSync(folder).uid === user) return folder
    throw new Error(`${folder} belongs to another user. Delete it, or make ${inCheckout} writable.`, { cause })
  }
}

/** @param {Iterable<string | Buffer>} inputs */
export function hashOf(inputs) {
  const hash = createHash('sha1')
  for (const input of inputs) hash.update(input).update('\0')
  return hash.digest('hex')
}

/**
 * Another process may read the file at any time, and must never see half of it.
 * @param {string} file
 * @param {string | Buffer} content
 */
export function writeAtomically(file, content) {
  const unfinished = join(dirname(file), randomUUID())
  mkdirSync(dirname(file), { recursive: true })
  writeFileSync(unfinished, content)
  try {
    renameSync(unfinished, file)
  } catch (error) {
    // Windows does not replace a file that is open. Then another process has written the same content.
    if (!existsSync(file)) throw error
    rmSync(unfinished)
  }
}

/**
 * Returns the comment that links a module to its source map. Node follows only a relative URL.
 * @param {string} module
 * @param {string} map
 */
export function sourceMapComment(module, map) {
  return MAP_COMMENT + relative(dirname(module), map).split(sep).map(encodeURIComponent).join('/')
}

/** @param {string} code */
export function sourceMapOf(code) {
  const at = code.lastIndexOf(MAP_COMMENT)
  return at < 0 ? undefined : code.slice(at + MAP_COMMENT.length)
}
