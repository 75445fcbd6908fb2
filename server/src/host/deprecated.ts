/**
 * `RoomHost` and its rooms with the members that they had in earlier releases. Programs that run rooms with their own
 * sockets use some of them.
 */

import type { CloseReason, NetErrorCode, Shape } from '@tickmesh/shared'
import type { EpochTriple, HelloMessage, Link, LobbyHello } from '@tickmesh/shared/internal'
import type { AdmissionGrant } from '../connections/admission-grant.ts'
import type { BetweenTickWorkQueue } from '../connections/between-tick-work-queue.ts'
import type { ProxiedFrom, ProxyConnection, RemoteRoom } from '../connections/room-directory.ts'
import type { ServerRoom } from '../features/server-room.ts'
import type { TickHandle } from '../tick/tick-loop.ts'
import { betweenTickWorkOf } from './between-tick-work.ts'
import { type LobbyConnection, noLobby } from './lobby-gateway.ts'
import { RoomHost as CurrentRoomHost } from './room-host.ts'
import type { RoomRunner } from './room-runner.ts'
import type { Session } from './session.ts'

/** The old members of a room, by name. Each has moved to the part that its function names. */
const OLD_NAMES = {
  facade: (room: ServerRoom) => room.forRules,
  stage: (room: ServerRoom) => room.feed,
  options: (room: ServerRoom) => room.match.seeds,
  game: (room: ServerRoom) => room.match.game,
  sim: (room: ServerRoom) => room.match.sim,
  history: (room: ServerRoom) => room.match.history.keepingFoundWorlds(),
  random: (room: ServerRoom) => room.match.random,
  attributes: (room: ServerRoom) => room.match.attributes,
  listing: (room: ServerRoom) => room.match.listing,
  tickNumber: (room: ServerRoom) => room.match.tick,
  inTick: (room: ServerRoom) => room.match.inTick,
  closed: (room: ServerRoom) => room.match.isOver,
  closeReason: (room: ServerRoom) => room.closePolicy.reason,
  players: (room: ServerRoom) => room.seats.players,
  seated: (room: ServerRoom) => room.seats.seated,
  connectedPlayers: (room: ServerRoom) => room.seats.players.filter(({ connection }) => connection.isOpen).length,
  handle: (room: ServerRoom): TickHandle => room.time.handle,
  pace: (room: ServerRoom) => room.time.pace,
  paused: (room: ServerRoom) => room.time.state !== 'running',
  frozen: (room: ServerRoom) => room.time.state !== 'running',
  tickZeroMs: (room: ServerRoom) => room.time.tickZeroMs,
  epochMs: (room: ServerRoom) => room.time.tickZeroMs,
  serverMs: (room: ServerRoom) => () => room.time.shared(room.time.nowMs()),
  dueMs: (room: ServerRoom) => (tick: number) => room.time.dueMs(tick),
  rouse: (room: ServerRoom) => () => room.time.handle.markActive(),
  keyframe: (room: ServerRoom) => () => room.backup.keyframe(),
  stateAt: (room: ServerRoom) => (tick: number) => room.backup.stateAt(tick),
  standbyChanged: (room: ServerRoom) => () => room.notifier.standbyChanged(),
  announceMove: (room: ServerRoom) => (url: string) => room.notifier.announceMove(url),
  drain: (room: ServerRoom) => (ms: number) => room.notifier.serverStops(ms),
  halt: (room: ServerRoom) => () => room.lifecycle.stop(),
  goOn: (room: ServerRoom) => (epoch: EpochTriple) => room.lifecycle.stay(epoch),
  sendPlayersAway: (room: ServerRoom) => (reason: CloseReason) => room.seats.redial(reason),
  shutDown: (room: ServerRoom) => (reason: CloseReason) => void room.close(reason),
}

type OldNames = { readonly [Name in keyof typeof OLD_NAMES]: ReturnType<(typeof OLD_NAMES)[Name]> }
const oldPartsOf = ({ parts }: ServerRoom) => ({ arrived: parts.inputQueue, tools: parts.codecs })
/** A room that also has the member names of earlier releases. */
export type OldRoom = Pick<ServerRoom, keyof ServerRoom> & OldNames & { readonly parts: ReturnType<typeof oldPartsOf> }

function withOldNames(room: ServerRoom): OldRoom {
  for (const [name, get] of Object.entries(OLD_NAMES))
    if (!(name in room)) Object.defineProperty(room, name, { get: () => get(room) })
  Object.assign(room.parts, oldPartsOf(room))
  return room as Pick<ServerRoom, keyof ServerRoom> as OldRoom
}

/** The members with a `@deprecated` note are for programs of earlier releases. */
export class RoomHost<S extends Shape = Shape> extends CurrentRoomHost<S> {
  readonly chores: BetweenTickWorkQueue
  readonly pages: BetweenTickWorkQueue

  constructor(...[game, rules, options]: ConstructorParameters<typeof CurrentRoomHost<S>>) {
    super(game, rules, options)
    const { chores, pages } = betweenTickWorkOf(this.runner, options.choreTimer ?? options.timer)
    this.chores = chores
    this.pages = pages
  }

