import type { Plugin } from 'vite'

const SCRIPT = '/@tickmesh/prelude.js'

/** Makes each page run a module with this code before its own scripts, under the dev server and in a build. */
export function preludeScript(code: string): Plugin {
  return {
    name: 'tickmesh:prelude',
    enforce: 'pre',
    resolveId: (id) => (id === SCRIPT ? SCRIPT : undefined),
    load: (id) => (id === SCRIPT ? code : undefined),
    transformIndexHtml: {
      order: 'pre',
      handler: () => [{ tag: 'script', attrs: { type: 'module', src: SCRIPT }, injectTo: 'head-prepend' }],
    },
  }
}
