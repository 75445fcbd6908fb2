/** Parses the text of a network trace. docs/manual/bad-networks.md describes the formats. */
import { NetError } from '@tickmesh/shared'
import { advise } from '@tickmesh/shared/internal'
import { parsePing } from './parse-ping.ts'
import type { RoundTrips, Sample } from './sampled-trace-replay.ts'

export type ParsedTrace =
  | { readonly format: 'delays'; readonly upMs: readonly number[]; readonly downMs: readonly number[] }
  | { readonly format: 'mahimahi'; readonly timesMs: readonly number[] }
  | { readonly format: 'bandwidth'; readonly samples: readonly Sample[] }
  | ({ readonly format: 'rtt' } & RoundTrips)

interface Row {
  /** The file and the line's number. */
  readonly place: string
  readonly values: readonly string[]
}

/** Longer than a tunnel's outage, and far below a Unix timestamp. */
const MAX_DELAY_MS = 3_600_000
/** Fewer rising delays may be chance, and a ramp that ends higher is no delay. */
const [MIN_RAMP_ROWS, MAX_RAMP_MS] = [5, 60_000]
const SHOWN_LENGTH = 40
const NUMBER = /^\+?(?:\d+\.?\d*|\.\d+)(?:e[+-]?\d+)?$/i
const HEADER = /^[#\s]*(?:up[\s,;]+down|(seconds|ms)[\s,;]+(?:rtt|([km])(?:bit\/s|bps)))[\s,;]*$/i
/** A terminal's colour codes, and a spreadsheet's quotes. */
const DECORATION = /\p{Cc}\[[\d;]*m|"/gu
const COLUMNS = 'Name the columns in the first line: "seconds Mbit/s", "seconds rtt", or "up down" for delays.'
const DELAYS =
  'Each line needs two delays in ms, up and down, with a space between: "20 23.5". Write x for a lost packet, and # before a comment. For other columns, start with the line "seconds Mbit/s" or "seconds rtt".'
const SAMPLES = 'Each line needs a time and a value, in ascending order of time: "1.5 23.5".'
const MAHIMAHI =
  'A file with one column is a Mahimahi trace: whole ms since its start, in ascending order. For delays, write two columns: "20 23.5".'

/**
 * Throws BAD_ARGUMENT with the file and line of the first mistake.
 *
 * In a table, each value holds until the next time, in both directions. Bandwidth tables and Mahimahi traces have no
 * latency, so their links add 20 ms each way.
 */
export function parseTrace(text: string, file: string): ParsedTrace {
  const lines = text.split(/\r\n?|\n/).map((line) => line.replace(DECORATION, ''))
  const contents = lines.map((line) => (HEADER.test(line) ? '' : line.replace(/#.*/, '').trim()))
  const ping = /[=<]/.test(text) ? parsePing(contents, text) : undefined
  if (ping !== undefined) return { format: 'rtt', ...ping }
  if (contents.some((line) => /\bping.*\d[.:][\d:a-f]|icmp_seq/i.test(line))) {
    const remedy = 'Ping a host that answers, without -q, and save all of the output.'
    throw new NetError('BAD_ARGUMENT', `${file} looks like the output of ping, but has no reply with a time.`, remedy)
  }
  const aboveRows = lines.slice(0, contents.findIndex(Boolean))
  const [header, timeUnit, prefix] = HEADER.exec(aboveRows.find((line) => HEADER.test(line)) ?? '') ?? []
  const rows = contents.flatMap((content, index): Row[] =>
    /^[\s,;]*$/.test(content) ? [] : [{ place: `${file}, line ${index + 1}`, values: cellsOf(content, header) }],
  )
  const [first] = rows
  if (first === undefined) throw new NetError('BAD_ARGUMENT', `The trace ${file} is empty.`, DELAYS)
  if (/^[\d.]+$/.test(first.values.join(' '))) return { format: 'mahimahi', timesMs: readTimes(rows) }
  for (const row of rows)
    if (row.values.length !== 2) refuse(row, 'does not have two columns', timeUnit ? SAMPLES : DELAYS)
  if (timeUnit !== undefined) return readSamples(rows, file, /ms/i.test(timeUnit) ? 1 : 1000, prefix)
  if (header === undefined) checkForTimes(rows, file)
  const [upMs, downMs]: [number[], number[]] = [[], []]
  for (const row of rows) {
    upMs.push(readDelay(row, 0, DELAYS))
    downMs.push(readDelay(row, 1, DELAYS))
  }
  if (!upMs.some(Number.isFinite) || !downMs.some(Number.isFinite))
    throw new NetError('BAD_ARGUMENT', `The trace ${file} loses every packet of one direction.`, DELAYS)
  return { format: 'delays', upMs, downMs }
}

/** Only the header shows whether a comma is a separator or a decimal mark. */
function cellsOf(content: string, header = ''): string[] {
  if (!/[,;]/.test(header)) return content.split(/\s+/)
  const row = header.includes(';') ? content.replaceAll(',', '.') : content
  return row.replace(/[\s,;]+$/, '').split(/\s*[,;]\s*|\s+/)
}

/** A column that keeps rising is probably a time or a counter. It is no error, because a test may ramp up a delay. */
function checkForTimes(rows: readonly Row[], file: string): void {
  const columns = [0, 1].map((column) => rows.map(({ values }) => Number(values[column])))
  const times = columns.find(
    (values) => values.every((value, at) => value >= (values[at - 1] ?? 0)) && new Set(values).size >= MIN_RAMP_ROWS,
  )
  if (times === undefined) return
  const problem = `Column ${columns.indexOf(times) + 1} of ${file} only rises, so it looks like a time, not a delay.`
  if ((times.at(-1) ?? 0) > MAX_RAMP_MS) throw new NetError('BAD_ARGUMENT', problem, COLUMNS)
  if (rows.every(({ values: [up, down] }) => up === down)) return
  const remedy = `It is replayed as a delay in ms. ${COLUMNS}`
  advise({ code: 'AMBIGUOUS_FILE', where: file, problem, remedy })
}

/** `prefix` is the k or M of a bandwidth. Without it, the values are round trips. */
function readSamples(rows: readonly Row[], file: string, unitMs: number, prefix: string | undefined): ParsedTrace {
  const timesMs = rows.map((row) => unitMs * readNumber(row, 0))
  const [firstMs = 0, lastMs = 0] = [timesMs[0], timesMs.at(-1)]
  const meanStepMs = (lastMs - firstMs) / (rows.length - 1) || 1000
  const bytesPerMs = prefix?.toLowerCase() === 'k' ? 0.125 : 125
  const samples = rows.map((row, at) => {
    if ((timesMs[at] ?? 0) < (timesMs[at - 1] ?? 0)) refuse(row, 'is earlier than the line before it', SAMPLES)
    const value = prefix === undefined ? readDelay(row, 1, SAMPLES) : bytesPerMs * readNumber(row, 1)
    return { endMs: (timesMs[at + 1] ?? lastMs + meanStepMs) - firstMs, value }
  })
  const delivers = ({ endMs, value }: Sample, at: number) =>
    prefix === undefined ? Number.isFinite(value) : value * (endMs - (samples[at - 1]?.endMs ?? 0)) >= 1
  if (!samples.some(delivers)) throw new NetError('BAD_ARGUMENT', `The trace ${file} delivers no packet.`, SAMPLES)
  return prefix === undefined ? { format: 'rtt', samples, loss: 0 } : { format: 'bandwidth', samples }
}

function readNumber(row: Row, column: number): number {
  const value = row.values[column] ?? ''
  if (NUMBER.test(value) && Number(value) <= Number.MAX_SAFE_INTEGER) return Number(value)
  return refuse(row, 'has a value that is not a number from 0 to 2^53', SAMPLES)
}

function readDelay(row: Row, column: number, remedy: string): number {
  const value = row.values[column] ?? ''
  if (value.toLowerCase() === 'x') return Number.POSITIVE_INFINITY
  if (NUMBER.test(value) && Number(value) <= MAX_DELAY_MS) return Number(value)
  return refuse(row, `has a value that is not a delay from 0 to ${MAX_DELAY_MS} ms`, remedy)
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
