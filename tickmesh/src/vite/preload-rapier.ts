/** Lets the browser download Rapier along with the page's script, which otherwise asks for it two round trips later. */
import type { Plugin, Rollup } from 'vite'
import { RAPIER_MODULE, wasmName } from './extract-rapier.ts'

const SCRIPT = /<script type="module"[^>]* src="([^"]+)"[^>]*><\/script>/g

export const preloadRapier: Plugin = {
  name: 'tickmesh:preload-rapier',
  generateBundle: {
    // Vite adds the HTML files in this hook.
    order: 'post',
    handler(_options, bundle) {
      if (this.environment.config.build.modulePreload === false) return
      for (const file of Object.values(bundle))
        if (file.type === 'asset' && file.fileName.endsWith('.html') && typeof file.source === 'string')
          file.source = file.source.replace(SCRIPT, (tag, url) => [tag, ...linksFor(tag, url, bundle)].join('\n    '))
    },
  },
}

/** A page that imports its game with `import()` gets no links, because its author wants that download later. */
function linksFor(scriptTag: string, url: string, bundle: Rollup.OutputBundle): string[] {
  const files = Object.values(bundle)
  const chunks = files.filter((file) => file.type === 'chunk')
  const entry = chunks.find(({ fileName }) => url.endsWith(`/${fileName}`))
  if (entry === undefined) return []
  const loaded = new Set([entry])
  for (const { imports } of loaded) for (const chunk of chunks) if (imports.includes(chunk.fileName)) loaded.add(chunk)
  const modules = [...loaded].flatMap(({ moduleIds }) => moduleIds)
  const base = url.slice(0, -entry.fileName.length)
  const nonce = / nonce="[^"]*"/.exec(scriptTag)?.[0] ?? ''
  const link = (kind: string, name: string) => `<link ${kind} crossorigin href="${base}${name}"${nonce}>`
  return ['2', '3'].flatMap((dimensions) => {
    const engine = new RegExp(`/physics/rapier${dimensions}d\\.[jt]s$`)
    const wasm = files.find((file) => file.type === 'asset' && file.names.includes(wasmName(dimensions)))
    const bindings = chunks.find(({ moduleIds }) => moduleIds.some((id) => RAPIER_MODULE.exec(id)?.[1] === dimensions))
    if (wasm === undefined || bindings === undefined || !modules.some((id) => engine.test(id))) return []
    const links = [link('rel="preload" as="fetch"', wasm.fileName)]
    return loaded.has(bindings) ? links : [...links, link('rel="modulepreload"', bindings.fileName)]
  })
}
