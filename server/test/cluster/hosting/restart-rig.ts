/**
 * Shards in virtual time that were all restarted, and have the matches from before on their disks. While a shard
 * computes ticks again, its process does nothing else: messages and timers wait.
 */
import { type Game, hash32, SeededRandom, type Shape } from '@tickmesh/shared'
import { VirtualScheduler, versionText } from '@tickmesh/shared/internal'
import { HostedRooms } from '../../../src/cluster/hosting/hosted-rooms.ts'
import type { JournalStore, StoredJournal } from '../../../src/cluster/hosting/journal-store.ts'
import type { RoomEpoch } from '../../../src/cluster/membership/membership.ts'
import { MEMBERSHIP_RULES } from '../../../src/cluster/membership/rules.ts'
import { LEASE_TIMES } from '../../../src/cluster/membership/times.ts'
import { ClusterNode } from '../../../src/cluster/node/cluster-node.ts'
import type { CopyClaim, LocateAnswer } from '../../../src/cluster/ownership/api.ts'
import { drawShardId } from '../../../src/cluster/shard-id.ts'
import type { Rules } from '../../../src/index.ts'
import type { TickRecord } from '../../../src/room/backup/standby-stream.ts'
import { TestServer } from '../../raw-client.ts'
import { protectedRoom } from '../../room/backup/standby-rig.ts'
import { makeWalkers, walkerRules } from '../../test-game.ts'

const DELAY_MS = 0.3
const EARLIER = { generation: 1, view: 3, k: 1 }

/** A match as its shard has written it to disk: a keyframe, and all ticks since then. */
export function savedMatch(ticks: number): StoredJournal {
  const { core, line, server } = protectedRoom()
  const player = server.join()
  const keyframe = core.backup.keyframe()
  const from = line.records.length
  server.play([player], ticks)
  return { keyframe, records: line.records.slice(from) }
}

/** The journals of one shard, in memory instead of on disk. */
export class TestJournals implements JournalStore {
  readonly stored = new Map<string, { readonly claim: CopyClaim; readonly journal: StoredJournal }>()
  readonly unused: string[] = []
  #last: { readonly claim: CopyClaim; readonly journal: StoredJournal } | undefined

  put(id: string, journal: StoredJournal): void {
    const { tick } = journal.records.at(-1) ?? journal.keyframe
    this.stored.set(id, { claim: { id, epoch: EARLIER, tick }, journal })
  }

  get found(): CopyClaim[] {
    return [...this.stored.values()].map(({ claim }) => claim)
  }

  load(room: string): StoredJournal | undefined {
    return this.stored.get(room)?.journal
  }

  drop(room: string): void {
    this.stored.delete(room)
  }

  setAside(room: string): string {
    this.stored.delete(room)
    this.unused.push(room)
    return `${room}.journal.lost`
  }

  began(room: string, epoch: RoomEpoch): void {
    const { claim, journal } = this.stored.get(room) ?? {}
    if (claim !== undefined && journal !== undefined) this.#last = { claim: { ...claim, epoch }, journal }
    this.stored.delete(room)
  }

  record(_room: string, _record: TickRecord): void {}
  ended(): void {}
  /** Finds the journal again that the room had when it began. */
  shelved(room: string): void {
    const last = this.#last
    if (last !== undefined) this.stored.set(room, last)
  }
}

/** A version of a game, of any shape. */
export interface Version {
  readonly game: object
  readonly rules: object
}

export class RestartedShard {
  readonly index: number
  readonly address: string
  readonly journals = new TestJournals()
  readonly notes: string[] = []
  readonly ended: string[] = []
  readonly node: ClusterNode
  readonly server: TestServer<Shape>
  readonly rooms: HostedRooms
  /** The longest time for which the process did nothing but compute ticks again. */
  longestMs = 0
  readonly #time: VirtualScheduler
  readonly #costMs: number
  #busyMs = 0
  #cancel = (): void => {}

