/** Importing Tickmesh does not wait for Rapier. This plugin puts the line that waits before code that needs Rapier at once. */
import { resolve } from 'node:path'
import type { Plugin, Rollup } from 'vite'
import { hasRapier } from '../project/installed-rapier.ts'

const SCRIPT = /\.(?:[cm]?[jt]sx?|vue|svelte)(?:\?|$)/
/** These compute a match synchronously. */
const COMPUTES = /import\s*\{[^}]*\bReplay\b[^}]*\}\s*from\s*['"]tickmesh['"]|from\s*['"]tickmesh\/testing\b/

const WAIT_FOR_RAPIER = "import { physicsReady as __physicsReady } from 'tickmesh'; await __physicsReady();"

/** Returns what must run before the code, or ''. */
export function firstLineOf(code: string, isInstalled: () => boolean): string {
  return COMPUTES.test(code) && !code.includes('physicsReady') && isInstalled() ? WAIT_FOR_RAPIER : ''
}

export function prepareFirstUse({ environment }: Pick<Rollup.PluginContext, 'environment'>, code: string, id: string) {
  if (environment.config.consumer !== 'client' || !SCRIPT.test(id) || id.includes('/node_modules/')) return undefined
  const first = firstLineOf(code, () => hasRapier(resolve(id)))
  // No line moves, so the source map stays as it is.
  return first === '' ? undefined : { code: first + code, map: null }
}

export const firstUseInBuild: Plugin = {
  name: 'tickmesh:first-use',
  transform: {
    filter: { code: /['"]tickmesh/ },
    handler(code, id) {
      return prepareFirstUse(this, code, id)
    },
  },
}
