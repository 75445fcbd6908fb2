import { execFile } from 'node:child_process'
import { mkdirSync, mkdtempSync, readFileSync, rmSync, symlinkSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { dirname, join } from 'node:path'
import { fileURLToPath } from 'node:url'
import { expect, it, onTestFinished } from 'vitest'
import { dealt, FAILED_ROWS, rowsInTurn } from '../rigs/rotation.ts'

const COLUMNS = [
  ['ordered', 'datagram'],
  ['clean', 'lossy', 'wifi', 'lte'],
  ['dots', 'strike', 'crates'],
]
const MATRIX = COLUMNS.reduce((rows, values) => rows.flatMap((row) => values.map((one) => `${row} ${one}`)), ['plays'])

it('each row has exactly one turn, and each turn has every value of every column', () => {
  const groups = dealt(MATRIX, 4)
  expect(groups.flat().sort((a, b) => a - b)).toEqual([...MATRIX.keys()])
  for (const rows of groups) {
    expect(rows).toHaveLength(6)
    expect(rows.flatMap((row) => MATRIX[row]?.split(' '))).toEqual(expect.arrayContaining(COLUMNS.flat()))
  }
})

it.each([1, 2, 3, 9])('of %d rows, some run at each commit, and all within a few commits', (count) => {
  const turns = Array.from({ length: 30 }, (_, commit) => rowsInTurn(MATRIX.slice(0, count), 4, String(commit)))
  for (const rows of turns) expect(rows.length).toBeGreaterThan(0)
  expect(new Set(turns.flat()).size).toBe(count)
})

it('a row that has failed once runs at every commit', { tags: ['long'] }, async () => {
  const inRepository = (path: string) => fileURLToPath(new URL(`../../${path}`, import.meta.url))
  const cwd = mkdtempSync(join(tmpdir(), 'tickmesh-rotation-'))
  onTestFinished(() => rmSync(cwd, { recursive: true, force: true }))
  mkdirSync(dirname(join(cwd, FAILED_ROWS)), { recursive: true })
  symlinkSync(inRepository('node_modules'), join(cwd, 'node_modules'))
  const [runner, reporter] = ['test-runner', 'tally-reporter'].map((name) => inRepository(`scripts/rigs/${name}.ts`))

  function run(FULL_ROUNDS: string, word = 'row'): Promise<string> {
    const test = { globals: true, runner, reporters: [reporter], env: { FULL_ROUNDS, ROTATION: 'a commit' } }
    writeFileSync(join(cwd, 'vitest.config.mjs'), `export default ${JSON.stringify({ test, cacheDir: 'cache' })}`)
    const rows = `describe.each([0, 1, 2, 3])('${word} %d', { meta: { matrix: 1, turns: 4 } }, (row) => {
      it('passes', () => {})
      it('may fail', () => expect(row).not.toBe(${outOfTurn}))
    })`
    writeFileSync(join(cwd, 'a.test.js'), rows)
    const args = [inRepository('node_modules/vitest/vitest.mjs'), 'run']
    return new Promise((resolve) => execFile(process.execPath, args, { cwd }, (_error, printed) => resolve(printed)))
  }
  const names = [0, 1, 2, 3].map((row) => `a.test.js > row ${row}`)
  const outOfTurn = ((rowsInTurn(names, 4, 'a commit')[0] ?? 0) + 1) % 4

  expect(await run('no')).toContain('tests: 2 passed, 0 failed, 0 skipped')
  expect(await run('yes')).toContain('tests: 7 passed, 1 failed, 0 skipped')
  expect(readFileSync(join(cwd, FAILED_ROWS), 'utf8')).toBe(`${names[outOfTurn]}\n`)
  expect(await run('no')).toContain('tests: 3 passed, 1 failed, 0 skipped')
  expect(await run('yes', 'renamed')).toContain("Give that line the row's new name.")
})
