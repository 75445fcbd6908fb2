/** Sends each tick to the room's standbys. Some changes may be sent twice, which does no harm. */

import type { CloseReason, RandomState } from '@tickmesh/shared'
import { JournalStream, packedLevelOf } from '@tickmesh/shared/internal'
import type { Log } from '../../log/log-line.ts'
import type { RoomListing } from '../attributes/room-listing.ts'
import type { Effects } from '../effects/effects.ts'
import { groupTicksOf } from '../lifecycle/tick-groups.ts'
import type { Stepper } from '../match.ts'
import type { MessageLog } from '../messages/message-log.ts'
import type { Absence } from '../players/absences.ts'
import type { Departures } from '../players/departures.ts'
import type { ServerPlayer } from '../players/player.ts'
import type { Reservation } from '../players/resume-token.ts'
import type { RoomOptions } from '../room-options.ts'
import type { UntypedRules } from '../rules/rules.ts'
import type { TickTimers } from '../rules/tick-timers.ts'
import type { RoomSaves } from '../saves/room-saves.ts'
import { headOf } from './keyframe-head.ts'
import { type NotedParts, NoteTaker } from './note-taker.ts'
import { MAX_SAID_BYTES } from './session-ledger.ts'
import {
  type AwayNote,
  effectNote,
  isPackable,
  packHead,
  packNotes,
  type SessionNote,
  timerNote,
  type WhoNote,
} from './session-notes.ts'
import type { Keyframe, KeyframeUse, StandbyMode, StandbyStream } from './standby-stream.ts'

export interface CopiedParts extends NotedParts {
  readonly options: RoomOptions
  readonly hooks: { readonly rules: Pick<UntypedRules, 'interest' | 'upgrade'> }
  readonly timers: TickTimers
  readonly effects: Effects
  readonly departures?: Departures
  /** Undefined if the game saves nothing. */
  readonly saves?: RoomSaves | undefined
  /** `reason` is set if the room ends after this tick. */
  readonly end: { readonly reason: CloseReason | undefined }
}

interface KnownSession {
  player: ServerPlayer | undefined
  secretChanges: number
  /** Until when the player's seat is kept, on the room's clock; NaN: the player is connected. */
  awayUntilMs: number
  played: boolean
  applied: number
  said: number
}

/**
 * The level, the world and its past snapshots take at most this much of a keyframe, because standbys accept 64 MiB. The
 * oldest snapshots are left out. They serve only to judge shots in the next half second.
 */
const MAX_WORLDS_BYTES = 56 * 1024 * 1024

export class StandbyRecorder implements Stepper {
  private readonly parts: CopiedParts
  private readonly standbyStream: StandbyStream
  private readonly inner: Stepper
  private readonly stream: JournalStream
  private readonly taker: NoteTaker
  private readonly sessions: readonly KnownSession[]
  private readonly notes: SessionNote[] = []
  private readonly timerChanges: SessionNote[] = []
  private readonly effectChanges: SessionNote[] = []
  private level: object | undefined
  /** While the room rests: the next tick that is sure to run. */
  private restsUntil: number | undefined
  private random: RandomState
  private listing: RoomListing | undefined
  private readonly reserved = new Map<number, Reservation>()

  /** `isWoken`: the copies so far are of a lasting room that had no world yet. */
  constructor(parts: CopiedParts, standbyStream: StandbyStream, isWoken = false) {
    const { match, timers, effects } = parts
    this.parts = parts
    this.standbyStream = standbyStream
    this.inner = match.stepper
    this.stream = new JournalStream(match.sim, match.history)
    this.taker = new NoteTaker(parts)
    this.sessions = Array.from({ length: match.game.seatRows }, nobody)
    this.random = match.random.state()
    this.level = isWoken ? {} : match.sim.world.level
    timers.changes = this.timerChanges
    effects.changes = this.effectChanges
    this.look()
  }

  step(tick: number): void {
    this.stream.beforeStep()
    this.inner.step(tick)
    this.stream.afterStep()
  }

  /** Sends a tick to the standbys. Call this when the tick's snapshot has been stored. */
  endTick(tick: number, restsUntil?: number): void {
    this.restsUntil = restsUntil
    this.taker.look()
    this.look()
    const journal = this.stream.tick(this.taker.notes, this.mode)
    const record = { tick, journal, session: packNotes(this.notes), restsUntil, mayWait: this.mayWait(tick) }
    const { level } = this.parts.match.sim.world
    this.standbyStream.append(level === this.level ? record : { ...record, hasNewLevel: true })
    this.level = level
  }

