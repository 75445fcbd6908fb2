/**
 * Lets seats outlast the sleep of a persistent room. A seat is saved with the world if the rules have set its grace period.
 * Its player does not leave when the room goes to sleep, and is away when the room wakes. A seat that has expired, or
 * does not fit the new version, leaves in the first tick. Overdue timers run in that tick, too, in order with those leaves.
 */
import type { CloseReason } from '@tickmesh/shared'
import { RECONNECTABLE_CODES } from '../../room/connection/player-connection.ts'
import type { Evict, RoomFeature } from '../../room/extension/room-feature.ts'
import { ABANDONED_MS, type RoomClosePolicy } from '../../room/lifecycle/room-close-policy.ts'
import type { Match } from '../../room/match/match.ts'
import { continuePresses, lendEntities } from '../../room/match/seat-presence.ts'
import type { GracePeriods } from '../../room/players/grace-periods.ts'
import type { ServerPlayer } from '../../room/players/player.ts'
import type { PlayerTeams } from '../../room/players/player-team.ts'
import { newSession, SESSIONS } from '../../room/players/session-state.ts'
import type { TickTimers } from '../../room/rules/tick-timers.ts'
import { type PlayersOptions, whoIs } from '../../room/seats/replicated-player-sessions.ts'
import { SAVED_SEATS, type SavedSeat } from '../../room/seats/saved-seats-state.ts'
import type { Seats } from '../../room/seats/seats.ts'
import type { ResumeContext, StateNote, StateOwner } from '../../room/state/replicated-state-api.ts'
import { ReplicatedTable } from '../../room/state/replicated-table.ts'
import type { SeatCharacters } from '../characters/seat-characters.ts'
import { endTickOf } from './world-time.ts'

export interface SavedSeatsParts {
  readonly match: Match
  readonly seats: Seats
  readonly graces: GracePeriods
  readonly timers: Pick<TickTimers, 'run' | 'namedDueTick'>
  readonly effects: { readonly size: number }
  readonly hooks: { readonly calls: { readonly running: number } }
  readonly closePolicy: Pick<RoomClosePolicy, 'reason'>
  readonly options: PlayersOptions
  readonly teams: PlayerTeams
  readonly rules: { readonly keepEntities?: boolean }
  readonly saves: {
    /** It has no world if the match began before its rules had `lasting`. */
    readonly run: { readonly world: unknown }
    readonly characters: { readonly ofSavedSeats: SeatCharacters } | undefined
  }
}

const ADMITTED_AGAIN: CloseReason = { code: 'NOT_READY', message: 'The room has woken with saved seats.' }
const SLEPT: CloseReason = { code: 'CONNECTION_LOST', message: 'The player has not returned since the room has slept.' }

export class SavedSeats implements RoomFeature, StateOwner {
  readonly state = SAVED_SEATS
  readonly #rows = new ReplicatedTable(SAVED_SEATS)
  readonly #parts: SavedSeatsParts
  #waiting: ServerPlayer[] = []
  /** The rows with `leavesWith`. */
  readonly #evicted: SavedSeat[] = []
  /** Maps each player whose seat expired while the room slept to the tick of that expiry. */
  readonly #expired = new Map<string, number>()
  /** `due` from the wake until its first tick, and `running` until the seats that have ended have left. */
  #catchingUp: 'due' | 'running' | 'done' = 'done'
  /** True once the server has said that it stops. `room.close()` then only hurries the room's sleep. */
  isDraining = false

  constructor(parts: SavedSeatsParts) {
    this.#parts = parts
  }

  get size(): number {
    return this.#rows.size
  }

  keeps(player: ServerPlayer): boolean {
    return this.#rows.get(player.seat)?.who.id === player.id && this.#graceOf(player) !== 0
  }

  /** Bots do not count. */
  keepsAll(players: readonly ServerPlayer[]): boolean {
    for (let i = 0; i < players.length; i++) {
      const player = players[i] as ServerPlayer
      if (player.who.isBot !== true && !this.keeps(player)) return false
    }
    return true
  }

  get isTimerNear(): boolean {
    const { timers, match } = this.#parts
    const { namedDueTick } = timers
    return namedDueTick !== undefined && (namedDueTick - match.tick) * 1000 <= ABANDONED_MS * match.game.tickRate
  }

  get isWaiting(): boolean {
    return this.#parts.effects.size + this.#parts.hooks.calls.running > 0
  }

