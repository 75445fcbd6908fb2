/**
 * Parses the output of `ping`. Its words are translated, and cmd.exe saves them in a code page that the file does not
 * name. So the patterns rely on numbers and punctuation.
 */
import type { RoundTrips, Sample } from './sampled-trace-replay.ts'

/** One run of the command. A file may have several. */
interface Run {
  /** Round trips in ms, by sequence number. */
  readonly replies: Map<number, number>
  /** The highest sequence number that was sent. */
  last: number
  intervalMs?: number
  firstStamp?: { readonly sequence: number; readonly sentMs: number }
}

/** `icmp_seq=7 ttl=55 time=40.3 ms` */
const UNIX_REPLY = /=(\d+),?\s+(?:ident=\d+\s+)?(?:ttl|hlim)=\d+\s[^=<]*[=<]\s*(\d+(?:[.,]\d+)?)/i
/** `Request timeout for icmp_seq 7`, or `icmp_seq=7 Destination Host Unreachable` */
const UNIX_FAILURE = /icmp_seq[= ](\d+)/
/** `60 packets transmitted, 59 received, 1.7% packet loss, time 59082ms`. Only Linux has the time. */
const UNIX_SUMMARY = /^\D*(\d+)\D+\d+\D.*[\s,，、](?:[\d.,]+\s?%|%[\d.,]+)\D*(\d+)?\D*$/
/** `[1700000000.123456]` of `-D`, or `12:30:01.123456` of `--apple-time` */
const TIMESTAMP = /^(?:\[|(\d\d):(\d\d):)(\d+\.\d+)/
/** `time=40ms TTL=55`. A reply over IPv6 has only the address and the time. */
const WINDOWS_REPLY = /[=<](\d+)[^\d=<]+TTL=\d|:[\da-f]*:[^=<]*[=<](\d+)[^\d=<]{1,8}$/i
/** A sentence such as `Request timed out.`, unlike `Control-C` or a prompt. */
const WINDOWS_FAILURE = /^[^>]*(?:[^.]\.|[^ -~].?)$/
const INTERVAL_OPTION = /\bping6?\s(?:.*\s)?-i\s*(\d*[.,]?\d+)/
const DAY_MS = 86_400_000

const numberOf = (text: string | undefined) => Number(text?.replace(',', '.'))

/** `lines` are trimmed, and have no comments. `text` is the whole file. Undefined if no line is a reply. */
export function parsePing(lines: readonly string[], text: string): RoundTrips | undefined {
  const isUnix = lines.some((line) => UNIX_REPLY.test(line))
  // On Windows, -i sets the TTL.
  const defaultIntervalMs = (isUnix && 1000 * numberOf(INTERVAL_OPTION.exec(text)?.[1])) || 1000
  const samples: Sample[] = []
  let [endMs, answered, lost] = [0, 0, 0]
  for (const { replies, last, intervalMs = defaultIntervalMs } of isUnix ? unixRuns(lines) : [windowsRun(lines)]) {
    const sorted = [...replies].sort(([a], [b]) => a - b)
    const hold = (value: number, pings: number) => {
      endMs += pings * intervalMs
      samples.push({ endMs, value })
    }
    for (const [index, [sequence, rttMs]] of sorted.entries()) {
      const missing = (sorted[index + 1]?.[0] ?? last + 1) - sequence - 1
      // One lost ping does not show that the network was down until the next, so it counts as random loss.
      hold(rttMs, missing === 1 ? 2 : 1)
      if (missing === 1) lost++
      if (missing > 1) hold(Number.POSITIVE_INFINITY, missing)
    }
    answered += replies.size
  }
  return answered === 0 ? undefined : { samples, loss: lost / (lost + answered) }
}

/** Linux prints nothing for a lost ping, and macOS reports a timeout for one that is only late. */
function unixRuns(lines: readonly string[]): Run[] {
  const runs: Run[] = []
  let run: Run | undefined
  for (const line of lines) {
    const [, number = UNIX_FAILURE.exec(line)?.[1], rtt] = UNIX_REPLY.exec(line) ?? []
    if (number === undefined) {
      if (/^PING/.test(line)) run = undefined
      else if (run !== undefined) readSummary(run, line)
      continue
    }
    // The mark of a duplicate is `(DUP!)`.
    if (line.includes('!)')) continue
    // Sequence numbers have 16 bits.
    let sequence = run === undefined ? 0 : run.last + (((Number(number) - run.last) << 16) >> 16)
    if (run === undefined || (rtt !== undefined && run.replies.has(sequence))) {
      sequence = Number(number)
      run = { replies: new Map(), last: sequence }
      runs.push(run)
    }
    run.last = Math.max(run.last, sequence)
    if (rtt === undefined) continue
    run.replies.set(sequence, numberOf(rtt))
    readTimestamp(run, line, sequence, numberOf(rtt))
  }
  return runs
}

function readSummary(run: Run, line: string): void {
  const [, sent, totalMs] = UNIX_SUMMARY.exec(line) ?? []
  if (sent === undefined) return
  // Linux counts from 1, and the others from 0.
  run.last = Math.max(run.last, Number(sent) - (totalMs === undefined ? 1 : 0))
  if (Number(totalMs) > 0 && Number(sent) > 1) run.intervalMs = Number(totalMs) / (Number(sent) - 1)
}

function readTimestamp(run: Run, line: string, sequence: number, rttMs: number): void {
  const [, hours = 0, minutes = 0, seconds] = TIMESTAMP.exec(line) ?? []
  if (seconds === undefined) return
  const sentMs = 1000 * (3600 * Number(hours) + 60 * Number(minutes) + Number(seconds)) - rttMs
  run.firstStamp ??= { sequence, sentMs }
  const [pings, passedMs] = [sequence - run.firstStamp.sequence, sentMs - run.firstStamp.sentMs]
  // A time of day starts over at midnight.
  if (pings > 0 && passedMs !== 0) run.intervalMs = (passedMs < 0 ? passedMs + DAY_MS : passedMs) / pings
}

/** Windows prints a line for each ping. The statistics begin with a line that ends in a colon. */
function windowsRun(lines: readonly string[]): Run {
  const run: Run = { replies: new Map(), last: 0 }
  let isPinging = false
  for (const line of lines) {
    const reply = WINDOWS_REPLY.exec(line)
    if (reply !== null) {
      run.replies.set(++run.last, Number(reply[1] ?? reply[2]))
      isPinging = true
    } else if (/[:：]$/.test(line)) isPinging = false
    else if (isPinging && WINDOWS_FAILURE.test(line)) run.last++
  }
  return run
}
