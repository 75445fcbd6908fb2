/** Bundles fingerprint.ts for the tests in browsers. */
import { fileURLToPath } from 'node:url'
import { build, defaultClientConditions } from 'vite'

/** Returns a script after which a page can call `probe.mathFingerprint()`. */
export async function fingerprintScript(): Promise<string> {
  const entry = fileURLToPath(new URL('./fingerprint.ts', import.meta.url))
  const built = await build({
    configFile: false,
    logLevel: 'error',
    resolve: { conditions: ['source', ...defaultClientConditions] },
    build: { write: false, lib: { entry, formats: ['iife'], name: 'probe' } },
  })
  const [bundle] = Array.isArray(built) ? built : [built]
  if (bundle === undefined || !('output' in bundle)) throw new Error('vite gave no bundle')
  return `${bundle.output[0].code}; globalThis.probe = probe`
}
