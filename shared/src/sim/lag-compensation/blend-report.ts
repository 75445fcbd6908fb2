/**
 * What a display frame adds to its view stamp, as pairs in its origin. The pairs name only moments, never places, so a
 * client cannot choose where a rival is. PROTOCOL.md describes them ("blends").
 */
import type { CompiledGame } from '../../game/compiled-game.ts'
import { FRACTION_ONE } from '../../world/interpolation.ts'

/** The value is how far a starved screen was into its next extrapolated tick, in 256ths. */
export const SUB_TICK_KEY = -2
/** The value is a packed blend: snapshots have replaced an extrapolation. */
export const STARVED_KEY = -3
/** The value is a packed blend: the server has taken a guess back between two snapshots. */
export const TAKEN_BACK_KEY = -4

export const isBlendKey = (key: number): boolean => key <= SUB_TICK_KEY && key >= TAKEN_BACK_KEY

/** A frame has at most this many blends. Further jumps are drawn as they are. */
export const MAX_BLENDS = 4
/** A blend adds this share to an entity's speed, so the entity never looks twice as fast. */
export const BLEND_SPEED = 7 / 8
const MAX_BLEND_MS = 300
const MAX_BLEND_TICKS = 24
/** If no new snapshot arrives, entities keep moving for this long. Then they stand still. */
const MAX_EXTRAPOLATION_MS = 150

export const extrapolationTicks = (tickMs: number): number => Math.floor(MAX_EXTRAPOLATION_MS / tickMs)

export const blendTicks = ({ tickRate }: CompiledGame): number =>
  Math.min(MAX_BLEND_TICKS, Math.floor((MAX_BLEND_MS * tickRate) / 1000))

/**
 * Returns how far a view stamp is past its older snapshot, in 256ths of a tick. Beyond the newest snapshot, both ticks are
 * the same, and the fraction counts whole ticks.
 */
export const pastOlder = (older: number, newer: number, fraction: number): number =>
  fraction * (newer - older || FRACTION_ONE)

export interface Blend {
  /** The snapshot from which the screen had extrapolated. For a guess that was taken back, it is `older`. */
  from: number
  /** The view stamp at which the blend began. `start` is how far it was past `older`, in 256ths of a tick. */
  older: number
  newer: number
  start: number
}

/** Packs a blend relative to `viewOlder`, the older snapshot of the frame. Returns 0, which moves nothing, if it does not fit. */
export function packBlend({ from, older, newer, start }: Blend, viewOlder: number): number {
  const span = newer - older
  const gap = older - from
  const age = viewOlder - older
  return start >> 13 || span >> 5 || (gap | age) >> 6 ? 0 : start | (span << 13) | (gap << 18) | (age << 24)
}

export function unpackBlend(packed: number, viewOlder: number, out: Blend): void {
  out.older = viewOlder - ((packed >> 24) & 63)
  out.from = out.older - ((packed >> 18) & 63)
  out.newer = out.older + ((packed >> 13) & 31)
  out.start = packed & 8191
}
