import { mkdtempSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { freePort } from '../../../../scripts/rigs/free-ports.ts'
import type { ServerSetup } from '../../load/messages.ts'
import { DEFAULT_RATES } from './rates.ts'

/** The load game as `tickmesh deploy` serves a new action game. Its journals are deleted when this process ends. */
export async function deployedSetup(): Promise<ServerSetup> {
  const deployed = { udpPort: await freePort(), matchesDir: mkdtempSync(join(tmpdir(), 'tickmesh-peers-')) }
  process.once('exit', () => rmSync(deployed.matchesDir, { recursive: true, force: true }))
  const { ticks: hz, states: statesHz } = DEFAULT_RATES
  return { kind: 'tickmesh', hz, statesHz, transport: 'ws', deployed }
}
