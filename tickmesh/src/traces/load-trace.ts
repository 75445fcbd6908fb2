/** Finds the network that an author has named: a profile, or a trace file. */
import { NetError } from '@tickmesh/shared'
import {
  isNetworkProfile,
  loopDelays,
  messageOf,
  NETWORK_PROFILES,
  type NetworkTrace,
  profileTrace,
} from '@tickmesh/shared/internal'
import { encodingOf } from '../platform/text-encoding.ts'
import { mahimahiLink } from './mahimahi-link.ts'
import { type ParsedTrace, parseTrace } from './parse-trace.ts'
import { bandwidthLink, roundTripLink } from './sampled-trace-replay.ts'

/** Throws BAD_ARGUMENT if the name is neither a profile nor a valid trace file. */
export function loadTrace(name: string): NetworkTrace {
  if (isNetworkProfile(name)) return profileTrace(name)
  if (!files().existsSync(name)) {
    const remedy = `Name a trace file, or one of: ${NETWORK_PROFILES.join(', ')}.`
    throw new NetError('BAD_ARGUMENT', `The network "${name}" is neither a profile nor a file.`, remedy)
  }
  const trace = readTrace(name)
  if (trace.format === 'delays')
    return (_, startMs) => ({ up: loopDelays(trace.upMs, startMs), down: loopDelays(trace.downMs, startMs) })
  if (trace.format === 'rtt')
    return (seed, startMs) => ({
      up: roundTripLink(trace, startMs, 2 * seed),
      down: roundTripLink(trace, startMs, 2 * seed + 1),
    })
  if (trace.format === 'bandwidth')
    return (_, startMs) => ({ up: bandwidthLink(trace.samples, startMs), down: bandwidthLink(trace.samples, startMs) })
  // Mahimahi has a file for each direction. A file without its counterpart serves both.
  const timesOf = (extension: string) => {
    const file = name.replace(/\.(up|down)$/, extension)
    const other = file !== name && files().existsSync(file) ? readTrace(file) : trace
    if (other.format === 'mahimahi') return other.timesMs
    throw new NetError('BAD_ARGUMENT', `${name} is a Mahimahi trace, but ${file} is not.`, 'Rename one of them.')
  }
  const [up, down] = [timesOf('.up'), timesOf('.down')]
  return (_, startMs) => ({ up: mahimahiLink(up, startMs), down: mahimahiLink(down, startMs) })
}

/** Reads the `--network` of a bench: `all` profiles, or names with commas between. Checks each of them. */
export function readNetworkNames(list: string): readonly string[] {
  const names = list.split(',').flatMap((name) => (name.trim() === 'all' ? NETWORK_PROFILES : name.trim()))
  for (const name of names) loadTrace(name)
  return [...new Set(names)]
}

function readTrace(file: string): ParsedTrace {
  let text: string
  try {
    const bytes = files().readFileSync(file)
    text = new TextDecoder(encodingOf(bytes)).decode(bytes)
  } catch (error) {
    throw new NetError('BAD_ARGUMENT', `Cannot read the trace ${file}: ${messageOf(error)}.`, 'Name a text file.')
  }
  return parseTrace(text, file)
}

/** Not an import, because `testMatch` also runs in browsers. */
function files() {
  const fs = globalThis.process?.getBuiltinModule?.('node:fs')
  if (fs !== undefined) return fs
  throw new NetError('BAD_ARGUMENT', 'Trace files need Node.', `Here, use one of: ${NETWORK_PROFILES.join(', ')}.`)
}
