/**
 * Keeps each room's state of recovery, and does what recovery-machine.ts decides. A room that cannot undo a throw in place
 * is replaced by a new one from its last good tick, as after a crash. The new room has the same epoch, journal and standbys.
 * A suspended room is such a room that does not tick, so a stop stores it, and a drain moves it, like any other.
 */

import { type CloseReason, NetError } from '@tickmesh/shared'
import type { HelloMessage } from '@tickmesh/shared/internal'
import type { Saves } from '../../features/saves/saves.ts'
import type { ServerRoom } from '../../features/server-room.ts'
import { failureLine } from '../../log/game-error-log-line.ts'
import type { Log } from '../../log/log-line.ts'
import type { ThrownCall } from '../../log/thrown-call.ts'
import { RoomReplica } from '../../room/backup/room-replica.ts'
import type { EffectDispatcher } from '../../room/effects/effect-dispatcher.ts'
import type { RoomOptions } from '../../room/match/room-options.ts'
import type { Keyframe } from '../../room/match/standby-stream.ts'
import type { PendingRoomWork } from '../../room/room.ts'
import { RESTART_WAIT_MS } from '../../room/seats/reconnecting-players.ts'
import { accountOf } from '../../store/account.ts'
import type { ClosingRooms } from '../closing-rooms.ts'
import type { HostedGames } from '../hosted-games.ts'
import type { RoomCopies, RowCrashes } from '../restart-persistence-api.ts'
import { causeOf, crashReportOf } from './crash-report.ts'
import { DeployTracker } from './deploy-tracker.ts'
import { endWithoutWorld } from './ending-without-world.ts'
import { decide, RECOVERED_SECONDS } from './recovery-machine.ts'
import { type Crash, type Decision, type RecoveryEvent, type RecoveryState, ROLLBACK_MS } from './recovery-states.ts'
import { type FailedStage, ReleaseHealth } from './release-health.ts'
import { rowsInUse } from './rows-in-use.ts'
import { type UndoneCallOptions, UndoneCalls } from './undone-calls.ts'
import { headOfCopy, type UnreadCopy } from './unread-copy.ts'

/** What recovery asks of the rooms of the process. */
export interface RecoveryHost {
  readonly games: HostedGames
  readonly rooms: ReadonlyMap<string, ServerRoom>
  readonly unfinished: ClosingRooms
  readonly effectKeys: EffectDispatcher
  /** Undefined if the room cannot be replaced. */
  copiesOf(room: ServerRoom): RoomCopies | undefined
  openReplica(keyframe: Keyframe): RoomReplica
  /** Returns undefined if that fails, and the match is lost. */
  replace(room: ServerRoom, replica: RoomReplica): ServerRoom | undefined
  /** Restores and closes an ended match, while another room may have its id. */
  closeUnregistered(id: string, replica: RoomReplica): PendingRoomWork | Promise<PendingRoomWork>
}

/** A part of `HostOptions`, which pure code cannot import. */
interface RecoveryOptions extends Pick<RoomOptions, 'restartMs'>, UndoneCallOptions {
  readonly saves?: Saves | undefined
  readonly codeHash?: string | undefined
  readonly clusterMs?: (() => number) | undefined
  readonly wallMs?: (() => number) | undefined
  readonly isEdited?: boolean
  readonly development?: boolean | undefined
}

export const GAME_ERROR: CloseReason = {
  code: 'INTERNAL',
  message: 'The match is over, because the game has an error. Join again to begin a new one.',
}

const RUNNING: RecoveryState = { name: 'running' }
const STORED: RecoveryState = { name: 'stored' }
const OUTCOMES: Partial<Record<RecoveryState['name'], string>> = {
  retrying: 'resumes from its last good tick',
  held: 'is held for a rollback',
  ending: 'ends from its last good tick',
}
const SUSPENSION_ENDS: Partial<Record<RecoveryEvent['name'], string>> = {
  newcomer: 'a new player needs the room',
  'row-wanted': 'one of its characters is needed elsewhere',
  closed: 'an operator has closed it',
  time: 'no rollback has come within three minutes',
}

