/** Runs the tests that this Node skips because it has no native code of uWebSockets.js. Their names mention the library. */
import { spawnSync } from 'node:child_process'
import { globSync, readFileSync } from 'node:fs'
import { join } from 'node:path'
import { expect, it } from 'vitest'
import { nodeForUws } from '../../../scripts/rigs/node-for-uws.ts'

const ROOT = join(import.meta.dirname, '../../..')

it('the tests of the native transport pass on a Node that can load it', { timeout: 600_000 }, async () => {
  const files = globSync('{server/test,tickmesh/test,test}/**/*.test.ts', { cwd: ROOT }).filter((path) =>
    /\/(native-uws|listener-rig)\.ts'/.test(readFileSync(join(ROOT, path), 'utf8')),
  )
  const { path, env } = await nodeForUws()
  const vitest = join(ROOT, 'node_modules/vitest/vitest.mjs')
  const args = [vitest, 'run', '--mode', 'prove', '--testNamePattern', 'uWebSockets', ...files]
  const { status, stdout, stderr } = spawnSync(path, args, { cwd: ROOT, env, encoding: 'utf8', timeout: 590_000 })
  expect(status, stdout + stderr).toBe(0)
  expect(Number(/^tests: (\d+) passed/m.exec(stdout)?.[1])).toBeGreaterThan(120)
})
