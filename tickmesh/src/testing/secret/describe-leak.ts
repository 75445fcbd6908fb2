/** Words the error of `testSecret`: who could tell two secrets apart, when, and by what. */
import { inspect, isDeepStrictEqual } from 'node:util'
import {
  BEAT,
  CONTROL,
  decodeControl,
  HELD_INPUTS,
  KILL_CAM_FRAGMENT,
  LEVEL_PIECE,
  SERVER_CONTROL_LIMITS,
  SHORT_ATTR,
  SHORT_MSG,
  SNAPSHOT,
  SNAPSHOT_FRAGMENT,
  VIEW,
} from '@tickmesh/shared/internal'
import type { Difference, Packet } from './match-trace.ts'

/** One of the two matches, as the observer had it. */
interface Side {
  readonly secret: unknown
  readonly scriptMs: number
  readonly samples: readonly unknown[]
}

const MAX_LINES = 5
const MAX_VALUE_LENGTH = 200
const PACKET_NAMES = new Map([
  [SNAPSHOT, 'a snapshot'],
  [SNAPSHOT_FRAGMENT, 'a piece of a snapshot'],
  [LEVEL_PIECE, 'a piece of the level'],
  [BEAT, 'a heartbeat'],
  [KILL_CAM_FRAGMENT, "a piece of a watched player's view"],
  [HELD_INPUTS, 'inputs of other players'],
  [VIEW, 'a change of room.state'],
  [SHORT_MSG, 'a message'],
  [SHORT_ATTR, 'a change of attributes'],
])

export function describeLeak(name: string, difference: Difference, one: Side, other: Side): string {
  const [first, second] = describePackets(difference)
  const lines = [
    `${name} can tell the secret ${show(one.secret)} from ${show(other.secret)}, ${timeOf(difference.atMs)} into the match.`,
    ...decodedDifferences(one, other),
    `The first packet that differs is ${first}, against ${second}.`,
  ]
  if (one.scriptMs !== other.scriptMs)
    lines.push(
      `\`play\` itself took ${timeOf(one.scriptMs)}, against ${timeOf(other.scriptMs)}. If it waits for something secret, let it wait a fixed time with \`match.run\`.`,
    )
  else if (difference.atMs > one.scriptMs)
    lines.push(`\`play\` had returned at ${timeOf(one.scriptMs)}. Each match runs one second longer.`)
  return lines.join('\n')
}

export function describePackets({ entries }: Difference): string[] {
  const [first, second] = entries.map(describePacket)
  return [`${first}`, first === second ? 'one with other contents' : `${second}`]
}

function describePacket(packet: Packet | undefined): string {
  if (packet === undefined) return 'nothing'
  const { bytes, text, atMs } = packet
  if (bytes === undefined) return `the end of the connection (${text}) at ${timeOf(atMs)}`
  const control = bytes[0] === CONTROL ? decodeControl(bytes.subarray(1), SERVER_CONTROL_LIMITS) : undefined
  const what = control?.ok ? show(control.value) : (PACKET_NAMES.get(bytes[0] ?? 0) ?? 'a packet')
  return `${what} (${bytes.length} bytes at ${timeOf(atMs)})`
}

function decodedDifferences(one: Side, other: Side): string[] {
  for (const [at, ours] of one.samples.entries()) {
    const theirs = other.samples[at]
    if (!isObject(ours) || !isObject(theirs)) continue
    const lines = keysOf(ours, theirs).flatMap((key) => differencesAt(key, ours[key], theirs[key]))
    if (lines.length > MAX_LINES) return [...lines.slice(0, MAX_LINES), `  and ${lines.length - MAX_LINES} more`]
    if (lines.length > 0) return lines
  }
  return ['Its entities, events, messages, attributes and state are the same, but a modified client sees the packets.']
}

function differencesAt(path: string, ours: unknown, theirs: unknown): string[] {
  if (isDeepStrictEqual(ours, theirs)) return []
  if (!isObject(ours) || !isObject(theirs)) return [`  ${path} is ${show(ours)}, against ${show(theirs)}`]
  const pathTo = (key: string) => (Array.isArray(ours) ? `${path}[${key}]` : `${path}.${key}`)
  return keysOf(ours, theirs).flatMap((key) => differencesAt(pathTo(key), ours[key], theirs[key]))
}

const isObject = (value: unknown): value is Record<string, unknown> => typeof value === 'object' && value !== null
const keysOf = (ours: object, theirs: object) => [...new Set([...Object.keys(ours), ...Object.keys(theirs)])]
const timeOf = (ms: number) => `${Number(ms.toFixed(1))} ms`

export function show(value: unknown): string {
  const text = inspect(value, { depth: 4, breakLength: Number.POSITIVE_INFINITY, compact: true })
  return text.length > MAX_VALUE_LENGTH ? `${text.slice(0, MAX_VALUE_LENGTH)}…` : text
}
