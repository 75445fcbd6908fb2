/** Rebuilds, for `ctx.seenBy`, the world that a player's screen showed when the player made this tick's input. */

import type { View } from '../../world/entity-view.ts'
import { FRACTION_ONE } from '../../world/interpolation.ts'
import { rememberWorld } from '../../world/scratch-world-copy.ts'
import type { World } from '../../world/world.ts'
import { type NearLagCompensator, nearPredictionOf } from '../near-prediction.ts'
import type { StepObserver } from '../step-observer.ts'
import { STAMP_WIDTH, type TickInputs } from '../tick-inputs.ts'
import { entityAtShotOrigin } from './entity-at-shot-origin.ts'
import {
  makePastWorld,
  type Present,
  RewoundWorld,
  type SeatViews,
  type SnapshotSource,
  worldAtStamp,
} from './rewound-world.ts'

interface LagCompensationOptions {
  readonly predicting: boolean
  readonly strict: boolean
  readonly snapshots: SnapshotSource
}

export class LagCompensation {
  readonly #live: World
  readonly #inputs: TickInputs
  readonly #snapshots: SnapshotSource
  readonly #rewound: World
  readonly #seen: RewoundWorld
  /** With `predict: 'near'`, moves the bodies near a player towards the present. Made when it is first needed. */
  #near: NearLagCompensator | undefined
  /** For which seat and view stamp `#rewound` was built. */
  #seat = -1
  readonly #stamp = new Int32Array(STAMP_WIDTH).fill(-1)

  constructor(
    live: World,
    inputs: TickInputs,
    options: LagCompensationOptions,
    present: Present,
    observers: readonly StepObserver[],
  ) {
    this.#live = live
    this.#inputs = inputs
    this.#snapshots = options.snapshots
    this.#rewound = makePastWorld(live.game, options.strict, options.predicting, live.blocks)
    let drawn: World | undefined
    const drawnOf = (entity: View) => {
      drawn ??= makePastWorld(live.game, options.strict, options.predicting, live.blocks)
      return entityAtShotOrigin(entity, live, inputs, drawn)
    }
    this.#seen = new RewoundWorld(this.#rewound, present, drawnOf, observers, inputs, live)
  }

  /** Call this when a tick begins, because the snapshots may have changed. */
  forget(): void {
    this.#stamp[0] = -1
  }

  /** Shows the present if the input has no view stamp, or if its snapshots are no longer stored. */
  seenBy(owner: number, views: SeatViews | undefined): RewoundWorld {
    const at = owner * STAMP_WIDTH
    const { stamps } = this.#inputs
    const older = stamps[at] ?? -1
    const newer = stamps[at + 1] ?? -1
    const fraction = stamps[at + 2] ?? 0
    const stamp = this.#stamp
    const { game, riders } = this.#live
    const isNear = game.predict === 'near'
    const seat = views === undefined && !isNear && !game.attachments && !riders ? 0 : owner
    const lifetimes = this.#snapshots.lifetimes ?? this.#inputs.lifetimesOf(owner)
    const isBuilt =
      this.#rewound.lifetimes === lifetimes && stamp[0] === older && stamp[1] === newer && stamp[2] === fraction
    if (older >= 0 && isBuilt && this.#seat === seat) return this.#select(this.#rewound)
    this.#rewound.level = this.#live.level
    this.#rewound.physicsRevision = this.#live.physicsRevision
    const source = views?.of(seat) ?? this.#snapshots
    if (older < 0) return this.#select(this.#live)
    this.#rewound.lifetimes = lifetimes
    const before = rememberWorld(this.#rewound)
    if (!worldAtStamp(source, older, newer, fraction, this.#rewound)) return this.#select(this.#live)
    this.#seat = seat
    stamp[0] = older
    stamp[1] = newer
    stamp[2] = fraction
    views?.addHidden?.(this.#rewound, stamp)
    game.attachments?.keepPlayback(this.#rewound)
    if (isNear) {
      this.#near ??= nearPredictionOf(game)?.hitsFor(game)
      this.#near?.show(this.#rewound, seat, stamp, this.#snapshots, this.#live, this.#inputs)
    }
    riders?.rewind(this.#rewound, seat, stamp, this.#inputs)
    this.#rewound.follow(before)
    return this.#select(this.#rewound)
  }

  #select(world: World): RewoundWorld {
    const stamp = this.#stamp
    const older = stamp[0] ?? 0
    // Beyond the newest snapshot, both ticks are the same, and the fraction counts whole ticks.
    const span = (stamp[1] ?? 0) - older || FRACTION_ONE
    this.#seen.tick = world === this.#live ? world.tick : older + (span * (stamp[2] ?? 0)) / FRACTION_ONE
    this.#seen.show(world)
    return this.#seen
  }
}
