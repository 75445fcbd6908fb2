/**
 * Resumes the match of a crash file, paused before the tick that has failed. Stand-ins keep the players' seats, so that the
 * rules see no one leave, and repeat what the players did in that tick. A client that joins replaces a stand-in.
 *
 * Not repeated: `opaque` from before the tick, a shot's origin as its client drew it, what the earlier ticks of late inputs
 * did beyond the player's own entities, and the character of a player who joined in that tick. Inputs and messages are
 * lost if the schema has changed or the whole process crashed. In the latter case, so are the secret random numbers.
 */
import { type CloseReason, NetError } from '@tickmesh/shared'
import { type Link, runToCompletion } from '@tickmesh/shared/internal'
import type { ServerDatabase } from '../database/server-database.ts'
import { DebugPause } from '../features/console/debug-pause.ts'
import type { ServerRoom } from '../features/server-room.ts'
import { pause } from '../host/quiesce-rooms.ts'
import { type CrashReport, type FailedTick, INPUT_ARRAYS } from '../host/recovery/crash-report.ts'
import type { ReplayedMatch, RoomKeeper } from '../host/restart-persistence-api.ts'
import { restoreSentViews } from '../interest/sent-views.ts'
import type { KeepingHost } from '../journal/journaled-rooms.ts'
import { replayJournal } from '../journal/resume-journal.ts'
import type { Log } from '../log/log-line.ts'
import type { EffectRules } from '../room/api/side-effect-api.ts'
import type { ReplicaStateTables } from '../room/backup/replica-state-tables.ts'
import { NO_LINK } from '../room/connection/player-connection.ts'
import { RUN, SAVED_ROWS } from '../room/state/save-session-state.ts'
import type { Requests } from '../store/database.ts'
import type { TickTimer } from '../tick/tick-timer.ts'
import { drawsToRepeat } from './crash-draws.ts'

export interface DevServerParts {
  readonly host: () => KeepingHost
  readonly database: ServerDatabase | undefined
  readonly timer: TickTimer
  readonly log: Log
}

/** Unlike `NO_LINK`, it counts as open. */
const STAND_IN: Link = { ...NO_LINK }
const POLL_MS = 50
const LEFT: CloseReason = { code: 'LEFT', message: 'The player has left.' }

export class CrashReplay implements ReplayedMatch {
  /** The seat that the first client takes. */
  #firstSeat: number | undefined
  readonly #report: CrashReport
  readonly #server: DevServerParts
  readonly #keeper: RoomKeeper

  constructor(report: CrashReport, server: DevServerParts, keeper: RoomKeeper) {
    this.#report = report
    this.#server = server
    this.#keeper = keeper
  }

  get #room(): ServerRoom | undefined {
    return this.#server.host().runner.roomNamed(this.#report.room)
  }

  /** Returns the seats that a client can take. Throws if this game cannot resume the match. */
  async open(firstSeat?: number): Promise<number[]> {
    const { host, database, log } = this.#server
    const { room: id, keyframe, failedTick, leftOutOfIdentities = [] } = this.#report
    const { runner, games } = host()
    const options = { host: runner, upgrader: games.upgrader }
    const replica = runToCompletion(replayJournal(options, id, { keyframe, records: [] }))
    if (database !== undefined) await takeRows(database.saves.database, replica.stateTables)
    await this.#keeper.resumeStored()
    const about = { created: replica.head.created, isRestarted: true }
    const room = this.#keeper.open(id, (kept) => runner.restoreRoom(id, { ...kept, ...about }, replica))
    const players = [...room.seats.reconnecting.missing]
    for (const player of players) room.seats.resume(player, STAND_IN)
    room.seats.reconnecting.cancel()
    if (failedTick !== undefined && replica.isUpgraded && !replica.isFormer) {
      const message =
        "the game's version has changed since the crash, so the players' inputs and messages are not repeated. Check out the deployed version to repeat them."
      log({ level: 'warn', event: 'crash-upgraded', message, room: id })
    } else if (failedTick !== undefined) repeat(room, failedTick)
    if (leftOutOfIdentities.length > 0) {
      const message = `the crash file lacks these properties of player.identity: ${leftOutOfIdentities.join(', ')}. If the failed tick or onRestore reads one, add it to the server's option crashIdentity.`
      log({ level: 'warn', event: 'crash-identity-cut', message, room: id })
    }
    const draws = drawsToRepeat(failedTick, replica)
    if (draws !== undefined) room.match.random.repeat(draws)
    hideClients(room)
    DebugPause.of(room, log)
    const seats = players.map(({ seat }) => seat)
    if (firstSeat !== undefined && !seats.includes(firstSeat))
      throw new NetError(
        'BAD_ARGUMENT',
        `no one plays in seat ${firstSeat}.`,
        `The seats: ${seats.join(', ') || 'none'}.`,
      )
    this.#firstSeat = firstSeat
    return seats
  }

  /** Lets the match run, and says what has become of its next tick. */
  async play(): Promise<'passed' | 'failed' | 'not-paused'> {
    const room = this.#room
    if (room?.lifecycle.pause === undefined) return 'not-paused'
    const { match, parts } = room
    const { tick } = match
    const { count } = parts.hooks.failures
    room.lifecycle.pause.end()
    while (!match.isOver && match.tick === tick) await pause(this.#server.timer, POLL_MS)
    return match.isOver || parts.hooks.failures.count > count ? 'failed' : 'passed'
  }

  admit: ReplayedMatch['admit'] = ({ game, spectate }, takeOver) => {
    const room = this.#room
    if (room?.match.game.id !== game || spectate !== undefined) return undefined
    const { seats } = room
    const free = seats.players.filter(({ connection, who }) => connection.link === STAND_IN && who.pass)
    const player = free.find(({ seat }) => seat === this.#firstSeat) ?? free.find(({ who }) => !who.isBot) ?? free[0]
    return player && takeOver(room, player)
  }

  skip(effects: EffectRules = {}): EffectRules {
    const skipping = (name: string) => () =>
      this.#server.log({
        level: 'warn',
        event: 'effect-skipped',
        message: `the server's effect "${name}" would run now.`,
      })
    return Object.fromEntries(Object.keys(effects).map((name) => [name, skipping(name)]))
  }
}

