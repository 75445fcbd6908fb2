/** The rooms of one shard, as its server and the cluster's protocols see them. */

import { versionText } from '@tickmesh/shared/internal'
import { memberOf, type RoomEpoch } from '../../core/membership.ts'
import { StoredRoomRecovery } from '../../journal/stored-room-recovery.ts'
import type { ShardReport } from '../../store/shard-record.ts'
import type { OwnershipCallbacks } from '../ownership/api.ts'
import type { HostingOptions, ShardCallbacks } from './api.ts'
import { migrationCallbacks } from './migration-callbacks.ts'
import { RoomTakeovers } from './room-takeovers.ts'
import { RoomUpgrades } from './room-upgrades.ts'
import { epochTriple, NOT_OWNER, RunningRooms } from './running-rooms.ts'
import { standbyCallbacks } from './standby-callbacks.ts'

export class HostedRooms {
  readonly counts: RoomTakeovers['counts']
  /** What the protocols of the cluster call. */
  readonly callbacks
  readonly #options: HostingOptions
  readonly #running: RunningRooms
  readonly #recovery: StoredRoomRecovery
  readonly #takeovers: RoomTakeovers
  readonly #upgrades: RoomUpgrades

  constructor(options: HostingOptions) {
    const recovery = new StoredRoomRecovery(options)
    const running = new RunningRooms(options, recovery)
    this.#options = options
    this.#running = running
    this.#recovery = recovery
    this.#takeovers = new RoomTakeovers(options, running, recovery)
    this.#upgrades = new RoomUpgrades(options)
    this.counts = this.#takeovers.counts
    this.callbacks = {
      ...ownershipCallbacks(options, running, this.#takeovers, recovery),
      ...standbyCallbacks(options, running, recovery),
      ...migrationCallbacks({ options, running, upgrades: this.#upgrades }),
    } satisfies ShardCallbacks
  }

  /** Undefined if the room does not run here. */
  epochOf(id: string): RoomEpoch | undefined {
    return this.#running.epochOf(id)
  }

  /** Whether this shard could take over a room that it does not run: it stopped the room for a migration, or has a copy. */
  standsBy(id: string): boolean {
    return (
      this.#running.entries.get(id)?.stoppedAfter !== undefined || this.#options.life()?.standby.held.has(id) === true
    )
  }

  /** Whether rooms run here, and each has no shard to go to, or another version has said that it cannot take it. */
  get areAllDeclined(): boolean {
    const { hasTarget = () => true } = this.#options
    return (
      this.#running.entries.size > 0 &&
      [...this.#running.entries.keys()].every(
        (id) => this.#upgrades.isDeclined(id) || !hasTarget(this.callbacks.versionOfRoom(id)),
      )
    )
  }

  /** A room has ended. It keeps its standbys until the game has finished its work: see `over`. */
  ended(id: string): void {
    this.#running.ended(id)
  }

  /**
   * The game has finished its work after the end of a room, such as saving scores. Returns whether the end must be
   * reported to the cluster.
   */
  over(id: string): boolean {
    return this.#running.forget(id, 'ended')
  }

  /** This shard has left the cluster. Keeps the state of its rooms, unless others resume them (`isReplaced`). */
  closeAll(isReplaced = false): void {
    this.#running.closeAll()
    this.#takeovers.left(isReplaced)
  }

  /** @internal Call this before the server stops and closes its rooms. */
  closing(): void {
    if (this.#running.isClosing) return
    this.#running.isClosing = true
    this.#recovery.finishEnded()
    const isEmpty = this.#running.entries.size === 0 && this.#options.host.recovery?.saves?.unsavedRooms === 0
    if (isEmpty && this.#recovery.isSettled) this.#reportJournals('none')
  }

  /** @internal Whether another shard would resume the room if this one left. `sharesDisk`: they can read its journal. */
  hasHeir(id: string, sharesDisk: boolean): boolean {
    if (this.#options.hasTarget?.(this.callbacks.versionOfRoom(id)) !== true || this.#upgrades.isDeclined(id))
      return false
    return sharesDisk || (this.#running.entries.get(id)?.stream.standbys.length ?? 0) > 0
  }

  /** Takes no new rooms from now on. The lobby lists its rooms as closed, unless their matches play on here. */
  drain(playsOn = false, withinMs = Number.POSITIVE_INFINITY): void {
    const { untilMs = Number.POSITIVE_INFINITY } = this.#running.drain ?? {}
    this.#running.drain = { playsOn, untilMs: Math.min(untilMs, this.#options.nowMs() + withinMs) }
  }

  /** Updates the entries of this shard's rooms in the lobby. Call this a few times a second. */
  list(): void {
    const { headroom, life } = this.#options
    if (this.#running.isClosing) return
    headroom?.memory?.countCopies(life()?.standby.held.size ?? 0)
    this.#takeovers.maintain()
    this.#reportJournals(this.#recovery.isSettled ? 'settled' : 'stored')
    this.#running.list()
  }

  #reportJournals(journals: ShardReport['journals']): void {
    const { history, host, life } = this.#options
    const node = life()
    const member = node?.view && memberOf(node.view, node.life)
    // Without a disk of its own, a shard takes no match with it.
    if (history === undefined || node?.view === undefined || member === undefined) return
    const { cluster, generation, number, members } = node.view
    const self = { cluster, generation, name: member.name, life: member.life, since: member.since }
    host.recovery?.saves?.absentShards.update({ self, number, lives: members.map((one) => one.life), journals })
  }
}

function ownershipCallbacks(
  options: HostingOptions,
  running: RunningRooms,
  takeovers: RoomTakeovers,
  recovery: Pick<StoredRoomRecovery, 'withdraw' | 'continued' | 'outdated' | 'displaced'>,
) {
  const { host } = options
  return {
    versionOfRoom: (id) => {
      const game = options.hasSeveralGames ? host.roomNamed(id)?.match.game : undefined
      return game && versionText(game.schemaHash, game.build)
    },
    open: (id, epoch, created, version?: string) => {
      if (running.drain !== undefined || running.isClosing || options.headroom?.shortage('room') !== undefined)
        return false
      // If an older room with this id still runs here, it is closed first.
      running.close(id, 'lost-ownership')
      recovery.withdraw(id, 'a new room has taken its name')
      return running.start(id, epoch, (about) => host.openRoom(id, { ...about, created, version }))
    },
    mayResume: (id) => takeovers.mayResume(id),
    isFull: (shardId) => takeovers.isFull(shardId),
    prepare: (id, maxMs) => takeovers.prepare(id, maxMs),
    takeOver: (id, epoch) => takeovers.takeOver(id, epoch),
    history: options.history,
    matchOf: (id) => options.history && running.matchOf(id),
    displaced: (id, epoch, next) => {
      const match = running.isClosing ? undefined : recovery.displaced(id, epoch)
      if (match !== undefined) running.noteResumed({ id, epoch: next, match }, true)
    },
    holds: () => takeovers.holds(),
    lost: (id) => takeovers.lost(id),
    continued: (id) => recovery.continued(id),
    outdated: (id, epoch) => void (running.isClosing || recovery.outdated(id, epoch)),
    findLateCopies: (...asked) => options.store?.files?.findLateOrphans(...asked) ?? [],
    close: (id, why) => running.close(id, why),
    handedOver: (id, to, url, epoch) => {
      if (running.entries.get(id)?.stoppedAfter === undefined) return
      running.forget(id, 'moved')
      if (options.carries === true) host.dropRoom(id, NOT_OWNER)
      else host.handOver(id, { url, epoch: epochTriple(epoch) })
      const membership = options.life()?.view
      const name = (membership && memberOf(membership, to)?.name) ?? to
      options.note('room-moved', `the room "${id}" has moved to the shard ${name} (${url})`)
    },
    load: () => (running.drain !== undefined ? 1 : host.load),
    loadOf: (shardId) => options.life()?.lobby.loadOf(shardId) ?? 0,
  } satisfies OwnershipCallbacks
}
