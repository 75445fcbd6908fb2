/** The process of a single server with `keepMatches`. It reports every tick, stop and resume to the simulation's checks. */
import type { LogLine } from '@tickmesh/server'
import type { RoomEpoch } from '@tickmesh/server/cluster'
import type { RoomHost } from '@tickmesh/server/host'
import { NetError } from '@tickmesh/shared'
import type { Link } from '@tickmesh/shared/internal'
import { CLUSTER_EVENTS, type NoteEvent } from '../../../../server/src/core/cluster-events.ts'
import type { Saves } from '../../../../server/src/features/saves/saves.ts'
import type { ClusterRoom } from '../../../../server/src/host/host-options.ts'
import { RESTART_MS } from '../../../../server/src/host/restart-persistence-api.ts'
import { DeployHandover } from '../../../../server/src/journal/deploy-handover.ts'
import type { KeepingHost } from '../../../../server/src/journal/journaled-rooms.ts'
import { RestartCoordinator } from '../../../../server/src/journal/restart-coordinator.ts'
import { RestartJournals } from '../../../../server/src/journal/restart-journals.ts'
import type { DiskFaults } from '../disk-faults.ts'
import type { Sim } from '../game/schema.ts'
import { type Accused, epochText } from '../invariants.ts'
import type { ServerHome } from '../play/gameplay-api.ts'
import type { GameplayDriver } from '../play/gameplay-driver.ts'
import { MachineTimer } from '../play/machine-timer.ts'
import type { Attributes, PlayedProcess, PlayedServer } from '../play/played-machine.ts'
import { GRACE_MS, ROOM_IDLE_MS } from '../play/played-rooms.ts'
import { openCrashGuard, watchRewinds } from '../play/witness-recovery.ts'
import { replacing } from '../seeded-bug.ts'
import { SimDisk } from '../sim-disk.ts'
import type { SimEnvironment } from '../sim-environment.ts'
import type { ResumeInvariants } from './resume-invariants.ts'

export interface Volume {
  readonly id: string
  readonly disk: DiskFaults
}

export interface ServerGround extends Pick<SimEnvironment, 'time' | 'trace' | 'invariants'> {
  readonly hasPostgres: boolean
  play(): GameplayDriver
  kept(): ResumeInvariants
}

export class SingleServer implements PlayedProcess, PlayedServer, Accused {
  readonly index: number
  readonly build: ServerHome['build']
  readonly shardId: string
  readonly host: RoomHost<Sim>
  readonly running = new Map<string, RoomEpoch>()
  readonly #ground: ServerGround
  readonly #volume: Volume
  readonly #journals: RestartJournals
  #isAlive = true
  #keeper: RestartCoordinator | undefined

