/**
 * Packs messages between shards as msgpack of [from, to, part, body]. Reading never throws, and limits size and depth.
 * The receiver of `body` must check its content.
 */
import { NetError } from '@tickmesh/shared'
import { decodeControl, encodeControl, isRecord } from '@tickmesh/shared/internal'
import { setBounded } from '../core/bounded-map.ts'
import { isShardId, type ShardId } from '../core/shard-id.ts'
import type { PeerEnvelope } from '../node/cluster-node-api.ts'
import { COMMIT, isCommit, packCommit, unpackCommit } from './tick-commit-codec.ts'

export const MAX_ENVELOPE_BYTES = 4 * 1024 * 1024
const LIMITS = {
  maxBytes: MAX_ENVELOPE_BYTES,
  maxDepth: 16,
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

/** Beyond this many, the oldest shard gets msgpack until its next commit arrives. */
const MAX_BINARY_PEERS = 4_096

/** Sends commits in their binary form to the shards that can read it. Those of 0.5.0 and earlier cannot. */
export class PeerCodec {
  readonly #cluster: string
  readonly #binaryPeers = new Map<ShardId, true>()

  constructor(cluster: string) {
    this.#cluster = cluster
  }

  pack(envelope: PeerEnvelope): Uint8Array | undefined {
    if (!isCommit(envelope)) return packEnvelope(envelope)
    if (this.#binaryPeers.has(envelope.to)) return packCommit(envelope)
    return packEnvelope({ ...envelope, body: { ...envelope.body, takesBinary: true } })
  }

  unpack(bytes: Uint8Array): PeerEnvelope | undefined {
    const isBinary = bytes[0] === COMMIT
    const envelope = (isBinary ? unpackCommit : unpackEnvelope)(bytes, this.#cluster)
    if (envelope === undefined || this.#binaryPeers.has(envelope.from)) return envelope
    if (isBinary || (isRecord(envelope.body) && envelope.body.takesBinary === true))
      setBounded(this.#binaryPeers, envelope.from, true, MAX_BINARY_PEERS)
    return envelope
  }
}

/** Returns undefined if the message contains something that cannot be packed, or is too large. */
export function packEnvelope({ from, to, part, body }: PeerEnvelope): Uint8Array | undefined {
  try {
    return encodeControl([from, to, part, body], LIMITS)
  } catch (error) {
    if (error instanceof NetError) return undefined
    throw error
  }
}

export function unpackEnvelope(bytes: Uint8Array, cluster: string): PeerEnvelope | undefined {
  const decoded = decodeControl(bytes, LIMITS)
  if (!decoded.ok || !Array.isArray(decoded.value) || decoded.value.length !== 4) return undefined
  const [from, to, part, body]: unknown[] = decoded.value
  if (!isShardId(from) || !isShardId(to) || !isPart(part)) return undefined
  return { cluster, from, to, part, body }
}

function isPart(value: unknown): value is PeerEnvelope['part'] {
  return typeof value === 'string' && PARTS.has(value)
}
