/**
 * Finds the fields that a client predicts wrongly in snapshot after snapshot, while no other player interferes. Single
 * wrong predictions are normal. A persistent difference means that the server computes with something that the client lacks.
 *
 * A client cannot see what other players do on the server. So it counts no snapshot in which they may touch the entity,
 * or keep their distance to it, as on a rope. It also skips snapshots after a late input, the cells of grids, and fields
 * that only the rules write, unless they are `x`, `y` or `z`.
 */
import {
  type CollectionBlockStore,
  type CompiledEntity,
  type CompiledField,
  type CompiledGame,
  fromRaw,
  World,
} from '@tickmesh/shared/internal'
import type { Finding, Report } from './dev-warning.ts'
import {
  type Comparison,
  distanceBetween,
  positionOf,
  RemoteInfluenceDetector,
  type Rows,
  rowsOf,
} from './remote-influence-detector.ts'

/** A field is reported when it has been wrong for this long, and in at least this many snapshots. */
const WRONG_S = 1.5
const MIN_SNAPSHOTS = 8
/** A right snapshot makes up for this many wrong ones, so a field must be wrong in over 80 % of them. */
const RIGHT_WEIGHT = 4
/** Others may touch an entity if it needs less than this time to reach them. */
const REACH_S = 0.5
/** While a player pushes or pulls another, their distance changes by less than this share of the way that they go. */
const HELD_SHARE = 0.25

/** A field of one entity that has been wrong lately. */
interface Streak {
  count: number
  error: number
  /** The entity's greatest speed, and the way that it has gone. */
  speed: number
  way: number
  /** The least and the greatest distance to others. */
  nearest: number
  farthest: number
}

export class MispredictionDetector {
  /** Has the newest snapshot, for the game's `predict` function. */
  readonly world: World
  readonly #game: CompiledGame
  readonly #seat: number
  readonly #report: Report
  readonly #enough: number
  /** True if steps draw numbers that no client can know. Then only an error of a steady size counts. */
  readonly #hasSecrets: boolean
  /** The fields that steps or motions compute. What only the rules write, such as a clock, is never predicted. */
  readonly #computed = new Set<CompiledField>()
  /** Each entity type is reported once. Its other wrong fields mostly follow from the first. */
  readonly #silent = new Set<CompiledEntity>()
  /** The fields that were wrong lately. The key is `<entity id> <column>`. Entities that are gone drop out. */
  #streaks = new Map<string, Streak>()

  constructor(game: CompiledGame, seat: number, blocks: CollectionBlockStore | undefined, report: Report) {
    this.world = new World(game, { hidesServerFields: true, blocks })
    this.#game = game
    this.#seat = seat
    this.#report = report
    this.#enough = Math.max(MIN_SNAPSHOTS, WRONG_S * game.snapshotRate)
    const code = game.code.map(String).join('\n')
    this.#hasSecrets = code.includes('secretRandom')
    for (const { fields, position } of game.entities)
      for (const field of fields) if (position.includes(field) || assigns(code, field.name)) this.#computed.add(field)
  }

