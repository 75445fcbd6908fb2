/**
 * Machines as network namespaces, each with a copy of the built game. The players' namespace has the switch between them.
 * The namespaces end with their processes, and this machine's own network is never changed.
 */
import { execFileSync, spawn, spawnSync } from 'node:child_process'
import { randomBytes } from 'node:crypto'
import { once } from 'node:events'
import { cpSync } from 'node:fs'
import { join } from 'node:path'
import { expect, onTestFailed, onTestFinished } from 'vitest'
import { Child } from '../../../bench/src/child.ts'
import { isRunning } from '../../../tickmesh/src/processes/is-process-running.ts'
import { type Running, SampleProject } from '../../../tickmesh/test/cli/sample-project.ts'
import { builtProject } from '../../../tickmesh/test/supervisor/machine-rig.ts'
import type { Players } from './players-process.ts'

export const PATIENCE = { timeout: 120_000, interval: 1_000 }
export const SWITCH_ADDRESS = '10.78.0.100'
const TOKEN = 'a-token-for-the-metrics'

export function hasNamespaces(): boolean {
  const probe = 'ip link add name switch type bridge && ip link add name one type veth peer name two'
  return spawnSync('unshare', ['--net', 'sh', '-c', probe]).status === 0
}

function inside(pid: number, line: string): void {
  execFileSync('nsenter', ['--target', String(pid), '--net', 'sh', '-ec', line])
}

export class Machine {
  readonly project = new SampleProject()
  readonly address: string
  readonly #cable: string
  readonly #players: Child<Players>
  readonly #space = spawn('unshare', ['--net', 'sh', '-c', 'echo made && exec cat'])
  readonly #runs: Running[] = []

  constructor(number: number, players: Child<Players>) {
    this.address = `10.78.0.${number}`
    this.#cable = `cable${number}`
    this.#players = players
    onTestFailed(() => void process.stderr.write(`\n${this.address}:\n${this.#runs.map((run) => run.text()).join('')}`))
    onTestFinished(() => this.project.remove().finally(() => this.#space.kill('SIGKILL')))
  }

  async plugIn(): Promise<void> {
    await once(this.#space.stdout, 'data')
    const { pid = 0 } = this.#space
    inside(this.#players.pid, `ip link add name ${this.#cable} master switch type veth peer name eth0 netns ${pid}`)
    inside(pid, `ip link set lo up; ip address add ${this.address}/24 dev eth0; ip link set eth0 up`)
    this.setCable('up')
  }

  /** The machine keeps its carrier, and its packets are lost without a trace. */
  setCable(state: 'up' | 'down'): void {
    inside(this.#players.pid, `ip link set ${this.#cable} ${state === 'up' ? 'up master switch' : 'nomaster'}`)
  }

  /** Resolves when all shards of this machine run, with or without a cluster. */
  async start(command: string, shards: number): Promise<void> {
    const variables = `TICKMESH_METRICS_TOKEN=${TOKEN} TICKMESH_LOG_LEVEL=info`
    const run = this.project.runScript(`exec env ${variables} nsenter --target ${this.#space.pid} --net ${command}`)
    this.#runs.push(run)
    for (let started = 0; started < shards; started++) await run.prints(/runs as process/)
  }

  get supervisor(): Running {
    const run = this.#runs.at(-1)
    if (run === undefined) throw new Error(`${this.address} was never started.`)
    return run
  }

  get shardPids(): number[] {
    const started = [...this.supervisor.text().matchAll(/runs as process (\d+)/g)]
    return started.map(([, pid]) => Number(pid)).filter(isRunning)
  }

  /** A power cut: the cable goes first, so that no other machine sees a connection close. */
  async die(): Promise<void> {
    this.setCable('down')
    for (const pid of [this.supervisor.process.pid ?? Number.NaN, ...this.shardPids]) process.kill(pid, 'SIGKILL')
    await this.supervisor.exited
  }

  get(path: string): Promise<string> {
    return this.#players.ask('get', { url: `http://${this.address}:8080${path}`, token: TOKEN })
  }

  /** Returns the value of each shard. */
  async metric(name: string): Promise<number[]> {
    const series = (await this.get('/metrics')).matchAll(new RegExp(`^${name}\\{.*\\} (\\S+)$`, 'gm'))
    return [...series].map(([, value]) => Number(value))
  }

  async total(name: string): Promise<number> {
    return (await this.metric(name)).reduce((sum, value) => sum + value, 0)
  }
}

/** All machines have the same key in their `.env` file. */
export async function machinesRig() {
  const players = new Child<Players>(
    'players',
    new URL('players-process.ts', import.meta.url),
    {},
    {
      command: ['unshare', '--net'],
    },
  )
  onTestFinished(() => players.stop())
  const built = await builtProject()
  // Only a process that answers is certain to have left this machine's namespace.
  await players.ask('look')
  inside(
    players.pid,
    `ip link set lo up; ip link add name switch up type bridge; ip address add ${SWITCH_ADDRESS}/24 dev switch`,
  )
  const env = `TICKMESH_CLUSTER_KEY=${randomBytes(32).toString('base64')}\n`
  const add = async (number: number): Promise<Machine> => {
    const machine = new Machine(number, players)
    await machine.plugIn()
    cpSync(join(built.folder, 'dist'), join(machine.project.folder, 'dist'), { recursive: true })
    machine.project.write({ '.env': env })
    return machine
  }
  let rooms = 0
  return {
    machines: [await add(1), await add(2), await add(3)] as const,
    switchPid: players.pid,
    /** Waits until just these machines are one cluster, in which every room has a standby. */
    async whole(machines: readonly Machine[], shards: number): Promise<void> {
      for (const machine of machines) {
        const members = Array.from({ length: shards }, () => shards * machines.length)
        await expect.poll(() => machine.metric('tickmesh_cluster_members'), PATIENCE).toEqual(members)
        await expect.poll(() => machine.get('/readyz'), PATIENCE).toMatch(/^ready/)
        const unsafe = () => machine.metric('tickmesh_cluster_rooms_unsafe')
        await expect.poll(unsafe, PATIENCE).toEqual(members.map(() => 0))
      }
    },
    /** Opens rooms until `owner` runs two. Each gets a player through each of the `entrances`. */
    async fill(owner: Machine, entrances: readonly Machine[]): Promise<void> {
      while ((await owner.total('tickmesh_rooms')) < 2) {
        const room = `room-${rooms++}`
        for (const { address } of entrances) await players.ask('play', { url: `ws://${address}:8080/tickmesh`, room })
      }
    },
    /** Checks that after `event`, all players get snapshots of the same matches, in the same seats. */
    async playThrough(event: () => Promise<unknown>): Promise<void> {
      const before = await players.ask('look')
      expect(before.length).toBeGreaterThan(0)
      await event()
      const after = await players.ask('look')
      const now = async () =>
        (await players.ask('look')).map(({ place, isConnected, bytesIn }, at) => ({
          ...place,
          plays: isConnected && bytesIn > (after[at]?.bytesIn ?? 0),
        }))
      const same = before.map(({ place }) => ({ ...place, open: true, plays: true }))
      await expect.poll(now, { timeout: 40_000, interval: 500 }).toEqual(same)
    },
  }
}
