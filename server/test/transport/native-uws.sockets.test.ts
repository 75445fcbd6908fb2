// @module-tag long
/** Runs the tests that this Node skips because it has no native code of uWebSockets.js. Their names mention the library. */
import { spawnSync } from 'node:child_process'
import { join } from 'node:path'
import { expect, it } from 'vitest'
import { nodeForUws } from '../../../scripts/rigs/node-for-uws.ts'
import { rounds } from '../../../scripts/rigs/rounds.ts'
import { readSources } from '../../../scripts/rigs/test-files.ts'

const ROOT = join(import.meta.dirname, '../../..')
/** On that Node, each shard of `all-cores` compiles its sources anew. */
const ONLY_IN_PROVE = /\.prove\.|\/all-cores\./

it('the tests of the native transport pass on a Node that can load it', { timeout: 600_000 }, async () => {
  const files = [...readSources(ROOT)]
    .filter(([path, text]) => path.endsWith('.test.ts') && /\/(native-uws|listener-rig)\.ts'/.test(text))
    .map(([path]) => path)
    .filter((path) => rounds(0, 1) === 1 || !ONLY_IN_PROVE.test(path))
  const { path, env } = await nodeForUws()
  const vitest = join(ROOT, 'node_modules/vitest/vitest.mjs')
  const args = [vitest, 'run', '--mode', 'prove', '--testNamePattern', 'uWebSockets', ...files]
  const { status, stdout, stderr } = spawnSync(path, args, { cwd: ROOT, env, encoding: 'utf8', timeout: 590_000 })
  expect(status, stdout + stderr).toBe(0)
  expect(Number(/^tests: (\d+) passed/m.exec(stdout)?.[1])).toBeGreaterThan(120)
})
