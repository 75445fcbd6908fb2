/** What a game with a `parentRef` brings along: the parts for its simulations, screens and lag compensation. */

import type { CompiledAttachments } from '../game/parent-field.ts'
import type { NearDrawing } from '../sim/near-prediction.ts'
import type { Simulation } from '../sim/simulation.ts'
import { ChildLagCompensation } from './child-lag-compensation.ts'
import { ChildRenderPoses } from './child-render-poses.ts'
import { HierarchyPredictionPolicy } from './hierarchy-prediction-policy.ts'
import type { AttachmentDisplay } from './render-frame-api.ts'
import { TransformPropagator } from './transform-propagator.ts'

export class AttachmentSystem extends HierarchyPredictionPolicy implements CompiledAttachments {
  carrierFor({ world, context, inputs }: Simulation): TransformPropagator {
    context.observers.push(new ChildLagCompensation(this, world, inputs))
    return new TransformPropagator(
      this.schema,
      world,
      this.linksOf(world),
      context.predicting ? undefined : this.keepHistories([world]),
    )
  }

  screenFor(display: AttachmentDisplay, near: NearDrawing | undefined): NearDrawing {
    return new ChildRenderPoses(this, display, near)
  }
}
