/** The child process that runs the server of one other framework. It loads only the code of that framework. */

import { answerOrders } from '../../src/harness/measured-process.ts'
import type { PeerKind, ServerSetup } from '../../src/harness/server-setup.ts'
import { TickMeter } from '../../src/harness/tick-meter.ts'
import { setupFromParent } from '../../src/parent.ts'

const servers = {
  colyseus: () => import('./colyseus-server.ts'),
  nengi: () => import('./nengi-server.ts'),
  'socket-io': () => import('./socket-io-server.ts'),
}

const { kind, hz, statesHz = hz, transport } = setupFromParent<ServerSetup & { kind: PeerKind }>()
const meter = new TickMeter(1000 / hz)
const { start } = await servers[kind]()
answerOrders(await start(hz, meter, statesHz, transport), meter)
