/** Parses the text of a network trace, in Tickmesh's format or Mahimahi's. docs/manual/bad-networks.md describes both. */
import { NetError } from '@tickmesh/shared'

export type ParsedTrace =
  | { readonly format: 'delays'; readonly upMs: readonly number[]; readonly downMs: readonly number[] }
  | { readonly format: 'mahimahi'; readonly timesMs: readonly number[] }

interface Row {
  /** The file and the line's number. */
  readonly place: string
  readonly values: readonly string[]
}

const MAX_DELAY_MS = 60_000
const SHOWN_LENGTH = 40
const DELAYS =
  'Each line needs two delays in ms, up and down, with a space between: "20 23.5". Write x for a lost packet, and # before a comment.'
const MAHIMAHI =
  'A file with one column is a Mahimahi trace: whole ms since its start, in ascending order. For delays, write two columns: "20 23.5".'

/** Throws BAD_ARGUMENT with the file and line of the first mistake. */
export function parseTrace(text: string, file: string): ParsedTrace {
  const rows = text.split(/\r\n?|\n/).flatMap((line, index): Row[] => {
    const content = line.replace(/#.*/, '').trim()
    return content === '' ? [] : [{ place: `${file}, line ${index + 1}`, values: content.split(/\s+/) }]
  })
  const [first] = rows
  if (first === undefined) throw new NetError('BAD_ARGUMENT', `The trace ${file} is empty.`, DELAYS)
  if (/^[\d.]+$/.test(first.values.join(' '))) return { format: 'mahimahi', timesMs: readTimes(rows) }
  const [upMs, downMs]: [number[], number[]] = [[], []]
  for (const row of rows) {
    const [up, down, ...more] = row.values
    if (up === undefined || down === undefined || more.length > 0) refuse(row, 'does not have two columns', DELAYS)
    upMs.push(readDelay(row, up))
    downMs.push(readDelay(row, down))
  }
  if (!upMs.some(Number.isFinite) || !downMs.some(Number.isFinite))
    throw new NetError('BAD_ARGUMENT', `The trace ${file} loses every packet of one direction.`, DELAYS)
  return { format: 'delays', upMs, downMs }
}

function readDelay(row: Row, value: string): number {
  if (value.toLowerCase() === 'x') return Number.POSITIVE_INFINITY
  if (/^\+?[\d.]+(e[+-]?\d+)?$/i.test(value) && Number(value) <= MAX_DELAY_MS) return Number(value)
  return refuse(row, `has a value that is not a delay from 0 to ${MAX_DELAY_MS} ms`, DELAYS)
}

function readTimes(rows: readonly Row[]): number[] {
  let lastMs = 0
  return rows.map((row) => {
    const text = row.values.join(' ')
    if (!/^\d+$/.test(text)) refuse(row, 'is not one whole number', MAHIMAHI)
    const timeMs = Number(text)
    if (timeMs < lastMs) refuse(row, `is earlier than the ${lastMs} before it`, MAHIMAHI)
    if (timeMs > lastMs + MAX_DELAY_MS) refuse(row, `follows a gap of more than ${MAX_DELAY_MS} ms`, MAHIMAHI)
    if (timeMs === 0 && row === rows.at(-1)) refuse(row, 'ends the trace before any time has passed', MAHIMAHI)
    lastMs = timeMs
    return timeMs
  })
}

function refuse({ place, values }: Row, problem: string, remedy: string): never {
  throw new NetError(
    'BAD_ARGUMENT',
    `${place}: ${JSON.stringify(values.join(' ').slice(0, SHOWN_LENGTH))} ${problem}.`,
    remedy,
  )
}
