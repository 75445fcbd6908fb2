import type { RoomGuard } from '../match/room-guard.ts'
import type { ServerPlayer } from '../players/player.ts'
import type { RoomEvents, RoomFeature, Services } from './room-feature.ts'

type Handlers = Partial<Record<keyof RoomEvents, (a: unknown, b: unknown, c: unknown) => void>>

export class FeatureRegistry {
  readonly all: RoomFeature[] = []
  services: Services = {}
  readonly #guard: RoomGuard

  constructor(guard: RoomGuard) {
    this.#guard = guard
  }

  /** Returns the feature. Undefined stands for one that this room does not use. */
  add<Feature extends RoomFeature | undefined>(feature: Feature): Feature {
    if (feature !== undefined) this.all.push(feature)
    return feature
  }

  emit<Name extends keyof RoomEvents>(name: Name, ...args: Parameters<RoomEvents[Name]>): void
  // A rest parameter would allocate an array in each call.
  emit(name: keyof RoomEvents, a?: unknown, b?: unknown, c?: unknown): void {
    for (let i = 0; i < this.all.length; i++) {
      const feature = this.all[i] as Handlers
      try {
        feature[name]?.(a, b, c)
      } catch (error) {
        this.#guard.caught(error)
      }
    }
  }

  /** Why the room must not go idle now; '' if it may. */
  get busyBecause(): string {
    for (let i = 0; i < this.all.length; i++) {
      const why = this.all[i]?.busyBecause
      if (why !== undefined) return why
    }
    return ''
  }

  get keepsOpen(): boolean {
    for (let i = 0; i < this.all.length; i++) if (this.all[i]?.keepsOpen === true) return true
    return false
  }

  delaysJoin(player: ServerPlayer): boolean {
    return this.all.some((feature) => feature.delaysJoin?.(player))
  }
}
