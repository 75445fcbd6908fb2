/** The child process that runs one of the compared servers. It loads only the code of that server. */

import { answerOrders } from '../harness/measured-process.ts'
import type { ServerSetup, StartedServer } from '../harness/server-setup.ts'
import { TickMeter } from '../harness/tick-meter.ts'
import { setupFromParent } from '../parent.ts'

const setup = setupFromParent<ServerSetup>()
const { kind, hz, statesHz = hz, transport } = setup
const meter = new TickMeter(1000 / hz, hz / statesHz)

async function start(): Promise<StartedServer> {
  if (kind === 'tickmesh') return (await import('./our-server.ts')).startOurs(setup, meter)
  if (setup.usesLinks)
    return (await import('./hand-written-link-server.ts')).startHandWrittenOnLinks(hz, meter, statesHz)
  if (transport === 'ws') return (await import('./hand-written-server.ts')).startHandWritten(hz, meter, statesHz)
  return (await import('./hand-written-uws-server.ts')).startHandWrittenUws(hz, meter, statesHz)
}

answerOrders(await start(), meter)
