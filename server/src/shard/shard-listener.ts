/**
 * Where a shard of `--shards` takes its connections. The supervisor has read the first line of the connections that it hands
 * over, and uWebSockets.js cannot be given bytes that were read already. So that library needs a port of the shard's own.
 */
import type { Link } from '@tickmesh/shared/internal'
import type { Entry } from '../connections/connection-guard.ts'
import type { PeerInfo } from '../host/peer-info.ts'
import type { Log } from '../log/log-line.ts'
import { listenOn } from '../transport/choose-listener.ts'
import type { FrontName, Listener, ListenerOptions } from '../transport/listener.ts'
import type { SharedPort } from '../transport/shared-port.ts'
import { listenWs } from '../transport/ws-listener.ts'
import { publicUrl } from './public-url.ts'

export interface ShardListenerOptions extends ListenerOptions {
  readonly accept: (link: Link, entry: Entry, more?: PeerInfo) => void
}

const NEEDS_A_PORT =
  'uWebSockets.js cannot share the port of --shards, so players connect by ws. To use it, give each shard a port of its own: --shard-url ws://game.example:9001'

/** Throws PORT_IN_USE. */
export async function listenAsShard(
  transport: 'auto' | FrontName,
  log: Log,
  options: ShardListenerOptions,
  shared: SharedPort,
): Promise<Listener> {
  if (shared.own === undefined) {
    if (transport === 'uWebSockets.js') log({ level: 'warn', event: 'option-unused', message: NEEDS_A_PORT })
    return listenWs(options, shared)
  }
  const info = { transport: 'ws', playsAt: publicUrl(shared.own.url, options.path) }
  const door = await listenWs({ ...options, accept: (link, entry) => options.accept(link, entry, info) }, shared)
  const own = await listenOn(transport, log, { ...options, port: shared.own.port })
  return {
    name: own.name,
    port: door.port,
    useCertificate(pair) {
      own.useCertificate?.(pair)
      door.useCertificate?.(pair)
    },
    close: () => Promise.all([door.close(), own.close()]).then(() => {}),
  }
}
