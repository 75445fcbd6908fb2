/**
 * Gives the dev server the development client ready-made, from the package's `lib/bundle/client`. To prebundle it from its
 * single files would take a third of a cold start's CPU time. Vite prebundles only the bundle's small entries, which may
 * import other packages, and serves the chunks as they are. See `scripts/package/bundle-browser.mjs`.
 */
import { hash } from 'node:crypto'
import { existsSync, readdirSync, readFileSync } from 'node:fs'
import { posix } from 'node:path'
import { fileURLToPath } from 'node:url'
import * as vite from 'vite'

const folderAt = (url: URL): string => vite.normalizePath(fileURLToPath(url))
const FILES = folderAt(new URL('../', import.meta.url))
const BUNDLE = folderAt(new URL('../../../bundle/client/', import.meta.url))

/** A plugin for the prebundle. Undefined if the page needs the production client, or the package has no bundle. */
export function entriesFromBundle(): vite.Rolldown.Plugin | undefined {
  if (process.env.NODE_ENV === 'production' || !existsSync(BUNDLE)) return undefined
  const names = readdirSync(BUNDLE)
  return {
    // The name is part of the key of Vite's cache, whose files have the paths of the chunks.
    name: `tickmesh:client-bundle:${hash('sha1', BUNDLE + names.join())}`,
    resolveId: {
      filter: { id: /^\.\/chunk-/ },
      handler(id, importer = '') {
        const isOurs = vite.normalizePath(importer).startsWith(FILES)
        return isOurs ? { id: posix.join(BUNDLE, id), external: 'absolute' } : undefined
      },
    },
    load: {
      filter: { id: /[\\/]lib[\\/]tickmesh[\\/]dist[\\/]/ },
      handler(id) {
        const file = vite.normalizePath(id)
        const name = `entry-${file.slice(FILES.length).replaceAll('/', '-')}`
        return file.startsWith(FILES) && names.includes(name) ? withoutSourceMap(BUNDLE + name) : undefined
      },
    },
  }
}

/** Undefined unless `id` is a chunk of the bundle. */
export function loadChunk(id: string) {
  return id.startsWith(`${BUNDLE}chunk-`) ? withoutSourceMap(id.replace(/\?.*/, '')) : undefined
}

/** The bundle is readable, and Vite would make a source map that only repeats it. */
function withoutSourceMap(file: string) {
  return { code: readFileSync(file, 'utf8'), map: { mappings: '' as const } }
}
