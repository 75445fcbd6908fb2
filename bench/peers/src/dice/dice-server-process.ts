/** The child process that runs the dice game on one other framework. It loads only the code of that framework. */

import { answerOrders } from '../../../src/load/measured-process.ts'
import { TickMeter } from '../../../src/load/tick-meter.ts'
import { setupFromParent } from '../../../src/parent.ts'
import type { PeerId } from '../../../src/peers/contenders.ts'

const servers = {
  colyseus: () => import('./colyseus-dice-server.ts'),
  nengi: () => import('./nengi-dice-server.ts'),
  'socket-io': () => import('./socket-io-dice-server.ts'),
}

const { kind } = setupFromParent<{ kind: PeerId }>()
const { start } = await servers[kind]()
// The meter stays empty, because this workload counts no ticks.
answerOrders(await start(), new TickMeter(0))
