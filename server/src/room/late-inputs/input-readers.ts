/**
 * Knows which entity types read their owner's input. It is needed for what steps spawn: a bullet flies on during its
 * owner's stall, but a guided missile waits. A type counts from the tick after one of its steps has read the input:
 * the sync test runs each tick twice, and both runs must agree.
 */
import { type CompiledEntity, type CompiledGame, heldInputsReadBy, type Simulation } from '@tickmesh/shared/internal'

/** For each game: 1 for the types whose motion reads an input. */
const steeredTypes = new WeakMap<CompiledGame, Uint8Array>()

function steeredTypesOf(game: CompiledGame): Uint8Array {
  const isSteered = (type: CompiledEntity): boolean => {
    if (type.linear.length > 0) return false
    const { names, readsLevel } = heldInputsReadBy(type, game.levels, 1 / game.tickRate, game.level)
    return readsLevel ? game.levels.length > 0 : names.size > 0
  }
  const types = steeredTypes.get(game) ?? Uint8Array.from(game.entities, (type) => Number(isSteered(type)))
  steeredTypes.set(game, types)
  return types
}

export class InputReaders {
  private readonly sim: Simulation
  private readonly readsInput: Uint8Array
  /** Also has the types that have read the input in this tick. */
  private readonly hasRead: Uint8Array
  /** Stands in for the input of the running step, and notes each read. */
  private readonly probe: object = {}
  private probedType = 0

  constructor(sim: Simulation) {
    const { game, world, context } = sim
    this.sim = sim
    this.readsInput = steeredTypesOf(game).slice()
    this.hasRead = this.readsInput.slice()
    for (const name of inputNames(game)) {
      const get = (): unknown => {
        this.hasRead[this.probedType] = 1
        return Reflect.get(world.inputView(context.seat), name)
      }
      Object.defineProperty(this.probe, name, { enumerable: true, get })
    }
  }

  beginTick(): void {
    for (let index = 0; index < this.hasRead.length; index++) this.readsInput[index] = this.hasRead[index] ?? 0
  }

  has(type: CompiledEntity): boolean {
    return this.readsInput[type.index] === 1
  }

  /** Returns the input for a step of a type that is not known to read it. */
  probeFor(type: CompiledEntity): object {
    this.probedType = type.index
    return this.probe
  }

  /** Returns the input of its own seat to a step that has asked `ctx.inputOf` for it. */
  own(entityId: number): object {
    const { world, context } = this.sim
    const type = world.byName[world.find(entityId)?.type ?? '']?.type
    if (type !== undefined) this.hasRead[type.index] = 1
    return world.inputView(context.seat)
  }
}

function inputNames({ levels, presses }: CompiledGame): Set<string> {
  return new Set([...levels, ...presses].map(({ name }) => name))
}
