/** The flags with which a test starts Node on a program of this repository. */
export const SOURCE_FLAGS = ['--conditions=source', '--import', new URL('load-sources.mjs', import.meta.url).href]
