/** Its seats and empty rooms expire quickly, so that it is idle soon after its players have gone. */
import { serve } from '@tickmesh/server'
import { answerParent } from '../../../bench/src/parent.ts'
import { attackedGame, attackedRules } from '../hostile-peers/attacked-game.ts'
import { openResources } from './open-resources.ts'

const errors: string[] = []
const server = await serve(attackedGame, attackedRules, {
  port: 0,
  host: '127.0.0.1',
  transport: 'ws',
  webrtc: { bindAddress: '127.0.0.1' },
  development: false,
  spectators: {},
  roomIdleMs: 200,
  graceMs: 3_000,
  limits: { handshakesPerSecond: 10_000, roomsPerMinute: 10_000, wrongCodesPerMinute: 10_000, maxBusyShare: 1 },
  log: ({ level, message }) => void (level === 'error' && errors.push(message)),
})

const calls = answerParent({
  address: () => ({ url: server.url }),
  openResources,
  inUse: () => ({
    rooms: server.stats.rooms,
    connections: server.stats.connections,
    peers: server.peerConnections,
    hasSockets: process.getActiveResourcesInfo().includes('TCPSocketWrap'),
    errors,
  }),
})

export type SoakServer = typeof calls
