/**
 * Shards in virtual time that were all restarted, and have the matches from before on their disks. While a shard
 * computes ticks again, its process does nothing else: messages and timers wait.
 */
import type { Game, Shape } from '@tickmesh/shared'
import { versionText } from '@tickmesh/shared/internal'
import type { HostingOptions } from '../../../src/cluster/hosting/api.ts'
import { HostedRooms } from '../../../src/cluster/hosting/hosted-rooms.ts'
import type { CopyClaim } from '../../../src/cluster/ownership/api.ts'
import type { Member, RoomEpoch } from '../../../src/core/membership.ts'
import type { LocateAnswer } from '../../../src/core/room-location.ts'
import { Ranking } from '../../../src/features/ranked/ranking.ts'
import { Saves } from '../../../src/features/saves/saves.ts'
import type { HostOptions } from '../../../src/host/host-options.ts'
import type { Rules } from '../../../src/index.ts'
import type { JournalStore, StoredJournal } from '../../../src/journal/journal-store.ts'
import type { RoomReplica } from '../../../src/room/backup/room-replica.ts'
import type { TickRecord } from '../../../src/room/match/standby-stream.ts'
import type { Store } from '../../../src/store/store-api.ts'
import { TestServer } from '../../raw-client.ts'
import { protectedRoom } from '../../room/backup/standby-rig.ts'
import { makeWalkers, walkerRules } from '../../test-game.ts'
import { FOUNDED_BY_THREE, NodesRig, RigNode, THREE } from '../node/nodes-rig.ts'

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

  put(id: string, journal: StoredJournal, epoch: RoomEpoch = EARLIER): void {
    const { tick } = journal.records.at(-1) ?? journal.keyframe
    this.stored.set(id, { claim: { id, epoch, tick }, journal })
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
  /** For a game that saves. A player's `auth` is then its account. */
  readonly store?: Store
  /** With `store`: the shard can run ranked matches. */
  readonly isRanked?: boolean
  /** Names the release. Such a shard also reports its real load. */
  readonly code?: string
  /** With false, only the test moves rooms. */
  readonly rebalance?: boolean
  /** How long a room waits for a shard that may return with its journal. */
  readonly returnMs?: number
  /** How many standbys a room has. */
  readonly holders?: number
  readonly options?: (shard: RestartedShard) => Partial<HostOptions>
  readonly hosting?: (shard: RestartedShard) => Partial<HostingOptions>
  /** Runs with each membership, before the shard claims its copies. */
  readonly membersChanged?: (shard: RestartedShard, members: readonly Member[]) => void
}

export class RestartedShard extends RigNode {
  readonly journals = new TestJournals()
  readonly server: TestServer<Shape>
  readonly rooms: HostedRooms
  /** The longest time for which the process did nothing but compute ticks again. */
  longestMs = 0
  /** While this is true, the shard opens no new rooms. */
  isFull = false
  #busyUntilMs = 0

  constructor(rig: NodesRig, name: string, costMs: number, version: Version) {
    super(rig, name)
    const game = version.game as Game
    const timer = { nowMs: () => this.nowMs, wakeAt: (timeMs: number, run: () => void) => this.at(timeMs, run) }
    const options = { timer, mayAct: () => this.node.mayAct(this.nowMs), graceMs: 120_000, roomIdleMs: 120_000 }
    const { store } = version
    // `begin` would end the timers that `Saves` sets at once.
    const wakeAt = (timeMs: number, run: () => void) => rig.time.at(this.global(timeMs), () => this.accept(run))
    const saving: Partial<HostOptions> | undefined = store && {
      saves: new Saves({
        store,
        timer: { ...timer, wakeAt },
        mayAct: options.mayAct,
        log: () => {},
        entropy: () => rig.random.uint32(),
      }),
      seed: this.index,
      authenticate: ({ auth }) => auth,
      onEffectsDone: (id) => this.rooms.over(id) && this.call((node, nowMs) => node.roomEnded(id, nowMs)),
    }
    if (version.isRanked && saving?.saves) saving.saves.ranking = new Ranking(saving.saves)
    this.server = new TestServer(
      game,
      version.rules as Rules,
      { ...options, ...saving, ...version.options?.(this) },
      rig.time,
    )
    const { runner, games } = this.server.host
    const { upgrader } = games
    this.rooms = new HostedRooms({
      host: {
        openRoom: (...given) => runner.openRoom(...given),
        openReplica: (keyframe) => this.#slow(runner.openReplica(keyframe), costMs),
        restoreRoom: (...given) => runner.restoreRoom(...given),
        expectRoom: (...given) => runner.expectRoom(...given),
        arrived: (id) => runner.arrived(id),
        dropRoom: (...given) => runner.dropRoom(...given),
        handOver: (...given) => runner.handOver(...given),
        roomNamed: (id) => runner.roomNamed(id),
        formerFeeds: runner.formerFeeds,
        ...{ recovery: runner.recovery },
        get load() {
          return version.code === undefined ? 0 : runner.load
        },
      },
      upgrader,
      life: () => this.node,
      // A real clock goes on while the shard handles a message.
      nowMs: () => this.nowMs + 0.01,
      wake: () => this.wake(),
      note: (event, message) => this.note(event, message),
      store: this.journals,
      ...version.hosting?.(this),
    })
    const { schemaHash, build } = game
    const versions = { schema: versionText(schemaHash), version: versionText(schemaHash, build) }
    this.begin(
      {
        ...FOUNDED_BY_THREE,
        ...versions,
        code: version.code,
        upgrades: upgrader.isAllowed,
        rebalance: version.rebalance ?? true,
        returnMs: version.returnMs ?? 0,
        ...(version.holders !== undefined && { holders: version.holders }),
      },
      {
        ...this.rooms.callbacks,
        open: (...room) => !this.isFull && this.rooms.callbacks.open(...room),
        holds: () => {
          version.membersChanged?.(this, this.node.view?.members ?? [])
          return this.rooms.callbacks.holds()
        },
        leaseChanged: (hasLease) => (hasLease ? runner.lease.thaw() : runner.lease.freeze()),
      },
    )
  }

  /** The clock goes on while the process computes. */
  override get nowMs(): number {
    return Math.max(super.nowMs, this.#busyUntilMs)
  }

  #slow(replica: RoomReplica, costMs: number): RoomReplica {
    if (costMs === 0) return replica
    const { match } = replica
    const apply = match.apply.bind(match)
    match.apply = (record) => {
      this.#busyUntilMs = this.nowMs + costMs
      const busyMs = this.#busyUntilMs - super.nowMs
      this.longestMs = Math.max(this.longestMs, busyMs)
      this.stall(busyMs)
      return apply(record)
    }
    return replica
  }
}

export class RestartRig extends NodesRig {
  readonly shards: RestartedShard[]

  /** Starts three shards. Each tick that they compute again takes `costMs`. */
  constructor(costMs: number, versions: readonly Version[] = []) {
    super()
    this.shards = THREE.map(
      (name, at) => new RestartedShard(this, name, costMs, versions[at] ?? { game: makeWalkers(), rules: walkerRules }),
    )
  }

  /** Lets a player of this shard ask for a room, as a page does that joins it. */
  ask(index: number, id: string, answers: LocateAnswer[]): void {
    this.at(index).call((node, nowMs) => node.rooms.create({ id }, nowMs, (answer) => answers.push(answer)))
  }
}
