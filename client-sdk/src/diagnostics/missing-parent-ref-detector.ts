/**
 * Finds an entity that follows the one in its `entityRef` exactly, while the client draws one of the two in the present and
 * the other in the past. A type with a `motion` is left out, because it may only happen to move the same way.
 */
import type { CompiledGame } from '@tickmesh/shared/internal'
import type { Finding } from './dev-warning.ts'
import { type Comparison, distanceBetween, positionOf, type Rows, rowsOf } from './remote-influence-detector.ts'

/** An entity is reported once it has followed for this long. */
const FOLLOWS_S = 1.5

export class MissingParentRefDetector {
  readonly #game: CompiledGame
  readonly #seat: number
  /** For how many ticks each entity has followed. The key is `<entity id> <field>`. */
  #ticks = new Map<string, number>()
  #isSilent: boolean

  constructor(game: CompiledGame, seat: number) {
    this.#game = game
    this.#seat = seat
    this.#isSilent = game.predict !== 'own' && game.predict !== 'near'
    this.#isSilent ||= !game.entities.some(({ fields }) => fields.some(({ field }) => field.kind === 'entityRef'))
  }

  /** Returns at most one finding for a client. */
  find(comparison: Comparison): Finding | undefined {
    if (this.#isSilent) return undefined
    const game = this.#game
    const all = new Map(rowsOf(game, comparison).map((rows) => [rows.id, rows]))
    const before = this.#ticks
    this.#ticks = new Map()
    for (const child of all.values()) {
      if (child.type.motion || game.attachments?.hasParent(child.type, comparison.snapshot, child.snapshot)) continue
      for (const { name, field, offset } of child.type.fields) {
        const parent =
          field.kind === 'entityRef' ? all.get(comparison.snapshot[offset + child.snapshot] ?? 0) : undefined
        if (parent === undefined || (child.owner === this.#seat) === (parent.owner === this.#seat)) continue
        if (!follows(child, parent, comparison)) continue
        const ticks = (before.get(`${child.id} ${name}`) ?? 0) + comparison.ticks
        this.#ticks.set(`${child.id} ${name}`, ticks)
        this.#isSilent = ticks >= FOLLOWS_S * game.tickRate
        if (this.#isSilent) return findingOf(`${child.type.name}.${name}`, child.type.name, parent.type.name)
      }
    }
    return undefined
  }
}

function follows(child: Rows, parent: Rows, comparison: Comparison): boolean {
  if (child.earlier < 0 || parent.earlier < 0) return false
  const wayOf = (rows: Rows) => {
    const from = positionOf(rows, comparison, 'earlier')
    return positionOf(rows, comparison, 'snapshot').map((to, axis) => to - (from[axis] ?? 0))
  }
  const precision = Math.max(0, ...child.type.position.map((axis) => axis?.field.step ?? 0))
  const way = wayOf(child)
  return (
    Math.hypot(...way) > 8 * precision &&
    distanceBetween(way, wayOf(parent)) <= 2 * precision &&
    wayOf(parent).length > 0
  )
}

function findingOf(field: string, child: string, parent: string): Finding {
  return {
    code: 'DRAWN_APART',
    where: `entities.${field}`,
    message: `An entity of type "${child}" moves with the "${parent}" in ${field}, but this client draws the two apart, because it predicts only one of them.`,
    remedy: `Declare ${field} as parentRef() instead of entityRef().`,
  }
}
