/** Runs the overload bench for a few seconds, on one server. */
import { spawnSync } from 'node:child_process'
import { fileURLToPath } from 'node:url'
import { expect, it } from 'vitest'
import { SOURCE_FLAGS } from '../../scripts/rigs/source-flags.ts'

it('the bench offers a server four times its players, of whom it turns most away and drops none', () => {
  const main = fileURLToPath(new URL('../src/main.ts', import.meta.url))
  const args = ['overload', '--only', 'single', '--rushes', 'sudden', '--seconds', '8', '--json']
  const { stdout, stderr } = spawnSync(process.execPath, [...SOURCE_FLAGS, main, ...args], { encoding: 'utf8' })
  const result = stdout.trim().split('\n').at(-1) ?? ''
  expect(result, stderr).toMatch(/^\{/)
  const { held, sudden } = JSON.parse(result).single
  expect(sudden).toMatchObject({ offered: 4 * held, seatsLost: 0, pressesAppliedTwice: 0 })
  expect(sudden.inside).toBeLessThan(2 * held)
  expect(sudden.refusalsWithTime).toBeGreaterThan(held)
  expect(sudden.pressesMade).toBeGreaterThan(held)
}, 180_000)
