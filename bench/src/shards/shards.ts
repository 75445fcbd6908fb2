/**
 * A cluster of real shards on this machine, each in its own process, for tests and benches.
 *
 * A new test needs a program that calls `await serveShard(game, rules)`, such as test/cluster/duel-process.ts. Name the
 * test `*.cluster.prove.test.ts`, and write:
 *
 *     const shards = new Shards(new URL('./duel-process.ts', import.meta.url))
 *     onTestFinished(() => shards.end())
 *     await shards.start(['a', 'b', 'c'])
 *     const player = await join(duel, shards.named('a').status.url, { room: 'den' })
 *     await shards.settled(['den'])
 *     const owner = shards.owner('den')
 *     await owner.kill()              // or freeze(), drain(), move(room, to)
 *     await shards.add(owner.name)    // starts it again
 *
 * A shard's `status` and `events` arrive a moment late, so wait for them with `eventually` or `settled`.
 */
import { randomBytes } from 'node:crypto'
import { eventually } from '../../../scripts/rigs/eventually.ts'
import { Shard } from './shard.ts'
import type { ShardEvent, ShardOptions } from './shard-messages.ts'

/** This includes the start of the processes, which can take 20 s on a busy machine. */
const PATIENCE_MS = 40_000

export class Shards {
  /** The events of all processes, also of those that have ended. */
  readonly events: ShardEvent[] = []
  onEvent: (event: ShardEvent) => void = () => {}
  readonly #byName = new Map<string, Shard>()
  readonly #program: URL
  readonly #options: ShardOptions
  readonly #key = randomBytes(32).toString('base64')

  /** All shards get `options`. */
  constructor(program: URL, options: ShardOptions = {}) {
    this.#program = program
    this.#options = options
  }

  /** The newest process of each name, even if it has ended. */
  get all(): Shard[] {
    return [...this.#byName.values()]
  }

  /** The processes that have not ended. They may be frozen. */
  get living(): Shard[] {
    return this.all.filter(({ isGone }) => !isGone)
  }

  named(name: string): Shard {
    const shard = this.#byName.get(name)
    if (shard === undefined) throw new Error(`no shard is named "${name}". Start it first.`)
    return shard
  }

  /** The first shard starts a new cluster, and the others join it. */
  async start([first = '', ...others]: readonly string[]): Promise<void> {
    await this.add(first)
    await Promise.all(others.map((name) => this.add(name)))
    await this.settled()
  }

  /** Starts a shard, for the first time or after its end, and waits until it has a lease. */
  async add(name: string, options: ShardOptions = {}): Promise<Shard> {
    const shard = this.spawn(name, options)
    await this.until(`${name} to have a lease`, () => shard.status.hasLease)
    return shard
  }

  /** Like `add`, but does not wait. The shard joins the living ones, unless it has an authority to find them. */
  spawn(name: string, own: ShardOptions = {}): Shard {
    const given = { ...this.#options.cluster, ...own.cluster }
    const join = given.authority === undefined ? this.living.flatMap(({ status }) => status.address || []) : []
    const cluster = { cluster: 'processes', name, port: 0, keys: [this.#key], dashboard: false, join, ...given }
    const shard = new Shard(name, this.#program, { ...this.#options, ...own, cluster }, (event) => {
      this.events.push(event)
      this.onEvent(event)
    })
    this.#byName.set(name, shard)
    return shard
  }

  owner(room: string): Shard {
    const [owner, other] = this.living.filter((shard) => shard.room(room) !== undefined)
    if (owner === undefined || other !== undefined)
      throw new Error(`${room} must run on exactly one shard, but does not. Call settled() first.\n${this.#state()}`)
    return owner
  }

  standbys(room: string): Shard[] {
    const shardIds = this.owner(room).room(room)?.standbys ?? []
    return this.living.filter(({ status }) => shardIds.includes(status.shardId))
  }

  /** Returns the events with one of these names. */
  logged(...names: readonly string[]): ShardEvent[] {
    return this.events.filter(({ event }) => names.includes(event))
  }

  /**
   * Waits until the living shards are the members of the cluster, all have a lease, and no room moves. Each room in
   * `rooms` then runs on one shard, and has all its standbys.
   */
  settled(rooms: readonly string[] = []): Promise<void> {
    return this.until(`the cluster to settle with the rooms [${rooms.join()}]`, () => {
      const { living } = this
      const names = living.map(({ name }) => name).sort()
      const standbys = Math.min(this.#options.cluster?.standby?.holders ?? 1, living.length - 1)
      const isSafe = (id: string) => {
        const running = living.flatMap((shard) => shard.room(id) ?? [])
        return running.length === 1 && running[0]?.standbys.length === standbys
      }
      return (
        new Set(living.map(({ status }) => status.view)).size === 1 &&
        living.every(({ status }) => status.hasLease && status.moving === 0 && status.members === names.join()) &&
        rooms.every(isSafe)
      )
    })
  }

  /** Like `eventually`, but waits 40 s, and the error shows the state of each shard. */
  async until(what: string, isSo: () => boolean): Promise<void> {
    await eventually(what, isSo, PATIENCE_MS).catch((error: Error) => {
      throw new Error(`${error.message}\n${this.#state()}`)
    })
  }

  /** Tells the living shards that a process has ended, as a supervisor does. They then need not wait for its lease. */
  reportEnded({ status }: Shard): void {
    for (const shard of this.living) shard.order('endProven', status.shardId)
  }

  /** Kills shards at the same moment. If `isReported` is true, it calls `reportEnded` for each. */
  async kill(victims: readonly Shard[], { isReported = false } = {}): Promise<void> {
    await Promise.all(victims.map((victim) => victim.kill()))
    if (isReported) for (const victim of victims) this.reportEnded(victim)
  }

  end(): Promise<void> {
    return this.kill(this.living)
  }

  #state(): string {
    const lines = this.living.map(({ name, status: { view, members, hasLease, moving, rooms }, events }) => {
      const running = rooms.map(({ id, standbys }) => `${id} (${standbys.length} standbys)`)
      const log = events.slice(-8).map(({ event, message }) => `\n    ${event} ${message}`)
      return `${name}: ${JSON.stringify({ view, members, hasLease, moving, running })}${log.join('')}`
    })
    return lines.join('\n')
  }
}
