/** Real Serf agents in their own processes on loopback, and shards that gossip with them. All end after each test. */
import { type ChildProcess, execFile, spawn } from 'node:child_process'
import { once } from 'node:events'
import { fileURLToPath } from 'node:url'
import { promisify } from 'node:util'
import { findServer } from '../../../../scripts/install/servers.mjs'
import { eventually } from '../../../../scripts/rigs/eventually.ts'
import { freePort } from '../../../../scripts/rigs/free-ports.ts'
import { SOURCE_FLAGS } from '../../../../scripts/rigs/source-flags.ts'
import { NO_HOSTING } from '../../../src/cluster/hosting/api.ts'
import { PreviousGenerationShards } from '../../../src/cluster/membership/previous-generation-shards.ts'
import { type ClusterOptions, checkClusterOptions } from '../../../src/cluster/net/cluster-options.ts'
import { Keyring } from '../../../src/cluster/net/keyring.ts'
import type { ClusterStatus } from '../../../src/cluster/node/cluster-node-api.ts'
import type { CreateRequest, LocateAnswer } from '../../../src/core/room-location.ts'
import { ClusterAdmin } from '../../../src/shard/cluster-admin.ts'
import { ClusterRuntime, type RuntimeCounts, type RuntimeEvents } from '../../../src/shard/cluster-runtime.ts'
import { RoomFinder } from '../../../src/shard/room-finder.ts'
import { NO_MOVES } from '../node/no-migrations.ts'

const run = promisify(execFile)

const found = findServer('serf')
/** If Serf is not installed and could not be installed, the tests that need it are skipped. */
export const hasSerf = found !== undefined
const SERF = found ?? 'serf'

export interface SerfMember {
  readonly name: string
  readonly addr: string
  readonly status: string
  readonly tags: Readonly<Record<string, string>>
}

/** Collects what a test has opened. `endAll` ends all of it, the latest first. */
export class Ends {
  readonly #all: (() => unknown)[] = []

  add(end: () => unknown): void {
    this.#all.push(end)
  }

  async endAll(): Promise<void> {
    for (const end of this.#all.splice(0).reverse()) await end()
  }
}

export class SerfAgent {
  readonly address: string
  readonly #rpc: string
  log = ''

  private constructor(address: string, rpc: string) {
    this.address = address
    this.#rpc = rpc
  }

  static async start(ends: Ends, name: string, args: readonly string[] = []): Promise<SerfAgent> {
    const [port, rpc] = [await freePort(), await freePort()]
    const agent = new SerfAgent(`127.0.0.1:${port}`, `127.0.0.1:${rpc}`)
    const all = [
      'agent',
      '-profile=local',
      `-node=${name}`,
      `-bind=${agent.address}`,
      `-rpc-addr=${agent.#rpc}`,
      ...args,
    ]
    const child = spawn(SERF, all, { stdio: ['ignore', 'pipe', 'pipe'] })
    ends.add(() => child.kill('SIGKILL'))
    for (const stream of [child.stdout, child.stderr]) {
      stream.on('data', (bytes) => {
        agent.log += bytes
      })
    }
    await eventually(`agent ${name} to start`, async () => (await agent.members()).length > 0)
    return agent
  }

  async members(): Promise<readonly SerfMember[]> {
    const { stdout } = await run(SERF, ['members', '-format=json', `-rpc-addr=${this.#rpc}`])
    return JSON.parse(stdout).members
  }

  /** How the agent lists a member: `alive`, `leaving`, `left` or `failed`; '' if it does not know the member. */
  async statusOf(name: string): Promise<string> {
    return (await this.members()).find((member) => member.name === name)?.status ?? ''
  }
}

/** A shard without rooms: the runtime of its cluster node, and what operators can do with it. */
export class TestShard {
  readonly runtime: ClusterRuntime
  readonly #finder: RoomFinder
  readonly #operator: ClusterAdmin

  constructor(runtime: ClusterRuntime, finder: RoomFinder, keyring: Keyring) {
    this.runtime = runtime
    this.#finder = finder
    this.#operator = new ClusterAdmin({ runtime: () => runtime, finder, keyring, hosting: () => NO_HOSTING })
  }

  get address(): string {
    return this.runtime.address
  }

  get counts(): RuntimeCounts {
    return this.runtime.counts
  }

  status(): ClusterStatus | undefined {
    return this.#operator.status()
  }

  mayAct(): boolean {
    return this.#finder.mayAct()
  }

  create(request: CreateRequest): Promise<LocateAnswer> {
    return this.#operator.create(request)
  }

  locate(id: string): Promise<LocateAnswer> {
    return this.#operator.locate(id)
  }

  close(): Promise<void> {
    return this.runtime.close()
  }
}

export async function startShard(
  ends: Ends,
  options: Partial<ClusterOptions> & { name: string },
  events: Partial<RuntimeEvents> & { breaks?: () => boolean } = {},
): Promise<TestShard> {
  const { breaks = () => false, ...heard } = events
  const checked = checkClusterOptions({ cluster: 'serf-test', port: 0, found: 'alone', ...options })
  const keyring = new Keyring(checked.cluster, checked.keys)
  const earlier = new PreviousGenerationShards()
  let runtime: ClusterRuntime | undefined
  const finder = new RoomFinder(() => runtime, earlier)
  const load = (): number => {
    if (breaks()) throw new Error('a broken invariant')
    return 0
  }
  runtime = await ClusterRuntime.open(checked, {
    url: 'ws://127.0.0.1:8080',
    keyring,
    earlier,
    player: (socket) => socket.destroy(),
    node: { schema: 'abcd' },
    callbacks: {
      ...{ open: () => true, takeOver: () => false, holds: () => [], lost: () => {}, close: () => {} },
      ...{ load, loadOf: () => 0 },
      ...{ heldTo: () => {}, holdersChanged: () => {}, openReplica: () => undefined, diverged: () => {} },
      ...NO_MOVES,
    },
    events: {
      leaseChanged: () => {},
      note: () => {},
      ...heard,
      viewInstalled: (_, before) => {
        if (before === undefined) finder.joined()
      },
      lifeEnded: (reason, isReplaced) => {
        finder.left()
        heard.lifeEnded?.(reason, isReplaced)
      },
    },
  })
  const shard = new TestShard(runtime, finder, keyring)
  ends.add(() => shard.close())
  return shard
}

export async function spawnShard(
  ends: Ends,
  options: Partial<ClusterOptions> & { name: string },
): Promise<{ readonly address: string; readonly child: ChildProcess }> {
  const script = fileURLToPath(new URL('shard-process.ts', import.meta.url))
  const args = [...SOURCE_FLAGS, script, JSON.stringify(options)]
  const child = spawn(process.execPath, args, { stdio: ['ignore', 'pipe', 'inherit'] })
  ends.add(() => child.kill('SIGKILL'))
  const [said] = await once(child.stdout, 'data')
  return { address: `${said}`.trim(), child }
}
