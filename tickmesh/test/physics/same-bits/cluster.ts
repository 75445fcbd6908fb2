/** Three shards with the real code of a cluster, in virtual time. They can be killed and started again. */
import { joinThrough } from '@tickmesh/client'
import { RoomHost } from '@tickmesh/server/advanced'
import {
  ClusterNode,
  drawShardId,
  HostedRooms,
  LEASE_TIMES,
  MEMBERSHIP_RULES,
  RoomGate,
} from '@tickmesh/server/cluster'
import { Impairment, NetError, SeededRandom } from '@tickmesh/shared'
import { createLinkPair, hashStep, VirtualScheduler } from '@tickmesh/shared/internal'

export const ROOM = 'main'
const NAMES = ['shard-0', 'shard-1', 'shard-2']
const addressOf = (name: string) => `10.0.0.${NAMES.indexOf(name) + 1}:7946`
const PEER_DELAY_MS = 0.5
const STEP_MS = 10

export interface Watcher {
  /** Gets the functions by which the cluster runs rooms on a shard, and returns those that it should use. */
  tap(runner): object
  record(): object
  /** Gets the errors that shards log, and their reports of standbys that differ. */
  problem(text: string): void
}

class Shard {
  isAlive = true
  readonly links = []
  #wakeMs = Number.POSITIVE_INFINITY
  #cancelWake = () => {}

  constructor(cluster: Cluster, name: string, memory?) {
    const { time, random, game, rules, watcher } = cluster
    Object.assign(this, { name, memory, time, address: addressOf(name), url: `ws://${name}` })
    const nowMs = () => time.now()
    const wakeAt = (timeMs: number, run: () => void) => time.at(timeMs, () => this.do(run))
    const ask = (question) =>
      new Promise((resolve) => this.do(() => this.node.call(nowMs(), () => question(this.node.rooms, resolve))))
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
      build: 'playground',
      clusterMs: () => this.node.clusterMs(nowMs()),
      record: () => watcher.record(),
      log: (line) => line.level === 'error' && watcher.problem(JSON.stringify(line)),
    })
    const note = (event: string, message: string) => {
      if (['not-deterministic', 'room-lost', 'replay-failed'].includes(event)) watcher.problem(message)
    }
    this.hosted = new HostedRooms({
      host: watcher.tap(this.host.runner),
      life: () => this.node,
      nowMs,
      mode: 'inputs',
      wake: () => this.#arm(),
      note,
      onOpened: (room) => gate.opened(room),
    })
    const { lease } = this.host.runner
    this.node = new ClusterNode(
      {
        cluster: 'playground',
        life: drawShardId(() => random.uint32()),
        self: { name, address: this.address, url: this.url, zone: '', weight: 1, draining: false },
        founding: { kind: 'list', names: NAMES },
        seeds: NAMES.filter((other) => other !== name).map(addressOf),
        schema: 'playground',
        build: 'playground',
        memory,
        rules: MEMBERSHIP_RULES,
        times: LEASE_TIMES,
        holders: 1,
        standbyMode: 'inputs',
        random: () => random.uint32(),
        wallMs: () => 1_700_000_000_000 + nowMs(),
        hash: (text) => [...text].reduce((hash, letter) => hashStep(hash, letter.charCodeAt(0)), 1) >>> 0,
      },
      {
        ...this.hosted.callbacks,
        ...this.#sockets(cluster),
        remember: (saved) => {
          this.memory = saved
        },
        leaseChanged: (held) => (held ? lease.thaw() : lease.freeze()),
        viewInstalled: () => {},
        lifeEnded: (reason) => watcher.problem(`${name} has ended: ${reason}`),
        note,
      },
      nowMs(),
    )
    this.#arm()
  }

  /** Runs something in this shard's process, unless that was killed. */
  do(run: () => void): void {
    if (!this.isAlive) return
    run()
    this.#arm()
  }

  #arm(): void {
    const atMs = Math.max(this.node.nextMs, this.time.now() + 0.001)
    if (atMs >= this.#wakeMs) return
    this.#cancelWake()
    this.#wakeMs = atMs
    this.#cancelWake = this.time.at(atMs, () => {
      this.#wakeMs = Number.POSITIVE_INFINITY
      this.do(() => this.node.tick(this.time.now()))
    })
  }

  #sockets({ time, shards }: Cluster) {
    const from = this.address
    const send = (to: string, arrive, refused = () => {}) =>
      time.at(time.now() + PEER_DELAY_MS, () => {
        const shard = shards.find(({ address }) => address === to)
        if (shard.isAlive) shard.do(() => arrive(shard.node.network))
        else this.do(refused)
      })
    const answer = (id, bytes?) => this.node.network.answer(id, bytes, time.now())
    return {
      sendGossip(to, packet) {
        const copy = packet.slice()
        send(to, (network) => network.packet(from, copy, time.now()))
      },
      exchangeGossip: (to, request, id) => {
        const copy = request.slice()
        const arrive = (network) => {
          const said = network.request(from, copy, time.now())
          time.at(time.now() + PEER_DELAY_MS, () =>
            this.do(() => answer(id, typeof said === 'string' ? undefined : said)),
          )
        }
        send(to, arrive, () => answer(id))
      },
      sendPeer: (to, envelope, lane) =>
        send(
          to,
          (network) => network.message(envelope, time.now(), from),
          () => lane !== 'datagram' && this.node.network.refused(to, time.now()),
        ),
    }
  }
}

export class Cluster {
  readonly time = new VirtualScheduler()
  readonly random = new SeededRandom(1)
  readonly shards: Shard[] = []

  constructor(game, rules, watcher: Watcher) {
    Object.assign(this, { game, rules, watcher })
    for (const name of NAMES) this.shards.push(new Shard(this, name))
  }

  get #owner(): Shard {
    return this.shards.find(({ isAlive, hosted }) => isAlive && hosted.epochOf(ROOM) !== undefined)
  }

  /** Advances virtual time until `isDone` returns true. Throws if that takes longer than `mostMs`. */
  async runUntil(isDone: () => boolean, mostMs: number): Promise<void> {
    const endMs = this.time.now() + mostMs
    while (!isDone()) {
      if (this.time.now() > endMs) throw new Error(`this did not happen within ${mostMs} ms of virtual time: ${isDone}`)
      this.time.runUntil(this.time.now() + STEP_MS)
      for (let turn = 0; turn < 4; turn++) await undefined
    }
  }

  /** Kills the shard that runs the room, and starts it again two seconds later. */
  killOwner(): void {
    const shard = this.#owner
    shard.isAlive = false
    for (const link of shard.links) link.close({ code: 'CONNECTION_LOST', message: 'the shard was killed.' })
    this.time.at(this.time.now() + 2_000, () => {
      this.shards[this.shards.indexOf(shard)] = new Shard(this, shard.name, shard.memory)
    })
  }

  moveRoom(done: (outcome: string) => void): void {
    const from = this.#owner
    const others = this.shards.filter((shard) => shard !== from && shard.isAlive)
    const to = others[this.random.int(0, others.length - 1)]
    const nowMs = this.time.now()
    from.do(() => from.node.call(nowMs, () => from.node.moves.move(ROOM, to.node.life, nowMs, done)))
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
      const shard = this.shards.find((each) => each.isAlive && url.startsWith(each.url))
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
