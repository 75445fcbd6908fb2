/** A worker that serves the built game for a load test, as `tickmesh deploy` sets it up. Only this machine can reach it. */

import { randomUUID } from 'node:crypto'
import { createSocket } from 'node:dgram'
import { once } from 'node:events'
import { join } from 'node:path'
import type { ServeOptions } from '@tickmesh/server'
import { examineSettings, serverNeedsDatabase } from '@tickmesh/server/internal'
import { gamesOf } from '../../../project/game-module.ts'
import { readPackageFile } from '../../../project/package-file.ts'
import { serveGame } from '../../../project/serve-game.ts'
import { startVariables } from '../../deploy/parse-start-script.ts'
import { featuresOf } from '../../deploy/plan.ts'
import { factsOf, type PlayChoices } from '../bench-player.ts'
import { answerTasks, gameErrorCollector } from '../game-worker.ts'
import { gameCopy } from '../load-game-in-worker.ts'
import type { Features } from './load-result.ts'

interface Start {
  readonly choices: PlayChoices
  readonly token: string
  readonly allowed: Features
  /** An empty folder for journals and saves. A test never touches the game's own. */
  readonly folder: string
}

export interface ServerTasks {
  /** `url` is for players. */
  start(task: Start): Promise<{ url: string; features: Features }>
  /** Fails if the game's code has thrown. */
  check(): Promise<void>
}

const NO_LIMIT = 1_000_000
const newGuest = () => ({ id: randomUUID(), isGuest: true })
const RAISED = [
  'maxConnections',
  'connectionsPerAddress',
  'handshakesPerSecond',
  'roomsPerMinute',
  'wrongCodesPerMinute',
] as const

/** Unlike `tickmesh deploy`, this needs neither the sources nor Vite. */
function deployedProject(own: ServeOptions) {
  const packageFile = readPackageFile('.')
  const variables = Object.entries({ ...process.env, ...startVariables(packageFile.scripts?.start) })
  // Other settings may name secrets or files that only the host has.
  const ofCost = variables.filter(([name]) => /^TICKMESH_(?:WEBRTC|KEEP_MATCHES|TRANSPORT)$/.test(name))
  return { packageFile, options: examineSettings([], Object.fromEntries(ofCost), own).merged }
}

/** Deployed players share one UDP port. The author's addresses and TURN servers are left out. */
async function localWebRtc({ webrtc }: ServeOptions) {
  const probe = createSocket('udp4').bind(0, '127.0.0.1')
  await once(probe, 'listening')
  const { port } = probe.address()
  await once(probe.close(), 'close')
  const maxPeers = typeof webrtc === 'object' ? webrtc.maxPeers : undefined
  return { portRange: { begin: port, end: port }, ...(maxPeers !== undefined && { maxPeers }) }
}

answerTasks<ServerTasks>({
  async start({ choices, token, allowed, folder }) {
    const module = await gameCopy(choices.file, 'server')
    const project = deployedProject(module.options)
    const deployed = featuresOf(project)
    const hasWebRtc = deployed.hasWebRtc && allowed.hasWebRtc
    const keepsMatches = deployed.keepsMatches && allowed.keepsMatches
    // Only options that change what a match costs are kept. Others could join the author's cluster, or write files.
    const { transport, maxRewindMs, maxInputWaitMs, limits, authenticate } = project.options
    const options = {
      port: 0,
      host: '127.0.0.1',
      development: false,
      maxRooms: NO_LIMIT,
      maxMemoryShare: 1,
      // Players who have left must not count in the next step.
      graceMs: 0,
      roomIdleMs: 500,
      limits: { ...limits, ...Object.fromEntries(RAISED.map((name) => [name, NO_LIMIT])), maxBusyShare: 1 },
      ops: { metrics: { token } },
      log: gameErrorCollector.log,
      keepsPlayers: true,
      roomOptions: choices.roomOptions,
      ...(hasWebRtc && { webrtc: await localWebRtc(project.options), isRtcOptional: true }),
      ...(keepsMatches && { keepMatches: true, matchesDir: join(folder, 'journals') }),
      ...(serverNeedsDatabase(
        gamesOf(module).map(({ rules }) => rules),
        module.options,
      ) && { database: join(folder, 'saves.db'), authenticate: newGuest }),
      ...(transport !== undefined && { transport }),
      ...(maxRewindMs !== undefined && { maxRewindMs }),
      ...(maxInputWaitMs !== undefined && { maxInputWaitMs }),
      ...(authenticate && choices.auth !== undefined && { authenticate }),
    }
    // In rooms that the players fill, bots would only come and go while the players join.
    const bots = factsOf(module, choices).needsBots ? module.bots : undefined
    const { url } = await serveGame({ ...module, bots, options: {} }, options)
    return { url, features: { hasWebRtc, keepsMatches } }
  },
  check: async () => {},
})