/** Moves the copy's save session to an empty database. The room's first save then fills the rows. */
async function takeRows(database: Requests, stateTables: ReplicaStateTables): Promise<void> {
  const [old] = stateTables.rowsOf(RUN)
  if (old === undefined) return
  const run = await database.request('openRun', null)
  stateTables.of(RUN).clear()
  stateTables.apply([RUN.noteOf({ ...old, id: run, known: [''], knownWithOutbox: undefined })])
  for (const row of stateTables.rowsOf(SAVED_ROWS)) {
    const taken = await database.request('take', { run, key: row.key })
    if (taken.kind === 'taken') stateTables.apply([SAVED_ROWS.noteOf({ ...row, hold: taken.hold })])
  }
}

/** Until the next tick, the rules notice no client that takes or leaves a seat. That could keep the tick from failing. */
function hideClients({ match, seats }: ServerRoom): void {
  const { tick } = match
  const [leave, resume] = [seats.leave.bind(seats), seats.resume.bind(seats)]
  const isBefore = () => match.tick === tick && !match.isOver
  seats.resume = (player, ...rest) => {
    resume(player, ...rest)
    if (isBefore()) seats.disconnected.forget(player)
  }
  seats.leave = (player, ...rest) => {
    if (!isBefore()) return leave(player, ...rest)
    player.connection.detach()
    seats.resume(player, STAND_IN)
  }
}

/** Lets the room's next tick get the same messages, answers, deliveries, joins, leaves and inputs. */
function repeat(
  { match, seats, parts, triedDeliveries }: ServerRoom,
  { players, messages, answers = [], deliveries = [], inputs, late, views = [] }: FailedTick,
): void {
  const before = [...seats.players]
  parts.inbox.repeated = messages.flatMap((message) =>
    before.filter(({ seat }) => seat === message.seat).map((player) => ({ ...message, player })),
  )
  if (parts.answers !== undefined) parts.answers.repeated = [...answers]
  triedDeliveries.repeated = [...deliveries]
  for (const player of before) if (!players.some(({ who }) => who.id === player.id)) seats.leave(player, LEFT)
  for (const { seat, who } of players)
    if (!before.some(({ id }) => id === who.id)) seats.admit(STAND_IN, { ...who, wantedSeat: seat })
  for (const player of seats.players) player.changeTick = 0
  if (inputs.length === 0) return
  const { sim } = match
  parts.beforeSteps = () => {
    parts.beforeSteps = undefined
    for (const { seat, row } of players) {
      sim.setLevels(seat, Int32Array.from(row), 0)
      sim.applyPresses(seat, Int32Array.from(row), 0, true)
    }
    for (const [at, name] of INPUT_ARRAYS.entries()) if (name) sim.inputs[name].set(inputs[at] ?? [])
    if (parts.interest !== undefined) restoreSentViews(parts.interest, seats.players, views)
    if (late !== undefined) parts.lateTicks?.repeatFailure(late)
  }
}
