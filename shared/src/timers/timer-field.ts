/** The field type `timer`, and the property through which game code reads and starts one. */
import { CHECKS_DEFINITIONS } from '#texts'
import type { BlockPlace } from '../fields/block-field-hooks.ts'
import { definitionError } from '../fields/definition-assertions.ts'
import { type AnyField, type Field, int } from '../fields/field.ts'
import { rangeError } from '../fields/quantize.ts'
import { isRefused, LOCKED_IDLE } from '../fields/row-view.ts'
import { refuses } from '../fields/write-policy.ts'
import type { CompiledEntity } from '../game/compiled-game.ts'
import { FRACTION_ONE } from '../world/interpolation.ts'
import type { View, World } from '../world/world.ts'
import { TableTimers } from './entity-timers.ts'
import { startedTimer, ticksOf, ticksUntilEnd, timeLeft } from './stored-timer.ts'

/** The value of a `timer` field: the seconds left. Any number can be assigned to it. */
export type TimerSeconds = number & {
  /** @internal */
  readonly timerSeconds?: never
}

/** Seven days. Even at 240 ticks a second, the end tick then fits into 32 bits. */
const MAX_SECONDS = 604_800
const MS = 0.001

interface TimerAccess extends BlockPlace {
  readonly field: AnyField
  readonly maxSeconds: number
  /** Carries the number to and from the accessors. V8 might allocate memory for an argument or a result. */
  readonly value: Float64Array
}

/**
 * A countdown of up to `maxSeconds`, for cooldowns, stuns and fuses. It reads as the seconds left, and as 0 once it has
 * run out. Assign seconds to start it, and 0 to cancel it. It costs no bytes while it runs, and pauses while its entity
 * is `asleep`. A duration is rounded to the nearest tick, but lasts at least one.
 *
 *     fields: { cooldown: timer(2) },
 *     step(hero, { fire }, ctx) {
 *       if (fire && hero.cooldown === 0) hero.cooldown = 0.5
 *       if (ranOut(hero, 'cooldown')) ctx.emit('reloaded')
 *     }
 *
 * Assigning 0 cancels it without `ranOut`. So shorten a fuse with `Math.max(ctx.dt, bomb.fuse - 1)`.
 */
export function timer(maxSeconds: number): Field<TimerSeconds, 'public'> {
  if (CHECKS_DEFINITIONS && !(typeof maxSeconds === 'number' && maxSeconds >= MS && maxSeconds <= MAX_SECONDS))
    throw definitionError([
      `timer(${String(maxSeconds)}) has an unusable maximum.`,
      `Give the longest duration in seconds, from ${MS} to ${MAX_SECONDS} (seven days).`,
    ])
  // The margin keeps a product such as 1.1 * 1000 from being rounded up.
  const maxMs = Math.ceil(maxSeconds * 1000 - 1e-6)
  const field: Field<TimerSeconds, 'public'> = {
    ...int(0, maxMs),
    kind: 'timer',
    step: MS,
    timer: {
      rawMin: -(2 ** 31),
      rawMax: 2 ** 31 - 1,
      define(proto, name, { place, offset, saturates }) {
        const value = new Float64Array(1)
        const column = { place, offset, saturates, field, maxSeconds: maxMs / 1000, value }
        Object.defineProperty(proto, name, accessors(neverInlined(read), neverInlined(write), column, value))
      },
      compile: (type) => new TableTimers(type as CompiledEntity),
    },
  }
  return field
}

/**
 * V8 counts what it has inlined into an accessor towards the accessor's size. A large accessor is not inlined into a long
 * step, and then allocates for each fraction that it returns. V8 does not inline a call of a proxy.
 */
function neverInlined(access: typeof read): typeof read {
  return new Proxy(access, {})
}

/** The accessors use only these parameters, so that V8 always inlines them, as in field-accessors.ts. */
function accessors(get: typeof read, set: typeof write, column: TimerAccess, value: Float64Array): PropertyDescriptor {
  return {
    enumerable: true,
    get(this: View) {
      get(this, column)
      return value[0]
    },
    set(this: View, seconds: number) {
      value[0] = seconds
      set(this, column)
    },
  }
}

function tickOf(view: View, world: World): number {
  return world.timerReads?.late?.tickOf(view) ?? world.tick
}

function read(view: View, { offset, maxSeconds, value }: TimerAccess): void {
  const world = view.world as World
  const stored = view.ints[offset + view.row] as number
  if (world.timerReads !== undefined && ticksUntilEnd(stored, tickOf(view, world)) > 0) {
    // The tick of an idle room stands still until it wakes.
    if (view.locked === LOCKED_IDLE) world.wake?.()
    world.timerReads.hasReadTimeLeft = true
  }
  // Rounding to ticks, or a late tick, can leave more than the maximum.
  value[0] = Math.min(maxSeconds, timeLeft(stored, tickOf(view, world)) / (FRACTION_ONE * world.game.tickRate))
}

function write(view: View, column: TimerAccess): void {
  const { place, offset, field, maxSeconds, value } = column
  const world = view.world as World
  const seconds = value[0] as number
  const isInRange = seconds >= 0 && seconds < maxSeconds + MS / 2
  if (isRefused(view, place)) return
  const clamps = (world.clamping || column.saturates === true) && !Number.isNaN(seconds)
  if (!isInRange && !clamps && refuses(world, place)) throw rangeError(field, place, 'was set to', seconds)
  if (Number.isNaN(seconds)) return
  const ticks = ticksOf(Math.min(maxSeconds, seconds), world.game.tickRate)
  const stored = startedTimer(ticks, tickOf(view, world), view.asleep)
  view.ints[offset + view.row] = stored
}
