import { expect, it } from 'vitest'
import { switchedBehaviour } from '../checks/build-switches.ts'

const violationsIn = (code: string) => switchedBehaviour({ path: 'shared/src/row-view.ts', lines: ['', code] })

it.each([
  "import { FULL_TEXTS } from '#texts'",
  "fail(FULL_TEXTS && ['it is wrong.', REMEDY])",
  "warn(FULL_TEXTS ? 'long' : SHORT)",
  'if (FULL_TEXTS && isWrong) { throw wrong() }',
  'if (CHECKS_DEFINITIONS) for (const name of names) checkName(name)',
  'function checkSize() { if (!CHECKS_DEFINITIONS) return }',
])('a text or a check may depend on the build: %s', (code) => {
  expect(violationsIn(code)).toEqual([])
})

it.each([
  'if (FULL_TEXTS) world.onEffect?.(view)',
  'function refuse() { if (FULL_TEXTS && isGone) return false }',
  'if (FULL_TEXTS) { checkName(name); count++ }',
  'if (FULL_TEXTS) checkName(name); else count++',
  'if (!FULL_TEXTS) throw wrong()',
  'const limit = CHECKS_DEFINITIONS ? 1 : 2',
  'FULL_TEXTS && save()',
  'const isServer = FULL_TEXTS',
])('other code may not: %s', (code) => {
  expect(violationsIn(code)).toEqual([`shared/src/row-view.ts:2 ${code}`])
})
