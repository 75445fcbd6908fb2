/** A running `tickmesh start`, seen as an operator sees it: by its log, health and metrics. */
import { type ChildProcess, spawn } from 'node:child_process'
import { once } from 'node:events'
import { setTimeout as wait } from 'node:timers/promises'
import { freePort } from '../../../scripts/rigs/free-ports.ts'

const PATIENCE_MS = 120_000
const LOOK_MS = 100
const SHOWN_LOG = 6_000
/** All players of the bench have one address. */
const LIMITS = ['connections-per-address', 'handshakes-per-second', 'rooms-per-minute']

export class StartedGame {
  readonly url: string
  log = ''
  readonly #origin: string
  readonly #child: ChildProcess

  private constructor(
    folder: string,
    port: number,
    flags: readonly string[],
    [program = '', ...before]: readonly string[],
    variables: NodeJS.ProcessEnv,
  ) {
    this.url = `ws://127.0.0.1:${port}/tickmesh`
    this.#origin = `http://127.0.0.1:${port}`
    const args = ['--host', '127.0.0.1', '--port', String(port), ...LIMITS.flatMap((name) => [`--${name}`, '10000'])]
    // Runs share a folder, and must not resume each other's matches. A flag wins over a variable.
    const env = { ...process.env, TICKMESH_KEEP_MATCHES: 'false', TICKMESH_TRUST_LOOPBACK: 'true', ...variables }
    this.#child = spawn(program, [...before, 'start', ...args, ...flags], { cwd: folder, env })
    for (const stream of [this.#child.stdout, this.#child.stderr]) stream?.on('data', (data) => (this.log += data))
  }

  /** Serves the game in `folder` while `use` runs. `command` is the program `tickmesh`. */
  static async during<T>(
    folder: string,
    flags: readonly string[],
    use: (server: StartedGame) => Promise<T>,
    command: readonly string[] = [process.execPath, 'node_modules/.bin/tickmesh'],
    variables: NodeJS.ProcessEnv = {},
  ): Promise<T> {
    const server = new StartedGame(folder, await freePort(), flags, command, variables)
    // Shards end with their supervisor.
    const kill = () => void server.#child.kill('SIGKILL')
    const ended = once(server.#child, 'close')
    process.once('exit', kill)
    try {
      await server.until('the start', () => server.log.includes('The game is at'))
      return await use(server)
    } finally {
      process.off('exit', kill)
      kill()
      await ended
    }
  }

  async until(what: string, isSo: () => boolean | Promise<boolean>): Promise<void> {
    for (const endMs = performance.now() + PATIENCE_MS; !(await isSo()); await wait(LOOK_MS))
      if (performance.now() > endMs || this.#child.exitCode !== null) throw this.#failure(`Waited in vain for ${what}.`)
  }

  /** The values of a metric, by the label `shard`. */
  async metric(name: string): Promise<Map<string, number>> {
    const series = (await this.#get('/metrics')).matchAll(new RegExp(`^${name}\\{.*shard="([^"]+)".*\\} (\\S+)$`, 'gm'))
    return new Map([...series].map(([, shard = '', value]) => [shard, Number(value)]))
  }

  async isReady(): Promise<boolean> {
    return (await this.#get('/readyz')).trim() === 'ready'
  }

  /** Kills the shard that has most rooms. Resolves when the supervisor has started it again. */
  async killBusiest(): Promise<void> {
    const [[shard] = ['']] = [...(await this.metric('tickmesh_rooms'))].sort((a, b) => b[1] - a[1])
    const pid = this.#processOf(shard)
    process.kill(pid, 'SIGKILL')
    await this.until(`a new ${shard}`, () => this.#processOf(shard) !== pid)
  }

  async roll(): Promise<void> {
    this.#child.kill('SIGHUP')
    await this.until('the end of the roll', () => /"roll-(done|failed)"/.test(this.log))
    if (this.log.includes('"roll-failed"')) throw this.#failure('The roll has failed.')
  }

  #processOf(shard: string): number {
    const line = this.log.split('\n').findLast((line) => line.includes('"shard-started"') && line.includes(shard))
    const pid = Number(/process (\d+)/.exec(line ?? '')?.[1])
    if (shard === '' || !(pid > 0)) throw this.#failure(`The log names no process of "${shard}".`)
    return pid
  }

  async #get(path: string): Promise<string> {
    return (await fetch(this.#origin + path, { signal: AbortSignal.timeout(PATIENCE_MS) })).text()
  }

  #failure(problem: string): Error {
    return new Error(`${problem} The server's log ends with:\n${this.log.slice(-SHOWN_LOG)}`)
  }
}
