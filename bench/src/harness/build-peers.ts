import { buildInto } from './build.ts'
import { installPeers, PEERS_FOLDER } from './peers-folder.ts'

const PROGRAMS = [
  ...['server-process', 'colyseus-client', 'nengi-client', 'socket-io-client', 'colyseus-duel'],
  ...['dice/dice-server-process', 'dice/colyseus-dice-client'],
  ...['cards/cards-server-process', 'cards/colyseus-cards-client'],
].map((name) => `src/${name}.ts`)
/** Node cannot load the sources of nengi without a compiler. */
const COMPILED = ['nengi', 'eventemitter3', 'utf8']

let built: Promise<URL> | undefined

/** Installs and builds the other frameworks, once in a process. Returns the folder with their servers and clients. */
export function buildPeers(): Promise<URL> {
  installPeers()
  built ??= buildInto(PEERS_FOLDER, PROGRAMS, COMPILED)
  return built
}
