/**
 * Makes stack traces name the sources. Node's `--enable-source-maps` reads every map when its module loads, which
 * slows each start, and adds to the memory that benches measure. Here a map is read when a trace needs it.
 */
import { readFileSync } from 'node:fs'
import { SourceMap } from 'node:module'
import { fileURLToPath } from 'node:url'

/** @param {Map<string, URL | SourceMap>} maps gets the URL of each loaded module, with that of its map */
export function mapStackTraces(maps) {
  /** @param {string} url */
  function mapOf(url) {
    const known = maps.get(url)
    if (!(known instanceof URL)) return known
    try {
      const map = new SourceMap(JSON.parse(readFileSync(known, 'utf8')))
      maps.set(url, map)
      return map
    } catch {
      // The cache was cleared, or the process has no file descriptors left. That must not hide the original error.
      return undefined
    }
  }

  /**
   * @param {string} trace
   * @param {NodeJS.CallSite} site
   */
  function withSource(trace, site) {
    const [url, line, column] = [site.getFileName() ?? '', site.getLineNumber() ?? 1, site.getColumnNumber() ?? 1]
    const place = `${url}:${line}:${column}`
    // If Node's own source maps are on, they have replaced the place already.
    /** @type {Partial<import('node:module').SourceMapping> | undefined} */
    const entry = trace.includes(place) ? mapOf(url)?.findEntry(line - 1, column - 1) : undefined
    const { originalSource, originalLine = 0, originalColumn = 0 } = entry ?? {}
    if (originalSource === undefined) return trace
    return trace.replace(place, () => `${fileURLToPath(originalSource)}:${originalLine + 1}:${originalColumn + 1}`)
  }

  /** @typedef {typeof Error.prepareStackTrace} Format */
  /** @type {WeakSet<Format>} */
  const mapping = new WeakSet()
  /** @param {Format} format */
  function mapped(format) {
    if (mapping.has(format)) return format
    /** @type {Format} */
    const wrapper = (error, sites) => {
      const trace = format(error, sites)
      return typeof trace === 'string' ? sites.reduce(withSource, trace) : trace
    }
    mapping.add(wrapper)
    return wrapper
  }

  // Vitest installs a format of its own later, which knows only the maps of the files that it has transformed.
  const usual = mapped(Error.prepareStackTrace)
  let current = usual
  Object.defineProperty(Error, 'prepareStackTrace', {
    configurable: true,
    get: () => current,
    set(format) {
      current = typeof format === 'function' ? mapped(format) : usual
    },
  })
}
