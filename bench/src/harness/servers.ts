/** The servers that a bench can choose from. */
import { peerVersion } from './peers-folder.ts'
import type { ServerSetup } from './server-setup.ts'

interface ServerChoice extends Pick<ServerSetup, 'kind' | 'transport' | 'usesLinks'> {
  readonly title: string
}

const colyseus = `Colyseus ${peerVersion('@colyseus/core')}`
const [ws, uws] = [{ transport: 'ws' }, { transport: 'uWebSockets.js' }] as const

export const SERVERS = {
  'hand-written-ws': { ...ws, kind: 'hand-written', title: 'hand-written on ws' },
  'hand-written-links': {
    ...ws,
    kind: 'hand-written',
    usesLinks: true,
    title: "hand-written on Tickmesh's socket code",
  },
  'hand-written-uws': { ...uws, kind: 'hand-written', title: 'hand-written on uWebSockets.js' },
  'tickmesh-ws': { ...ws, kind: 'tickmesh', title: 'Tickmesh on ws' },
  'tickmesh-uws': { ...uws, kind: 'tickmesh', title: 'Tickmesh on uWebSockets.js' },
  'tickmesh-deployed': { ...ws, kind: 'tickmesh', title: 'Tickmesh as deployed' },
  colyseus: { ...ws, kind: 'colyseus', title: colyseus },
  'colyseus-uws': { ...uws, kind: 'colyseus', title: `${colyseus} on uWebSockets.js` },
  'socket-io': { ...ws, kind: 'socket-io', title: `socket.io ${peerVersion('socket.io')}` },
  nengi: { ...ws, kind: 'nengi', title: `nengi ${peerVersion('nengi')}` },
} satisfies Record<string, ServerChoice>

export type ServerId = keyof typeof SERVERS