export class RoomRecovery {
  readonly deploys: DeployTracker
  readonly release: ReleaseHealth
  readonly undone: UndoneCalls
  /** How often a room was replaced or closed because of an error, or was blamed for a crash. */
  failures = 0
  /** How often an interest function has thrown. */
  interestErrors = 0
  /** The rooms that `undid` has made fail, so that they are held. */
  readonly #suspected = new WeakSet<ServerRoom>()
  /** The rooms that were held although they could play on. Each is held only once. */
  readonly #onceHeld = new WeakSet<ServerRoom>()
  readonly #host: RecoveryHost
  readonly #options: RecoveryOptions
  readonly #log: Log
  readonly #startedMs: number
  readonly #states = new WeakMap<ServerRoom, RecoveryState>()
  readonly #timers = new WeakMap<ServerRoom, () => void>()

  constructor(host: RecoveryHost, options: RecoveryOptions, log: Log) {
    this.#host = host
    this.#options = options
    this.#log = log
    this.#startedMs = options.timer.nowMs()
    this.deploys = new DeployTracker(options.codeHash)
    this.undone = new UndoneCalls(options, host.rooms, (bug) => this.deploys.threw(bug, this.#wallMs))
    const isHealthy = (room: ServerRoom) => hasPeople(room) && this.troubleOf(room) === undefined
    this.release = new ReleaseHealth(
      () => [...host.rooms.values()].filter(isHealthy).length,
      () => options.timer.nowMs(),
    )
  }

  get saves(): Saves | undefined {
    return this.#options.saves
  }

  /** Lets the crashes of this process count against saved rows. An author's edits change the code unnoticed. */
  blameRows(crashes: RowCrashes | undefined): void {
    const { saves, isEdited, development } = this.#options
    if (crashes === undefined || saves === undefined || isEdited || development) return
    saves.blamed.crashes = crashes
    crashes.rowsOf = (id, matchId) => {
      const room = this.#host.rooms.get(id)
      return room?.parts.hooks.lateCalls.matchId === matchId ? rowsInUse(room) : []
    }
  }

  stateOf(room: ServerRoom): RecoveryState {
    return this.#states.get(room) ?? RUNNING
  }

  /** What metrics and the console call the room's state, unless it is healthy. */
  troubleOf(room: ServerRoom): 'held' | 'failing' | undefined {
    const { name } = this.stateOf(room)
    return name === 'held' ? name : name === 'running' && !this.undone.isFailing(room) ? undefined : 'failing'
  }

  /** Call this when an operator has closed the room. A suspended room would run no tick that could end it. */
  closed(room: ServerRoom): void {
    this.#handle(room, { name: 'closed' })
  }

  /**
   * Runs the effects and the last save of a match that is over, without taking its room id. Resolves when its copy may be
   * deleted. Throws a NetError if a replica does not fit the rules.
   */
  finishEnded(id: string, copy: RoomReplica | UnreadCopy): Promise<void> | undefined {
    const { games, effectKeys, unfinished } = this.#host
    const { saves, timer } = this.#options
    // A release that can resume no match at all is a deploy, too.
    const head = headOfCopy(copy instanceof RoomReplica ? copy : copy.source)
    if (head !== undefined) this.deploys.arrived(head, false, this.#wallMs)
    const work =
      copy instanceof RoomReplica
        ? this.#host.closeUnregistered(id, copy)
        : endWithoutWorld(copy, { id, games, effectKeys, saves, timer, log: this.#log })
    const finish = (closed: Awaited<typeof work>) => {
      closed.ending?.comesFromJournal()
      unfinished.add(closed)
      return closed.ending?.whenFinished
    }
    return work instanceof Promise ? work.then(finish) : finish(work)
  }

  get effectKeys(): EffectDispatcher {
    return this.#host.effectKeys
  }

  /** Learns from another process's copy whether this code is new. */
  noteDeploy({ head, isUpgraded }: RoomReplica): void {
    this.deploys.arrived(head, isUpgraded, this.#wallMs)
  }

  /** Call this when a room has been restored from another process's copy. */
  arrived(room: ServerRoom, crash: Crash | undefined): void {
    const { state, action } = this.#decide(room, { name: 'arrived', crash: crash?.kind }, STORED)
    if (action === 'enter') {
      this.failures++
      if (state.name === 'ending') this.#endedByError(room)
      if (room.backup.hasLastGood) this.#report(room, `The process has crashed: ${crash?.why}`)
      const message = `the room "${room.id}" ${OUTCOMES[state.name]}, because ${crash?.why}.`
      this.#log({ level: 'error', event: 'room-failed', message, room: room.id })
    }
    this.#enter(room, state)
  }

  /** Hears of a throw after which the room goes on. If that points to a new release, the room is held. */
  undid(room: ServerRoom, call: ThrownCall): void {
    if (!this.undone.add(room, call) || this.#onceHeld.has(room)) return
    if (this.#canGoBack(room) && this.#decide(room, { name: 'suspected' }).action === 'rewind') {
      this.#suspected.add(room)
      room.parts.guard.failLater(call.error)
    } else if (hasPeople(room) && this.#isReleaseNew) this.#countFailure(room.id, 'match')
  }

  #canGoBack(room: ServerRoom): boolean {
    return this.#host.copiesOf(room) !== undefined && room.backup.hasLastGood
  }

  /** Hears of an error that has ended a tick. Returns false if the caller must close the room. */
  threw(room: ServerRoom, error: unknown): boolean {
    const { id, match } = room
    const hasLastGood = this.#canGoBack(room)
    const hold = hasLastGood && this.#suspected.has(room) ? this.#decide(room, { name: 'suspected' }) : undefined
    const isHold = hold?.action === 'rewind'
    const { state, action } = isHold ? hold : this.#decide(room, { name: 'threw', hasLastGood })
    if (state.name === 'ending' || state.name === 'over') this.#endedByError(room)
    // `undone` has counted and reported the throw that leads to a hold.
    if (!isHold) this.failures++
    if (hasLastGood && !isHold) this.#report(room, causeOf(error))
    const replica = action === 'rewind' ? this.#lastGoodOf(room) : undefined
    if (replica === undefined) return false
    const outcome = state.name === 'held' && this.#options.isEdited ? 'waits for your next edit' : OUTCOMES[state.name]
    const problem = `the room "${id}" ${outcome}, because its code threw an error at tick ${match.tick}. Fix the code that the stack names. The cause`
    this.#log(failureLine('room-failed', problem, error, { room: id }))
    const next = this.#host.replace(room, replica)
    if (next === undefined) return true
    if (isHold) this.#onceHeld.add(next)
    this.#enter(next, state)
    return true
  }

  /** Call this when a person has joined the room, or was refused because `onJoin` has thrown. */
  joinSettled(room: ServerRoom, hasThrown: boolean): void {
    if (hasThrown && this.#isReleaseNew) this.#countFailure(room.id, 'start')
    // A room from another process says nothing about `onCreate`.
    if (!hasThrown) this.release.admitted(!this.#states.has(room))
  }

  /** Hears that an error has kept a person out. Without an account, all clients of one address are one person. */
  joinFailed(identity: unknown, address?: string): void {
    const person = accountOf(identity) ?? address
    if (person !== undefined && this.#isReleaseNew) this.#countFailure(person, 'join')
  }

  #endedByError(room: ServerRoom): void {
    if (!this.#isReleaseNew) return
    if (hasPeople(room)) this.#countFailure(room.id, 'match')
    else if (room.match.tick === 0) this.#countFailure(room.id, 'start')
  }

  #countFailure(id: string, stage: FailedStage): void {
    if (!this.release.failed(id, stage)) return
    const message = `this release is failing: ${this.release.failure}. Stop its rollout, and roll back.`
    this.#log({ level: 'error', event: 'release-failing', message })
  }

  get #isReleaseNew(): boolean {
    if (this.#options.isEdited) return false
    const uptimeMs = this.#options.timer.nowMs() - this.#startedMs
    // A shard without a journal learns of its deploy only when the first match arrives.
    if (uptimeMs < ROLLBACK_MS && this.release.isRollingOut()) return true
    return this.deploys.release(this.#wallMs, uptimeMs) === 'new'
  }

  /** Throws if the room is suspended. A new player who can take no other room ends its match, and soon gets a new one. */
  refuseIfHeld(room: ServerRoom, { resume, spectate, overflow }: HelloMessage, isBot: boolean): void {
    if (this.stateOf(room).name !== 'held') return
    const problem = 'the match is paused, because the last update has an error.'
    const isNewPlayer = resume === undefined && spectate === undefined && !isBot && !this.#options.isEdited
    if (isNewPlayer && overflow === true) throw new NetError('ROOM_FULL', problem, 'Join another room.')
    if (isNewPlayer) this.#handle(room, { name: 'newcomer' })
    throw new NetError('NOT_READY', problem, 'Try again in a moment.')
  }

  /** Call this when the room leaves this process. */
  forget(room: ServerRoom): void {
    this.#timers.get(room)?.()
    this.#states.delete(room)
  }

  #report(room: ServerRoom, cause: string): void {
    this.#options.crashFolder?.keep(room.id, cause, () => crashReportOf(room, cause, this.#options.crashIdentity))
  }

  #lastGoodOf({ id, backup }: ServerRoom): RoomReplica | undefined {
    try {
      return this.#host.openReplica(backup.lastGood())
    } catch (error) {
      const problem = `the room "${id}" cannot go back to its last good tick. The cause`
      return void this.#log(failureLine('match-not-resumed', problem, error, { room: id }))
    }
  }

  #handle(room: ServerRoom, event: RecoveryEvent): void {
    const { state, action } = this.#decide(room, event)
    if (action === 'none') return this.#keep(room, state)
    const message = `the held room "${room.id}" ${OUTCOMES[state.name]}, because ${SUSPENSION_ENDS[event.name]}.`
    this.#log({ level: 'warn', event: 'hold-ended', message, room: room.id })
    this.#enter(room, state)
    // The players learn why their match ends, if they are back in time.
    if (room.time.state === 'waiting') room.lifecycle.waitForPlayers(RESTART_WAIT_MS)
    room.parts.effects.hold()
    room.lifecycle.setBlocked('held', false)
  }

  #enter(room: ServerRoom, state: RecoveryState): void {
    const { id, match, closePolicy, lifecycle, saves, backup, parts } = room
    this.#keep(room, state)
    if (state.name === 'ending')
      closePolicy.endAt(match.tick, closePolicy.reason ?? GAME_ERROR, !state.mayRestore || closePolicy.haveHooksRun)
    if (state.name !== 'held') return
    lifecycle.setBlocked('held', true)
    parts.effects.hold((effectId) => {
      backup.dropFromOriginal(effectId)
      this.#storeHeld(room, true)
    })
    if (saves !== undefined) saves.onRowWanted = () => this.#handle(room, { name: 'row-wanted' })
    if (this.#options.isEdited) return
    this.#storeHeld(room)
    const message = `the match in the room "${id}" continues if you roll back or fix the release within three minutes.`
    this.#log({ level: 'error', event: 'room-held', message, room: id })
    this.#countFailure(id, 'match')
  }

  /** Stores a keyframe, because the rollback may be unable to replay this version's ticks. */
  #storeHeld(room: ServerRoom, evenInherited = false): void {
    const { backup } = room
    const { withWayBack } = this.#host.games.upgrader
    this.#host
      .copiesOf(room)
      ?.rewrite(() => backup.original ?? withWayBack(backup.keyframe('for-restart')), evenInherited)
  }

  #keep(room: ServerRoom, state: RecoveryState): void {
    const { timer } = this.#options
    this.#timers.get(room)?.()
    this.#states.set(room, state)
    if (state.name !== 'held' && state.name !== 'retrying') return
    const dueMs = state.name === 'held' ? state.untilMs : timer.nowMs() + (RECOVERED_SECONDS * 1000) / 4
    this.#timers.set(
      room,
      timer.wakeAt(dueMs, () => this.#handle(room, { name: 'time' })),
    )
  }

  #decide(room: ServerRoom, event: RecoveryEvent, state = this.stateOf(room)): Decision {
    const { match, closePolicy, forRules } = room
    const maySuspend = hasPeople(room) && this.#options.restartMs !== undefined && !closePolicy.endsAtOnce
    const nowMs = this.#options.timer.nowMs()
    const release = this.#options.isEdited ? 'edited' : this.deploys.release(this.#wallMs, nowMs - this.#startedMs)
    return decide(state, event, { nowMs, tick: forRules.tick, tickRate: match.game.tickRate, release, maySuspend })
  }

  get #wallMs(): number {
    const { clusterMs, wallMs = clusterMs, timer } = this.#options
    return wallMs?.() ?? timer.nowMs()
  }
}

function hasPeople({ seats }: ServerRoom): boolean {
  return seats.players.some(({ who }) => who.isBot !== true)
}