  compare(comparison: Comparison): void {
    const all = rowsOf(this.#game, comparison, this.#streaks.size > 0)
    const unpredicted = this.#unpredicted(all, comparison.snapshot)
    const streaks = new Map<string, Streak>()
    let others: RemoteInfluenceDetector | undefined
    for (const rows of all) {
      const isOfOthers = rows.owner !== 0 && rows.owner !== this.#seat
      if (isOfOthers || unpredicted.has(rows) || rows.earlier < 0 || rows.predicted < 0) continue
      for (const field of rows.type.fields) {
        const error = this.#errorOf(rows, field, comparison)
        if (error === 0 && this.#streaks.size === 0) continue
        const key = `${rows.id} ${field.column}`
        const streak = this.#streaks.get(key) ?? { count: 0, error, speed: 0, way: 0, nearest: Infinity, farthest: 0 }
        const isChance = this.#hasSecrets && error !== streak.error
        streak.error = error
        if (error !== 0 && !isChance) {
          others ??= new RemoteInfluenceDetector(this.#game, this.#seat, comparison, all, unpredicted)
          if (this.#staysWrong(streak, rows, comparison, others)) this.#tell(rows, field, comparison)
        } else streak.count -= RIGHT_WEIGHT
        if (streak.count > 0) streaks.set(key, streak)
      }
    }
    this.#streaks = streaks
  }

  #unpredicted(all: readonly Rows[], snapshot: Int32Array): Set<Rows> {
    const { predict } = this.#game
    if (predict === 'own') return new Set(all.filter(({ owner }) => owner !== this.#seat))
    if (typeof predict !== 'function') return new Set()
    const { world } = this
    world.load(snapshot)
    const viewOf = (rows: Rows) => world.table(rows.type.index).viewAt(rows.snapshot)
    return new Set(all.filter((rows) => !predict(viewOf(rows), this.#seat, world.byName, world.level)))
  }

  /** The server's raw value minus the predicted one. 0 for a field that is not watched. */
  #errorOf(rows: Rows, field: CompiledField, { earlier, predicted, snapshot }: Comparison): number {
    const { visibility } = field.field
    const isHidden = visibility === 'server' || (rows.owner === 0 && (visibility === 'owner' || visibility === 'team'))
    if (isHidden || this.#silent.has(rows.type)) return 0
    const value = predicted[field.offset + rows.predicted] ?? 0
    if (value !== earlier[field.offset + rows.earlier]) this.#computed.add(field)
    return this.#computed.has(field) ? (snapshot[field.offset + rows.snapshot] ?? 0) - value : 0
  }

  /** Counts a wrong snapshot, unless others may have caused it. Returns true if there have been enough. */
  #staysWrong(streak: Streak, rows: Rows, comparison: Comparison, others: RemoteInfluenceDetector): boolean {
    const game = this.#game
    const [from, predicted, position] = [
      positionOf(rows, comparison, 'earlier'),
      positionOf(rows, comparison, 'predicted'),
      positionOf(rows, comparison, 'snapshot'),
    ]
    // Players who seem idle may still push, or drain a field by a command in each tick.
    const isPushed = distanceBetween(predicted, position) > 0
    const isLeftAlone = others.isIdle && !isPushed && (game.commands.length === 0 || game.opaque !== undefined)
    if (others.isAbsent || isLeftAlone) return ++streak.count >= this.#enough
    const way = Math.max(distanceBetween(from, predicted), distanceBetween(from, position))
    const distance = others.distanceTo(position)
    streak.speed = Math.max(streak.speed, (way * game.tickRate) / comparison.ticks)
    if (others.hasNewInputs || way === 0 || distance <= streak.speed * REACH_S) return false
    streak.way += way
    streak.nearest = Math.min(streak.nearest, distance)
    streak.farthest = Math.max(streak.farthest, distance)
    return ++streak.count >= this.#enough && streak.farthest - streak.nearest > streak.way * HELD_SHARE
  }

  #tell(rows: Rows, field: CompiledField, { predicted, snapshot }: Comparison): void {
    const { type, id } = rows
    this.#silent.add(type)
    const isBlock = this.#game.blocks?.columns.some(({ offset }) => offset === field.offset) === true
    const textOf = (world: Int32Array, row: number): string => {
      const raw = world[field.offset + row] ?? 0
      if (!isBlock && !field.field.timer) return shortText(fromRaw(field.field, raw))
      this.world.load(world)
      return shortText(Reflect.get(this.world.table(type.index).viewAt(row), field.name))
    }
    const values = `the server has ${textOf(snapshot, rows.snapshot)}, the page predicted ${textOf(predicted, rows.predicted)}`
    this.#report(findingOf(this.#game, `${type.name}.${field.name}`, `of entity ${id}`, values))
  }
}

/** True if the source text has an assignment such as `hero.x += 1`. */
function assigns(code: string, name: string): boolean {
  return new RegExp(`\\.${name.replace(/\W/g, '\\$&')}\\s*(\\+\\+|--|[-+*/%|&^?]{0,2}=(?!=))`).test(code)
}

function shortText(value: unknown): string {
  if (typeof value === 'number') return String(Number(value.toPrecision(9)))
  const isList = typeof value === 'object' && value !== null && Symbol.iterator in value
  const text = JSON.stringify(isList ? [...(value as Iterable<unknown>)] : value) ?? ''
  return text.length > 80 ? `${text.slice(0, 80)}…` : text
}

function findingOf(game: CompiledGame, field: string, entity: string, values: string): Finding {
  const causes = [
    ...(game.opaque === undefined
      ? []
      : ['A step keeps state in ctx.opaque, which is never sent or rolled back: use fields or a grid.']),
    'A step or motion reads a variable outside the world, such as one that the rules set: use a field or the level.',
    'A step reads an entity that interest hides, or that only the server moves: see interest.always and predict.',
    ...(game.predict !== 'own' && game.levels.some(({ isPublic }) => !isPublic)
      ? ["The field depends on another player's input, and so shows late: declare that as publicInput(…)."]
      : []),
    'The rules, or code behind ctx.predicting, change the field in each tick: do that in a step, on both sides.',
  ]
  return {
    code: 'STAYS_MISPREDICTED',
    where: `entities.${field}`,
    message: `The prediction of ${field} ${entity} stays wrong, though no other player interferes: ${values}.`,
    remedy: `Likely causes:${causes.map((cause) => `\n  - ${cause}`).join('')}`,
  }
}
