/** Vite chooses the files behind `#development` and `#texts` by its build conditions. */
import { fileURLToPath } from 'node:url'
import { createServer, defaultClientConditions, defaultServerConditions, type ViteDevServer } from 'vite'
import { afterEach, expect, it, vi } from 'vitest'

const importer = fileURLToPath(new URL('../../shared/src/internal.ts', import.meta.url))
let vite: ViteDevServer | undefined

afterEach(async () => {
  await vite?.close()
  vi.unstubAllEnvs()
})

it.each([
  ['development', 'client', 'development-on.ts', 'error-texts-full.ts'],
  ['development', 'ssr', 'development-off.ts', 'error-texts-full.ts'],
  ['production', 'client', 'development-off.ts', 'error-texts-short.ts'],
  ['production', 'ssr', 'development-off.ts', 'error-texts-full.ts'],
] as const)('in %s, code for the %s gets %s and %s', async (mode, environment, file, texts) => {
  vi.stubEnv('NODE_ENV', mode)
  vite = await createServer({
    configFile: false,
    logLevel: 'silent',
    mode,
    server: { middlewareMode: true, ws: false, watch: null },
    optimizeDeps: { noDiscovery: true },
    resolve: { conditions: ['source', ...defaultClientConditions] },
    ssr: { resolve: { conditions: ['source', ...defaultServerConditions] } },
  })
  const found = await vite.environments[environment].pluginContainer.resolveId('#development', importer)
  expect(found?.id).toMatch(new RegExp(`/${file}$`))
  const foundTexts = await vite.environments[environment].pluginContainer.resolveId('#texts', importer)
  expect(foundTexts?.id).toMatch(new RegExp(`/${texts}$`))
})
