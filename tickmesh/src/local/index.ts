/** `tickmesh/local`: play a game whose server runs in the page. */

export type { LocalServerOptions } from './in-browser-server.ts'
export { type LocalServer, localServer } from './local-server.ts'
export { type PlayLocallyOptions, playLocally } from './play-locally.ts'
export type { LocalNetwork } from './simulated-network.ts'