  /** Whether a tick has no snapshot, and nothing else for players or effects. The wait is as short as in a group of ticks. */
  private mayWait(tick: number): boolean {
    const { match, hooks, seats } = this.parts
    if (tick % groupTicksOf(match.game) === 0 || this.restsUntil !== undefined) return false
    if (this.taker.notes.length > 0) return false
    for (let i = 0; i < this.notes.length; i++) if (this.notes[i]?.[0] !== 'random') return false
    // With datagrams or interest management, any tick may have snapshots.
    for (let i = 0; i < seats.players.length; i++) if (seats.players[i]?.connection.link.ordered === false) return false
    return hooks.rules.interest === undefined
  }

  /** Tells the standbys that the room has skipped `stillTicks` ticks, up to `tick`. */
  skipTo(tick: number, stillTicks: number): void {
    const { restsUntil } = this
    this.standbyStream.append({
      tick,
      journal: this.stream.still(tick),
      session: packNotes([]),
      stillTicks,
      restsUntil,
    })
  }

  private get mode(): StandbyMode {
    // Shots are judged by what each client was sent, which standbys do not know with interest management.
    return this.parts.hooks.rules.interest === undefined ? this.standbyStream.mode : 'states'
  }

  /** Returns everything that a new standby needs to continue after the newest tick. Call this between two ticks. */
  keyframe(use: KeyframeUse): Keyframe {
    const { options, match, hooks, saves } = this.parts
    const head = headOf(match, hooks.rules, options, use)
    const { historyTicks } = head
    const about = packHead({
      ...head,
      ...(this.restsUntil !== undefined && { restsUntil: this.restsUntil }),
      ...(saves && { saves: saves.head }),
    })
    const level = packedLevelOf(match.sim.world)?.bytes
    const journal = this.stream.keyframe(this.taker.state(), historyTicks, MAX_WORLDS_BYTES - (level?.length ?? 0))
    return { tick: match.tick, about, journal, session: packNotes(this.state()), ...(level && { level }) }
  }

  stateAt(tick: number): Uint8Array | undefined {
    return this.stream.stateAt(tick)
  }

  /** Fills `notes` with everything that has changed since the last call. */
  private look(): void {
    const { notes, sessions, taker } = this
    const { match, seats, end } = this.parts
    notes.length = 0
    for (let seat = 1; seat < sessions.length; seat++) {
      const known = sessions[seat]
      if (known !== undefined) this.lookAt(seat, known, taker.present[seat])
    }
    this.parts.departures?.note(notes, 'changes')
    this.take(this.timerChanges)
    this.take(this.effectChanges)
    this.parts.saves?.run.note(notes, 'changes')
    const random = match.random.state()
    if (!isSame(random, this.random)) notes.push(['random', ...random])
    this.random = random
    if (match.listing !== this.listing) notes.push(['listing', match.listing ?? null])
    this.listing = match.listing
    if (seats.free.reservations.size > 0 || this.reserved.size > 0) this.lookAtReservations()
    if (end.reason !== undefined) notes.push(['closing', end.reason.message.slice(0, 1000)])
  }

  private take(news: SessionNote[]): void {
    if (news.length === 0) return
    for (const note of news) this.notes.push(note)
    news.length = 0
  }

  private lookAt(seat: number, known: KnownSession, player: ServerPlayer | undefined): void {
    if (known.player !== player) {
      if (known.player !== undefined) this.notes.push(['gone', seat])
      Object.assign(known, nobody())
      known.player = player
      if (player !== undefined) this.notes.push(['who', seat, whoIs(player, this.parts.options.log)])
    }
    if (player !== undefined) this.noteChanges(this.notes, seat, known, player)
  }

