/**
 * Runs real matches on a simulated shard, with the same code as a real shard. It reports every tick and every change of
 * a match's owner to the simulation's checks.
 */
import type { LogLine } from '@tickmesh/server'
import {
  type ClusterNode,
  type HostedRoom,
  HostedRooms,
  type KeptHost,
  type RoomEpoch,
  RoomGate,
  type ShardCallbacks,
} from '@tickmesh/server/cluster'
import type { RoomHost } from '@tickmesh/server/host'
import type { EpochTriple, Link } from '@tickmesh/shared/internal'
import { PreviousGenerationShards } from '../../../../server/src/cluster/membership/previous-generation-shards.ts'
import { RESTART_MS } from '../../../../server/src/host/restart-persistence-api.ts'
import type { CrashLoopGuard } from '../../../../server/src/journal/crash-loop-guard.ts'
import type { NoteJournal } from '../../../../server/src/journal/journal-store.ts'
import { ShardJournals } from '../../../../server/src/journal/shard-journals.ts'
import { type FinderRuntime, RoomFinder } from '../../../../server/src/shard/room-finder.ts'
import type { BuildName } from '../game/builds.ts'
import { type Accused, epochText } from '../invariants.ts'
import type { ProcessHost } from '../process-host.ts'
import { replacing } from '../seeded-bug.ts'
import { SimDisk } from '../sim-disk.ts'
import type { SimEnvironment } from '../sim-environment.ts'
import type { HostGround, KeptRoom, PlayedHost, RoomWitness } from './gameplay-api.ts'
import { MachineTimer } from './machine-timer.ts'
import { RETURN_MS } from './owners.ts'
import type { Attributes } from './played-machine.ts'
import { openCrashGuard, watchRewinds } from './witness-recovery.ts'

type Upgrades = ReturnType<NonNullable<ShardCallbacks['upgrades']>>

export interface PlayedShard extends Accused {
  readonly node: ClusterNode
}

const MAX_ROOMS = 20
const LIST_EVERY_MS = 250
const PATIENCE_MS = 3_500
export const GRACE_MS = 120_000
export const ROOM_IDLE_MS = 5_000

export class PlayedRooms {
  readonly host: PlayedHost
  /** What the cluster calls. Does the real work, and records it for the simulation's checks. */
  readonly callbacks: ShardCallbacks
  readonly running = new Map<string, RoomEpoch>()
  readonly build: BuildName | undefined
  readonly earlier = new PreviousGenerationShards()
  readonly finder: RoomFinder
  readonly #machine: ProcessHost
  readonly #around: SimEnvironment
  readonly #shard: PlayedShard
  readonly #witness: RoomWitness
  readonly #timer: MachineTimer
  readonly #gate: RoomGate
  readonly #hosted: HostedRooms
  readonly #journals: ShardJournals | undefined
  readonly #crashes: CrashLoopGuard | undefined
  /** For each room on this shard: on how many other shards it has a live copy. */
  readonly #standbys = new Map<string, number>()
  /** The keyframes that were read from a journal, and the replicas that were made from them. */
  readonly #fromDisk = new WeakSet<object>()
  #isGone = false
  #drains: 'moving' | 'playing on' | undefined

