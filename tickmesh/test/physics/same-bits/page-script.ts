/** Prepares what the tests give to a browser: the code of page.ts, and a tape for it. */
import { fileURLToPath } from 'node:url'
import { build, defaultClientConditions } from 'vite'
import type { Tape } from './recompute.ts'

/** Returns a file of this folder with all that it imports, as one module. */
export async function pageScript(file = 'page.ts', define = {}): Promise<string> {
  const entry = fileURLToPath(new URL(file, import.meta.url))
  const [{ output }] = await build({
    configFile: false,
    define,
    logLevel: 'error',
    resolve: { conditions: ['source', ...defaultClientConditions] },
    build: {
      write: false,
      target: 'esnext',
      minify: false,
      lib: { entry, formats: ['es'] },
      rolldownOptions: { output: { codeSplitting: false } },
    },
  })
  return output[0].code
}

export function jsonOf({ head, keyframe, records }: Tape): string {
  const base64 = (bytes: Uint8Array) => Buffer.from(bytes).toString('base64')
  return JSON.stringify({ head, keyframe: base64(keyframe), records: records.map(base64) })
}
