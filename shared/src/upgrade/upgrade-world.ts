/** Copies a world into one of another version of the game, by the names of inputs, entity types and grids. */

import { type CompiledLevel, HEADER_COUNTS, SEAT_PRESENT } from '../game/compiled-game.ts'
import { isSchemaOf } from '../journal/former-rules/former-schema.ts'
import type { IncrementalWork } from '../time/incremental-work.ts'
import { keepPacked } from '../wire/blocks/encode-blocks.ts'
import { heldInputOffset, pressOffset } from '../world/input-view.ts'
import type { World } from '../world/world.ts'
import { convertValue } from './convert-value.ts'
import type { SchemaConversion } from './schema-conversion.ts'
import { seatProblem, upgradeEntities } from './upgrade-entities.ts'
import { upgradeGrids } from './upgrade-grids.ts'

/** `next` must be new and empty. `old` is only read. Throws UpgradeRefusal. */
export function* upgradeWorld(old: World, next: World, conversion: SchemaConversion): IncrementalWork {
  next.ints.set(old.ints.subarray(0, HEADER_COUNTS))
  for (let seat = 1; seat <= old.game.maxPlayers; seat++) upgradeSeat(old, next, seat, conversion)
  if (keepsTables(conversion)) yield* copyTables(old, next)
  else {
    yield* upgradeEntities(old, next, conversion)
    yield* upgradeGrids(old, next, conversion)
  }
  next.seal()
  next.adopt()
}

/** True if all entities and grids stay as they are, as at most wakings. */
function keepsTables({ from, to, functions, offered }: SchemaConversion): boolean {
  const converts = functions.otherEntities ?? Object.keys({ ...functions.entities, ...functions.grids })[0]
  return isSchemaOf(to, from.schema) && !converts && !(offered.tables[0] ?? offered.columns[0] ?? offered.grids[0])
}

/** The two games must have the same tables. */
function* copyTables(old: World, { game, ints, blocks }: World): IncrementalWork {
  for (const { index, base, columns, rows } of game.entities) {
    const count = old.ints[HEADER_COUNTS + index] ?? 0
    ints[HEADER_COUNTS + index] = count
    for (let at = base; at < base + columns * rows; at += rows) ints.set(old.ints.subarray(at, at + count), at)
    yield count
  }
  for (const [index, { offset, countAt, type }] of (game.blocks?.columns ?? []).entries()) {
    const oldType = old.game.blocks?.columns[index]?.type ?? type
    for (let at = offset; blocks && old.blocks && at < offset + (ints[countAt] ?? 0); at++) {
      if (ints[at] === 0) continue
      const block = old.blocks.read(ints[at] ?? 0, oldType)
      const draft = Object.assign(blocks.copy(block), { type })
      if (block.packedLength >= 0) keepPacked(draft, block.packed, block.packedLength)
      ints[at] = blocks.finish(draft)
      yield block.length
    }
  }
}

function nameOf({ name, part }: CompiledLevel): string {
  return part === '' ? name : `${name}.${part}`
}

/** A held input that does not carry over is neutral until the player's client sends the next one. */
function upgradeSeat(old: World, next: World, seat: number, conversion: SchemaConversion): void {
  const [from, to] = [old.game, next.game]
  // An empty seat keeps its press counters, too, so that its next player spawns entities with new ids.
  for (const { name, index } of to.presses) {
    const before = from.presses.find((other) => other.name === name)
    if (before !== undefined && seat <= to.maxPlayers)
      next.ints[pressOffset(to, index) + seat] = old.ints[pressOffset(from, before.index) + seat] ?? 0
  }
  if (old.ints[from.seatBase + SEAT_PRESENT * from.seatRows + seat] !== 1) return
  if (seat > to.maxPlayers) return void conversion.evict(seat, seatProblem(seat, to.maxPlayers))
  next.ints[to.seatBase + SEAT_PRESENT * to.seatRows + seat] = 1
  if (to.teams !== undefined) next.ints[to.teams.base + seat] = from.teams?.of(old.ints, seat) ?? 0
  for (const heldInput of to.levels) {
    const before = from.levels.find((other) => nameOf(other) === nameOf(heldInput))
    if (before === undefined) continue
    const raw = convertValue(before.field, heldInput.field, old.ints[heldInputOffset(from, before.index) + seat] ?? 0)
    next.ints[heldInputOffset(to, heldInput.index) + seat] = raw ?? heldInput.field.initial
  }
}
