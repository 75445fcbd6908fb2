/**
 * An event's key names a seat, and counts that seat's presses and events, also hidden ones. So only that seat gets it. Every
 * other viewer gets a key that counts only the events that it gets itself.
 */
import {
  type CompiledGame,
  EVENT_INDEX,
  EVENT_KEY,
  emitterOf,
  KEY_ORDINALS,
  makeKey,
  seatOfKey,
} from '@tickmesh/shared/internal'

export class HeardEventKeys {
  readonly #game: CompiledGame
  /** For each kind of event and seat: `#countBase`, plus how many keys it has got since `begin`. Older entries are lower. */
  readonly #counts: Int32Array
  #countBase = 0

  constructor(game: CompiledGame) {
    this.#game = game
    this.#counts = new Int32Array(game.events.length * game.seatRows)
  }

  /** Begins the events that one viewer gets of one tick. */
  begin(): void {
    this.#countBase += 2 * KEY_ORDINALS
    if (this.#countBase < 2 ** 29) return
    this.#countBase = 0
    this.#counts.fill(0)
  }

  /** Replaces the key of the viewer's copy at `ints[at]`, whose emitter is 0 if the viewer did not see it. */
  replace(viewer: number, ints: Int32Array, at: number, tick: number): void {
    const actor = seatOfKey(ints[at + EVENT_KEY] ?? 0)
    if (actor === viewer && viewer !== 0) return
    const seat = emitterOf(this.#game, ints, at) === 0 ? 0 : actor
    const counter = (ints[at + EVENT_INDEX] ?? 0) * this.#game.seatRows + seat
    const ordinal = Math.max(0, (this.#counts[counter] ?? 0) - this.#countBase)
    this.#counts[counter] = this.#countBase + Math.min(KEY_ORDINALS, ordinal + 1)
    ints[at + EVENT_KEY] = makeKey(seat, false, tick, ordinal)
  }
}
