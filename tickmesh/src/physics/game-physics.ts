/** The physics of one game: what the core gets as `game.physics`. All worlds of the game share it. */
import type { BodyStepper, CompiledPhysics, NearPrediction, SimulationContext, World } from '@tickmesh/shared/internal'
import type { Model } from './compiled-bodies.ts'
import type { EngineLoader } from './engine-loader.ts'
import { Impulses } from './impulses.ts'
import { JointTeleportDetector } from './joint-teleport-detector.ts'
import { LevelPhysics } from './level-physics.ts'
import { makeNear } from './near-prediction/near-prediction.ts'
import type { PhysicsStepper } from './physics-stepper.ts'

/** What can only be made once Rapier has loaded. */
function partsOf(model: Model) {
  const scene = model.engine.scene(model.settings)
  return { scene, stage: new LevelPhysics(model, scene), near: makeNear(model), impulses: new Impulses(model) }
}

export class GamePhysics implements CompiledPhysics {
  readonly code: readonly unknown[]
  readonly #loader: EngineLoader
  readonly #compile: (level?: object) => Model
  /** Undefined if all rooms have the same scenery. */
  readonly #stages: WeakMap<object, LevelPhysics> | undefined
  #made: ReturnType<typeof partsOf> | undefined

  /** `isOfLevel`: the scenery depends on the room's level. Without a level, `compile` then gives a model without scenery. */
  constructor(loader: EngineLoader, compile: (level?: object) => Model, isOfLevel: boolean, code: readonly unknown[]) {
    this.#loader = loader
    this.#compile = compile
    this.#stages = isOfLevel ? new WeakMap() : undefined
    this.code = code
    // So in Node, `defineGame` itself throws for a wrong shape or group.
    if (loader.isLoaded) this.#parts()
  }

  #parts(): ReturnType<typeof partsOf> {
    this.#made ??= partsOf(this.#compile())
    return this.#made
  }

  loading(): Promise<unknown> | undefined {
    return this.#made === undefined ? this.#loader.load().then(() => this.#parts()) : undefined
  }

  get bodies(): Model['bodies'] {
    return this.#parts().stage.model.bodies
  }

  get near(): NearPrediction {
    return this.#parts().near
  }

  get impulses(): Impulses {
    return this.#parts().impulses
  }

  prepare(level: object): void {
    this.stageOf(level)
  }

  stageOf(level: object | undefined): LevelPhysics {
    if (level === undefined || this.#stages === undefined) return this.#parts().stage
    let stage = this.#stages.get(level)
    if (stage === undefined) {
      stage = new LevelPhysics(this.#compile(level), this.#parts().scene)
      this.#stages.set(level, stage)
    }
    return stage
  }

  stepperFor(world: World, context: SimulationContext): BodyStepper {
    const { model } = this.#parts().stage
    const teleports = model.types.some(({ joints }) => joints.length > 0)
      ? new JointTeleportDetector(model, world)
      : undefined
    // A world gets its level after it was made, but before its first step.
    let stepper: PhysicsStepper | undefined
    return {
      step: () => {
        stepper ??= this.stageOf(world.level).stepperFor(world, context, teleports)
        stepper.step()
      },
      closeJoints: () => teleports?.look(),
    }
  }
}
