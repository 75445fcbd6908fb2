/** What a game with a `parentRef` brings along: the parts for its simulations, screens and lag compensation. */

import { groundOf, type Up } from '../fields/up.ts'
import type { CompiledEntity, PredictRule } from '../game/compiled.ts'
import type { CompiledAttachments } from '../game/parent-field.ts'
import type { NearDrawing } from '../sim/near.ts'
import type { Simulation } from '../sim/simulation.ts'
import type { Display } from './display.ts'
import { DrawnChildren } from './drawn-children.ts'
import { Family } from './family.ts'
import { Relations } from './relations.ts'
import { SeenChildren } from './seen-children.ts'
import { WorldCarrier } from './world-carrier.ts'

export function attachmentsOf(entities: readonly CompiledEntity[], predict: PredictRule, up: Up): CompiledAttachments {
  return new GameAttachments(new Family(entities, up), predict, groundOf(up))
}

class GameAttachments extends Relations implements CompiledAttachments {
  carrierFor({ world, context, inputs }: Simulation): WorldCarrier {
    context.observers.push(new SeenChildren(this, world, inputs))
    return new WorldCarrier(
      this.family,
      world,
      this.linksOf(world),
      context.predicting ? undefined : this.keepHistories([world]),
    )
  }

  screenFor(display: Display, near: NearDrawing | undefined): NearDrawing {
    return new DrawnChildren(this, display, near)
  }
}
