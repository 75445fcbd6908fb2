/** Shards announce their protocol version in a gossip tag. Only shards of one protocol share a cluster. */

/** The last protocol whose shards had no such tag. */
const UNTAGGED_PROTOCOL = 4

export const STOP_ALL_SHARDS = 'Stop all shards of the older release, and start them with the newer one'

export function protocolIn(tags: Readonly<Record<string, string>>): number {
  return Number(tags.protocol ?? UNTAGGED_PROTOCOL)
}
