/**
 * Names what was running when a tick threw. The parts of a room record that as they run, so nothing is guessed.
 *
 * A command is blamed on the step that has sent it. The step may have taken a price, so the two are only dropped together.
 */
import { COLUMN_ID, GAME_STEP, pressOffset } from '@tickmesh/shared/internal'
import { accountOf } from '../../store/account.ts'
import type { Match } from '../match/match.ts'
import type { ServerPlayer } from '../players/player.ts'
import type { CommandDispatcher } from './command-dispatcher.ts'
import type { NamedTimer, TickTimers } from './tick-timers.ts'

/** `key` stays the same if a player with an account joins again. */
export interface BlamedPlayer {
  readonly id: string
  readonly key: string
  readonly firstTick: number
  readonly isBot: boolean
}

/** The presses of one button whose numbers are above `from`, up to `to`. */
export interface PressRange {
  readonly index: number
  readonly name: string
  readonly from: number
  readonly to: number
}

/** `command` is set if the step has ended, and this command of it has thrown. */
export type Culprit = { readonly command?: string | undefined } & (
  | { readonly kind: 'timer'; readonly timer: NamedTimer }
  | { readonly kind: 'press'; readonly player: BlamedPlayer; readonly presses: readonly PressRange[] }
  | { readonly kind: 'step'; readonly entity: number; readonly type: string; readonly player: BlamedPlayer | undefined }
  | { readonly kind: 'onTick' | 'game-step' }
)

export interface RunningParts {
  readonly match: Match
  readonly players: readonly ServerPlayer[]
  readonly timers: Pick<TickTimers, 'running'>
  readonly events: Pick<CommandDispatcher, 'running' | 'senders'>
}

export function playerKeyOf({ id, who }: ServerPlayer): string {
  const account = accountOf(who.identity)
  return account === undefined ? `player ${id}` : `account ${account}`
}

/**
 * Identifies a timer across retries. The functions of `room.every` have no id, and `onRestore` starts them anew, so those
 * with one interval count as one. It is 0 for `room.after`.
 */
export function timerKeyOf({ id, everyTicks }: NamedTimer): number {
  return id !== 0 || everyTicks === 0 ? id : -everyTicks
}

/** The culprit's timer, if it is one of `room.schedule`. Dropping it deletes it. */
export function oneOffTimerOf(culprit: Culprit): NamedTimer | undefined {
  return culprit.kind === 'timer' && culprit.timer.id !== 0 && culprit.timer.everyTicks === 0
    ? culprit.timer
    : undefined
}

/** Call this before anything clears the inputs of the tick that has thrown. */
export function findCulprit(parts: RunningParts): Culprit | undefined {
  const { match, timers, events } = parts
  const { context, commands, game } = match.sim
  if (timers.running !== undefined) return timerCulprit(timers.running)
  const command = commands[events.running]
  if (command === undefined) {
    // The `motion` of a type without a step acts for no seat.
    const seat = context.entityId === context.stepping ? context.seat : 0
    return stepCulprit(parts, context.stepping, seat || onlyPressRead(parts), seat)
  }
  const [sender = 0, seat = 0] = events.senders.slice(2 * events.running)
  const culprit = stepCulprit(parts, sender, seat, seat)
  return culprit && { ...culprit, command: game.commands[command.index]?.name }
}

function timerCulprit({ id, dueTick, everyTicks, name, data }: NamedTimer): Culprit {
  return { kind: 'timer', timer: { id, dueTick, everyTicks, name, data } }
}

/** If the step throws again without the press, it becomes the culprit itself. */
function stepCulprit(parts: RunningParts, entity: number, presser: number, owner: number): Culprit | undefined {
  const { match, players } = parts
  if (entity === 0) return undefined
  const player = blamedPlayer(players, presser)
  const presses = pressesOf(match, presser)
  if (player !== undefined && presses.length > 0) return { kind: 'press', player, presses }
  if (entity === GAME_STEP) return { kind: 'game-step' }
  return { kind: 'step', entity, type: typeOf(match, entity), player: blamedPlayer(players, owner) }
}

/** The seat whose press the running step has read by `ctx.inputOf`, or 0 if it has read none or several. */
function onlyPressRead({ match: { sim }, players }: RunningParts): number {
  const read = players.filter(({ seat }) => sim.inputs.hasPress(seat) && (sim.world.pressesRead & (1 << seat)) !== 0)
  return read.length === 1 ? (read[0]?.seat ?? 0) : 0
}

function blamedPlayer(players: readonly ServerPlayer[], seat: number): BlamedPlayer | undefined {
  const player = players.find((other) => other.seat === seat && other.seated)
  if (player === undefined) return undefined
  const { id, snapshots, who } = player
  return { id, key: playerKeyOf(player), firstTick: snapshots.firstTick, isBot: who.isBot === true }
}

function pressesOf({ game, sim }: Match, seat: number): PressRange[] {
  return game.presses.flatMap(({ index, name }) => {
    const count = sim.inputs.pressed[seat * game.presses.length + index] ?? 0
    const to = sim.world.ints[pressOffset(game, index) + seat] ?? 0
    return count > 0 ? [{ index, name, from: to - count, to }] : []
  })
}

/** Also finds an entity that the tick has despawned. */
function typeOf({ sim: { world } }: Match, entity: number): string {
  for (const { type, count } of world.tables) {
    const ids = type.base + COLUMN_ID * type.rows
    if (world.ints.subarray(ids, ids + count).includes(entity)) return type.name
  }
  return 'entity'
}
