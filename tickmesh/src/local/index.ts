/** `tickmesh/local`: play a game whose server runs in the page. */

export { type LocalServer, localServer } from './local-server.ts'
export type { LocalServerOptions } from './local-server-options.ts'
export { type PlayLocallyOptions, playLocally } from './play-locally.ts'
export type { LocalNetwork } from './simulated-network.ts'
