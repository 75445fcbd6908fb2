/**
 * `npm run bench -- size` measures how many bytes a browser loads for a minimal client in a production build: before the
 * first frame, and in all.
 *
 * Pages are built as by `tickmesh build`. `--all` lists every module of the minimal page.
 */

import { fileURLToPath } from 'node:url'
import { brotliCompressSync, gzipSync } from 'node:zlib'
import { tickmesh } from 'tickmesh/vite'
import { createBuilder, type Rolldown } from 'vite'
import { round } from '../figures.ts'
import { option, readOptions } from '../options.ts'
import { finish, heading, progress, table } from '../report.ts'
import { type DynamicImports, type LoadOrder, loadOrder } from './load-order.ts'
import { charactersBySource } from './source-map.ts'

const PROJECTS = { minimal: 'minimal', usual: 'usual', dots: '../../../examples/starters/dots' }
/** The client's dynamic imports. `size.browser.test.ts` checks this list in a browser. */
const DYNAMIC_IMPORTS: DynamicImports = {
  later: [],
  onUse: ['webrtc-dial', 'client-sync-test', 'devtools-rooms', 'join-regions'],
}
const SHOWN_MODULES = 25

export interface Weighed {
  /** All that the minimal page loads in the end. */
  readonly minimalClientBytes: number
  readonly minimalClientGzipBytes: number
  readonly minimalClientBrotliBytes: number
  /** The part of it without which the page cannot draw its first frame. */
  readonly firstFrameBytes: number
  readonly firstFrameGzipBytes: number
  readonly firstFrameBrotliBytes: number
  /** The size of each chunk that a page loads only if it uses that feature. */
  readonly onUseGzipBytes: Readonly<Record<string, number>>
  /** All that a page loads whose game has events, messages, attributes, presses, a motion and shots. */
  readonly usualClientGzipBytes: number
  /** All that the page of the starter `dots` loads. */
  readonly dotsGzipBytes: number
  readonly modules: readonly { readonly module: string; readonly bytes: number }[]
}

/** Returns the part of a module's path that is the same on every machine. */
export function shortName(id: string): string {
  const path = id.replaceAll('\\', '/').replace(/\?.*$/, '').replace(/^\0/, '')
  const inPackage = path.lastIndexOf('/node_modules/')
  if (inPackage >= 0) return path.slice(inPackage + '/node_modules/'.length)
  return path.match(/(?:shared|client-sdk|bench)\/src\/.*$/)?.[0] ?? path
}

/**
 * Builds a project's page in memory, from the current sources. As in `tickmesh build`, the settings are
 * those of Vite and of Tickmesh's plugin.
 */
export async function buildPage(
  project: keyof typeof PROJECTS,
  { hasMaps = false } = {},
): Promise<LoadOrder<Rolldown.OutputChunk>> {
  const { NODE_ENV = 'production' } = process.env
  // Vite makes a production build only with this value, but tests run with another one.
  process.env.NODE_ENV = 'production'
  try {
    const builder = await createBuilder({
      root: fileURLToPath(new URL(PROJECTS[project], import.meta.url)),
      plugins: [tickmesh()],
      logLevel: 'error',
      build: {
        write: false,
        sourcemap: hasMaps && 'hidden',
        rolldownOptions: { output: { sourcemapExcludeSources: true } },
      },
    })
    const { client } = builder.environments
    const outputs = [client === undefined ? [] : await builder.build(client)].flat() as Rolldown.RolldownOutput[]
    const chunks = outputs.flatMap(({ output }) => output).filter((file) => file.type === 'chunk')
    return loadOrder(chunks, DYNAMIC_IMPORTS)
  } finally {
    process.env.NODE_ENV = NODE_ENV
  }
}

/** Each chunk is a file, so each is compressed by itself. */
function sizeOf(chunks: readonly Rolldown.OutputChunk[], compress = (bytes: Buffer) => bytes): number {
  return chunks.reduce((total, { code }) => total + compress(Buffer.from(code)).length, 0)
}

const gzip = (bytes: Buffer) => gzipSync(bytes, { level: 9 })
export const gzipInAll = ({ first, later }: LoadOrder<Rolldown.OutputChunk>) => sizeOf([...first, ...later], gzip)

export async function weigh(): Promise<Weighed> {
  const { first, later, onUse } = await buildPage('minimal', { hasMaps: true })
  const all = [...first, ...later]
  const modules = all
    .flatMap((chunk) => (chunk.map === null ? [] : [...charactersBySource(chunk.code, chunk.map)]))
    .map(([source, bytes]) => ({ module: shortName(source), bytes }))
  return {
    minimalClientBytes: sizeOf(all),
    minimalClientGzipBytes: sizeOf(all, gzip),
    minimalClientBrotliBytes: sizeOf(all, brotliCompressSync),
    firstFrameBytes: sizeOf(first),
    firstFrameGzipBytes: sizeOf(first, gzip),
    firstFrameBrotliBytes: sizeOf(first, brotliCompressSync),
    onUseGzipBytes: Object.fromEntries(onUse.map((chunk) => [chunk.name, sizeOf([chunk], gzip)])),
    usualClientGzipBytes: gzipInAll(await buildPage('usual')),
    dotsGzipBytes: gzipInAll(await buildPage('dots')),
    modules: modules.sort((a, b) => b.bytes - a.bytes),
  }
}

export async function run(args: readonly string[]): Promise<void> {
  const given = readOptions(args, { all: option.flag })
  heading('Size of a minimal client in a production build')
  progress('bundling with vite')
  const weighed = await weigh()
  const { modules, ...bytes } = weighed
  const shown = given.all ? modules : modules.slice(0, SHOWN_MODULES)
  const total = modules.reduce((sum, { bytes }) => sum + bytes, 0)
  table([
    ['module', 'bytes, minified', '%'],
    ...shown.map(({ module, bytes }) => [module, String(bytes), String(round((bytes / total) * 100, 1))]),
    ...(shown.length < modules.length ? [[`and ${modules.length - shown.length} more (--all)`, '', '']] : []),
  ])
  table([
    ['only for pages that use it', 'bytes, gzip'],
    ...Object.entries(bytes.onUseGzipBytes).map(([name, size]) => [name, String(size)]),
  ])
  table([
    ['other pages, in all', 'bytes, gzip'],
    ['a game with the usual features', String(bytes.usualClientGzipBytes)],
    ['the starter dots', String(bytes.dotsGzipBytes)],
  ])
  table([
    ['bytes', 'before the first frame', 'in all'],
    ['minified', String(bytes.firstFrameBytes), String(bytes.minimalClientBytes)],
    ['gzip', String(bytes.firstFrameGzipBytes), String(bytes.minimalClientGzipBytes)],
    ['brotli', String(bytes.firstFrameBrotliBytes), String(bytes.minimalClientBrotliBytes)],
  ])
  finish(args, bytes)
}
