/** All that depends on the scenery. A game has one stage, or one for each level if its scenery is a function of the level. */
import type { SimulationContext, World } from '@tickmesh/shared/internal'
import type { Model } from './compiled-bodies.ts'
import type { Scene } from './engine-interface.ts'
import type { JointTeleportDetector } from './joint-teleport-detector.ts'
import { PhysicsStepper } from './physics-stepper.ts'
import { OverlapQueries, RaycastQueries } from './queries.ts'
import { Solver } from './solver.ts'
import { SolverCache } from './solver-cache.ts'

export class LevelPhysics {
  readonly model: Model
  readonly rays: RaycastQueries
  readonly solver: Solver
  depth = 0
  /** Game code may ask for contacts while it visits those of another body. So each depth of calls has its own list. */
  readonly #touching: OverlapQueries[] = []
  #solverCache: SolverCache | undefined

  constructor(model: Model, scene: Scene<unknown, unknown>) {
    this.model = model
    this.rays = new RaycastQueries(model)
    this.solver = new Solver(model, scene)
  }

  stepperFor(world: World, context: SimulationContext, teleports: JointTeleportDetector | undefined): PhysicsStepper {
    if (!context.predicting) return new PhysicsStepper(this.model, world, context, this.solver, teleports)
    this.#solverCache ??= new SolverCache(this.model, this.solver)
    return new PhysicsStepper(this.model, world, context, this.#solverCache, teleports)
  }

  /** Returns a `OverlapQueries` that is not in use. Lower `depth` when it is free again. */
  takeTouching(): OverlapQueries {
    const touching = this.#touching[this.depth] ?? new OverlapQueries(this.model)
    this.#touching[this.depth++] = touching
    return touching
  }
}
