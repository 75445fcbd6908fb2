/** The physics of one game: what the core gets as `game.physics`. All worlds of the game share it. */
import type { CompiledPhysics, Context, Near, World } from '@tickmesh/shared/internal'
import { Impulses } from './impulses.ts'
import type { Model } from './model.ts'
import { makeNear } from './near/near.ts'
import { Rays, Touching } from './queries.ts'
import { SolvedJobs } from './solved-jobs.ts'
import { Solver } from './solver.ts'
import { Stepper } from './stepper.ts'

export class GamePhysics implements CompiledPhysics {
  readonly model: Model
  readonly bodies: Model['bodies']
  readonly code: readonly unknown[]
  readonly near: Near
  readonly impulses: Impulses
  readonly rays: Rays
  /** Game code may ask for contacts while it visits those of another body. So each level of calls has its own. */
  readonly touching: Touching[] = []
  depth = 0
  readonly solver: Solver
  #solvedJobs: SolvedJobs | undefined

  constructor(model: Model, code: readonly unknown[]) {
    this.model = model
    this.bodies = model.bodies
    this.code = code
    this.near = makeNear(model)
    this.impulses = new Impulses(model)
    this.rays = new Rays(model)
    this.solver = new Solver(model)
  }

  stepperFor(world: World, context: Context): Stepper {
    if (!context.predicting) return new Stepper(this.model, world, context, this.solver)
    this.#solvedJobs ??= new SolvedJobs(this.model, this.solver)
    return new Stepper(this.model, world, context, this.#solvedJobs)
  }

  /** Returns a `Touching` that is not in use. Lower `depth` when it is free again. */
  takeTouching(): Touching {
    const touching = this.touching[this.depth] ?? new Touching(this.model)
    this.touching[this.depth++] = touching
    return touching
  }
}