  constructor(machine: ServerHome, ground: ServerGround, volume: Volume, entropy: () => number) {
    this.index = machine.index
    this.build = machine.build
    this.shardId = `server-${machine.index}-${machine.boot}`
    this.#ground = ground
    this.#volume = volume
    const { time, trace, invariants } = ground
    const { clock } = machine
    const timer = new MachineTimer(machine, time)
    const wallMs = () => clock.wallMs
    const log = (line: LogLine): void => {
      if (!this.#isAlive) return
      trace.add(time.now(), `${line.event}:`, this.index, line.message)
      ground.kept().logged(line)
    }
    const { beforeWrite } = volume.disk
    const isAlive = () => this.#isAlive
    const trouble = ground.play().diskTrouble
    const disk = new SimDisk(volume.disk.files, { timer, trouble, entropy, beforeWrite, isAlive }).calls
    const note: NoteEvent = (event, message) => log({ level: CLUSTER_EVENTS[event], event, message })
    const journals = this.#witnessed(new RestartJournals('.', note, { disk }))
    this.#journals = journals
    const keeperFor = (saves: Saves | undefined): RestartCoordinator => {
      const database = saves?.database
      const name = { volume: volume.id, startedMs: wallMs() }
      this.#keeper = new RestartCoordinator({
        ...{ timer, log, wallMs, journals, database },
        host: () => this.host as unknown as KeepingHost,
        crashes: openCrashGuard(volume.disk, { machine, timer, isAlive }, ground.play().stage.failures),
        handover: ground.hasPostgres && database ? new DeployHandover(database, timer, 'simulated', name) : undefined,
      })
      return this.#keeper
    }
    const times = { graceMs: GRACE_MS, roomIdleMs: ROOM_IDLE_MS, restartMs: RESTART_MS }
    this.host = ground.play().openHost({
      machine,
      keeperFor,
      options: { timer, entropy, log, wallMs, clusterMs: wallMs, ...times },
      onTick: (id) => {
        const epoch = this.running.get(id)
        if (epoch !== undefined) invariants.acted(this, id, epoch)
      },
      roomNamed: (id) => this.host.runner.roomNamed(id),
    })
    this.#witnessRooms()
  }

  get played(): PlayedServer {
    return this
  }

  /** A single server needs no lease, so no other process may ever run its rooms. */
  readonly leaseEndTrueMs = () => Number.POSITIVE_INFINITY
  readonly runsSingleton = () => false
  readonly hasStopped = () => false

  takeClient(link: Link, address: string): void {
    this.host.accept(link, { address })
  }

  create(id: string, created: Attributes, onCreated: () => void): void {
    try {
      this.host.runner.openRoom(id, { created })
    } catch (error) {
      if (error instanceof NetError) return
      throw error
    }
    onCreated()
  }

  /** Does what SIGTERM does. */
  async stop(): Promise<void> {
    await this.#keeper?.stop()
    await this.#journals.close()
    this.host.close()
    await this.host.finished()
  }

  gone(): void {
    this.#isAlive = false
    for (const id of this.running.keys()) if (!this.#volume.disk.hasJournal(id)) this.#ground.kept().diedUnwritten(id)
    this.#ground.invariants.gone(this, this.running.keys())
    this.running.clear()
  }

  #witnessRooms(): void {
    const { runner } = this.host
    const { invariants, kept, time, trace } = this.#ground
    const runs = (id: string, [generation = 0, view = 0, k = 0]: readonly number[] = []): RoomEpoch => {
      const epoch = { generation, view, k }
      this.running.set(id, epoch)
      trace.add(time.now(), 'plays', this.index, `${id} ${epochText(epoch)}`)
      invariants.opened(this, id, epoch)
      return epoch
    }
    replacing(runner, 'restoreRoom', (real) => (id, room, replica) => {
      this.#witnessStream(id, room)
      const restored = () => real.call(runner, id, room, replica)
      const [generation, view, k] = room.epoch
      if (!this.#isAlive) return restored()
      const core = kept().resume(id, { generation, view, k }, replica, restored)
      runs(id, room.epoch)
      return core
    })()
    const keeper = this.#keeper
    if (keeper === undefined) return
    replacing(
      keeper,
      'open',
      (real) => (id, make) =>
        real(id, (given) => {
          this.#witnessStream(id, given)
          const core = make(given)
          if (this.#isAlive) kept().opened(core, runs(id, given.epoch))
          return core
        }),
    )()
  }

  #witnessStream(id: string, { standby, copies }: Partial<ClusterRoom>): void {
    const { kept } = this.#ground
    watchRewinds(copies, (core) => this.#isAlive && kept().rewound(core))
    if (standby === undefined) return
    replacing(standby, 'copy', (real) => (tick, journal, length, session) => {
      const epoch = this.running.get(id)
      if (epoch !== undefined) kept().recorded(id, epoch, { tick, journal: journal.subarray(0, length), session })
      return real?.call(standby, tick, journal, length, session) === true
    })()
    replacing(standby, 'defer', (real) => (tick) => {
      const [epoch, isDeferred] = [this.running.get(id), real?.call(standby, tick) === true]
      if (epoch !== undefined && isDeferred) kept().deferred(id, epoch, tick)
      return isDeferred
    })()
    replacing(standby, 'copyDeferred', (real) => (journal, length) => {
      if (this.#isAlive) kept().recordedLater(id, journal.subarray(0, length))
      real?.call(standby, journal, length)
    })()
  }

  #witnessed(journals: RestartJournals): RestartJournals {
    const { invariants, kept } = this.#ground
    const stops = (id: string): boolean => {
      invariants.closed(this, id)
      return this.running.delete(id)
    }
    replacing(journals, 'record', (real) => (id, record) => {
      const epoch = this.running.get(id)
      if (epoch !== undefined) kept().recorded(id, epoch, record)
      real.call(journals, id, record)
    })()
    replacing(journals, 'shelved', (real) => async (id, last) => {
      const hasRun = stops(id)
      const { hasPostgres, play } = this.#ground
      const mayFail = play().diskTrouble.isFull && !hasPostgres
      if (hasRun && !mayFail) kept().stopped(id)
      const isStored = await real.call(journals, id, last)
      if (hasRun && mayFail) kept()[isStored ? 'stopped' : 'notStored'](id)
      return isStored
    })()
    replacing(journals, 'ended', (real) => (id, finished) => {
      if (stops(id)) kept().ended(id)
      real.call(journals, id, finished)
    })()
    return journals
  }
}
