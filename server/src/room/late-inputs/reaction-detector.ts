/**
 * Compares two dry runs of the game's code: one with the late entities at their unseen positions, and a baseline run with them
 * at earlier ones. What only the first has done is a *reaction* to those positions.
 *
 * What reacts to most positions, such as the heading of a chasing monster, only follows the player. It does not count, or
 * a player who keeps moving could never catch up.
 */
import { type CompiledEntity, type CompiledGame, copyWorld, HEADER_COUNTS, type World } from '@tickmesh/shared/internal'
import { Habits } from './habits.ts'

/** What a dry run counts besides its changes of the world. */
export const [WRITES, LOG_ENTRIES, DRAWS, EVENTS, THROWS, COMMANDS] = [0, 1, 2, 3, 4, 5]

/** The dry runs of two rooms never overlap, so all rooms of a game share this memory. */
const copies = new WeakMap<CompiledGame, Int32Array>()

export class ReactionDetector {
  /** Filled by the running dry run. From `COMMANDS` on, it has one count for each kind of command. */
  readonly counts: Int32Array
  readonly #world: World
  readonly #firstCounts: Int32Array
  readonly #firstInts: Int32Array
  /** One score for each count, for each type's number of rows, and for each column. */
  readonly #habits: Habits
  #comparisons = 0

  constructor(world: World) {
    const { game } = world
    this.#world = world
    this.counts = new Int32Array(COMMANDS + game.commands.length)
    this.#firstCounts = this.counts.slice()
    this.#firstInts = copies.get(game) ?? new Int32Array(game.worldInts)
    copies.set(game, this.#firstInts)
    this.#habits = new Habits(game.entities.reduce((sum, { columns }) => sum + 1 + columns, this.counts.length))
  }

  /** The first run has ended, and is not undone yet. */
  keepFirstRun(): void {
    const world = this.#world
    this.#firstCounts.set(this.counts)
    copyWorld(world.game, world.ints, this.#firstInts)
  }

  /** The baseline run has ended, and is not undone yet. `before` is the world in which both have begun. */
  hasReacted(before: Int32Array): boolean {
    const { counts } = this
    const { game, ints } = this.#world
    let isFound = false
    let thing = 0
    this.#comparisons++
    for (; thing < counts.length; thing++)
      if ((this.#firstCounts[thing] as number) > (counts[thing] as number) && this.#noteAndIsRare(thing)) isFound = true
    for (let index = 0; index < game.entities.length; index++) {
      const type = game.entities[index] as CompiledEntity
      const at = HEADER_COUNTS + index
      if ((this.#firstInts[at] as number) > (ints[at] as number) && this.#noteAndIsRare(thing)) isFound = true
      thing++
      for (let column = 0; column < type.columns; column++, thing++)
        if (this.#differs(type, column, before) && this.#noteAndIsRare(thing)) isFound = true
    }
    return isFound
  }

  #noteAndIsRare(thing: number): boolean {
    this.#habits.note(thing, this.#comparisons)
    return !this.#habits.has(thing, this.#comparisons)
  }

  /** True if the first run has changed the column of some entity, and the baseline run has not done the same. */
  #differs(type: CompiledEntity, column: number, before: Int32Array): boolean {
    const { ints } = this.#world
    const first = this.#firstInts
    const offset = type.base + column * type.rows
    const end = offset + (before[HEADER_COUNTS + type.index] as number)
    for (let at = offset; at < end; at++) {
      if (first[at] === before[at] || first[at] === ints[at]) continue
      if (ints[at] === before[at] || !this.#isSameBlock(type, offset, at)) return true
    }
    return false
  }

  /** Two runs get different handles for the same list, string or chunk of a grid. */
  #isSameBlock({ fields }: CompiledEntity, offset: number, at: number): boolean {
    const { blocks, ints } = this.#world
    let block: (typeof fields)[number]['field']['block']
    for (let i = 0; i < fields.length; i++) if (fields[i]?.offset === offset) block = fields[i]?.field.block
    if (block === undefined || blocks === undefined) return false
    const first = blocks.read(this.#firstInts[at] as number, block)
    const baseline = blocks.read(ints[at] as number, block)
    if (first.length !== baseline.length) return false
    for (let i = 0; i < first.length; i++) if (first.words[i] !== baseline.words[i]) return false
    return true
  }
}
