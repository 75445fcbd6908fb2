/**
 * Runs tests in virtual time on the code that a built client has, and with it the server of an offline game.
 * production.prove.test.ts starts it. For one file: `npx vitest run -c test/production/vitest.config.ts saves/item-transfers`.
 */
import { fileURLToPath } from 'node:url'
import { defaultServerConditions } from 'vite'
import { defineConfig } from 'vitest/config'
import { FOR_SHORT_RUNS, SOURCE_FLAGS } from '../../scripts/rigs/source-flags.ts'
import { FILES, LEFT_OUT } from './chosen-tests.ts'

export default defineConfig({
  root: fileURLToPath(new URL('../../', import.meta.url)),
  ssr: { resolve: { conditions: ['source', ...defaultServerConditions] } },
  test: {
    include: FILES,
    testNamePattern: new RegExp(`^${LEFT_OUT.map((name) => `(?!.*${name.replaceAll(' ', ' (> )?')})`).join('')}`),
    tags: [{ name: 'long', skip: true }],
    setupFiles: [
      './scripts/rigs/equal-bytes.ts',
      './scripts/rigs/fixed-seed.ts',
      './test/production/check-variants.ts',
    ],
    env: { FULL_ROUNDS: 'no' },
    execArgv: [
      '--min-semi-space-size=32',
      ...FOR_SHORT_RUNS,
      ...SOURCE_FLAGS,
      '--import',
      new URL('production-imports.ts', import.meta.url).href,
    ],
    // Node loads the tests and the packages itself, which is much faster than Vitest's loader.
    server: { deps: { external: [/\.ts$/] } },
    cache: false,
    isolate: false,
    maxWorkers: 1,
    testTimeout: 600_000,
    hookTimeout: 600_000,
    expect: { poll: { timeout: 10_000 } },
  },
})
