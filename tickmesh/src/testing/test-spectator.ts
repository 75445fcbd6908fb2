/** One spectator of a test match: a real client with virtual time, which has no seat and no inputs. */

import type { SpectateOptions } from '@tickmesh/client'
import type { Shape } from '@tickmesh/shared'
import type { TestNetwork } from './test-network.ts'
import type { TestPlayer } from './test-player.ts'

export interface TestSpectatorOptions<S extends Shape>
  extends Pick<SpectateOptions<S>, 'room' | 'auth' | 'guest' | 'delayMs'> {
  readonly network?: TestNetwork | string
}

/** The members of a test's player that only watch. `room.state` is the spectators' view of the private state. */
export type TestSpectator<S extends Shape> = Pick<
  TestPlayer<S>,
  'room' | 'state' | 'events' | 'messages' | 'disconnect' | 'reconnect' | 'leave'
>
