/**
 * Rapier's package has its WebAssembly as base64 inside a script. This plugin makes the client load the same bytes from a
 * `.wasm` file, which compresses better and compiles while it downloads.
 *
 * The base64 moves into a chunk that loads only if that file does not. A host may refuse the extension, a policy may
 * forbid `fetch`, or a service worker may have cached only scripts.
 */
import type { Plugin, ResolvedBuildEnvironmentOptions } from 'vite'
import { RAPIER_FALLBACK } from '../static-page/page-manifest.ts'

export const RAPIER_MODULE = /\/rapier([23])d-deterministic-compat\/dist\/rapier\.mjs$/
/** The call that starts the WebAssembly, in the versions of `RAPIER_PACKAGES`. Other versions stay as they are. */
const START = /yield ([\w$]+)\(\{module_or_path:([\w$]+)\.toByteArray\(("AGFzbQ[^"]*")\)\.buffer\}\)/
const WARNING = 'Tickmesh cannot load %s, so it loads a larger copy of Rapier.'

export const wasmName = (dimensions: string): string => `rapier_wasm${dimensions}d_bg.wasm`

export function extractRapier(): Plugin {
  const fallbacks = new Map<string, string>()
  const filter = { id: new RegExp(RAPIER_FALLBACK) }
  return {
    name: 'tickmesh:extract-rapier',
    resolveId: { filter, handler: (id) => (fallbacks.has(id) ? id : undefined) },
    load: { filter, handler: (id) => fallbacks.get(id) },
    transform: {
      filter: { id: RAPIER_MODULE },
      handler(code, id) {
        const dimensions = RAPIER_MODULE.exec(id)?.[1]
        if (dimensions === undefined) return undefined
        const found = START.exec(code)
        if (found === null || isOneFile(this.environment.config.build)) return undefined
        const [call, start, decoder, base64] = found
        const fallback = `\0tickmesh/${RAPIER_FALLBACK}-${dimensions}d`
        fallbacks.set(fallback, `export default ${base64}`)
        const fromBase64 = `import(${JSON.stringify(fallback)}).then(__copy=>${start}({module_or_path:${decoder}.toByteArray(__copy.default).buffer}))`
        const fromFile = `yield ${start}({module_or_path:__wasmUrl}).catch(__error=>(console.warn("${WARNING}",__wasmUrl,__error),${fromBase64}))`
        const replaced = code.slice(0, found.index) + fromFile + code.slice(found.index + call.length)
        return { code: `${replaced}\nimport __wasmUrl from './${wasmName(dimensions)}?url&no-inline'`, map: null }
      },
    },
  }
}

/** Such a build would have the base64 in its script all the same. */
function isOneFile({ lib, rollupOptions }: ResolvedBuildEnvironmentOptions): boolean {
  if (lib !== false) return true
  return [rollupOptions.output ?? []]
    .flat()
    .some(
      ({ format, codeSplitting, inlineDynamicImports }) =>
        format === 'iife' || format === 'umd' || codeSplitting === false || inlineDynamicImports === true,
    )
}