  constructor(index: number, rig: RestartRig, costMs: number, version: Version) {
    const { time, random } = rig
    const game = version.game as Game
    this.index = index
    this.#time = time
    this.#costMs = costMs
    this.address = `10.0.0.${index + 1}:7946`
    const timer = {
      nowMs: () => this.nowMs,
      wakeAt: (timeMs: number, run: () => void) => time.at(timeMs, () => this.do(run)),
    }
    this.server = new TestServer(
      game,
      version.rules as Rules,
      {
        timer,
        mayAct: () => this.node.mayAct(this.nowMs),
        graceMs: 120_000,
        roomIdleMs: 120_000,
      },
      time,
    )
    const { host } = this.server
    this.rooms = new HostedRooms({
      host: {
        openRoom: (...given) => host.runner.openRoom(...given),
        openReplica: (keyframe) => this.#slow(host.runner.openReplica(keyframe)),
        restoreRoom: (...given) => host.runner.restoreRoom(...given),
        expectRoom: (...given) => host.runner.expectRoom(...given),
        arrived: (id) => host.runner.arrived(id),
        dropRoom: (...given) => host.runner.dropRoom(...given),
        handOver: (...given) => host.runner.handOver(...given),
        roomNamed: (id) => host.runner.roomNamed(id),
        load: 0,
      },
      upgrader: host.upgrader,
      life: () => this.node,
      // A real clock goes on while the shard handles a message.
      nowMs: () => this.nowMs + 0.01,
      mode: 'inputs',
      wake: () => this.#arm(),
      note: (event, message) => this.notes.push(`${event}: ${message}`),
      store: this.journals,
    })
    const name = `shard-${index}`
    this.node = new ClusterNode(
      {
        cluster: 'rig',
        life: drawShardId(() => random.uint32()),
        self: { name, address: this.address, url: `ws://${name}`, zone: '', weight: 10, draining: false },
        founding: { kind: 'list', names: ['shard-0', 'shard-1', 'shard-2'] },
        seeds: ['10.0.0.1:7946', '10.0.0.2:7946', '10.0.0.3:7946'].filter((seed) => seed !== this.address),
        schema: versionText(game.schemaHash),
        version: versionText(game.schemaHash, game.build),
        upgrades: host.upgrader.isAllowed,
        memory: undefined,
        rules: MEMBERSHIP_RULES,
        times: LEASE_TIMES,
        random: () => random.uint32(),
        wallMs: () => 1_700_000_000_000 + time.now(),
        hash: hashText,
      },
      {
        ...this.rooms.callbacks,
        sendGossip: (to, packet) => {
          const copy = packet.slice()
          rig.after(to, (shard) => shard.node.network.packet(this.address, copy, shard.nowMs))
        },
        exchangeGossip: (to, request, id) => {
          const copy = request.slice()
          rig.after(to, (shard) => {
            const answer = shard.node.network.request(this.address, copy, shard.nowMs)
            const whole = typeof answer === 'string' ? undefined : answer
            rig.after(this.address, () => this.node.network.answer(id, whole, this.nowMs))
          })
        },
        sendPeer: (to, envelope) =>
          rig.after(to, (shard) => shard.node.network.message(envelope, shard.nowMs, this.address)),
        remember: () => {},
        leaseChanged: (held) => {
          if (held) host.runner.lease.thaw()
          else host.runner.lease.freeze()
        },
        viewInstalled: () => {},
        lifeEnded: (reason) => this.ended.push(reason),
        note: (event, message) => this.notes.push(`${event}: ${message}`),
      },
      time.now(),
    )
    this.#arm()
  }

  get nowMs(): number {
    return Math.max(this.#time.now(), this.#busyMs)
  }

  /** Runs something in this process, as soon as it is not busy. */
  do(run: () => void): void {
    if (this.#time.now() < this.#busyMs) {
      this.#time.at(this.#busyMs, () => this.do(run))
      return
    }
    run()
    this.longestMs = Math.max(this.longestMs, this.#busyMs - this.#time.now())
    this.#arm()
  }

  #arm(): void {
    this.#cancel()
    const atMs = Math.max(this.node.nextMs, this.nowMs + 0.001)
    if (atMs !== Number.POSITIVE_INFINITY)
      this.#cancel = this.#time.at(atMs, () => this.do(() => this.node.tick(this.nowMs)))
  }

  #slow<Copy extends ReturnType<RestartedShard['server']['host']['openReplica']>>(replica: Copy): Copy {
    const { match } = replica
    const apply = match.apply.bind(match)
    match.apply = (record) => {
      this.#busyMs = this.nowMs + this.#costMs
      return apply(record)
    }
    return replica
  }
}

export class RestartRig {
  readonly time = new VirtualScheduler()
  readonly random = new SeededRandom(1)
  readonly shards: RestartedShard[] = []

  /** Starts three shards. Each tick that they compute again takes `costMs`. */
  constructor(costMs: number, versions: readonly Version[] = []) {
    this.time.runUntil(1_000)
    for (let index = 0; index < 3; index++) {
      const version = versions[index] ?? { game: makeWalkers(), rules: walkerRules }
      this.shards.push(new RestartedShard(index, this, costMs, version))
    }
  }

  after(to: string, run: (shard: RestartedShard) => void): void {
    const shard = this.shards.find(({ address }) => address === to)
    if (shard !== undefined) this.time.at(this.time.now() + DELAY_MS, () => shard.do(() => run(shard)))
  }

  run(ms: number): void {
    this.time.runUntil(this.time.now() + ms)
  }

  /** Lets a player of this shard ask for a room, as a page does that joins it. */
  ask(index: number, id: string, answers: LocateAnswer[]): void {
    const shard = this.shards[index]
    shard?.do(() => {
      const { node, nowMs } = shard
      node.call(nowMs, () => node.rooms.create({ id }, nowMs, (answer) => answers.push(answer)))
    })
  }
}

function hashText(text: string): number {
  let low = 0x811c9dc5
  for (let at = 0; at < text.length; at++) low = Math.imul(low ^ text.charCodeAt(at), 0x01000193)
  return hash32(low, text.length, 7, 0) >>> 0
}
