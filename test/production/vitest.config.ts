/**
 * Runs tests in virtual time on the code that a built client has, and with it the server of an offline game.
 * production.test.ts starts it. For one file: `npx vitest run -c test/production/vitest.config.ts saves/item-transfers`.
 */
import { readFileSync } from 'node:fs'
import { fileURLToPath } from 'node:url'
import { defaultServerConditions } from 'vite'
import { defineConfig } from 'vitest/config'
import { FILES, LEFT_OUT } from './chosen-tests.ts'

type Target = string | { readonly [condition: string]: Target }

const root = new URL('../../', import.meta.url)
const CONDITIONS = ['source', 'browser', 'production', 'default']

function fileOf(target: Target = ''): string {
  if (typeof target === 'string') return target
  return fileOf(Object.entries(target).find(([condition]) => CONDITIONS.includes(condition))?.[1])
}

/** Only Tickmesh's own `#imports` get the conditions. Vitest and other dependencies must keep their code for Node. */
const alias = ['shared', 'server', 'client-sdk'].flatMap((folder) => {
  const manifest = new URL(`${folder}/package.json`, root)
  const imports = Object.entries<Target>(JSON.parse(readFileSync(manifest, 'utf8')).imports)
  return imports.map(([find, target]) => ({ find, replacement: fileURLToPath(new URL(fileOf(target), manifest)) }))
})

export default defineConfig({
  root: fileURLToPath(root),
  resolve: { alias },
  ssr: { resolve: { conditions: ['source', ...defaultServerConditions] } },
  test: {
    include: FILES,
    testNamePattern: new RegExp(`^${LEFT_OUT.map((name) => `(?!.*${name})`).join('')}`),
    tags: [{ name: 'long', skip: true }],
    setupFiles: [
      './scripts/rigs/equal-bytes.ts',
      './scripts/rigs/fixed-seed.ts',
      './test/production/check-variants.ts',
    ],
    runner: './scripts/rigs/test-runner.ts',
    env: { FULL_ROUNDS: 'no', ROTATION: process.env.ROTATION ?? '' },
    execArgv: ['--min-semi-space-size=32', '--no-turbo-inlining'],
    cache: false,
    isolate: false,
    maxWorkers: 1,
    testTimeout: 600_000,
    hookTimeout: 600_000,
    expect: { poll: { timeout: 10_000 } },
  },
})
