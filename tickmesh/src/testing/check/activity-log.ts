/** Records which fields and attributes of a match change, to find those that stand still in a resumed copy of it. */
import { COLUMN_ID, type CompiledEntity, HEADER_COUNTS } from '@tickmesh/shared/internal'
import type { RunningRoom } from './throwaway-match.ts'

/** A single change may be chance. */
const MIN_CHANGES = 2

interface Activity {
  /** The part of the game, such as `entities.bat`. */
  readonly where: string
  /** Such as `bat.x`. */
  readonly name: string
  /** The newest value for each entity id or seat. */
  readonly values: Map<number, unknown>
  /** The ticks in which a value has changed. */
  readonly changes: number[]
}

export class ActivityLog {
  /** The entities whose fields count. Those that spawn after a restart have lost nothing, and would hide the others. */
  readonly ids: ReadonlySet<number>
  readonly #activities = new Map<string, Activity>()
  #firstTick = Infinity
  #tick = 0

  constructor(ids: ReadonlySet<number>) {
    this.ids = ids
  }

  static idsIn({ match: { game, sim } }: RunningRoom): Set<number> {
    return new Set(game.entities.flatMap((type) => idsOf(type, sim.world.ints)))
  }

  /** Call this after each tick. */
  look({ match: { game, sim, tick }, forRules }: RunningRoom): void {
    this.#tick = tick
    this.#firstTick = Math.min(this.#firstTick, tick)
    const { ints } = sim.world
    for (const type of game.entities) {
      const where = `${type.grid ? 'grids' : 'entities'}.${type.name}`
      const ids = idsOf(type, ints)
      const rows = [...ids.entries()].filter(([, id]) => this.ids.has(id))
      for (const { name, offset } of type.fields) {
        const values = rows.map(([row, id]) => [id, ints[offset + row]] as const)
        this.#note(where, `${type.name}.${name}`, values)
      }
      this.#note(where, `the set of "${type.name}" entities`, [[0, ids.join()]])
    }
    for (const [name, value] of Object.entries(forRules.attributes))
      this.#note('attributes.room', `room.attributes.${name}`, [[0, JSON.stringify(value)]])
    const players = [...forRules.players.values()]
    for (const name of Object.keys(game.playerAttributes)) {
      const values = players.map(
        ({ seat, attributes }) => [seat, JSON.stringify(Reflect.get(attributes, name))] as const,
      )
      this.#note('attributes.player', `player.attributes.${name}`, values)
    }
  }

  /** What keeps changing here, and exists but never changes in `other`. Only the first for each part of the game. */
  missingIn(other: ActivityLog): Activity[] {
    // The other log begins a few ticks later, and things may have come to rest meanwhile.
    const isLogged = (tick: number) => tick > other.#firstTick
    const missing = [...this.#activities.values()].filter(
      ({ name, changes }) =>
        changes.filter(isLogged).length >= MIN_CHANGES && other.#activities.get(name)?.changes.length === 0,
    )
    return missing.filter((one) => one === missing.find(({ where }) => where === one.where))
  }

  #note(where: string, name: string, now: readonly (readonly [key: number, value: unknown])[]): void {
    if (now.length === 0) return
    const activity = this.#activities.getOrInsert(name, { where, name, values: new Map(), changes: [] })
    const { values } = activity
    if (now.some(([key, value]) => values.has(key) && values.get(key) !== value)) activity.changes.push(this.#tick)
    for (const [key, value] of now) values.set(key, value)
  }
}

function idsOf({ base, rows, index }: CompiledEntity, ints: Int32Array): number[] {
  const start = base + COLUMN_ID * rows
  return [...ints.subarray(start, start + (ints[HEADER_COUNTS + index] ?? 0))]
}