  catchUp(): void {
    if (this.#catchingUp !== 'due') return
    this.#catchingUp = 'running'
    this.#runOverdueTimers()
  }

  /** Runs the timers up to the end of the next seat that has yet to leave. */
  #runOverdueTimers(): void {
    // The rules must not find a seat missing before its `onLeave`.
    if (this.#catchingUp !== 'running' || this.#evicted.length > 0) return
    const { timers, match } = this.#parts
    if (this.#expired.size === 0) this.#catchingUp = 'done'
    timers.run(match.tick, Math.min(match.tick, ...this.#expired.values()))
  }

  /** Call this when the rules close the room. All players then leave. */
  endMatch(): void {
    if (this.isDraining) return
    for (const { seat, leavesWith } of this.#rows.values()) if (leavesWith === undefined) this.#rows.delete(seat)
  }

  stored(): void {
    const { seats, graces, closePolicy } = this.#parts
    if (graces.ofRoom.size + graces.ofPlayers.size + this.#rows.size === 0 || this.#parts.saves.run.world === undefined)
      return
    const mayAdd = closePolicy.reason === undefined || this.isDraining
    for (let i = 0; i < seats.players.length; i++) {
      const player = seats.players[i] as ServerPlayer
      const row = this.#rows.get(player.seat)
      if (row?.who.id === player.id ? !this.#isCurrent(row, player) : mayAdd && this.#needsRow(player))
        this.#save(player)
    }
  }

  #needsRow({ id, seated, who }: ServerPlayer): boolean {
    // A room with characters frees them when it sleeps, so it cannot keep their seats.
    if (this.#parts.saves.characters !== undefined) return false
    return seated && who.isBot !== true && (this.#parts.graces.setByRules(id) ?? 0) > 0
  }

  /**
   * A row lasts from `onJoin` to `onLeave`, because a save may have what the first did, and lack the second. With 0, a wake
   * only runs that `onLeave`: for a client that never played, and for a player who is about to leave.
   */
  #graceOf(player: ServerPlayer): number | undefined {
    const isKept = player.input.hasPlayed && isStaying(player) && this.#needsRow(player)
    return isKept ? this.#parts.graces.ofPlayers.get(player.id)?.ms : 0
  }

  #isCurrent(row: SavedSeat, player: ServerPlayer): boolean {
    const { teams, graces } = this.#parts
    if (row.attributes !== player.attributes.now) return false
    if (row.team !== savedTeam(teams.of(player)) || row.graceMs !== this.#graceOf(player)) return false
    return row.roomGraceMs === graces.ofRoom.get(0)?.ms && (row.awayTick !== undefined) === player.away
  }

  #save(player: ServerPlayer): void {
    const { match, teams, graces, options } = this.#parts
    const { id, seat, away, awayTicks } = player
    const before = this.#rows.get(seat)
    const known = before?.who.id === id ? before : undefined
    this.#rows.set({
      seat,
      who: known?.who ?? whoIs(player, options.log),
      attributes: player.attributes.now,
      team: savedTeam(teams.of(player)),
      graceMs: this.#graceOf(player),
      roomGraceMs: graces.ofRoom.get(0)?.ms,
      awayTick: away ? (known?.awayTick ?? match.tick - awayTicks) : undefined,
      joinedMs: known === undefined ? player.who.joinedMs : known.joinedMs,
    })
  }

  /** Earlier releases measured the absence by the machines' clocks. */
  #withAwayTick({ awaySinceMs, ...row }: SavedSeat): SavedSeat {
    if (awaySinceMs === undefined) return row
    const { match, options } = this.#parts
    const awayMs = Math.max(0, (options.wallMs?.() ?? options.clock.nowMs()) - awaySinceMs)
    return { ...row, awayTick: match.tick - Math.ceil((awayMs * match.game.tickRate) / 1000) }
  }

  left({ id, seat }: ServerPlayer): void {
    if (this.#parts.match.isOver) return
    if (this.#rows.get(seat)?.who.id === id) this.#rows.delete(seat)
    this.#expired.delete(id)
    this.#runOverdueTimers()
  }

  /** Call this when the room has ended, before its last save. */
  sleep(): void {
    for (const player of this.#parts.seats.players) {
      const row = this.#rows.get(player.seat)
      if (row?.who.id !== player.id) continue
      const now = { attributes: player.attributes.now, graceMs: this.#graceOf(player) }
      if (this.keeps(player)) this.#rows.set({ ...row, ...now, awayTick: row.awayTick ?? this.#parts.match.tick })
      else this.#rows.delete(row.seat)
    }
  }

  get revision(): number {
    return this.#rows.revision
  }

  note(notes: StateNote[], which: 'all' | 'changes'): void {
    this.#rows.note(notes, which)
  }

  /** Seats the saved players who have no session: all of them, if the room has slept. */
  adopt(arrival: ResumeContext): void {
    for (const row of arrival.stateTables.rowsOf(SAVED_SEATS)) this.#rows.set(this.#withAwayTick(row))
    const sessions = arrival.stateTables.of(SESSIONS)
    const all = [...this.#rows.values()]
    const rows = all.filter(({ seat, leavesWith }) => leavesWith === undefined && !sessions.has(seat))
    const seatCharacters = this.#parts.saves.characters?.ofSavedSeats
    // A seat whose character is not here leaves when the world next wakes.
    const evicted = all.filter((row) => row.leavesWith !== undefined && seatCharacters?.lacks(row) !== true)
    // A waiting client may have the character that an evicted seat needs.
    const needsCharacters = seatCharacters !== undefined && evicted.length > 0 && sessions.size === 0
    if (rows.length > 0 || needsCharacters) this.#seatAll(rows, arrival)
    this.#evicted.push(...evicted)
  }

  #seatAll(rows: readonly SavedSeat[], arrival: ResumeContext): void {
    const { seats } = this.#parts
    // These clients got seats before the saved seats were loaded, so the room admits them again.
    this.#waiting = seats.players.filter(({ connection }) => connection.isOpen)
    for (const player of [...seats.players]) seats.leave(player, ADMITTED_AGAIN)
    seats.enterAndLeave()
    for (const row of rows) {
      seats.free.reservations.delete(row.seat)
      this.#seat(row, arrival.match.book.players.get(row.seat)?.attributes ?? row.attributes)
    }
  }

  woke(): void {
    if (this.#rows.size + this.#waiting.length === 0) return
    this.#catchingUp = 'due'
    // A player whose time is over must not get its seat back.
    this.#parts.seats.reportConnections()
    for (const { connection } of this.#waiting.splice(0)) connection.client.admitAgain?.()
  }

  evict(evict: Evict): void {
    if (this.#evicted.length === 0) return
    for (const row of this.#evicted) this.#evict(row, evict)
    this.#evicted.length = 0
    this.#runOverdueTimers()
  }

  #evict(row: SavedSeat, evict: Evict): void {
    const { match, rules } = this.#parts
    const { seat, who, attributes, leavesWith = [] } = row
    lendEntities(match.sim, seat, leavesWith, rules.keepEntities === true, () =>
      evict(seat, who, SLEPT, (player) => this.#prepare(player, row, attributes)),
    )
  }

  #seat(row: SavedSeat, attributes: Readonly<Record<string, unknown>>): void {
    const { seat, who, graceMs, joinedMs } = row
    const { match, seats, graces, options } = this.#parts
    graces.set(who.id, graceMs)
    if (graces.ofRoom.size === 0) graces.set(undefined, row.roomGraceMs)
    // After a crash, it is not known when a connected player has gone. Its time begins now.
    const { tick, game } = match
    const endTick = endTickOf({ ...row, graceMs: graces.of(who.id) }, tick, game.tickRate)
    if (endTick <= tick) this.#expired.set(who.id, endTick)
    const untilMs = options.clock.nowMs() + ((endTick - tick) * 1000) / game.tickRate
    const sinceTick = Math.max(0, row.awayTick ?? tick)
    const session = { ...newSession(seat, who), played: true }
    const pass = options.makeToken(session, () => player)
    const player: ServerPlayer = seats.restore(seat, { ...who, joinedMs, pass }, session, {
      reason: SLEPT,
      untilMs,
      sinceTick,
    })
    continuePresses(match.sim, player)
    this.#prepare(player, row, attributes)
  }

  #prepare(player: ServerPlayer, row: SavedSeat, attributes: Readonly<Record<string, unknown>>): void {
    const { teams, saves } = this.#parts
    if (row.isErased !== true) player.attributes.adopt(attributes)
    teams.enter(player, row.team)
    saves.characters?.ofSavedSeats.give(player, row)
  }
}

/** Rules in JavaScript may keep any value in `player.team`. */
function savedTeam(team: unknown): unknown {
  return typeof team === 'string' || Number.isFinite(team) ? team : 0
}

function isStaying({ leaveReason, connection: { endReason } }: ServerPlayer): boolean {
  return leaveReason === undefined && (endReason === undefined || RECONNECTABLE_CODES.has(endReason.code))
}
