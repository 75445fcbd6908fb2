/** What an author needs to repeat a throw: its last good state, and what its players did in the next tick. */

import type { TriedDelivery } from '../../features/deliveries/tried-deliveries.ts'
import type { ServerRoom } from '../../features/server-room.ts'
import { type SentView, sentViewsOf } from '../../interest/sent-views.ts'
import { errorOf } from '../../log/game-error-log-line.ts'
import { packNotes, unpackNotes } from '../../room/backup/state-change-codec.ts'
import type { TickDraws } from '../../room/match/room-random.ts'
import { readSeatRow } from '../../room/match/seat-presence.ts'
import type { Keyframe } from '../../room/match/standby-stream.ts'
import type { AppliedMessage } from '../../room/messages/message-inbox.ts'
import { type IdentityNote, isWho } from '../../room/players/session-state.ts'
import type { HandledAnswer } from '../../room/rules/effect-answers.ts'
import type { LateFailure } from '../../room/rules/late-tick-runner.ts'
import { whoIs } from '../../room/seats/replicated-player-sessions.ts'
import { CrashIdentities } from './crash-identities.ts'

export interface CrashReport {
  readonly room: string
  /** The error's stack, or what the last process has noted. */
  readonly cause: string
  readonly keyframe: Keyframe
  /** Undefined if the process has crashed, or the room has failed outside a tick. */
  readonly failedTick?: FailedTick | undefined
  /** The properties that the players' identities lack. */
  readonly leftOutOfIdentities?: readonly string[] | undefined
}

export interface CrashKeeper {
  /** Calls `report` at once, or never. */
  keep(room: string, cause: string, report: () => CrashReport): unknown
}

/** The arrays of `TickInputs` that a step can read. Crash files store them by position, and two positions are unused. */
export const INPUT_ARRAYS = [
  'pressed',
  'pressTotals',
  'lateTicks',
  'stamps',
  'isDirectBot',
  undefined,
  undefined,
  'frameLags',
] as const

export interface FailedTick {
  /** All who had a seat at the failure. `row` has the held inputs and the counters of presses. */
  readonly players: readonly { readonly seat: number; readonly who: IdentityNote; readonly row: readonly number[] }[]
  readonly messages: readonly (Omit<AppliedMessage, 'player'> & { readonly seat: number })[]
  readonly answers?: readonly HandledAnswer[] | undefined
  readonly deliveries?: readonly TriedDelivery[] | undefined
  /** In the order of `INPUT_ARRAYS`. Empty if the tick has failed before its steps. */
  readonly inputs: readonly (readonly number[])[]
  /** Set if late inputs have run in the tick. If a late tick has thrown, `inputs` and the rows are its own. */
  readonly late?: LateFailure | undefined
  /** The secret random numbers up to the throw. Files of 0.9.0 and earlier have their generator's state instead. */
  readonly draws?: TickDraws | undefined
  /** Only with interest management. */
  readonly views?: readonly SentView[] | undefined
}

/** With these notes, a reader could take a seat or repeat a payout. Messages to clients may have tickets. */
const LEFT_OUT = new Set(['secrets', 'said', 'effect', 'owned-effect', 'reserve', 'travel', 'due-travel'])

export function causeOf(error: unknown): string {
  return (error instanceof Error && errorOf(error).stack) || errorOf(error).message
}

/** For an error in a tick, whose inputs must still be as they were at the throw. It leaves the room as it is. */
export function crashReportOf(room: ServerRoom, cause: string, keptOfIdentity?: readonly string[]): CrashReport {
  const identities = new CrashIdentities(keptOfIdentity)
  const failedTick = failedTickOf(room, identities)
  const keyframe = room.backup.lastGood('for-restart')
  const isInTick = room.match.tick > keyframe.tick
  return { ...reportOf(room.id, cause, keyframe, identities), ...(isInTick && { failedTick }) }
}

/** For an error outside a tick, after which the room goes on. */
export function liveReportOf(room: ServerRoom, cause: string, keptOfIdentity?: readonly string[]): CrashReport {
  return reportOf(room.id, cause, room.backup.keyframe('for-restart'), new CrashIdentities(keptOfIdentity))
}

function reportOf(room: string, cause: string, keyframe: Keyframe, identities: CrashIdentities): CrashReport {
  const notes = (unpackNotes(keyframe.session) ?? []).filter(([kind]) => !LEFT_OUT.has(kind))
  const session = packNotes(
    notes.map((note) => (note[0] === 'who' && isWho(note[2]) ? ['who', note[1], identities.cut(note[2])] : note)),
  )
  return { room, cause, keyframe: { ...keyframe, session }, leftOutOfIdentities: [...identities.leftOut] }
}

function failedTickOf(
  { match: { game, sim, tick, random }, seats, parts, backup, triedDeliveries }: ServerRoom,
  identities: CrashIdentities,
): FailedTick {
  const players = seats.players
    .filter(({ seated }) => seated)
    .map((player) => {
      const row = new Int32Array(game.inputWidth)
      readSeatRow(game, sim.world.ints, player.seat, row)
      return { seat: player.seat, who: identities.cut(whoIs(player, backup.parts.options.log)), row: [...row] }
    })
  const late = parts.lateTicks?.describeFailure()
  const hasInputs = sim.world.tick === tick || late?.failed !== undefined
  return {
    players,
    messages: parts.inbox.ofTick.map(({ player, index, values }) => ({ seat: player.seat, index, values })),
    ...(parts.answers && { answers: [...parts.answers.ofTick] }),
    deliveries: triedDeliveries.of(tick),
    inputs: hasInputs ? INPUT_ARRAYS.map((name) => (name ? [...sim.inputs[name]] : [])) : [],
    draws: random.drawsOf(tick),
    ...(late && { late }),
    ...(hasInputs && parts.interest && { views: sentViewsOf(parts.interest, seats.players, sim.inputs.stamps) }),
  }
}
