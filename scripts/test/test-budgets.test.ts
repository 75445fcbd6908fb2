import { mkdirSync, mkdtempSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { dirname, join } from 'node:path'
import { expect, it, onTestFinished } from 'vitest'
import { overTimeBudget } from '../checks/test-budgets.ts'
import { recordTimes, scaleOf } from '../prove/record.ts'
import { type FileTimes, parseTimes, readTimes, secondsOf, TIMES_FILE, writeTimes } from '../prove/recorded-times.ts'
import type { FileResult } from '../prove/results.ts'

const LONG = `// @module-${'tag'} long`
const seconds = (cpu: number, wall = cpu) => ({ wall, cpu })

function problems(files: Record<string, [text: string, times?: Omit<FileTimes, 'lines'>]>): string {
  const entries = Object.entries(files).map(([name, file]) => [`test/${name}.test.ts`, ...file] as const)
  const times = new Map(entries.flatMap(([path, , own]) => (own === undefined ? [] : [[path, { lines: 1, ...own }]])))
  return overTimeBudget(new Map(entries.map(([path, text]) => [path, text])), times).join('\n')
}

it('a plan within its budgets passes, also with a quick file or a file of `prove` that is not measured yet', () => {
  expect(problems({ a: [LONG, { long: seconds(600) }], b: [''], 'c.prove': [LONG] })).toBe('')
})

it('a long file must have a recorded time, which must be renewed when the file has grown', () => {
  expect(problems({ a: [LONG] })).toContain('--record test/a.test.ts')
  expect(problems({ a: [LONG, { quick: seconds(1) }] })).toContain('no recorded time')
  expect(problems({ a: [LONG + '\n'.repeat(10), { long: seconds(1) }] })).toBe('')
  expect(problems({ a: [LONG + '\n'.repeat(40), { long: seconds(1) }] })).toContain('from 1 to 41 lines')
})

it('too much CPU time fails, and the dearest files are named first', () => {
  const found = problems({ a: [LONG, { long: seconds(1_000) }], b: [LONG, { long: seconds(3_000) }] })
  expect(found).toMatch(/^`\.ci\/run` would take .* may take 35.*\n 3000\.0 s {2}test\/b.*\n 1000\.0 s {2}test\/a/)
})

it('waiting counts if it holds up the other tests in real time', () => {
  const waits = { long: seconds(1, 2_000) }
  expect(problems({ 'a.browser': [LONG, waits] })).toContain('2000.0 s  test/a.browser')
  expect(problems({ a: [LONG, waits] })).toBe('')
})

it('the quick tests have a budget of their own', () => {
  expect(problems({ a: ['', { quick: seconds(600) }] })).toMatch(/^`npm test` would take .* may take 4/)
})

it('a damaged line of the table is an error', () => {
  expect(() => parseTimes('<<<<<<< HEAD\n')).toThrow('has the line "<<<<<<< HEAD"')
})

it('times from a faster machine count more, but neither noise nor a busy machine changes them', () => {
  expect([0.5, 0.9, 2].map((slowness) => scaleOf(slowness))).toEqual([2, 1, 1])
})

it('recording renews the files that passed, keeps the others, and drops those that are gone', () => {
  const root = mkdtempSync(join(tmpdir(), 'tickmesh-times-'))
  onTestFinished(() => rmSync(root, { recursive: true, force: true }))
  mkdirSync(dirname(join(root, TIMES_FILE)), { recursive: true })
  const [passes, fails, gone] = ['test/passes.test.ts', 'test/fails.test.ts', 'test/gone.test.ts']
  writeTimes(root, new Map([passes, fails, gone].map((path) => [path, { lines: 9, long: seconds(5, 7) }])))
  const result = (path: string, failures: string[]) =>
    ({ path, seconds: 2, cpuSeconds: 1, failures }) as unknown as FileResult
  const sources = new Map([passes, fails].map((path) => [path, LONG]))
  recordTimes(root, sources, 'long', [result(passes, []), result(fails, ['✗'])], 3)
  const times = readTimes(root)
  expect(Object.fromEntries(times)).toEqual({
    [passes]: { lines: 1, long: seconds(3, 2) },
    [fails]: { lines: 9, long: seconds(5, 7) },
  })
  expect(secondsOf(times, fails, 'prove')).toEqual(seconds(5, 7))
})
