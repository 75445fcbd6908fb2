/** Compares `loadEnvFiles` with Vite's own `loadEnv`. */
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { loadEnvFiles } from '@tickmesh/server'
import { loadEnv } from 'vite'
import { afterAll, expect, it } from 'vitest'

const folder = mkdtempSync(join(tmpdir(), 'tickmesh-env-'))
afterAll(() => rmSync(folder, { recursive: true }))

const braced = (text: string) => `\${${text}}`
const NAMES = ['E_SET', 'E_EMPTY', 'E_UNSET', 'E_LATER']
const withOperators = (operators: string[], words: string[]) =>
  NAMES.flatMap((name) => operators.flatMap((operator) => words.map((word) => braced(name + operator + word))))
const WORDS = ['', 'a-b', 'http://h:1/?a=b+c', ...NAMES.map(braced)]
/** Tickmesh reads these as Vite does, without a warning. */
const CLEAR = [
  ...WORDS,
  ...['$E_SET/$E_LATER', '\\$E_SET', `\\${braced('E_SET')}`, '5$', '$1', 'a b', 'C:\\dir', 'YQ==', 'é€'],
  ...withOperators([':-', ':+'], [...WORDS, ...withOperators([':-', ':+'], ['x'])]),
]
const DOUBTFUL = [
  ...withOperators(['-', '+', ':=', ':?', '.'], ['x', braced('E_SET')]),
  ...['pa$$word', '$E_UNSET/a', braced(`E_${braced('E_SET')}`), braced(' E_SET '), 'a#b'],
]
const SELF = ['', ':-x', ':+x', '-x'].map((rest) => (name: string) => `a${braced(name + rest)}`)

/** Returns the lines that Tickmesh reads differently from Vite, and those that it warns of. */
function compare(writers: readonly ((name: string) => string)[], encode = (text: string) => text) {
  const entries = writers.map((write, index) => ({ name: `VITE_E${index}`, text: write(`VITE_E${index}`) }))
  const lines = ['# a comment', 'E_SET=harbour', 'E_EMPTY=', ...entries.map(({ text }) => text), 'E_LATER=late']
  writeFileSync(join(folder, '.env'), encode(`${lines.join('\n')}\n`))
  const ofVite = loadEnv('production', folder)
  try {
    const warnings = loadEnvFiles([join(folder, '.env')]).join('\n')
    const those = (test: (name: string) => boolean) => entries.filter(({ name }) => test(name)).map(({ text }) => text)
    return {
      different: those((name) => process.env[name] !== ofVite[name]),
      warned: those((name) => warnings.includes(`the value of ${name} `)),
    }
  } finally {
    loadEnvFiles([])
  }
}

it('a clear line has the value that Vite reads, without a warning', () => {
  const forms = [
    (name: string, value: string) => `${name}=${value}`,
    (name: string, value: string) => `export ${name} = "<${value}>\\n# b" # comment`,
    (name: string, value: string) => `${name}=\`${value}\nb\``,
  ]
  const writers = CLEAR.flatMap((value) => forms.map((form) => (name: string) => form(name, value)))
  expect(compare(writers)).toEqual({ different: [], warned: [] })
  expect(compare(writers.slice(0, 60), (text) => text.replaceAll('\n', '\r\n'))).toEqual({ different: [], warned: [] })
})

it('any other line has the value that Vite reads, or a warning', () => {
  const values = [...DOUBTFUL, ...[...CLEAR.slice(0, 30), ...DOUBTFUL].map((value) => `'${value}'`), '"a\\rb"']
  const { different, warned } = compare([
    ...values.map((value) => (name: string) => `${name}=${value}`),
    ...SELF.map((value) => (name: string) => `${name}=${value(name)}`),
    ...SELF.map((value) => (name: string) => `${name}=first\n${name}=${value(name)}`),
    (name) => `${name}=${braced(`${name}_B`)}\n${name}_B=${braced(name)}`,
  ])
  expect(different.length).toBeGreaterThan(50)
  expect(different.filter((line) => !warned.includes(line))).toEqual([])
})