  /** Adds notes about what `known` lacks, and updates it. */
  private noteChanges(notes: SessionNote[], seat: number, known: KnownSession, player: ServerPlayer): void {
    const { who, input, messages, connection } = player
    const { pass } = who
    if (pass !== undefined && pass.secretChanges !== known.secretChanges) {
      known.secretChanges = pass.secretChanges
      const secrets = pass.secrets()
      notes.push(['secrets', seat, secrets.known, secrets.newest])
    }
    const absence = this.parts.seats.absences.of(player)
    const untilMs = absence?.untilMs ?? Number.NaN
    if (!Object.is(untilMs, known.awayUntilMs)) {
      known.awayUntilMs = untilMs
      notes.push(['away', seat, absence === undefined ? null : this.awayNote(absence)])
    }
    if (input.hasPlayed !== known.played) notes.push(['played', seat])
    known.played = input.hasPlayed
    if (messages.applied !== known.applied) notes.push(['heard', seat, messages.applied])
    known.applied = messages.applied
    const { messages: sent } = connection
    for (let n = Math.max(known.said, sent.forgotten) + 1; n <= sent.count; n++) {
      const message = sent.at(n)
      if (message !== undefined) notes.push(['said', seat, n, message])
    }
    known.said = sent.count
  }

  private awayNote({ reason: { code, message }, untilMs, sinceTick }: Absence): AwayNote {
    return { code, message: message.slice(0, 1000), untilMs: this.parts.time.shared(untilMs), sinceTick }
  }

  private lookAtReservations(): void {
    const { reserved, notes } = this
    const { reservations } = this.parts.seats.free
    for (const seat of reserved.keys()) {
      if (reservations.has(seat)) continue
      reserved.delete(seat)
      notes.push(['unreserve', seat])
    }
    for (const [seat, reservation] of reservations) {
      if (reserved.get(seat) === reservation) continue
      reserved.set(seat, reservation)
      this.noteReservation(notes, reservation)
    }
  }

  private noteReservation(notes: SessionNote[], { seat, ticketId, untilMs }: Reservation): void {
    notes.push(['reserve', seat, ticketId, this.parts.time.shared(untilMs)])
  }

  /** Returns notes that describe everything, for a complete copy of the room (a keyframe). */
  private state(): SessionNote[] {
    const { match, options, seats, timers, effects, end } = this.parts
    const notes: SessionNote[] = []
    this.sessions.forEach(({ player }, seat) => {
      if (player === undefined) return
      notes.push(['who', seat, whoIs(player, options.log)])
      // -1, because the secrets of a player from another shard have not changed here, but belong into the copy.
      const known = { ...nobody(), secretChanges: -1, said: oldestNoted(player.connection.messages) }
      this.noteChanges(notes, seat, known, player)
    })
    this.parts.saves?.run.note(notes, 'all')
    this.parts.departures?.note(notes, 'all')
    for (const timer of timers.named()) notes.push(timerNote(timer))
    for (const effect of effects.pending) notes.push(effectNote(effect))
    notes.push(['random', ...match.random.state()], ['listing', match.listing ?? null])
    for (const reservation of seats.free.reservations.values()) this.noteReservation(notes, reservation)
    if (end.reason !== undefined) notes.push(['closing', end.reason.message.slice(0, 1000)])
    return notes
  }
}

function nobody(): KnownSession {
  return { player: undefined, secretChanges: 0, awayUntilMs: Number.NaN, played: false, applied: 0, said: 0 }
}

/** Data that cannot be packed are left out, and are lost if another shard takes the room over. */
function whoIs({ id, who }: ServerPlayer, log: Log): WhoNote {
  const { identity, options, ticketId, isBot } = who
  const isTold = isPackable([identity ?? null])
  if (!isTold) {
    const message =
      '`authenticate` returned something that is not plain data. It is lost if another shard takes this room over. Return only plain objects, arrays, texts, numbers and booleans.'
    log({ level: 'warn', event: 'identity-not-plain', message, player: id })
  }
  return {
    id,
    ...(isTold && identity !== undefined ? { identity } : {}),
    ...(options === undefined || !isPackable(options) ? {} : { options }),
    ...(ticketId === undefined ? {} : { ticketId }),
    ...(isBot === true ? { isBot } : {}),
  }
}

function isSame(a: RandomState, b: RandomState): boolean {
  return a[0] === b[0] && a[1] === b[1] && a[2] === b[2] && a[3] === b[3]
}

/** Returns the number of the message before the newest ones that a standby keeps. */
function oldestNoted(said: MessageLog): number {
  let before = said.count
  for (let bytes = 0; before > said.forgotten; before--) {
    bytes += said.at(before)?.length ?? 0
    if (bytes > MAX_SAID_BYTES) break
  }
  return Math.min(before, said.count - 1)
}
