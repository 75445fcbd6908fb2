/** Three shards with the real protocols, and real pages that play and watch the room `main`, in virtual time. */
import { type ClientHost, type JoinOptions, joinThrough, type Room, spectateOver } from '@tickmesh/client'
import { type Game, NetError, type Shape } from '@tickmesh/shared'
import { createLinkPair, Impairment, type Link, type PlainObject } from '@tickmesh/shared/internal'
import { RoomFailoverAddresses } from '../../client-sdk/src/session/room-failover-addresses.ts'
import { RoomGate, type RoomSource } from '../../server/src/cluster/hosting/room-directory.ts'
import { type RestartedShard, RestartRig, type Version } from '../../server/test/cluster/hosting/restart-rig.ts'

const ROOM = 'main'
const STEP_MS = 5
const RTT_MS = 40

function optionsOf(shard: RestartedShard) {
  const source: RoomSource = {
    mayAct: () => shard.node.mayAct(shard.nowMs),
    locate: (id) => new Promise((done) => shard.call((node, nowMs) => node.rooms.locate(id, nowMs, done))),
    create: ({ id = ROOM }) => source.locate(id),
  }
  const directory = new RoomGate(() => source, {
    owned: (room) => shard.rooms.epochOf(room),
    standsBy: (room) => shard.rooms.standsBy(room),
    nowMs: () => shard.nowMs,
    after: (ms, run) => shard.at(shard.nowMs + ms, run),
    patienceMs: 3_000,
  })
  return { directory, spectators: { maxDelayMs: 3_000 }, clusterMs: () => shard.node.clusterMs(shard.nowMs) }
}

export class SpectatedCluster<S extends Shape> {
  readonly rig: RestartRig
  /** Wraps the client's end of each new link. */
  tapClient = (link: Link): Link => link
  readonly #game: Game<S>
  readonly #ends = new Map<Link, RestartedShard>()
  readonly #dead = new Set<RestartedShard>()

  /** The room begins on the first shard, whose version is the first one. */
  constructor(game: Game<S>, versions: readonly Version[], created?: PlainObject) {
    this.#game = game
    this.rig = new RestartRig(
      0,
      versions.map((version) => ({
        ...version,
        options: (shard) => ({ ...optionsOf(shard), ...version.options?.(shard) }),
      })),
    )
    this.rig.run(5_000)
    this.shard(0).call((node, nowMs) =>
      node.rooms.create(
        { id: ROOM, version: node.versions.own, ...(created && { attributes: created }) },
        nowMs,
        () => {},
      ),
    )
    this.rig.run(500)
  }

  shard(index: number): RestartedShard {
    return this.rig.shards[index] as RestartedShard
  }

  get owner(): RestartedShard {
    const owner = this.rig.shards.find((shard) => !this.#dead.has(shard) && shard.rooms.epochOf(ROOM) !== undefined)
    if (owner === undefined) throw new Error('no shard runs the room')
    return owner
  }

  get nowMs(): number {
    return this.rig.time.now()
  }

  sleep(ms: number): Promise<void> {
    return new Promise((resolve) => this.rig.time.at(this.nowMs + ms, resolve))
  }

  async run(ms: number): Promise<void> {
    for (let passed = 0; passed < ms; passed += STEP_MS) {
      this.rig.run(STEP_MS)
      for (let n = 0; n < 10; n++) await undefined
    }
  }

  async until<T>(promise: Promise<T>): Promise<T> {
    let isDone = false
    const end = () => {
      isDone = true
    }
    promise.then(end, end)
    for (let passed = 0; !isDone; passed += STEP_MS) {
      if (passed > 30_000) throw new Error('this did not happen within 30 s of virtual time')
      await this.run(STEP_MS)
    }
    return promise
  }

  join(options: JoinOptions<S> = {}): Promise<Room<S>> {
    return this.until(joinThrough(this.#game, this.owner.url, this.#page(), async (url) => this.#dial(url), options))
  }

  watch(delayMs: number): Promise<Room<S>> {
    const { url } = this.owner
    const redial = async (to: { readonly url: string }) => {
      await this.sleep(3 * RTT_MS)
      return this.#dial(to.url)
    }
    const options = { auth: 'watcher', delayMs, redial, where: new RoomFailoverAddresses(url) }
    return this.until(spectateOver(this.#game, this.#dial(url), this.#page(), options))
  }

  /** Begins to move the room to the shard after its owner. Resolves to the outcome. */
  begin(): Promise<string> {
    const { owner } = this
    const to = this.shard((this.rig.shards.indexOf(owner) + 1) % this.rig.shards.length).node.life
    return new Promise((resolve) => owner.call((node, nowMs) => node.moves.move(ROOM, to, nowMs, resolve)))
  }

  move(): Promise<string> {
    return this.until(this.begin())
  }

  drain(withinMs?: number): void {
    const { owner } = this
    owner.rooms.drain(false, withinMs)
    owner.accept((nowMs) => owner.node.drain(nowMs, withinMs))
  }

  /** Breaks the links of all pages. */
  cut(of?: RestartedShard): void {
    for (const [link, shard] of this.#ends)
      if (shard === (of ?? shard)) link.close({ code: 'CONNECTION_LOST', message: '' })
  }

  kill(shard: RestartedShard): void {
    this.#dead.add(shard)
    this.rig.stop(shard)
    this.cut(shard)
  }

  #page(): ClientHost {
    const { time } = this.rig
    return {
      now: () => time.now(),
      at: (timeMs, run) => time.at(timeMs, run),
      requestFrame: (run) => time.at(time.now() + 16, run),
      isAway: () => false,
      random: () => 0.5,
    }
  }

  #dial(url: string): Link {
    const shard = this.rig.shards.find((one) => one.url === url)
    if (shard === undefined || this.#dead.has(shard)) throw new NetError('CONNECT_FAILED', `${url} is away.`)
    const way = () => new Impairment({ seed: 1, delayMs: RTT_MS / 2 })
    const [near, far] = createLinkPair(this.rig.time, way(), way(), { ordered: true })
    shard.server.host.accept(far)
    this.#ends.set(far, shard)
    return this.tapClient(near)
  }
}
