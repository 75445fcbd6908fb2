/** The measured seconds of each test file. They are checked in, so every machine plans and judges by the same figures. */
import { existsSync, readFileSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'

export const TIMES_FILE = 'scripts/prove/recorded-times.tsv'

/** A file's quick tests, its long tests, and all its tests with all their rounds and rows. */
export const PARTS = ['quick', 'long', 'prove'] as const
export type Part = (typeof PARTS)[number]

export interface Seconds {
  readonly wall: number
  /** Includes the programs that the file starts. */
  readonly cpu: number
}

/** `prove` is missing if `npm run prove` runs just the file's quick and long tests. */
export interface FileTimes extends Readonly<Partial<Record<Part, Seconds>>> {
  /** The length of the file when it was measured. */
  readonly lines: number
}

export type RecordedTimes = ReadonlyMap<string, FileTimes>

const HEADER = ['file', 'lines', ...PARTS.flatMap((part) => [`${part} wall`, `${part} CPU`])].join('\t')
const ROW = /^(\S+)\t(\d+)((?:\t-\t-|(?:\t\d+\.\d){2}){3})$/

export const linesOf = (text: string): number => text.split('\n').length

export function parseTimes(text: string): Map<string, FileTimes> {
  const rows = text.split(/\r?\n/).filter((line) => line !== '' && line !== HEADER)
  return new Map(
    rows.map((row) => {
      const [, path, lines, figures = ''] = ROW.exec(row) ?? []
      if (path === undefined) throw new Error(`${TIMES_FILE} has the line "${row}". Delete it, and measure that file.`)
      const seconds = figures.trim().split('\t').map(Number)
      const parts = PARTS.map((part, at) => [part, { wall: seconds[2 * at], cpu: seconds[2 * at + 1] }] as const)
      return [path, { lines: Number(lines), ...Object.fromEntries(parts.filter(([, { cpu }]) => !Number.isNaN(cpu))) }]
    }),
  )
}

export function readTimes(root: string): Map<string, FileTimes> {
  const file = join(root, TIMES_FILE)
  return parseTimes(existsSync(file) ? readFileSync(file, 'utf8') : '')
}

export function writeTimes(root: string, times: RecordedTimes): void {
  const cells = (seconds?: Seconds) => [seconds?.wall.toFixed(1) ?? '-', seconds?.cpu.toFixed(1) ?? '-']
  const rows = [...times].map(([path, file]) => [path, file.lines, ...PARTS.flatMap((part) => cells(file[part]))])
  writeFileSync(join(root, TIMES_FILE), [HEADER, ...rows.map((row) => row.join('\t')).sort(), ''].join('\n'))
}

/** Returns undefined if that part of the file has not been measured. */
export function secondsOf(times: RecordedTimes, path: string, part: Part): Seconds | undefined {
  const file = times.get(path)
  if (file === undefined || part !== 'prove' || file.prove !== undefined) return file?.[part]
  const sum = (kind: keyof Seconds) => (file.quick?.[kind] ?? 0) + (file.long?.[kind] ?? 0)
  return { wall: sum('wall'), cpu: sum('cpu') }
}
