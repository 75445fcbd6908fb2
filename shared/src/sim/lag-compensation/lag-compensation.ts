/** Rebuilds, for `ctx.seenBy`, the world that a player's screen showed when the player made this tick's input. */

import type { View } from '../../world/entity-view.ts'
import { rememberWorld } from '../../world/scratch-world-copy.ts'
import type { World } from '../../world/world.ts'
import type { StepObserver } from '../step-observer.ts'
import type { TickInputs } from '../tick-inputs.ts'
import { entityAtShotOrigin } from './entity-at-shot-origin.ts'
import { hitboxRewindOf } from './hitbox-rewind.ts'
import { PlaybackBlender } from './playback-blender.ts'
import {
  makePastWorld,
  type Present,
  RewoundWorld,
  type SeatViews,
  type SnapshotSource,
  worldAtStamp,
} from './rewound-world.ts'
import { SeenFrame } from './seen-frame.ts'

interface LagCompensationOptions {
  readonly predicting: boolean
  readonly strict: boolean
  readonly snapshots: SnapshotSource
  readonly ticks?: SnapshotSource | undefined
}

export class LagCompensation {
  readonly #live: World
  readonly #frame: SeenFrame
  readonly #rewound: World
  readonly #seen: RewoundWorld
  #blender: PlaybackBlender | undefined

  constructor(
    live: World,
    inputs: TickInputs,
    options: LagCompensationOptions,
    present: Present,
    observers: readonly StepObserver[],
    ticks = options.ticks,
  ) {
    this.#live = live
    this.#frame = new SeenFrame(live, inputs, options.snapshots, ticks)
    this.#rewound = makePastWorld(live.game, options.strict, options.predicting, live.blocks)
    let drawn: World | undefined
    const drawnOf = (entity: View) => {
      drawn ??= makePastWorld(live.game, options.strict, options.predicting, live.blocks)
      return entityAtShotOrigin(entity, live, inputs, drawn)
    }
    const Searchable = hitboxRewindOf(live.game)?.SearchableWorld
    this.#seen = Searchable
      ? new Searchable(this.#rewound, present, drawnOf, observers, inputs, live)
      : new RewoundWorld(this.#rewound, live, drawnOf)
    this.#seen.frame = this.#frame
  }

  /** Call this when a tick begins, because the snapshots may have changed. */
  forget(): void {
    this.#frame.forget()
  }

  /** Shows the present if the input has no view stamp, or if its snapshots are no longer stored. */
  seenBy(owner: number, views: SeatViews | undefined): RewoundWorld {
    const seen = this.#seen
    const state = this.#frame.open(owner, views)
    if (state === 'new') this.#rewind(this.#frame, this.#rewound)
    seen.tick = this.#live.tick
    if (state !== 'missing') seen.tick = this.#frame.viewTick
    seen.show(state === 'missing' ? this.#live : this.#rewound)
    return seen
  }

  #rewind(frame: SeenFrame, world: World): void {
    const { stamp } = frame
    world.lifetimes = frame.lifetimes
    world.level = this.#live.level
    world.physicsRevision = this.#live.physicsRevision
    const before = rememberWorld(world)
    worldAtStamp(frame.source, stamp[0] as number, stamp[1] as number, stamp[2] as number, world)
    if (frame.blends) {
      this.#blender ??= new PlaybackBlender(world)
      for (const type of world.game.entities) this.#blender.apply(type, frame.source, stamp, frame.blends, frame.seat)
    }
    frame.views?.addHidden?.(world, stamp)
    frame.moveBodies(world)
    for (let index = 0; index < world.tables.length; index++) frame.retimeTable(world.table(index).type, world)
    world.adopt()
    world.follow(before)
  }
}
