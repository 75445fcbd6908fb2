/** One call of `physics2d` or `physics3d`: it makes the fields and bodies of a game, and adds them to its definition. */
import { linear } from '@tickmesh/shared'
import type { AnyField, Body, CompiledEntity, UntypedDefinition, UntypedEntity } from '@tickmesh/shared/internal'
import type { AnyBodyOptions, AnyPhysicsOptions } from './body-declarations.ts'
import { BodyStateCodec, bodyFields } from './body-state.ts'
import { checkBody, checkOptions, checkScenery, wrong } from './check-declarations.ts'
import { compileModel } from './compile-bodies.ts'
import type { EngineLoader } from './engine-loader.ts'
import { GamePhysics } from './game-physics.ts'
import { withZUp } from './z-up.ts'

const EARTH = 9.81
const REACH_METRES = 500
const TOP_SPEED_METRES = 200
/** Rapier must get enough steps per second for stiff contacts, also if the game has few ticks. */
const SUBSTEPS_PER_SECOND = { withGravity: 480, without: 240 }
const DEFAULT_TICK_RATE = 60

export class PhysicsSetup {
  readonly fields: Readonly<Record<string, AnyField>>
  readonly #loader: EngineLoader
  readonly #options: AnyPhysicsOptions
  readonly #bodies = new WeakMap<Body, AnyBodyOptions>()

  constructor(loader: EngineLoader, options: AnyPhysicsOptions) {
    checkOptions(loader.dimensions, options)
    const { unitsPerMetre: metre = 1, reach = REACH_METRES * metre, topSpeed = TOP_SPEED_METRES * metre } = options
    this.#loader = loader
    this.#options = options
    this.fields = bodyFields(loader.dimensions, metre, reach, topSpeed)
    // The download begins now. If it fails, the code that waits for it gets the error.
    loader.load().catch(() => {})
  }

  /** The options are checked in `defineGame`, which knows the name of the entity. */
  body(options: AnyBodyOptions): Body<never> {
    const body = { prepare: (definition: UntypedDefinition) => this.#prepare(definition) }
    this.#bodies.set(body, options)
    return body
  }

  #prepare(definition: UntypedDefinition): UntypedDefinition {
    const entities = Object.entries(definition.entities).map(([name, entity]) => {
      if (entity.body === undefined) return [name, entity]
      const place = `${definition.id}.entities.${name}`
      checkBody(this.#loader.dimensions, place, this.#optionsOf(place, entity.body), entity, this.fields)
      // The motion makes snapshots smaller, and keeps bodies moving on a screen that waits for a snapshot.
      return [name, Object.assign(Object.create(entity), { motion: this.#motion() })]
    })
    const predict = definition.predict ?? 'near'
    const compilePhysics = (compiled: readonly CompiledEntity[]) => this.#compile(definition, compiled)
    return Object.assign(Object.create(definition), { entities: Object.fromEntries(entities), predict, compilePhysics })
  }

  #motion(): UntypedEntity['motion'] {
    return linear(['x', 'vx'], ['y', 'vy'], this.#loader.dimensions === 2 ? ['angle', 'spin'] : ['z', 'vz'])
  }

  #optionsOf(place: string, body: Body): AnyBodyOptions {
    if (this.#bodies.has(body)) return this.#bodies.get(body) as AnyBodyOptions
    throw wrong(
      `${place}.body is of another physics than the bodies before it.`,
      'Call physics2d or physics3d once for a game.',
    )
  }

  #compile(
    { id, entities, level, up, tickRate = DEFAULT_TICK_RATE }: UntypedDefinition,
    compiled: readonly CompiledEntity[],
  ): GamePhysics {
    const loader = this.#loader
    const { unitsPerMetre = 1, scenery = [] } = this.#options
    const isZUp = up === 'z' && loader.dimensions === 3
    const fall = loader.dimensions === 3 ? -EARTH * unitsPerMetre : 0
    const { gravity = isZUp ? { x: 0, y: 0, z: fall } : { x: 0, y: fall } } = this.#options
    const perSecond = SUBSTEPS_PER_SECOND[Object.values(gravity).some((part) => part !== 0) ? 'withGravity' : 'without']
    const { substeps = Math.min(32, Math.ceil(perSecond / tickRate)) } = this.#options
    const settings = { gravity, unitsPerMetre, substeps, dt: 1 / tickRate }
    const declared = compiled.flatMap((entity) => {
      const given = entities[entity.name]
      if (given?.body === undefined) return []
      const place = `${id}.entities.${entity.name}`
      const options = this.#optionsOf(place, given.body)
      return [{ place, entity, options: isZUp ? withZUp(options) : options, onContact: given.onContact?.bind(given) }]
    })
    const codec = new BodyStateCodec(loader.dimensions, this.fields)
    const isOfLevel = typeof scenery === 'function'
    if (isOfLevel && level === undefined)
      throw wrong(`the scenery is a function, but ${id} has no level.`, 'Declare `level`, or give a list of pieces.')
    const compile = (data?: object) => {
      const pieces = !isOfLevel ? scenery : data === undefined ? [] : scenery(data as never)
      if (isOfLevel) checkScenery(loader.dimensions, 'scenery(level)', pieces)
      const model = compileModel(
        loader.engine,
        settings,
        codec,
        declared,
        isZUp ? pieces.map(withZUp) : pieces,
        isOfLevel,
      )
      // The tree of a large mesh would delay the first tick.
      model.sceneryTree.build()
      return model
    }
    const code = Object.values(entities).map(({ onContact }) => onContact)
    return new GamePhysics(loader, compile, isOfLevel, code)
  }
}
