/**
 * The harness of the benches that load a real server. It takes a game, a server and a crowd:
 *
 *     const server = await BenchServer.start({ name: 'load', hz: 20 }, 'colyseus')
 *     const { served, played } = await server.play(crowd, () => server.measure(crowd, 3_000))
 *
 * Each server is compiled, and has a process of its own. CPU is the user and system time of that process, and memory its
 * resident set. A crowd is a `Swarm` of light players in this process, or a `ClientCrowd` of real clients in another.
 */
import { mkdtempSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { setTimeout as wait } from 'node:timers/promises'
import { freePort } from '../../../scripts/rigs/free-ports.ts'
import { type ServerChild, startServerChild } from '../child.ts'
import { buildBench } from './build.ts'
import { buildPeers } from './build-peers.ts'
import type { Crowd } from './crowd.ts'
import type { MeasuredServer, ServerFigures } from './measured-process.ts'
import { loadNativeUws } from './native-uws.ts'
import type { BenchGame, ServerSetup } from './server-setup.ts'
import { SERVERS, type ServerId } from './servers.ts'

/**
 * For each game: its server, the clients, and the process of a `ClientCrowd`. Except in the load game, a server is named
 * `GAME-server-process` and a client `KIND-GAME-client`, here as in `bench/peers`.
 */
const PROGRAMS = {
  load: [
    'load/server-process',
    'peers/tickmesh-client',
    'peers/hand-written-client',
    'peers/workloads/players-process',
  ],
  dice: ['peers/dice/dice-server-process', 'peers/dice/tickmesh-dice-client', 'peers/workloads/players-process'],
  cards: ['cards/cards-server-process', 'cards/tickmesh-cards-client', 'cards/players-process'],
  interest: ['interest/interest-server-process'],
}
/** The crowd counts from this long after the server has begun to measure. */
const SERVER_BEGINS_MS = 150
/** How long a server needs to close its rooms after their players have left. */
const ROOMS_END_MS = 800

interface Programs {
  /** The module with the framework's real client. */
  readonly client: URL
  readonly playersProcess: URL
}

export class BenchServer {
  readonly setup: ServerSetup
  readonly programs: Programs
  readonly #child: ServerChild<MeasuredServer>

  private constructor(setup: ServerSetup, programs: Programs, child: ServerChild<MeasuredServer>) {
    this.setup = setup
    this.programs = programs
    this.#child = child
  }

  /** Throws if the server cannot run on this machine. `flags` are for its Node. */
  static async start(game: BenchGame, id: ServerId, flags: readonly string[] = []): Promise<BenchServer> {
    const setup: ServerSetup = { ...game, ...SERVERS[id], ...(id === 'tickmesh-deployed' && (await deployment())) }
    if (setup.transport === 'uWebSockets.js') await loadNativeUws()
    const ours = await buildBench(game.name, PROGRAMS[game.name])
    const built = setup.kind === 'tickmesh' || setup.kind === 'hand-written' ? ours : await buildPeers()
    const prefix = game.name === 'load' ? '' : `${game.name}-`
    const child = await startServerChild<MeasuredServer>(new URL(`${prefix}server-process.js`, built), setup, { flags })
    const client = new URL(`${setup.kind}-${prefix}client.js`, built)
    return new BenchServer(setup, { client, playersProcess: new URL('players-process.js', ours) }, child)
  }

  /** Starts the server, and stops it after `use`. */
  static async during<Result>(game: BenchGame, id: ServerId, use: (server: BenchServer) => Promise<Result>) {
    const server = await BenchServer.start(game, id)
    return use(server).finally(() => server.stop())
  }

  get port(): number {
    return this.#child.port
  }

  get pid(): number {
    return this.#child.pid
  }

  /** For `warmUp` and `settle`. */
  readonly codeBytes = (): Promise<number> => this.#child.ask('codeBytes')

  figures(): Promise<ServerFigures> {
    return this.#child.ask('figures')
  }

  /** The crowd joins, and leaves after `use`. */
  async play<Result>(crowd: Crowd, use: () => Promise<Result>): Promise<Result> {
    try {
      await crowd.join(this.port)
      return await use()
    } finally {
      await crowd.leave()
      await wait(ROOMS_END_MS)
    }
  }

  /** The two results cover slightly different times, so divide each by its own `wallMs`. */
  async measure<Played>(crowd: Pick<Crowd<Played>, 'count'>, ms: number) {
    await this.#child.ask('start')
    await wait(SERVER_BEGINS_MS)
    const counted = await crowd.count()
    await wait(ms)
    const [played, served] = await Promise.all([counted(), this.figures()])
    return { served, played }
  }

  stop(): Promise<void> {
    return this.#child.stop()
  }
}

/** The journals are deleted when this process ends. */
async function deployment(): Promise<Pick<ServerSetup, 'deployed'>> {
  const matchesDir = mkdtempSync(join(tmpdir(), 'tickmesh-bench-'))
  process.once('exit', () => rmSync(matchesDir, { recursive: true, force: true }))
  return { deployed: { udpPort: await freePort(), matchesDir } }
}
