/**
 * Packs messages between shards as msgpack of [protocol, from, to, part, body], and commits, which only members
 * exchange, in their binary form. Reading drops the messages of another protocol, never throws, and limits size and depth.
 * The receiver of `body` must check its content.
 */
import { NetError } from '@tickmesh/shared'
import { decodeControl, encodeControl, MAX_CONTROL_DEPTH, PROTOCOL_VERSION } from '@tickmesh/shared/internal'
import { isShardId } from '../../core/shard-id.ts'
import type { PeerEnvelope } from '../node/cluster-node-api.ts'
import { COMMIT, isCommit, packCommit, unpackCommit } from './tick-commit-codec.ts'

export const MAX_ENVELOPE_BYTES = 4 * 1024 * 1024
const LIMITS = {
  maxBytes: MAX_ENVELOPE_BYTES,
  maxDepth: MAX_CONTROL_DEPTH,
  maxElements: 524_288,
  maxStringBytes: MAX_ENVELOPE_BYTES,
}

const PARTS: ReadonlySet<string> = new Set<PeerEnvelope['part']>([
  'view',
  'rooms',
  'lobby',
  'clock',
  'calls',
  'standby',
  'moves',
])

/** Returns undefined if the message contains something that cannot be packed, or is too large. */
export function packEnvelope(envelope: PeerEnvelope): Uint8Array | undefined {
  if (isCommit(envelope)) return packCommit(envelope)
  const { from, to, part, body } = envelope
  try {
    return encodeControl([PROTOCOL_VERSION, from, to, part, body], LIMITS)
  } catch (error) {
    if (error instanceof NetError) return undefined
    throw error
  }
}

export function unpackEnvelope(bytes: Uint8Array, cluster: string): PeerEnvelope | undefined {
  if (bytes[0] === COMMIT) return unpackCommit(bytes, cluster)
  const decoded = decodeControl(bytes, LIMITS)
  if (!decoded.ok || !Array.isArray(decoded.value) || decoded.value.length !== 5) return undefined
  const [protocol, from, to, part, body]: unknown[] = decoded.value
  if (protocol !== PROTOCOL_VERSION) return undefined
  if (!isShardId(from) || !isShardId(to) || !isPart(part)) return undefined
  return { cluster, from, to, part, body }
}

function isPart(value: unknown): value is PeerEnvelope['part'] {
  return typeof value === 'string' && PARTS.has(value)
}
