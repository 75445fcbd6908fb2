/** Tests the table of known options with the real compiler, on a tiny package. */
import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { expect, it, onTestFinished } from 'vitest'
import { knownOptions, optionProblems, tableText } from '../checks/known-options.ts'

const FILES = {
  'tsconfig.json': '{ "compilerOptions": { "lib": ["ES5"], "types": [], "target": "ES2023" } }',
  'package.json': '{ "name": "tickmesh", "exports": { ".": { "source": "./index.ts" } } }',
  'index.ts': `interface Door { knock(how?: { loud?: boolean }): void }
    export declare function open(at: { x: number }, given?: { key?: string; rooms?: Record<string, { size: number }[]> }): Door`,
}

it('a function or a method whose options are not checked is named, and so is a stale table', () => {
  const root = mkdtempSync(join(tmpdir(), 'tickmesh-options-'))
  onTestFinished(() => rmSync(root, { recursive: true }))
  mkdirSync(join(root, 'tickmesh'))
  for (const [file, text] of Object.entries(FILES)) writeFileSync(join(root, 'tickmesh', file), text)
  const table = tableText(knownOptions(root))
  expect(table.match(/'.*'/g)).toEqual([
    "'door.knock': 'loud'",
    "'open': 'key rooms'",
    "'open>rooms': '*'",
    "'open>rooms>*': 'size'",
  ])
  expect(optionProblems(root, table.replace('key ', ''), "checkOptions('open', given)")).toEqual([
    expect.stringContaining('does not fit the types'),
    expect.stringContaining("Call checkOptions('door.knock', options)"),
  ])
})
