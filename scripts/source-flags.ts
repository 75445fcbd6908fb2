const LOADER = new URL('load-sources.mjs', import.meta.url).href

/** The flags with which a test or a bench starts Node on a program of this repository. */
export const SOURCE_FLAGS = ['--conditions=source', '--import', LOADER]
/** The same, but each file stays a module of its own, as in the published package. The program starts more slowly. */
export const UNBUNDLED_FLAGS = ['--conditions=source', '--import', `${LOADER}?unbundled`]
