/**
 * Compresses the client's code with Brotli, which is too slow for a server that runs matches. A copy is named by the hash
 * of its original, so a file that a tool edits after the build is never answered with a stale copy.
 */
import { mkdir, readdir, readFile, rm, writeFile } from 'node:fs/promises'
import { join } from 'node:path'
import { promisify } from 'node:util'
import { brotliCompress, brotliDecompressSync, constants } from 'node:zlib'
import type { Plugin } from 'vite'
import { ProjectError } from '../project/project-error.ts'
import { digestOf } from '../static-page/page-files.ts'
import { BROTLI_FOLDER, RAPIER_FALLBACK } from '../static-page/page-manifest.ts'

const CODE = /\.(?:[cm]?js|css|wasm)$/
/** For a smaller file, Brotli would save less than a packet. */
const MIN_BYTES = 16_384

export const precompress: Plugin = {
  name: 'tickmesh:precompress',
  // Rolldown warns of slow plugins. If this one leads its list, the author has nothing to fix.
  onLog: (_level, { message }) => /^ +- plugin (\S+)/m.exec(message)?.[1] !== precompress.name,
  writeBundle: {
    order: 'post',
    sequential: true,
    async handler({ dir }, bundle) {
      const quality = qualityOf(process.env.BROTLI_QUALITY)
      if (dir === undefined || quality === 0 || this.meta.watchMode) return
      const cache = join(this.environment.config.cacheDir, `tickmesh-brotli-${quality}`)
      const copies = new Map<string, Buffer>()
      const compress = async ({ fileName }: { fileName: string }) => {
        if (!CODE.test(fileName) || fileName.includes(RAPIER_FALLBACK)) return
        // Another plugin may have moved the file.
        const plain = await readFile(join(dir, fileName)).catch(() => undefined)
        if (plain === undefined || plain.length < MIN_BYTES) return
        const name = digestOf([plain])
        const params = { [constants.BROTLI_PARAM_QUALITY]: quality, [constants.BROTLI_PARAM_SIZE_HINT]: plain.length }
        copies.set(
          name,
          (await cached(join(cache, name), plain)) ?? (await promisify(brotliCompress)(plain, { params })),
        )
      }
      await Promise.all(Object.values(bundle).map(compress))
      if (copies.size === 0) return
      await writeAll(join(dir, BROTLI_FOLDER), copies)
      await replaceCache(cache, copies).catch((error) => this.warn(`The next build must compress again: ${error}`))
    },
  },
}

function qualityOf(variable: string | undefined): number {
  if (!variable) return constants.BROTLI_MAX_QUALITY
  if (/^(?:\d|1[01])$/.test(variable)) return Number(variable)
  throw new ProjectError(`BROTLI_QUALITY is "${variable}". Give a whole number up to 11, or 0 for no Brotli.`)
}

/** An interrupted build may have left half of a file. */
async function cached(path: string, plain: Buffer): Promise<Buffer | undefined> {
  try {
    const copy = await readFile(path)
    return brotliDecompressSync(copy).equals(plain) ? copy : undefined
  } catch {
    return undefined
  }
}

async function writeAll(folder: string, copies: ReadonlyMap<string, Buffer>): Promise<void> {
  await mkdir(folder, { recursive: true })
  for (const [name, copy] of copies) await writeFile(join(folder, name), copy)
}

/** The cache has only the files of the last build. */
async function replaceCache(cache: string, copies: ReadonlyMap<string, Buffer>): Promise<void> {
  await writeAll(cache, copies)
  for (const name of await readdir(cache)) if (!copies.has(name)) await rm(join(cache, name), { force: true })
}
