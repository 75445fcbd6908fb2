import { readdirSync, readFileSync } from 'node:fs'
import { expect, test } from 'vitest'

const folder = new URL('../../src/', import.meta.url)
/** Functions whose results ECMAScript defines to the bit, and constants. */
const allowed = new Set([
  'abs',
  'ceil',
  'floor',
  'imul',
  'max',
  'min',
  'round',
  'sign',
  'sqrt',
  'LOG10E',
  'LN2',
  'LOG2E',
  'PI',
  'SQRT2',
])

test('math, collision and movement use only operations that give the same result in every engine', () => {
  const offences: string[] = []
  const files = ['math', 'collision', 'movement'].flatMap((part) =>
    readdirSync(new URL(part, folder)).map((name) => `${part}/${name}`),
  )
  for (const name of files) {
    const code = readFileSync(new URL(name, folder), 'utf8')
      .replace(/\/\*[\s\S]*?\*\//g, '')
      .replace(/\/\/.*/g, '')
    for (const [, member] of code.matchAll(/\bMath\.(\w+)/g)) {
      if (!allowed.has(member ?? '')) offences.push(`${name}: Math.${member}`)
    }
    if (/\*\*/.test(code)) offences.push(`${name}: **`)
    if (/ % /.test(code)) offences.push(`${name}: %`)
  }
  expect(files.length).toBeGreaterThan(10)
  expect(offences).toEqual([])
})
