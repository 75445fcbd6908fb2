/** Three shards with the real code of a cluster, in virtual time. They can be killed and started again. */
import { joinThrough } from '@tickmesh/client'
import { HostedRooms, RoomGate } from '@tickmesh/server/cluster'
import { RoomHost } from '@tickmesh/server/host'
import { NetError } from '@tickmesh/shared'
import { createLinkPair, Impairment } from '@tickmesh/shared/internal'
import { FOUNDED_BY_THREE, NodesRig, RigNode, THREE } from '../../../../server/test/cluster/node/nodes-rig.ts'

export const ROOM = 'main'
const STEP_MS = 10

export interface Watcher {
  /** Gets the functions by which the cluster runs rooms on a shard, and returns those that it should use. */
  tap(runner): object
  record(): object
  /** Gets the errors that shards log, and their reports of standbys that differ. */
  problem(text: string): void
}

class Shard extends RigNode {
  /** Starts the shard's process, with rooms that real clients can join. */
  launch({ random, game, rules, watcher }: Cluster): void {
    this.links = []
    const nowMs = () => this.nowMs
    const wakeAt = (timeMs: number, run: () => void) => this.at(timeMs, run)
    const ask = (question) => new Promise((resolve) => this.call((node) => question(node.rooms, resolve)))
    const mayAct = () => this.node.mayAct(nowMs())
    const source = {
      mayAct,
      locate: (id) => ask((rooms, done) => rooms.locate(id, nowMs(), done)),
      create: ({ id }) => ask((rooms, done) => rooms.create({ id }, nowMs(), done)),
    }
    const gate = new RoomGate(() => source, {
      owned: (room) => this.hosted.epochOf(room),
      standsBy: (room) => this.hosted.standsBy(room),
      nowMs,
      after: (ms, run) => wakeAt(nowMs() + ms, run),
      patienceMs: 3_500,
    })
    this.host = new RoomHost(game, rules, {
      timer: { nowMs, wakeAt },
      entropy: () => random.uint32(),
      directory: gate,
      mayAct,
      clusterMs: () => this.node.clusterMs(nowMs()),
      record: () => watcher.record(),
      log: (line) => line.level === 'error' && watcher.problem(JSON.stringify(line)),
    })
    const note = (event: string, message: string) => {
      if (['replay-differs', 'room-lost', 'replay-failed'].includes(event)) watcher.problem(message)
    }
    this.hosted = new HostedRooms({
      host: watcher.tap(this.host.runner),
      life: () => this.node,
      nowMs,
      wake: () => this.wake(),
      note,
      onOpened: (room) => gate.opened(room),
    })
    const { lease } = this.host.runner
    this.begin(
      { ...FOUNDED_BY_THREE, holders: 1 },
      {
        ...this.hosted.callbacks,
        leaseChanged: (held) => (held ? lease.thaw() : lease.freeze()),
        lifeEnded: (reason) => watcher.problem(`${this.name} has ended: ${reason}`),
        note,
      },
    )
  }
}

export class Cluster extends NodesRig {
  readonly shards = this.nodes as Shard[]

  constructor(game, rules, watcher: Watcher) {
    super([], { weather: { delayMs: 0.5 } })
    Object.assign(this, { game, rules, watcher })
    for (const name of THREE) new Shard(this, name).launch(this)
  }

  get #owner(): Shard {
    return this.shards.find(({ isUp, hosted }) => isUp && hosted.epochOf(ROOM) !== undefined)
  }

  /** Advances virtual time until `isDone` returns true. Throws if that takes longer than `maxMs`. */
  async runUntil(isDone: () => boolean, maxMs: number): Promise<void> {
    const endMs = this.nowMs + maxMs
    while (!isDone()) {
      if (this.nowMs > endMs) throw new Error(`this did not happen within ${maxMs} ms of virtual time: ${isDone}`)
      this.run(STEP_MS)
      for (let turn = 0; turn < 4; turn++) await undefined
    }
  }

  /** Kills the shard that runs the room, and starts it again two seconds later. */
  killOwner(): void {
    const shard = this.#owner
    shard.kill()
    for (const link of shard.links) link.close({ code: 'CONNECTION_LOST', message: 'the shard was killed.' })
    this.after(2_000, () => shard.launch(this))
  }

  moveRoom(done: (outcome: string) => void): void {
    const from = this.#owner
    const others = this.shards.filter((shard) => shard !== from && shard.isUp)
    const to = others[this.random.int(0, others.length - 1)]
    from.call((node, nowMs) => node.moves.move(ROOM, to.node.life, nowMs, done))
  }

  /** Joins with the real client, whose packets are delayed and lost as `path` says. */
  async join(game, path: { delayMs: number; jitterMs: number; loss: number; ordered: boolean }, options) {
    const { time, random } = this
    const { ordered, ...impairment } = path
    const page = {
      now: () => time.now(),
      at: (timeMs, run) => time.at(timeMs, run),
      requestFrame: undefined,
      isAway: () => false,
      random: () => random.next(),
    }
    const dial = async (url: string) => {
      await new Promise((resolve) => time.at(time.now() + 2 * path.delayMs, resolve))
      const shard = this.shards.find((each) => each.isUp && url.startsWith(each.url))
      if (shard === undefined)
        throw new NetError('CONNECT_FAILED', `${url} refused the connection.`, 'Try another shard.')
      const way = () => new Impairment({ ...impairment, seed: random.uint32() })
      const [near, far] = createLinkPair(time, way(), way(), { ordered })
      shard.links.push(far)
      shard.host.accept(far)
      return near
    }
    const joining = joinThrough(game, this.shards[0].url, page, dial, { room: ROOM, ...options })
    let isSettled = false
    void Promise.allSettled([joining]).then(() => {
      isSettled = true
    })
    await this.runUntil(() => isSettled, 20_000)
    return joining
  }
}
