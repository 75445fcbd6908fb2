/**
 * The process of a simulated shard, from its start to its end: a real `ClusterNode` on simulated sockets and clocks. In
 * some rooms, real clients play matches. The others are light rooms.
 */
import { ClusterNode, type ClusterNodeHost, type RoomEpoch, type ShardId } from '@tickmesh/server/cluster'
import { SeededRandom } from '@tickmesh/shared'
import { type CompiledGame, versionText } from '@tickmesh/shared/internal'
import type { Accused } from './invariants.ts'
import { RETURN_MS } from './play/owners.ts'
import { PlayedRooms } from './play/played-rooms.ts'
import type { ProcessHost } from './process-host.ts'
import type { SimEnvironment } from './sim-environment.ts'
import { hashText } from './sim-rules.ts'
import { openSockets } from './sockets.ts'
import { StubRooms } from './stub-rooms.ts'

export class Process implements Accused {
  readonly shardId: ShardId
  readonly machine: ProcessHost
  readonly node: ClusterNode
  readonly light: StubRooms
  readonly played: PlayedRooms
  /** True while the shard is leaving the cluster. When it has left, its machine does not restart it. */
  isLeaving = false
  /** Why the shard has ended, or undefined while it runs. */
  ended: string | undefined
  readonly #around: SimEnvironment
  #leaseSeenUntilMs = Number.NEGATIVE_INFINITY
  #gone = false

  constructor(machine: ProcessHost, around: SimEnvironment, shardId: ShardId, random: SeededRandom) {
    this.machine = machine
    this.shardId = shardId
    this.#around = around
    const { bootstrapNames, invariants, rules } = around
    this.light = new StubRooms(this, around, random)
    this.played = new PlayedRooms(machine, around, this, () => playedRandom.uint32())
    this.node = new ClusterNode(
      {
        cluster: around.cluster,
        life: shardId,
        self: machine.self,
        founding: bootstrapNames.includes(machine.self.name)
          ? { kind: 'list', names: bootstrapNames }
          : { kind: 'join' },
        seeds: around.seeds,
        authority: around.store?.link(machine),
        ...versionOf(this.played.host.game),
        upgrades: this.played.host.games.upgrader.isAllowed,
        memory: machine.journals.membership,
        rules: rules.view,
        roomRules: rules.rooms,
        lobbyRules: rules.lobby,
        jobRules: rules.jobs,
        nodeRules: rules.node,
        standbyRules: rules.standby,
        moveRules: rules.moves,
        times: rules.times,
        random: () => random.uint32(),
        wallMs: () => machine.clock.wallMs,
        hash: hashText,
        holders: around.standbys,
        returnMs: around.keepMatches === true ? RETURN_MS : undefined,
      },
      this.#host(),
      machine.clock.localMs,
    )
    // The node has drawn its first numbers by now. In another order, each seed would give another run.
    const playedRandom = new SeededRandom(random.uint32())
    this.node.jobs.register('one of a kind', {
      start: () => invariants.singletonStarts(this),
      stop: () => invariants.singletonStops(this),
    })
  }

  get index(): number {
    return this.machine.index
  }

  leaseEndTrueMs(): number {
    if (this.#gone) return Number.NEGATIVE_INFINITY
    return this.machine.clock.trueAt(this.node.leaseEndMs)
  }

  runsSingleton(): boolean {
    return !this.#gone && this.node.jobs.mayRun(this.machine.clock.localMs)
  }

  lookAtLease(): void {
    const { invariants, time } = this.#around
    const endMs = this.leaseEndTrueMs()
    const nowMs = time.now()
    if (this.#leaseSeenUntilMs <= nowMs && endMs > nowMs) invariants.leaseBack(this, this.epochs().keys())
    this.#leaseSeenUntilMs = endMs
  }

  gone(): void {
    this.#gone = true
    const { invariants, play } = this.#around
    invariants.gone(this, this.epochs().keys())
    this.light.running.clear()
    this.played.gone()
    play().lines.processDied(this.index)
  }

  /** All rooms that run here, with their epochs. */
  epochs(): Map<string, RoomEpoch> {
    const all = new Map(this.played.running)
    for (const [id, { epoch }] of this.light.running) all.set(id, epoch)
    return all
  }

  /** What the node calls. Only played rooms have copies on other shards, and only they are moved. */
  #host(): ClusterNodeHost {
    const { light, machine, played } = this
    const { invariants, onView, play, time, trace } = this.#around
    const { callbacks } = played
    const note = (event: string, what?: string | number) => trace.add(time.now(), event, machine.index, what)
    return {
      ...callbacks,
      ...openSockets(machine, this.#around),
      open: (id, epoch, attributes) => {
        if (play().rooms.includes(id)) return callbacks.open(id, epoch, attributes)
        const isOpen = light.open(id, epoch)
        if (isOpen) machine.startTicking()
        return isOpen
      },
      close: (id, why) => (play().rooms.includes(id) ? callbacks : light).close(id, why),
      load: () => Math.max(light.load, callbacks.load()),
      remember: (memory) => played.earlier.remember(memory),
      leaseChanged: (hasLease) => {
        note(hasLease ? 'has a lease' : 'has no lease')
        played.leaseChanged(hasLease)
      },
      viewInstalled: (membership, before) => {
        const { generation, members, number } = membership
        const names = members.map(({ name }) => name.slice(-1)).join('')
        note('installs membership', `${generation}.${number} of ${names}`)
        invariants.installed(this, membership, before)
        if (before === undefined) played.finder.joined()
        onView(membership)
      },
      lifeEnded: (reason, isReplaced) => {
        if (isReplaced && this.#around.isOnlySlow && machine.pace !== 'usual')
          invariants.accuse('slow shard was removed', `shard ${machine.index}: ${reason}`)
        this.ended ??= reason
        played.closeAll()
      },
      note: (event, message) => note(`notes ${event}:`, message),
    }
  }
}

function versionOf({ schemaHash, build }: CompiledGame): { schema: string; version: string } {
  return { schema: versionText(schemaHash), version: versionText(schemaHash, build) }
}
