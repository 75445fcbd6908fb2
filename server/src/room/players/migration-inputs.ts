/**
 * Packs the inputs that a room has received but not used when it is moved to another shard: inputs for later ticks, and
 * presses that were not applied yet. With these inputs, the next shard computes the same ticks as this shard would
 * have. It does not trust the bytes. If they are invalid, it drops them, and clients send their inputs again.
 */
import {
  type CompiledGame,
  decodeControl,
  encodeControl,
  isWhole,
  type PressLog,
  SERVER_CONTROL_LIMITS,
} from '@tickmesh/shared/internal'
import type { SentSnapshots } from '../connection/sent-snapshots.ts'
import type { InputBuffer, InputBufferState } from '../inputs/input-buffer.ts'
import type { StampOrder } from '../inputs/view-stamp-validator.ts'
import type { ServerPlayer } from './player.ts'

export interface MigratingPlayer {
  readonly seat: number
  /** Ticks for which the player has sent inputs, in ascending order. */
  readonly ticks: readonly number[]
  /** For each tick: the held buttons and directions, and how often each button was pressed in total. */
  readonly rows: Int32Array
  /** For each tick: the view stamps of the input and of each button. */
  readonly stamps: Int32Array
  readonly standing: InputBufferState
  readonly order: StampOrder
  readonly timing: readonly [rttMs: number, jitterMs: number, delayMs: number]
  /** Ticks of the snapshots that the player was sent, in ascending order. */
  readonly sent: readonly number[]
  /** The presses with values that were not applied yet. */
  readonly presses: readonly WaitingPress[]
}

/** The index of a press in the game's `presses`, its number, and its raw values. */
type WaitingPress = readonly number[]

export const MAX_HANDOFF_BYTES = 2 * 1024 * 1024

const LIMITS = {
  ...SERVER_CONTROL_LIMITS,
  maxBytes: MAX_HANDOFF_BYTES,
  maxElements: 1_048_576,
  maxStringBytes: 1_048_576,
}
const MAX_TICK = 0x7fff_ffff
const MAX_COUNTER = 0x3fff_ffff
const MAX_SENT = 128

/** Never throws. If there are too many inputs, packs none of them, and clients send them again. */
export function packMigrationInputs(players: readonly ServerPlayer[]): Uint8Array {
  try {
    return encodeControl(
      players.filter(({ seated, connection }) => seated && connection.isOpen).map(packPlayer),
      LIMITS,
    )
  } catch {
    return encodeControl([], LIMITS)
  }
}

function packPlayer({ seat, input, snapshots }: ServerPlayer): unknown[] {
  const { buffer, stamps, timing } = input
  const { ring, state } = buffer
  const ticks: number[] = []
  for (let tick = Math.max(buffer.oldestOpenTick, ring.newestTick - ring.capacity + 1); tick <= ring.newestTick; tick++)
    if (ring.find(tick) >= 0) ticks.push(tick)
  const rows = new Int32Array(ticks.length * ring.width)
  const stamped = new Int32Array(ticks.length * ring.stampWidth)
  ticks.forEach((tick, n) => {
    const slot = ring.find(tick)
    rows.set(ring.rows.subarray(slot * ring.width, (slot + 1) * ring.width), n * ring.width)
    stamped.set(ring.stamps.subarray(slot * ring.stampWidth, (slot + 1) * ring.stampWidth), n * ring.stampWidth)
  })
  const { heldInputTick, lateHeldInputTick, neutral, pressTick, hasLatePresses, samples, usualMarginMs } = state
  return [
    seat,
    ticks,
    bytesOf(rows),
    bytesOf(stamped),
    [heldInputTick, lateHeldInputTick, neutral ? 1 : 0, pressTick, hasLatePresses ? 1 : 0, samples, usualMarginMs],
    [...stamps.order],
    [timing.rttMs, timing.jitterMs, timing.delayMs],
    sentTicks(snapshots.sent),
    ...(ring.pressLog === undefined ? [] : [waitingPresses(buffer, ring.pressLog)]),
  ]
}

function waitingPresses({ ring, counters }: InputBuffer, log: PressLog): WaitingPress[] {
  const waiting: WaitingPress[] = []
  for (const press of log.presses) {
    const { index, values, perTick = 1 } = press
    if (values === undefined) continue
    const newest = ring.newestCounter(index)
    for (
      let number = Math.max(counters[index] ?? 0, newest - ring.capacity * perTick) + 1;
      number <= newest;
      number++
    ) {
      const at = log.find(press, number)
      if (at >= 0) waiting.push([index, number, ...log.ints.subarray(at, at + values.length)])
    }
  }
  return waiting
}

function isWaitingPress(value: unknown, game: CompiledGame): value is WaitingPress {
  if (!Array.isArray(value)) return false
  const [index, number, ...raw]: unknown[] = value
  const values = typeof index === 'number' ? game.presses[index]?.values : undefined
  if (values === undefined || raw.length !== values.length || !isWhole(number, 1, MAX_COUNTER)) return false
  return values.every(({ field }, i) => isWhole(raw[i], field.rawMin, field.rawMax))
}

function sentTicks(sent: SentSnapshots): number[] {
  const ticks: number[] = []
  for (let tick = sent.newest; tick >= 0 && ticks.length < MAX_SENT; tick = sent.atOrBefore(tick - 1))
    ticks.unshift(tick)
  return ticks
}

