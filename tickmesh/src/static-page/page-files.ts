/** Lists the files of a built page. Only listed files are served, so no request can reach others. */
import { createHash } from 'node:crypto'
import { closeSync, existsSync, openSync, readdirSync, readFileSync, readSync, statSync } from 'node:fs'
import { extname, join, sep } from 'node:path'
import { promisify } from 'node:util'
import { gzip } from 'node:zlib'
import { contentType } from 'mime-types'
import { BROTLI_FOLDER, RAPIER_FALLBACK } from './page-manifest.ts'
import { isHidden } from './page-paths.ts'

export interface PageFile {
  readonly path: string
  readonly type: string
  readonly isHashed: boolean
  /** HTML, scripts and styles. They belong to the version of the game that the server has loaded. */
  readonly isCode: boolean
  readonly compresses: boolean
  /** A hash of the content, so all shards have the same. */
  readonly digest: string
  /** What `stampOf` returned when the file was listed. */
  readonly stamp: string | undefined
  /** Small files are kept, so that the page stays whole while a new build replaces its folder. */
  readonly kept: KeptFile | undefined
  /** The copy that the build has compressed. It counts among the kept files. */
  readonly brotli: Buffer | undefined
}

interface KeptFile {
  readonly plain: Buffer
  /** Compresses at the first call, in another thread, so that neither the server's start nor a tick waits for it. */
  zipped(): Promise<Buffer>
}

/** Larger files, and those beyond the total, are read from the disk for each request. Compressed copies come on top. */
const MAX_KEPT_FILE_BYTES = 8_388_608
const MAX_KEPT_BYTES = 67_108_864
const CHUNK_BYTES = 1_048_576
const CODE = /\.(?:html?|[cm]?js|css|wasm)$/i
const COMPRESSES = /^text\/|^model\/|json|xml|wasm|^font\/[ot]tf/

/** Returns the files by name, such as `assets/page.js`. */
export function listFiles(folder: string, hashed: readonly string[]): ReadonlyMap<string, PageFile> {
  const hashedNames = new Set(hashed)
  const names = readdirSync(folder, { recursive: true, encoding: 'utf8' }).map((name) => name.split(sep).join('/'))
  const codeFirst = names.sort((a, b) => Number(CODE.test(b)) - Number(CODE.test(a)))
  const files = new Map<string, PageFile>()
  let freeBytes = MAX_KEPT_BYTES
  const readIfItFits = (path: string): Buffer | undefined => {
    const { size } = statSync(path)
    if (size > Math.min(MAX_KEPT_FILE_BYTES, freeBytes)) return undefined
    freeBytes -= size
    return readFileSync(path)
  }
  for (const name of codeFirst) {
    const path = join(folder, name)
    const stats = isHidden(name) ? undefined : statSync(path)
    if (stats?.isFile() !== true) continue
    const stamp = stampOf(path)
    const type = typeOf(name)
    const compresses = COMPRESSES.test(type)
    const plain = name.includes(RAPIER_FALLBACK) ? undefined : readIfItFits(path)
    const kept = plain && keep(plain)
    const digest = digestOf(plain === undefined ? chunksOf(path) : [plain])
    const copy = join(folder, BROTLI_FOLDER, digest)
    const brotli = compresses && existsSync(copy) ? readIfItFits(copy) : undefined
    const kind = { type, compresses, isHashed: hashedNames.has(name), isCode: CODE.test(name) }
    files.set(name.normalize(), { ...kind, path, digest, stamp, kept, brotli })
  }
  return files
}

function keep(plain: Buffer): KeptFile {
  let zipped: Promise<Buffer> | undefined
  return { plain, zipped: () => (zipped ??= promisify(gzip)(plain)) }
}

/** Changes when the file is replaced, also by one of the same size and date. Undefined if the file is gone. */
export function stampOf(path: string): string | undefined {
  const stats = statSync(path, { throwIfNoEntry: false, bigint: true })
  return stats?.isFile() === true ? `${stats.ino} ${stats.size} ${stats.mtimeNs} ${stats.ctimeNs}` : undefined
}

export function digestOf(parts: Iterable<string | Uint8Array>): string {
  const hash = createHash('sha256')
  for (const part of parts) hash.update(part)
  return hash.digest('base64url').slice(0, 22)
}

function typeOf(name: string): string {
  // Apple wants this file without an extension, but as JSON.
  const extension = name.endsWith('apple-app-site-association') ? '.json' : extname(name)
  return contentType(extension) || 'application/octet-stream'
}

/** Each chunk is valid only until the next one is read. */
function* chunksOf(path: string): Iterable<Uint8Array> {
  const chunk = Buffer.allocUnsafe(CHUNK_BYTES)
  const file = openSync(path, 'r')
  try {
    for (let length = readSync(file, chunk); length > 0; length = readSync(file, chunk)) yield chunk.subarray(0, length)
  } finally {
    closeSync(file)
  }
}