  constructor(machine: ProcessHost, around: SimEnvironment, shard: PlayedShard, entropy: () => number) {
    const ground = around.play()
    this.build = machine.build
    this.#machine = machine
    this.#around = around
    this.#shard = shard
    this.#witness = ground.witness
    this.#timer = new MachineTimer(machine, around.time)
    const { invariants, trace, time, rules } = around
    const note = (event: string, message: string): void => trace.add(time.now(), `${event}:`, machine.index, message)
    this.finder = this.#openFinder()
    this.#gate = new RoomGate(() => this.finder, {
      owned: (room) => this.#hosted.epochOf(room),
      standsBy: (room) => this.#hosted.standsBy(room),
      nowMs: () => this.#timer.nowMs(),
      after: (ms, run) => this.#timer.wakeAt(this.#timer.nowMs() + ms, run),
      patienceMs: PATIENCE_MS,
      isUpgrading: () => this.#drains === 'moving' && shard.node.versions.isLast && this.#hasTargets,
    })
    const process = { machine, timer: this.#timer, isAlive: () => !this.#isGone }
    const crashes = this.#sharesDisk ? openCrashGuard(machine.journals, process, ground.stage.failures) : undefined
    this.#crashes = crashes
    const options: HostGround['options'] = {
      crashes,
      timer: this.#timer,
      entropy,
      graceMs: GRACE_MS,
      roomIdleMs: ROOM_IDLE_MS,
      restartMs: this.#around.keepMatches === true ? RESTART_MS : undefined,
      maxRooms: MAX_ROOMS,
      memory: around.memory?.headroomOf(
        machine.index,
        () => this.#timer.nowMs(),
        () => this.host.runner.rooms.size,
      ),
      directory: this.#gate,
      holdSeats: (...asked) => this.#holdSeats(...asked),
      wallMs: () => machine.clock.wallMs,
      mayAct: () => rules.play.mayAct(shard.node.mayAct(machine.clock.localMs)),
      clusterMs: () => shard.node.clusterMs(machine.clock.localMs),
      onRoomEnded: (room) => this.#hosted.ended(room),
      onEffectsDone: (room) => this.#ended(room),
      log: (line: LogLine) => {
        note(line.event, line.message)
        if (line.level === 'error' && !ground.expects(line))
          invariants.accuse('error in a room', `${line.message} ${JSON.stringify(line).slice(0, 400)}`)
      },
    }
    this.host = ground.openHost({
      machine,
      options,
      onTick: (room) => this.#ticks(room),
      roomNamed: (id) => this.host.runner.roomNamed(id),
    })
    if (ground.has('journals') || this.#sharesDisk) this.#journals = this.#openJournals(note, options)
    const store = this.#journals?.store
    this.#hosted = new HostedRooms({
      host: this.#kept(),
      headroom: this.host.runner.loop.headroom,
      upgrader: this.#upgrader(),
      life: () => shard.node,
      nowMs: () => this.#timer.nowMs(),
      keeping: { crashes, database: around.memory && ground.stage.database?.link(machine) },
      log: ({ event, message }) => note(event, message),
      wake: () => {},
      note,
      ...(store && { store }),
      history: this.#journals?.history,
      onOpened: (room) => this.#gate.opened(room),
      onLost: (room) => this.#witness.lost(room),
    })
    this.callbacks = this.#recorded(this.#hosted.callbacks)
    this.#listSoon()
  }

  #openJournals(note: NoteJournal, { entropy, log }: HostGround['options']): ShardJournals {
    const [timer, isShared] = [this.#timer, this.#sharesDisk]
    const { index, self } = this.#machine
    const { files, beforeWrite } = this.#machine.journals
    const trouble = this.#around.play().diskTrouble.on(index)
    const disk = new SimDisk(files, { timer, trouble, entropy, beforeWrite, isAlive: () => !this.#isGone }).calls
    const options = { journalDir: self.name, isOneMachine: isShared, returnMs: 0, disk, timer, log }
    const journals = new ShardJournals(options, this.host as RoomHost, note, !isShared)
    const { store } = journals
    // A shared disk replaces the standbys, so it gets their stricter checks.
    if (store === undefined || isShared) return journals
    replacing(store, 'load', (real) => (room) => {
      const journal = real.call(store, room)
      if (journal !== undefined) this.#fromDisk.add(journal.keyframe)
      return journal
    })()
    return journals
  }

  get #sharesDisk(): boolean {
    return this.#around.sharedDisk !== undefined
  }

  takeClient(link: Link, address: string): void {
    this.host.accept(link, { address })
  }

  create(id: string, attributes: Attributes, onCreated: () => void): void {
    void this.finder.create({ id, attributes }).then(({ kind }) => {
      if (kind === 'here' || kind === 'there') onCreated()
    })
  }

  leaseChanged(hasLease: boolean): void {
    if (this.#around.rules.play.mayAct(hasLease)) this.host.runner.lease.thaw()
    else if (this.host.rooms.size > 0) this.host.runner.lease.freeze()
  }

  gone(): void {
    this.#isGone = true
    this.running.clear()
  }

  closeAll(): void {
    this.#hosted.closeAll()
    // A real process survives the end of its shard.
    this.#crashes?.stop()
  }

  get #hasTargets(): boolean {
    return this.#shard.node.versions.moveTargets(true).length > 0
  }

  /** Whether a draining shard has reason to wait for its matches to move. */
  get mayMove(): boolean {
    return this.#hasTargets && !this.#hosted.areAllDeclined
  }

  /** Whether this shard has stopped the room for a move, and could continue it. */
  hasStopped(room: string): boolean {
    return !this.running.has(room) && this.#hosted.standsBy(room) && this.host.rooms.has(room)
  }

  drain(): void {
    if (this.#drains !== undefined) return
    this.#drains = 'moving'
    this.#hosted.drain()
  }

  /** Lets the matches play on for `ms`, because this is the last shard of its version. */
  playOn(ms: number): void {
    this.#drains = 'playing on'
    this.host.runner.playOn(ms)
    this.#hosted.drain(true)
  }

  #recorded(callbacks: ShardCallbacks): ShardCallbacks {
    const { invariants, rules } = this.#around
    const upgrades = callbacks.upgrades && this.#upgrades(callbacks.upgrades())
    return {
      ...callbacks,
      ...(upgrades && { upgrades: () => upgrades }),
      reservedMs: () => this.finder.reservedMs,
      holds: () => {
        this.#journals?.membersChanged(this.#shard.node.view?.members ?? [])
        return callbacks.holds()
      },
      heldTo: (room, tick) => {
        const epoch = this.running.get(room)
        const hasStandby = (this.#standbys.get(room) ?? 0) > 0
        if (epoch !== undefined && !this.#sharesDisk) this.#witness.committed(room, epoch, tick, hasStandby)
        callbacks.heldTo(room, rules.play.heldTick(tick))
      },
      holdersChanged: (room, standbys) => {
        this.#standbys.set(room, standbys.length)
        callbacks.holdersChanged(room, standbys)
      },
      openReplica: (room, epoch, keyframe) => {
        const replica = callbacks.openReplica(room, epoch, keyframe)
        const replay = replica?.replay.bind(replica)
        if (replica === undefined || replay === undefined) return undefined
        replica.replay = (maxMs) => {
          replay(maxMs)
          if (replica.diverged !== undefined)
            invariants.accuse('standby computed another state', `${room} tick ${replica.diverged}`)
        }
        return replica
      },
      close: (room, why) => {
        this.#stops(room)
        callbacks.close(room, why)
      },
      halt: (room) => {
        const stopped = callbacks.halt(room)
        if (stopped !== undefined) this.#stops(room)
        return stopped
      },
      takeOver: (room, epoch) => {
        const isTaken = callbacks.takeOver(room, epoch)
        // A room that is not in `running` had stopped here to move to another shard. The move failed, so it continues
        // here.
        if (isTaken && !this.running.has(room)) this.#returns(room, epoch)
        return isTaken
      },
      goOn: (room, epoch) => {
        callbacks.goOn(room, epoch)
        if (this.#hosted.epochOf(room) !== undefined) this.#returns(room, epoch)
      },
    }
  }

  #upgrades(real: Upgrades): Upgrades {
    return {
      stateOf: (room) => real.stateOf(room),
      levelOf: (room) => real.levelOf?.(room),
      problemOf: (state, level) => real.problemOf(state, level),
      declined: (room, why) => real.declined(room, why),
      closeInputs: (room, nowMs) => this.#around.rules.play.stopMs(real.closeInputs(room, nowMs), nowMs),
      openInputs: (room) => real.openInputs(room),
      upgraded: (room, url) => real.upgraded(room, url),
    }
  }

  #upgrader(): RoomHost['games']['upgrader'] {
    const { upgrader } = this.host.games
    return {
      ...upgrader,
      upgrade: (keyframe, records) => {
        const replica = upgrader.upgrade(keyframe, records)
        if (this.#fromDisk.has(keyframe)) this.#fromDisk.add(replica)
        this.#around.rules.play.converted(replica)
        return replica
      },
    }
  }

  #returns(room: string, epoch: RoomEpoch): void {
    this.#runs(room, epoch)
    const core = this.host.runner.roomNamed(room)
    if (core !== undefined) this.#witness.returned(core, epoch)
  }

  #stops(room: string): void {
    if (!this.running.delete(room)) return
    const { invariants, trace, time } = this.#around
    trace.add(time.now(), 'stops playing', this.#machine.index, room)
    invariants.closed(this.#shard, room)
  }

  #runs(room: string, epoch: RoomEpoch): void {
    // A process that is killed at a write still finishes its call.
    if (this.#isGone) return
    this.running.set(room, epoch)
    const { invariants, trace, time } = this.#around
    this.#standbys.delete(room)
    trace.add(time.now(), 'plays', this.#machine.index, `${room} ${epochText(epoch)}`)
    invariants.opened(this.#shard, room, epoch)
  }

  #ended(room: string): void {
    if (!this.#hosted.over(room)) return
    this.#stops(room)
    this.#witness.ended(room)
    this.#shard.node.roomEnded(room, this.#timer.nowMs())
  }

  #ticks(id: string): void {
    const epoch = this.running.get(id)
    if (epoch !== undefined) this.#around.invariants.acted(this.#shard, id, epoch)
  }

  /** Does what the lobby's service does in a real shard. */
  async #holdSeats(id: string, version: string, travelIds: readonly string[]): Promise<void> {
    const found = await this.finder.create({ id, version })
    if (found.kind !== 'here' && found.kind !== 'there') return
    const { byAddress, network, play } = this.#around
    const url = found.kind === 'there' ? found.place.url : this.#machine.self.url
    const owner = [...byAddress.values()].find(({ self }) => self.url === url)
    const hold = () => owner?.accept(() => play().holdSeats(owner.index, id, version, travelIds))
    if (owner !== undefined) network.stream(this.#machine.index, owner.index, hold, () => {})
  }

  #openFinder(): RoomFinder {
    const call: FinderRuntime['call'] = (use) =>
      this.#machine.accept((_, nowMs) => this.#shard.node.call(nowMs, () => use(this.#shard.node, nowMs)))
    const returnMs = this.#around.keepMatches === true ? RETURN_MS : 0
    const nowMs = () => this.#machine.clock.localMs
    const { journals } = this.#machine
    this.earlier.open(journals.membership, (memory) => {
      journals.membership = memory
    })
    return new RoomFinder(() => ({ node: this.#shard.node, call }), this.earlier, { returnMs, nowMs })
  }

  /** Like `this.host`, but also records each new room, takeover and tick, for the simulation's checks. */
  #kept(): KeptHost & Pick<RoomHost['runner'], 'recovery'> {
    const { host } = this
    const witness = this.#witness
    // A room that ends writes its last record when the host has forgotten it.
    const cores = new WeakMap<HostedRoom, KeptRoom>()
    const runs = (room: HostedRoom, core: KeptRoom): KeptRoom => {
      cores.set(room, core)
      this.#runs(core.id, epochOf(room.epoch))
      return core
    }
    const tapped = (id: string, room: HostedRoom): HostedRoom => {
      const { standby } = room
      watchRewinds(room.copies, (core) => {
        cores.set(room, core)
        if (this.running.has(id)) witness.rewound(core)
      })
      // A resumed room skips the rest of its idle ticks. The journal need not have those until a tick has run.
      let hasTicked = false
      const heldTick = (): number => {
        const epoch = this.running.get(id)
        if (this.#sharesDisk && hasTicked && epoch !== undefined) witness.committed(id, epoch, standby.heldTick, true)
        return standby.heldTick
      }
      return {
        ...room,
        standby: {
          get heldTick() {
            return heldTick()
          },
          get urls() {
            return standby.urls
          },
          get mayRest() {
            return standby.mayRest === true
          },
          append: (record) => {
            const [core, epoch] = [cores.get(room), this.running.get(id)]
            if (core !== undefined && epoch !== undefined) witness.recorded(core, epoch, record)
            standby.append(record)
            hasTicked = true
          },
        },
      }
    }
    return {
      openRoom: (id, room) => {
        const core = runs(room, host.runner.openRoom(id, tapped(id, room)))
        this.#around.memory?.roomStarted(this.#machine.index, id)
        witness.opened(core, epochOf(room.epoch))
        return core
      },
      openReplica: (keyframe) => {
        const replica = host.runner.openReplica(keyframe)
        if (this.#fromDisk.has(keyframe)) this.#fromDisk.add(replica)
        return replica
      },
      restoreRoom: (id, room, replica, late) => {
        if (this.#isGone) return host.runner.restoreRoom(id, room, replica, late)
        this.#around.memory?.roomStarted(this.#machine.index, id)
        const how = this.#fromDisk.has(replica) ? 'restart' : late === undefined ? 'failover' : 'move'
        return witness.restore({ epoch: epochOf(room.epoch), replica, how }, () =>
          runs(room, host.runner.restoreRoom(id, tapped(id, room), replica, late)),
        )
      },
      recovery: host.runner.recovery,
      expectRoom: (id, replica) => host.runner.expectRoom(id, replica),
      arrived: (id) => host.runner.arrived(id),
      dropRoom: (id, reason) => host.runner.dropRoom(id, reason),
      handOver: (id, place) => host.runner.handOver(id, place),
      roomNamed: (id) => host.runner.roomNamed(id),
      formerFeeds: host.runner.formerFeeds,
      get load() {
        return host.runner.load
      },
    }
  }

  #listSoon(): void {
    this.#timer.wakeAt(this.#timer.nowMs() + LIST_EVERY_MS, () => {
      this.#hosted.list()
      this.finder.expire()
      this.#listSoon()
    })
  }
}

function epochOf([generation, view, k]: EpochTriple): RoomEpoch {
  return { generation, view, k }
}
