import { buildInto } from '../load/build-servers.ts'
import { installPeers, PEERS_FOLDER } from './peers-folder.ts'

/** Installs and builds the other frameworks. Returns the folder with `server-process.js` and their clients. */
export function buildPeers(): Promise<URL> {
  installPeers()
  const entries = ['server-process', 'colyseus-client', 'nengi-client', 'socket-io-client']
  // Node cannot load the sources of nengi without a compiler.
  const compiled = ['nengi', 'eventemitter3', 'utf8']
  return buildInto(
    PEERS_FOLDER,
    entries.map((name) => `src/${name}.ts`),
    compiled,
  )
}
