/** Takes the players along with the match: describes their sessions for the copies, and seats them again in a new room. */
import { encodeControl, SERVER_CONTROL_LIMITS, STAMP_INTS } from '@tickmesh/shared/internal'
import type { Log } from '../../log/log-line.ts'
import type { ResendBuffer } from '../connection/resend-buffer.ts'
import type { Match } from '../match/match.ts'
import type { RoomOptions } from '../match/room-options.ts'
import type { RoomTickClock } from '../match/room-tick-clock.ts'
import { isPresent, readSeatRow, releaseEntities, setPresent } from '../match/seat-presence.ts'
import { restoreMigrationInputs, unpackMigrationInputs } from '../players/migration-inputs.ts'
import type { ServerPlayer } from '../players/player.ts'
import type { Newcomer, ResumeToken } from '../players/resume-token.ts'
import {
  type AwayNote,
  type IdentityNote,
  MAX_SAID_BYTES,
  type ReplicatedSession,
  SESSIONS,
} from '../players/session-state.ts'
import type { HookRunner } from '../rules/hook-runner.ts'
import type { ResumeContext, StateNote, StateOwner } from '../state/replicated-state-api.ts'
import { unfit } from '../state/replicated-state-registry.ts'
import type { Disconnection } from './disconnected-players.ts'
import type { Seats } from './seats.ts'

/** Creates the object that manages a player's resume tokens. The token that the client already has stays valid. */
export type TokenMaker = (of: ReplicatedSession, player: () => ServerPlayer) => ResumeToken

export type PlayersOptions = RoomOptions & { readonly makeToken: TokenMaker }

interface Parts {
  readonly match: Match
  readonly time: RoomTickClock
  readonly hooks: HookRunner
  readonly seats: Seats
}

/** What the copies know of a player. */
interface Noted {
  readonly player: ServerPlayer
  secretChanges: number
  /** Until when the player's seat is kept, on the room's clock; undefined: the player is connected. */
  awayUntilMs: number | undefined
  played: boolean
  applied: number
  said: number
}

/** For this long after a takeover, view stamps are not checked, because the connections are not measured yet. */
const UNTIMED_MS = 1_000

export class ReplicatedPlayerSessions implements StateOwner {
  readonly state = SESSIONS
  readonly #parts: Parts
  readonly #options: PlayersOptions
  /** By seat, as of the newest tick: a keyframe must have the same players as that tick's journal. */
  readonly #noted: (Noted | undefined)[] = []

  constructor(parts: Parts, options: PlayersOptions) {
    this.#parts = parts
    this.#options = options
  }

