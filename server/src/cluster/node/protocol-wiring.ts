/** Creates the protocols of a cluster node, and gives each protocol the functions that it needs from the others. */

import { PROTOCOL_VERSION } from '@tickmesh/shared/internal'
import type { ShardId } from '../../core/shard-id.ts'
import type { Lobby } from '../../lobby/state/lobby.ts'
import { Swim } from '../gossip/swim.ts'
import type { SwimHost } from '../gossip/swim-api.ts'
import { ALL_OF_LIFEGUARD, GAME_TIMES } from '../gossip/swim-timing.ts'
import { encodeTags, tagsFit } from '../gossip/tags.ts'
import type { OwnershipCallbacks } from '../ownership/api.ts'
import type { ClusterNodeHost, ClusterNodeOptions } from './cluster-node-api.ts'
import type { RecoveringRoomListings } from './recovering-room-listings.ts'

/** The state of a shard, as it tells others by gossip. */
export type TagStatus = 'joining' | 'ready' | 'draining' | 'leaving'

export function tagsOf(options: ClusterNodeOptions, status: TagStatus): Record<string, string> {
  const { cluster, life: shardId, schema, version = schema, buildName = '', self } = options
  const { url, zone, weight } = self
  const capacity = String(options.capacity ?? weight)
  const game = { schema, ...(version !== schema && { version }), ...(options.upgrades === true && { upgrades: '1' }) }
  const protocol = String(options.protocol ?? PROTOCOL_VERSION)
  const tags = { role: 'tickmesh', cluster, protocol, life: shardId, url, zone, ...game, capacity, status }
  const named = { ...tags, ...(buildName !== '' && { buildName }) }
  const coded = { ...named, ...(options.code !== undefined && { code: options.code }) }
  // Only operators read the build and the zone in the tags, so a long URL is no reason to refuse the start.
  return [coded, named, tags].find((more) => tagsFit({ ...more, status: 'draining' })) ?? { ...tags, zone: '' }
}

export function makeSwim(
  options: ClusterNodeOptions,
  host: ClusterNodeHost,
  callbacks: Pick<SwimHost, 'memberChanged' | 'errorFor'>,
): Swim {
  const { self, random, wallMs } = options
  // Throws now if the tags are too long for gossip. No later status is longer than `draining`.
  encodeTags(tagsOf(options, 'draining'))
  return new Swim(
    {
      name: self.name,
      address: self.address,
      tags: tagsOf(options, 'joining'),
      times: GAME_TIMES,
      lifeguard: ALL_OF_LIFEGUARD,
      random,
      incarnation: Math.max(1, Math.floor(wallMs() / 1000)),
    },
    {
      sendPacket: (to, packet) => host.sendGossip(to, packet),
      exchange: (to, request, id) => host.exchangeGossip(to, request, id),
      ...callbacks,
      note: (event, message) => host.note(event, message),
    },
  )
}

/** Extends the server's callbacks, so that the lobby shows at once what happens to a room. */
export function listingCallbacks(
  host: ClusterNodeHost,
  lobby: Lobby,
  shardId: ShardId,
  recoveringRoomListings: RecoveringRoomListings,
  nowMs: () => number,
): OwnershipCallbacks {
  return {
    versionOfRoom: (id) => host.versionOfRoom?.(id),
    open: (id, epoch, attributes, version) => {
      if (!host.open(id, epoch, attributes, version)) return false
      const known = lobby.room(id)
      // The list may still have an earlier room with this id, marked as lost. The new room replaces it.
      if (known?.owner !== shardId || known.state === 'lost') {
        lobby.put({ id, epoch, state: 'open', players: 0, maxPlayers: 0, attributes: {} })
      }
      return true
    },
    takeOver: (id, epoch) => {
      if (!host.takeOver(id, epoch)) return false
      recoveringRoomListings.takenOver(id, epoch)
      return true
    },
    mayResume: (id) => host.mayResume?.(id) !== false,
    isFull: (of) => host.isFull?.(of) === true,
    prepare: (id, maxMs) => host.prepare?.(id, maxMs) !== false,
    continued: (id) => host.continued?.(id),
    outdated: (id, epoch) => host.outdated?.(id, epoch),
    history: host.history,
    reservedMs: () => host.reservedMs?.() ?? 0,
    matchOf: (id) => host.matchOf?.(id),
    displaced: (...given) => host.displaced?.(...given),
    holds: () => host.holds(),
    findLateCopies: (...asked) => host.findLateCopies?.(...asked) ?? [],
    lost: (id, epoch) => {
      recoveringRoomListings.lost(id, epoch, nowMs())
      host.lost(id, epoch)
    },
    close: (id, why) => {
      host.close(id, why)
      lobby.remove(id)
    },
    handedOver: (id, to, url, epoch) => host.handedOver(id, to, url, epoch),
    load: () => host.load(),
    loadOf: (of) => lobby.loadOf(of),
  }
}
