import type { Shape } from '@tickmesh/shared'
import type { Bots } from '../bots/define-bots.ts'
import type { ServedGame } from '../bots/games-with-bots.ts'
import type { LocalNetwork } from './simulated-network.ts'

export interface LocalServerOptions<S extends Shape> {
  /** Players that the server controls, from `defineBots`. */
  readonly bots?: Bots<S> | undefined
  /** Further games, into which players can travel. */
  readonly games?: readonly ServedGame[] | undefined
  /** What the rules get as `room.options`, as if the lobby had made the room: `{ map: 'desert' }`. */
  readonly roomOptions?: Readonly<Record<string, unknown>> | undefined
  /** Makes the connection of all players worse, such as `{ rttMs: 100, loss: 0.02 }`. */
  readonly network?: LocalNetwork | undefined
  /**
   * Enables development checks. They cost CPU time, because each tick is simulated twice. By default they are on under
   * a dev server, such as Vite's, and off in builds and in Node.
   */
  readonly development?: boolean | undefined
}
