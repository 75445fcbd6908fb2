/** The child process that runs the dice game on Tickmesh or by hand. It loads only the code of that server. */

import { answerOrders } from '../../load/measured-process.ts'
import type { ServerSetup } from '../../load/messages.ts'
import { TickMeter } from '../../load/tick-meter.ts'
import { setupFromParent } from '../../parent.ts'

const { kind, hz, transport, hasOnTick } = setupFromParent<ServerSetup & { hasOnTick?: true }>()
const server =
  kind === 'tickmesh'
    ? (await import('./tickmesh-dice-server.ts')).start(hz, transport, hasOnTick === true)
    : (await import('./hand-written-dice-server.ts')).start(transport)

// The meter stays empty: a hook that counts ticks would keep the rooms awake.
answerOrders(await server, new TickMeter(1000 / hz))
