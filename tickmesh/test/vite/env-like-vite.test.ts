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
const VALUES = [
  ...WORDS,
  ...['$E_SET/$E_LATER', '\\$E_SET', `\\${braced('E_SET')}`, '5$', '$1', 'a b', 'C:\\dir', 'YQ==', 'é€'],
  ...withOperators([':-', ':+', '-', '+'], [...WORDS, ...withOperators([':-', ':+'], ['x'])]),
]

/** Returns the lines that Tickmesh reads differently from Vite. */
function differences(writers: readonly ((name: string) => string)[], encode = (text: string) => text) {
  const entries = writers.map((write, index) => ({ name: `VITE_E${index}`, text: write(`VITE_E${index}`) }))
  const lines = ['# a comment', 'E_SET=harbour', 'E_EMPTY=', ...entries.map(({ text }) => text), 'E_LATER=late']
  writeFileSync(join(folder, '.env'), encode(`${lines.join('\n')}\n`))
  const ofVite = loadEnv('production', folder)
  try {
    loadEnvFiles([join(folder, '.env')])
    return entries.filter(({ name }) => process.env[name] !== ofVite[name]).map(({ text }) => text)
  } finally {
    loadEnvFiles([])
  }
}

it('a line has the value that Vite reads', () => {
  const forms = [
    (name: string, value: string) => `${name}=${value}`,
    (name: string, value: string) => `export ${name} = "<${value}>\\n# b" # comment`,
    (name: string, value: string) => `${name}=\`${value}\nb\``,
  ]
  const writers = VALUES.flatMap((value) => forms.map((form) => (name: string) => form(name, value)))
  expect(differences(writers)).toEqual([])
  const selves = ['', ':-x', ':+x', '-x'].map((rest) => (name: string) => `${name}=${braced(name + rest)}`)
  expect(differences([...selves, (name) => `${name}=a${braced('VITE_E1')}`])).toEqual([])
  expect(differences(writers.slice(0, 60), (text) => text.replaceAll('\n', '\r\n'))).toEqual([])
})