/** Returns undefined if the bytes are damaged or do not fit this game. */
export function unpackMigrationInputs(bytes: Uint8Array, game: CompiledGame): MigratingPlayer[] | undefined {
  const decoded = decodeControl(bytes, LIMITS)
  if (!decoded.ok || !Array.isArray(decoded.value) || decoded.value.length > game.maxPlayers) return undefined
  const players: MigratingPlayer[] = []
  const seats = new Set<number>()
  for (const packed of decoded.value) {
    const player = unpackPlayer(packed, game)
    if (player === undefined || seats.has(player.seat)) return undefined
    seats.add(player.seat)
    players.push(player)
  }
  return players
}

function unpackPlayer(value: unknown, game: CompiledGame): MigratingPlayer | undefined {
  if (!Array.isArray(value) || value.length !== (game.pressValues === undefined ? 8 : 9)) return undefined
  const [seat, ticks, rowBytes, stampBytes, held, order, timing, sent, presses = []]: unknown[] = value
  if (!Array.isArray(presses) || !presses.every((press) => isWaitingPress(press, game))) return undefined
  if (!isWhole(seat, 1, game.maxPlayers) || !areTicks(ticks, 4_096) || !areTicks(sent, MAX_SENT)) return undefined
  const rows = intsOf(rowBytes, ticks.length * game.inputWidth)
  const stamps = intsOf(stampBytes, ticks.length * 3 * (1 + game.presses.length))
  const standing = standingOf(held)
  if (rows === undefined || stamps === undefined || standing === undefined) return undefined
  if (!rowsFit(rows, game) || !areNumbers(order, 3) || !areNumbers(timing, 3)) return undefined
  const [lastView = -1, lastTick = -1, lastPressView = -1] = order
  const [rttMs = 0, jitterMs = 0, delayMs = 0] = timing
  const views = [lastView, lastTick, lastPressView] as const
  return { seat, ticks, rows, stamps, standing, order: views, timing: [rttMs, jitterMs, delayMs], sent, presses }
}

/** Whether all levels are in their ranges, and no press total decreases from one input to the next. */
function rowsFit(rows: Int32Array, { levels, presses, inputWidth }: CompiledGame): boolean {
  for (let at = 0; at < rows.length; at += inputWidth) {
    for (const { index, field } of levels) {
      const raw = rows[at + index] ?? 0
      if (raw < field.rawMin || raw > field.rawMax) return false
    }
    for (let press = levels.length; press < levels.length + presses.length; press++) {
      const counter = rows[at + press] ?? 0
      if (counter < (at === 0 ? 0 : (rows[at - inputWidth + press] ?? 0)) || counter > MAX_COUNTER) return false
    }
  }
  return true
}

function standingOf(value: unknown): InputBufferState | undefined {
  if (!areNumbers(value, 7)) return undefined
  const [heldInputTick = -1, lateHeldInputTick = -1, neutral, pressTick = -1, hasLate, samples = 0, usualMarginMs = 0] =
    value
  for (const tick of [heldInputTick, lateHeldInputTick, pressTick]) if (!isWhole(tick, -1, MAX_TICK)) return undefined
  if (!isWhole(samples, 0, MAX_TICK)) return undefined
  const hasLatePresses = hasLate === 1
  return { heldInputTick, lateHeldInputTick, neutral: neutral === 1, pressTick, hasLatePresses, samples, usualMarginMs }
}

/** Puts the unpacked inputs into the buffer of a player that was just restored. */
export function restoreMigrationInputs({ input, snapshots }: ServerPlayer, late: MigratingPlayer): void {
  const { buffer, stamps, timing } = input
  const { rtt, sent } = snapshots
  restoreRing(buffer, late)
  stamps.order = late.order
  const [rttMs, jitterMs, delayMs] = late.timing
  Object.assign(timing, { rttMs, jitterMs, delayMs, marginMs: late.standing.usualMarginMs })
  rtt.add(rttMs)
  for (const tick of late.sent) if (tick > sent.newest) sent.push(tick, Number.NaN, -1)
}

function restoreRing(inputs: InputBuffer, { ticks, rows, stamps, standing, presses }: MigratingPlayer): void {
  const { ring } = inputs
  ring.clear()
  ticks.forEach((tick, n) => {
    const slot = ring.slotFor(tick)
    if (slot < 0) return
    ring.rows.set(rows.subarray(n * ring.width, (n + 1) * ring.width), ring.rowOffset(slot))
    ring.stamps.set(stamps.subarray(n * ring.stampWidth, (n + 1) * ring.stampWidth), ring.stampOffset(slot, 0))
  })
  for (const waiting of presses) {
    const [index = 0, number = 0] = waiting
    const press = ring.pressLog?.presses[index]
    if (press !== undefined) ring.pressLog?.put(press, number, waiting, 2)
  }
  inputs.state = standing
}

/** Returns the integers as bytes, little-endian on every machine. */
function bytesOf(ints: Int32Array): Uint8Array {
  const view = new DataView(new ArrayBuffer(ints.length * 4))
  ints.forEach((int, n) => {
    view.setInt32(n * 4, int, true)
  })
  return new Uint8Array(view.buffer)
}

function intsOf(value: unknown, length: number): Int32Array | undefined {
  if (!(value instanceof Uint8Array) || value.length !== length * 4) return undefined
  const view = new DataView(value.buffer, value.byteOffset, value.length)
  return Int32Array.from({ length }, (_, n) => view.getInt32(n * 4, true))
}

/** Returns whether `value` is a list of ascending ticks without duplicates. */
function areTicks(value: unknown, max: number): value is number[] {
  if (!Array.isArray(value) || value.length > max) return false
  return value.every((tick, n) => isWhole(tick, 0, MAX_TICK) && (n === 0 || tick > value[n - 1]))
}

function areNumbers(value: unknown, length: number): value is number[] {
  return Array.isArray(value) && value.length === length && value.every((one) => Number.isFinite(one))
}
