/**
 * Converts a Serf member's tags to and from memberlist's metadata: the byte 0xff and a map of strings. Names such as
 * `__proto__`, which would reach an object's prototype, are dropped.
 */
import { NetError } from '@tickmesh/shared'
import { MAX_META_BYTES } from './messages.ts'
import { SerfMsgpackReader, writeSerfMsgpack } from './msgpack-serf.ts'
import { readUtf8 } from './utf8.ts'

export type Tags = Readonly<Record<string, string>>

const MAGIC = 0xff
const FORBIDDEN = new Set(['__proto__', 'constructor', 'prototype'])

/** Whether `encodeTags` accepts these tags. */
export function tagsFit(tags: Tags): boolean {
  return writeTags(tags).length <= MAX_META_BYTES
}

/** Throws TOO_LARGE if the encoded tags have more than 512 bytes. */
export function encodeTags(tags: Tags): Uint8Array {
  const out = writeTags(tags)
  if (out.length > MAX_META_BYTES) {
    const problem = `the tags take ${out.length} bytes, but gossip allows ${MAX_META_BYTES}.`
    throw new NetError('TOO_LARGE', problem, 'Shorten name, url, zone or cluster.')
  }
  return Uint8Array.from(out)
}

function writeTags(tags: Tags): number[] {
  const out: number[] = [MAGIC]
  writeSerfMsgpack(out, tags)
  return out
}

/**
 * Reads tags from a member's metadata. Metadata that does not begin with the byte 0xff is the value of the tag `role`,
 * as in Serf. Returns undefined if the metadata is malformed.
 */
export function decodeTags(meta: Uint8Array): Tags | undefined {
  if (meta.length === 0) return {}
  if (meta[0] !== MAGIC) {
    const role = readUtf8(meta)
    return role === undefined ? undefined : { role }
  }
  const map = new SerfMsgpackReader(meta, 1, { maxDepth: 1, maxItems: 256, maxRawBytes: MAX_META_BYTES }).map()
  if (map === undefined) return undefined
  const entries: [string, string][] = []
  for (const [key, value] of map) {
    const text = value instanceof Uint8Array ? readUtf8(value) : undefined
    if (text === undefined) return undefined
    if (!FORBIDDEN.has(key)) entries.push([key, text])
  }
  return Object.fromEntries(entries)
}