  /** @deprecated Use `games.upgrader`. */
  readonly upgrader = this.games.upgrader
  /** @deprecated Use `runner.playOn`. */
  playOn(ms: number): void {
    this.runner.playOn(ms)
  }
  /** @deprecated Use `runner.roomNamed`. */
  readonly roomNamed = (id: string): OldRoom | undefined => {
    const room = this.runner.roomNamed(id)
    return room && withOldNames(room)
  }
  /** @deprecated Use `runner.openRoom`. */
  readonly openRoom = (...room: Parameters<RoomRunner['openRoom']>) => withOldNames(this.runner.openRoom(...room))
  /** @deprecated Use `runner.restoreRoom`. */
  readonly restoreRoom = (...room: Parameters<RoomRunner['restoreRoom']>) =>
    withOldNames(this.runner.restoreRoom(...room))
  /** @deprecated Use `runner.openReplica`. */
  readonly openReplica: RoomRunner['openReplica'] = (keyframe) => this.runner.openReplica(keyframe)
  /** @deprecated Use `runner.expectRoom`. */
  readonly expectRoom: RoomRunner['expectRoom'] = (id, replica) => this.runner.expectRoom(id, replica)
  /** @deprecated Use `runner.arrived`. */
  readonly arrived: RoomRunner['arrived'] = (id) => this.runner.arrived(id)
  /** @deprecated Use `runner.handOver`. */
  readonly handOver: RoomRunner['handOver'] = (id, place) => this.runner.handOver(id, place)
  /** @deprecated Use `runner.dropRoom`. */
  readonly dropRoom: RoomRunner['dropRoom'] = (id, reason) => this.runner.dropRoom(id, reason)
  /** @deprecated Use `runner.closeRoom`. */
  readonly closeRoom: RoomRunner['closeRoom'] = (id, reason) => this.runner.closeRoom(id, reason)
  /** @deprecated Use `runner.lease.freeze`. */
  readonly freeze = (): void => this.runner.lease.freeze()
  /** @deprecated Use `runner.lease.thaw`. */
  readonly thaw = (): void => this.runner.lease.thaw()
  /** @deprecated Use `runner.loop.resetLateness`. */
  readonly resetLateness = (): void => this.runner.loop.resetLateness()
  /** @deprecated Use `bots.sendAway`. */
  readonly sendBotsAway = (): void => this.bots.sendAway()
  /** @deprecated Use `runner.unfinished.makeWay`. */
  readonly makeWay = (id: string): void => this.runner.unfinished.makeWay(id)
  /** @deprecated Throws if the server is stopping. */
  readonly refuseIfStopping = (isNew: boolean): void => this.runner.refuseIfStopping(isNew)
  /** @deprecated Throws if this shard has no lease. */
  readonly refuseIfFrozen = (): void => this.runner.lease.refuseIfFrozen()

  // A session of an earlier release called the following functions.

  /** @deprecated */
  readonly check = (...client: Parameters<typeof this.door.admission.check>) => this.door.admission.check(...client)
  /** @deprecated */
  readonly checkVisitor = (...client: Parameters<typeof this.door.admission.checkVisitor>) =>
    this.door.admission.checkVisitor(...client)
  /** @deprecated */
  readonly admit = (...client: Parameters<typeof this.door.admission.admit>) => this.door.admission.admit(...client)
  /** @deprecated */
  readonly prepare = (...client: Parameters<typeof this.door.admission.prepare>) =>
    this.door.admission.prepare(...client)
  /** @deprecated */
  readonly otherShard = () => this.door.directory?.otherShard?.()
  /** @deprecated */
  readonly hasBuild = (schema: number): boolean => this.door.directory?.hasBuild?.(schema) === true
  /** @deprecated */
  readonly sessionEnded = (session: Session): void => this.door.sessionEnded(session)
  /** @deprecated */
  readonly peerDropped = (code: NetErrorCode): void => this.door.peerDropped(code)
  /** @deprecated The time that clients synchronize to, in ms. */
  readonly serverMs = (): number => this.door.serverMs()

  /** @deprecated */
  carry(hello: HelloMessage, link: Link, place: RemoteRoom, from: ProxiedFrom): ProxyConnection | undefined {
    return this.door.directory?.carry(hello, link, place, from)
  }

  /** @deprecated */
  visitLobby(
    hello: LobbyHello,
    link: Link,
    { identity }: AdmissionGrant,
    connection: LobbyConnection,
  ): ProxyConnection {
    if (this.door.lobby === undefined) throw noLobby()
    return this.door.lobby.enter(hello, link, identity, connection)
  }

  /** @deprecated */
  readonly log = this.door.log

  /** @deprecated */
  readonly clock = this.door.clock

  /** @deprecated Use `runner.lease`. */
  readonly lease = this.runner.lease

  /** @deprecated Use `runner.stalls`. */
  readonly stalls = this.runner.stalls

  /** @deprecated Use `runner.load`. */
  get load() {
    return this.runner.load
  }

  /** @deprecated Use `bots`. */
  readonly botDoor = this.bots

  /** @deprecated Use `bots.people`. */
  get people() {
    return this.bots.people
  }

  /** @deprecated Use `hooks.running`. */
  get runningHooks() {
    return this.hooks.running
  }

  /** @deprecated Use `hooks.awaited`. */
  get awaitedHooks() {
    return this.hooks.awaited
  }

  /** @deprecated Use `stats.connections`, which does not count bots. */
  get sessionCount() {
    return [...this.counts.transports.values()].reduce((sum, count) => sum + count, 0)
  }
}
