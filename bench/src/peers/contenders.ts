/** The compared servers, and the clients that play on each. */

import { builtServer } from '../load/build-servers.ts'
import { makeLoadGame, PLAYERS_PER_ROOM } from '../load/load-game.ts'
import type { ServerSetup, Transport } from '../load/messages.ts'
import { loadNativeUws } from '../load/native-uws.ts'
import type { LoadPlayer } from '../load/player.ts'
import { WirePlayer, wireOf } from '../players/wire-player.ts'
import { buildPeers } from './build-peers.ts'
import type { Connect, Place } from './client.ts'
import { connect as connectHandWritten } from './hand-written-client.ts'
import { PeerPlayer } from './peer-player.ts'
import { peerVersion } from './peers-folder.ts'
import { connect as connectTickmesh } from './tickmesh-client.ts'

/** In the order of their turns. CPU times are compared with the first. */
export const CONTENDER_IDS = [
  'hand-written-ws',
  'hand-written-links',
  'hand-written-uws',
  'tickmesh-ws',
  'tickmesh-uws',
  'colyseus',
  'colyseus-uws',
  'socket-io',
  'nengi',
] as const

export type ContenderId = (typeof CONTENDER_IDS)[number]
export type PeerId = Extract<ContenderId, 'colyseus' | 'socket-io' | 'nengi'>

/** Passed as JSON to the process of another framework's server. */
export interface PeerSetup {
  readonly kind: PeerId
  readonly hz: number
  /** The states in a second, if not each tick has one. */
  readonly statesHz?: number
  /** Only Colyseus has a choice. */
  readonly transport?: Transport
}

export interface Contender {
  readonly script: URL
  readonly setup: ServerSetup | PeerSetup
  /** The framework's real client, for the rooms whose moves are checked. */
  readonly connect: Connect
  /** A player of the other rooms. It sends and answers as a real client does, but decodes no states. */
  lightPlayer(place: Place, seed: number): LoadPlayer
}

export function titleOf(id: ContenderId): string {
  return {
    'hand-written-ws': 'hand-written on ws',
    'hand-written-links': "hand-written on Tickmesh's socket code",
    'tickmesh-ws': 'Tickmesh on ws',
    'hand-written-uws': 'hand-written on uWebSockets.js',
    'tickmesh-uws': 'Tickmesh on uWebSockets.js',
    colyseus: `Colyseus ${peerVersion('@colyseus/core')}`,
    'colyseus-uws': `Colyseus ${peerVersion('@colyseus/core')} on uWebSockets.js`,
    'socket-io': `socket.io ${peerVersion('socket.io')}`,
    nengi: `nengi ${peerVersion('nengi')}`,
  }[id]
}

/** Prepares contenders. It installs and builds only what they need, and only once. */
export class Contenders {
  private readonly hz: number
  private peers: Promise<URL> | undefined

  constructor(hz: number) {
    this.hz = hz
  }

  /** Throws if the contender cannot run on this machine. */
  async prepare(id: ContenderId): Promise<Contender> {
    const transport = id.endsWith('-uws') ? 'uWebSockets.js' : 'ws'
    if (transport === 'uWebSockets.js') await loadNativeUws()
    if (id === 'colyseus-uws') return this.peer('colyseus', transport)
    if (id === 'colyseus' || id === 'socket-io' || id === 'nengi') return this.peer(id, transport)
    const script = await builtServer('load')
    if (id.startsWith('tickmesh')) return this.tickmesh(script, transport)
    const usesLinks = id === 'hand-written-links'
    return withOneClient(script, { kind: 'hand-written', hz: this.hz, transport, usesLinks }, connectHandWritten)
  }

  private tickmesh(script: URL, transport: Transport): Contender {
    const wire = wireOf(makeLoadGame(this.hz, PLAYERS_PER_ROOM))
    return {
      script,
      setup: { kind: 'tickmesh', hz: this.hz, transport },
      connect: connectTickmesh,
      lightPlayer: ({ port, room }, seed) => new WirePlayer(wire, { port, room, seed }),
    }
  }

  private async peer(kind: PeerId, transport: Transport): Promise<Contender> {
    this.peers ??= buildPeers()
    const built = await this.peers
    const { connect }: { connect: Connect } = await import(new URL(`${kind}-client.js`, built).href)
    return withOneClient(new URL('server-process.js', built), { kind, hz: this.hz, transport }, connect)
  }
}

/** For a client that skips the decoding by itself if its user does not watch. */
function withOneClient(script: URL, setup: Contender['setup'], connect: Connect): Contender {
  return { script, setup, connect, lightPlayer: (place, seed) => new PeerPlayer(connect, place, seed) }
}
