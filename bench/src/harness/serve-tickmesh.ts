import { type Rules, type ServeOptions, serve } from '@tickmesh/server'
import type { Game, Shape } from '@tickmesh/shared'
import type { ServerSetup, StartedServer } from './server-setup.ts'

/** Serves a game with the defaults of `serve`, except that any number of players may come from one address. */
export async function serveTickmesh<S extends Shape>(
  game: Game<S>,
  rules: Rules<S>,
  { transport, deployed }: ServerSetup,
  options: ServeOptions = {},
): Promise<StartedServer> {
  const { port, rooms } = await serve(game, rules, {
    ...options,
    ...(deployed && {
      keepMatches: true,
      matchesDir: deployed.matchesDir,
      webrtc: { portRange: { begin: deployed.udpPort, end: deployed.udpPort } },
    }),
    port: 0,
    host: '127.0.0.1',
    transport,
    development: false,
    limits: { connectionsPerAddress: 100_000, maxConnections: 100_000, maxBusyShare: 1 },
    log: (line) => {
      if (line.level === 'error') console.error(line)
    },
  })
  const players = () => [...rooms.values()].reduce((total, room) => total + room.players.size, 0)
  return { port, counts: () => ({ rooms: rooms.size, players: players() }) }
}