  note(notes: StateNote[], which: 'all' | 'changes'): void {
    const noted = this.#noted
    if (which === 'all') {
      for (const { player, said } of noted.filter((one) => one !== undefined)) {
        // -1, because the secrets of a player from another shard have not changed here, but belong into the copy.
        const known = { ...this.#introduce(notes, player), secretChanges: -1 }
        // The keyframe's world lacks the changes of a `room.call` since the tick, so its messages wait, too.
        const lastSaid = this.#parts.hooks.calls.hasUnloggedCall ? said : undefined
        this.#noteChanges(notes, { ...known, said: oldestNoted(player.connection.messages) }, lastSaid)
      }
      return
    }
    for (let seat = 1; seat < noted.length; seat++) {
      if (noted[seat]?.player.seated !== false) continue
      noted[seat] = undefined
      notes.push(['gone', seat])
    }
    const { players } = this.#parts.seats
    for (let i = 0; i < players.length; i++) {
      const player = players[i]
      if (player?.seated !== true) continue
      const known = noted[player.seat] ?? this.#introduce(notes, player)
      noted[player.seat] = known
      this.#noteChanges(notes, known)
    }
  }

  #introduce(notes: StateNote[], player: ServerPlayer): Noted {
    notes.push(['who', player.seat, whoIs(player, this.#options.log)])
    return { player, secretChanges: 0, awayUntilMs: undefined, played: false, applied: 0, said: 0 }
  }

  /** Adds notes about what `known` lacks, and updates it. */
  #noteChanges(notes: StateNote[], known: Noted, lastSaid = known.player.connection.messages.count): void {
    const { player } = known
    const { seat, who, input, messages, connection } = player
    const { pass } = who
    if (pass !== undefined && pass.secretChanges() !== known.secretChanges) {
      known.secretChanges = pass.secretChanges()
      const secrets = pass.secrets()
      notes.push(['secrets', seat, secrets.known, secrets.newest])
    }
    const absence = this.#parts.seats.disconnected.of(player)
    if (absence?.untilMs !== known.awayUntilMs) {
      known.awayUntilMs = absence?.untilMs
      notes.push(['away', seat, absence === undefined ? null : this.#awayNote(absence)])
    }
    const reason = player.leaveReason ?? connection.endReason
    if (reason?.code === 'KICKED')
      notes.push(['kicked', seat, String(reason.message).slice(0, 1000), reason.mayReturn === true])
    if (input.hasPlayed !== known.played) notes.push(['played', seat])
    known.played = input.hasPlayed
    if (messages.applied !== known.applied) notes.push(['heard', seat, messages.applied])
    known.applied = messages.applied
    const { messages: sent } = connection
    for (let n = Math.max(known.said, sent.forgotten) + 1; n <= lastSaid; n++) {
      const message = sent.at(n)
      if (message !== undefined) notes.push(['said', seat, n, message])
    }
    known.said = sent.count
  }

  #awayNote({ reason: { code, message }, untilMs, sinceTick }: Disconnection): AwayNote {
    return { code, message: message.slice(0, 1000), untilMs: this.#parts.time.shared(untilMs), sinceTick }
  }

  adopt({ stateTables, match: copy, late }: ResumeContext): void {
    const { match, seats } = this.#parts
    const { players } = copy.book
    const sessions = stateTables.of(SESSIONS)
    if (players.size !== sessions.size) throw unfit('its list of players does not match its list of sessions')
    for (const [seat, { id, attributes }] of players) {
      const session = sessions.get(seat)
      if (session?.who.id !== id) throw unfit(`its two lists of players disagree about seat ${seat}`)
      const player = this.#seat(session)
      player.attributes.adopt(attributes)
      player.who.pass?.away(true)
      if (session.kicked !== undefined) {
        player.connection.end(session.kicked)
        player.who.pass?.bar(session.kicked)
      }
    }
    // `onRestore` runs before the first tick has counted.
    seats.disconnected.updateAwayTicks(match.tick)
    removeUnjoined(match, seats.players)
    if (late !== undefined) this.#takeLate(late)
  }

  #seat(session: ReplicatedSession): ServerPlayer {
    const { match, time, seats, hooks } = this.#parts
    const { seat, who, away } = session
    let made: ServerPlayer | undefined
    const player = (): ServerPlayer => {
      if (made === undefined) throw unfit('a resume token was used before its player existed')
      return made
    }
    const { wallMs, clock } = this.#options
    const newcomer: Newcomer = {
      joinedMs: wallMs?.() ?? clock.nowMs(),
      ...who,
      pass: this.#options.makeToken(session, player),
    }
    const absence = away && {
      reason: { code: lostCode(away.code), message: away.message },
      untilMs: away.untilMs - time.shared(0),
      sinceTick: away.sinceTick ?? match.tick + 1,
    }
    made = seats.restore(seat, newcomer, session, absence ?? undefined)
    // The inputs that came with the room may be used before the client's next hello.
    made.connection.client.isDirectBot = who.isBot === true && who.drawsCarried !== true
    made.snapshots.firstTick = who.firstTick ?? match.tick
    const row = new Int32Array(match.game.inputWidth)
    readSeatRow(match.game, match.sim.world.ints, seat, row)
    made.input.buffer.restore(row)
    restoreViewStamps(match, made, hooks.rules.interest !== undefined)
    return made
  }

  /** Restores the inputs that the previous shard had not used. Clients send unreadable ones again. */
  #takeLate(bytes: Uint8Array): void {
    const { match, seats } = this.#parts
    const late = unpackMigrationInputs(bytes, match.game)
    if (late === undefined) {
      const message =
        'the unused inputs from the previous shard cannot be read. They are dropped, and clients send them again.'
      this.#options.log({ level: 'warn', event: 'late-unreadable', message, room: this.#options.id })
      return
    }
    const bySeat = new Map(seats.players.map((player) => [player.seat, player]))
    for (const of of late) {
      const player = bySeat.get(of.seat)
      if (player !== undefined && !player.away) restoreMigrationInputs(player, of)
    }
  }
}

/** Data that cannot be packed are left out, and are lost if another shard takes the room over. */
export function whoIs({ id, who, snapshots, connection }: ServerPlayer, log: Log): IdentityNote {
  const { identity, guestId, joinedMs, options, ticketId, travelId, isBot, botIndex } = who
  const isTold = isPackable([identity ?? null])
  if (!isTold) {
    const message =
      '`authenticate` returned something that is not plain data. It is lost if another shard takes this room over. Return only plain objects, arrays, strings, numbers and booleans.'
    log({ level: 'warn', event: 'identity-not-plain', message, player: id })
  }
  return {
    id,
    firstTick: snapshots.firstTick,
    ...(isTold && identity !== undefined ? { identity } : {}),
    ...(guestId === undefined ? {} : { guestId }),
    ...(joinedMs === undefined ? {} : { joinedMs }),
    ...(options === undefined || !isPackable(options) ? {} : { options }),
    ...(ticketId === undefined ? {} : { ticketId }),
    ...(travelId === undefined ? {} : { travelId }),
    ...(isBot === true ? { isBot } : {}),
    ...(botIndex === undefined ? {} : { botIndex }),
    ...(connection.client.isDirectBot ? {} : { drawsCarried: true }),
  }
}

function isPackable(value: unknown): boolean {
  try {
    encodeControl(value, SERVER_CONTROL_LIMITS)
    return true
  } catch {
    return false
  }
}

/** Returns the number of the message before the newest ones that a standby keeps. */
function oldestNoted(said: ResendBuffer): number {
  let before = said.count
  for (let bytes = 0; before > said.forgotten; before--) {
    bytes += said.at(before)?.length ?? 0
    if (bytes > MAX_SAID_BYTES) break
  }
  return Math.min(before, said.count - 1)
}

/** Only after one of these codes may a player come back to its seat. */
function lostCode(code: string): 'TIMED_OUT' | 'TOO_SLOW' | 'CONNECTION_LOST' {
  return code === 'TIMED_OUT' || code === 'TOO_SLOW' ? code : 'CONNECTION_LOST'
}

/** Frees the seats of players whose `onJoin` was not done on the previous shard. Their clients have to join again. */
function removeUnjoined({ sim, game }: Match, players: readonly ServerPlayer[]): void {
  for (let seat = 1; seat <= game.maxPlayers; seat++) {
    if (!isPresent(sim, seat) || players.some((player) => player.seat === seat)) continue
    releaseEntities(sim, seat, false)
    setPresent(sim, seat, false)
  }
}

/**
 * View stamps are believed only for snapshots that were sent. This shard does not know which ones the old owner sent,
 * so it accepts all that are possible.
 */
function restoreViewStamps(match: Match, { seat, input, snapshots }: ServerPlayer, hasInterest: boolean): void {
  const { game, history, sim } = match
  const { sent } = snapshots
  const { world, inputs } = sim
  const everyTicks = hasInterest ? 1 : Math.ceil(game.ticksPerSnapshot / 3)
  for (let tick = Math.max(0, world.tick - history.capacity + 1); tick <= world.tick; tick++)
    if (tick % everyTicks === 0 && history.held.find(tick) !== undefined) sent.push(tick, Number.NaN, -1)
  sent.newLink()
  const at = seat * STAMP_INTS
  const [older = -1, newer = -1, fraction = 0] = inputs.stamps.subarray(at, at + STAMP_INTS)
  const untimedTo = world.tick + Math.ceil((UNTIMED_MS * game.tickRate) / 1000)
  input.stamps.restore(world.tick, older, newer, fraction, untimedTo)
}
