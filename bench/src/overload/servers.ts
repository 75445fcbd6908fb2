/** The servers of the overload bench: `tickmesh start` from the sources, with all its processes on one core. */
import { spawn } from 'node:child_process'
import { randomBytes } from 'node:crypto'
import { mkdir, mkdtemp, rm, writeFile } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { fileURLToPath } from 'node:url'
import { freePorts } from '../../../scripts/rigs/free-ports.ts'
import { SOURCE_FLAGS } from '../../../scripts/rigs/source-flags.ts'
import { BUILT_GAME, BUILT_PAGE, BUILT_SERVER } from '../../../tickmesh/src/project/build-output-paths.ts'
import { StartedGame } from '../cores/started-game.ts'
import { sum } from '../figures.ts'

/** How many processes run rooms. */
export const LAYOUTS = { single: 1, shards: 2, cluster: 3 } as const
export type Layout = keyof typeof LAYOUTS

const PROGRAM = fileURLToPath(new URL('../../../tickmesh/src/cli/main.ts', import.meta.url))
/** It ends with the bench, even if that is killed. */
const SPIN = 'for (const parent = process.ppid; process.ppid === parent; ) for (let n = 0; n < 1e7; n++);'

export class Servers {
  readonly #started: readonly StartedGame[]
  readonly #layout: Layout
  readonly #node: readonly string[]

  private constructor(started: readonly StartedGame[], layout: Layout, node: readonly string[]) {
    this.#started = started
    this.#layout = layout
    this.#node = node
  }

  /** `node` is the command that starts Node on the servers' core. */
  static async during<T>(layout: Layout, node: readonly string[], use: (servers: Servers) => Promise<T>): Promise<T> {
    const folder = await builtGame()
    const all = await flagsOf(layout)
    const start = async (started: readonly StartedGame[]): Promise<T> => {
      const flags = all[started.length]
      const command = [...node, ...SOURCE_FLAGS, PROGRAM]
      if (flags !== undefined) return StartedGame.during(folder, flags, (one) => start([...started, one]), command)
      for (const one of started) await one.until('a lease', () => one.isReady())
      return use(new Servers(started, layout, node))
    }
    return start([]).finally(() => rm(folder, { recursive: true, force: true }))
  }

  get urls(): string[] {
    return this.#started.map(({ url }) => url)
  }

  get log(): string {
    return this.#started.map(({ log }) => log).join('')
  }

  /** Reads the metrics, and returns a function that adds up one of them over all processes. */
  async metrics(): Promise<(name: string) => number> {
    const read = async (url: string) => (await fetch(new URL('/metrics', url.replace('ws', 'http')))).text()
    const text = (await Promise.all(this.urls.map(read))).join('\n')
    return (name) =>
      sum([...text.matchAll(new RegExp(`^${name}(?:\\{.*\\})? (\\S+)$`, 'gm'))].map(([, n]) => Number(n)))
  }

  /**
   * Starts a busy program beside each process that runs rooms, so that these get half of the core. Each has a session of
   * its own, as shards have, because Linux may share a core by sessions. Returns a function that ends them.
   */
  takeCore(): () => void {
    const [program = '', ...args] = this.#node
    const options = { stdio: 'ignore', detached: this.#layout === 'shards' } as const
    const others = Array.from({ length: LAYOUTS[this.#layout] }, () => spawn(program, [...args, '-e', SPIN], options))
    return () => {
      for (const other of others) other.kill('SIGKILL')
    }
  }
}

/** Makes a folder that looks as if `tickmesh build` had built the game. */
async function builtGame(): Promise<string> {
  const folder = await mkdtemp(join(tmpdir(), 'tickmesh-overload-'))
  for (const part of [BUILT_SERVER, BUILT_PAGE]) await mkdir(join(folder, part), { recursive: true })
  await writeFile(
    join(folder, BUILT_SERVER, BUILT_GAME),
    `export * from '${new URL('costly-game.ts', import.meta.url)}'`,
  )
  await writeFile(join(folder, BUILT_PAGE, 'index.html'), '<!doctype html>')
  return folder
}

/** The flags of each `tickmesh start`. */
async function flagsOf(layout: Layout): Promise<string[][]> {
  if (layout !== 'cluster') return [layout === 'shards' ? ['--shards', String(LAYOUTS.shards)] : []]
  const ports = await freePorts(LAYOUTS.cluster)
  const key = randomBytes(32).toString('base64')
  return ports.map((port, at) => [
    ...['--cluster', 'overload', '--name', `shard-${at + 1}`, '--cluster-key', key],
    ...['--cluster-host', '127.0.0.1', '--cluster-port', String(port)],
    ...(at === 0 ? ['--found', 'alone'] : ['--join', `127.0.0.1:${ports[0]}`]),
  ])
}
