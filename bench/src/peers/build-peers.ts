import { buildInto } from '../load/build-servers.ts'
import { installPeers, PEERS_FOLDER } from './peers-folder.ts'

/** Installs and builds the other frameworks. Returns the folder with their servers and clients. */
export function buildPeers(): Promise<URL> {
  installPeers()
  const clients = ['colyseus', 'nengi', 'socket-io'].flatMap((peer) => [`${peer}-client`, `dice/${peer}-dice-client`])
  const cards = ['cards/colyseus-cards-server-process', 'cards/colyseus-cards-client']
  const entries = ['server-process', 'dice/dice-server-process', 'colyseus-duel', ...cards, ...clients]
  // Node cannot load the sources of nengi without a compiler.
  const compiled = ['nengi', 'eventemitter3', 'utf8']
  return buildInto(
    PEERS_FOLDER,
    entries.map((name) => `src/${name}.ts`),
    compiled,
  )
}
