/** Says at which tick a player's screen draws the entity that emitted an event. The event plays when that is its tick. */
import { type CompiledGame, type NearDrawing, seatOfKey, type View, type World } from '@tickmesh/shared/internal'
import type { FrameInterpolator } from '../interpolation/frame-interpolator.ts'
import { type KnownEvent, keyOf } from './event-deduplicator.ts'

/** The emitter is interpolated, so its events wait for playback. */
const AT_PLAYBACK = -1

interface Display {
  readonly screen: FrameInterpolator
  readonly playback: { readonly viewTick: number }
  readonly prediction: {
    readonly tick: number
    readonly worlds: readonly World[]
    predicts(view: View, world: World): boolean
  }
}

export class EmitterClock {
  readonly #game: CompiledGame
  readonly #display: Display
  readonly #bodies: NearDrawing | undefined
  /** The last tick in which a `predict` function chose each entity. Forgotten after playback has passed that tick. */
  readonly #predictedUntil = new Map<number, number>()

  constructor(game: CompiledGame, display: Display, bodies: NearDrawing | undefined) {
    this.#game = game
    this.#display = display
    this.#bodies = bodies
    if (typeof game.predict === 'function') display.screen.onPredicted = (id) => this.#remember(id)
  }

  #remember(id: number): void {
    const { prediction, playback } = this.#display
    const ticks = this.#predictedUntil
    if (!ticks.has(id)) for (const [other, tick] of ticks) if (tick < playback.viewTick) ticks.delete(other)
    ticks.set(id, prediction.tick)
  }

  /** Returns -1 if the emitter is drawn at the tick of playback. `own` is true if this player caused the event. */
  shownTickOf(event: KnownEvent, own: boolean): number {
    const { emitter } = event
    const { prediction, screen } = this.#display
    const { predict } = this.#game
    const present = prediction.tick
    if (predict === 'all') return present
    // The rules have no time of their own, and interest leaves out a hidden emitter.
    if (emitter === 0)
      return own ? present : (this.#bodies?.shownTickOf(seatOfKey(keyOf(event)), event.values) ?? AT_PLAYBACK)
    const live = prediction.worlds[0] as World
    const entity = live.find(emitter)
    if (entity && prediction.predicts(entity, live)) return present
    const bodyTick = this.#bodies?.tickOfBody?.(emitter)
    if (bodyTick !== undefined) return Math.min(bodyTick, present)
    const released = screen.leaving?.entities.get(emitter)
    // A released entity can vanish up to a snapshot interval before the tick of its despawn.
    if (released) return screen.world.find(emitter) ? released.moment : present
    if (entity) return AT_PLAYBACK
    const played = screen.past.find(emitter)
    if (played) return prediction.predicts(played, screen.present) ? present : AT_PLAYBACK
    // The emitter's whole life lies between playback and the present.
    return (typeof predict === 'function' ? this.#predictedUntil.has(emitter) : own) ? present : AT_PLAYBACK
  }
}
