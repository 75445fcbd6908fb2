/** Finds what a ray or a circle hits in a rewound world. Servers use it for all games, clients for those with a hitbox. */

import { FULL_TEXTS } from '#texts'
import { type Hit, HitFinder, type Present, type RayQuery, type Target } from '../../collision/hit-finder.ts'
import { RowView } from '../../fields/row-view.ts'
import { COLUMN_ID, type CompiledGame } from '../../game/compiled-game.ts'
import type { View, World } from '../../world/world.ts'
import type { TickInputs } from '../tick-inputs.ts'
import { ANY_RAY, checkRay, type QueryObserver, RewoundWorld, type Shooter, type Visit } from './rewound-world.ts'

export class SearchableWorld extends RewoundWorld {
  readonly #observers: readonly QueryObserver[]
  /** The callback of the innermost running `within`. */
  #visit: Visit | undefined
  readonly #inputs: TickInputs | undefined

  constructor(
    moment: World,
    present?: Present,
    drawn = (entity: View) => entity,
    observers: readonly QueryObserver[] = [],
    inputs?: TickInputs,
    live = moment,
  ) {
    super(moment, live, drawn)
    this.#observers = observers
    this.#inputs = inputs
    const targets = hitboxTargetsOf(moment.game)
    if (targets.length > 0) this.finder = new HitFinder(targets, present, this.teleportedSince)
  }

  #shooterOf(from: View, query: RayQuery, dimensions: 2 | 3): Shooter {
    if (query.origin) return from
    return shooterOf(this.originOf(from), this.moment, dimensions, this.#inputs)
  }

  override raycast(from: View, angle: number, query: RayQuery = ANY_RAY): Hit | undefined {
    if (FULL_TEXTS) checkRay(this.moment, query, 2, this.finder !== undefined)
    const hit = this.finder?.raycast(this.moment, this.#shooterOf(from, query, 2), angle, query)
    for (let i = 0; i < this.#observers.length; i++)
      this.#observers[i]?.cast?.(this.#shooterOf(from, query, 2), angle, query, hit)
    return hit
  }

  override raycast3(from: View, dx: number, dy: number, dz: number, query: RayQuery = ANY_RAY): Hit | undefined {
    if (FULL_TEXTS) checkRay(this.moment, query, 3, this.finder !== undefined)
    const hit = this.finder?.raycast3(this.moment, this.#shooterOf(from, query, 3), dx, dy, dz, query)
    for (let i = 0; i < this.#observers.length; i++)
      this.#observers[i]?.cast3?.(this.#shooterOf(from, query, 3), dx, dy, dz, query, hit)
    return hit
  }

  override within(x: number, y: number, radius: number, visit: Visit, z = 0): void {
    for (let i = 0; i < this.#observers.length; i++) this.#observers[i]?.searched?.(x, y, z, radius)
    const outer = this.#visit
    this.#visit = visit
    try {
      this.finder?.within(this.moment, x, y, radius, this.#observers.length === 0 ? visit : this.#observe, z)
    } finally {
      this.#visit = outer
    }
  }

  readonly #observe: Visit = (id, type, part, teleported) => {
    for (let i = 0; i < this.#observers.length; i++) this.#observers[i]?.found?.(id, part)
    if (teleported) this.#visit?.(id, type, part, teleported)
    else this.#visit?.(id, type, part)
  }
}

export function hitboxTargetsOf(game: CompiledGame): Target[] {
  const targets: Target[] = []
  for (const type of game.entities) {
    const { hitbox } = type
    if (hitbox === undefined) continue
    const fieldOf = (name: string | undefined) => type.fields.find((field) => field.name === name)
    const z = hitbox.dimensions === 3 ? fieldOf(hitbox.z) : undefined
    const [x, y, angle] = [fieldOf(hitbox.x), fieldOf(hitbox.y), fieldOf(hitbox.angle)]
    const isZUp = game.up === 'z'
    const queries = hitbox.kind === 'parts' ? hitbox.queriesFor(fieldOf, isZUp) : hitbox
    const ids = type.base + COLUMN_ID * type.rows
    targets.push({ type, ids, hitbox: queries, isZUp, radius: queries.reach(), x, y, z, angle })
  }
  return targets
}

const shooter = { id: 0, x: 0, y: 0, z: 0 }

/** Reads the start of a ray from the fields of the entity's hitbox or position. The next ray changes the result. */
function shooterOf(
  drawn: View,
  moment: World,
  dimensions: 2 | 3,
  inputs: TickInputs | undefined,
): { readonly id: number } {
  const type = drawn instanceof RowView ? moment.byName[drawn.type]?.type : undefined
  if (type === undefined) return drawn
  const { hitbox, position } = type
  const start = position[0] && position[1] && hitbox?.dimensions !== dimensions ? undefined : hitbox
  const x = start?.x ?? position[0]?.name ?? 'x'
  const y = start?.y ?? position[1]?.name ?? 'y'
  const z = start?.dimensions === 3 ? start.z : (position[2]?.name ?? 'z')
  // A replay always reads x, y and z, because journals have the result of a tick that reads others.
  if ((x === 'x' && y === 'y' && z === 'z') || inputs?.isReplayed) return drawn
  if (inputs) inputs.isRepeatable = false
  shooter.id = drawn.id
  shooter.x = Reflect.get(drawn, x)
  shooter.y = Reflect.get(drawn, y)
  shooter.z = Reflect.get(drawn, z) ?? 0
  return shooter
}
