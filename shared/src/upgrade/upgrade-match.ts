/**
 * Converts a match to another version of the game, by names. What was added gets its initial value. Values carry over if
 * their new field holds them, and the author's functions set the others. `SchemaConversion` decides about the rest.
 *
 * Past snapshots and events are left behind: pages reload, and see the match only from its next tick on.
 */

import { describeThrown } from '../errors/error.ts'
import type { JournalNote } from '../journal/journal-metadata.ts'
import { saveOpaque } from '../journal/opaque-state.ts'
import type { Replica } from '../journal/replica.ts'
import { progressWidth, resumeAfter, saveProgress } from '../journal/resume-simulation.ts'
import type { Simulation } from '../sim/simulation.ts'
import type { IncrementalWork } from '../time/incremental-work.ts'
import { copyPlain, type PlainObject } from '../wire/messages/plain-data.ts'
import type { SchemaConversion } from './schema-conversion.ts'
import { type AttributesProblem, upgradeAttributes } from './upgrade-attributes.ts'
import { UpgradeRefusal } from './upgrade-rules.ts'
import { resumeTimerFields } from './upgrade-timer-fields.ts'
import { upgradeWorld } from './upgrade-world.ts'

/** Throws if a room could not have these attributes. */
type CheckAttributes = (attributes: Readonly<Record<string, unknown>>, owner: 'room' | 'player') => void

/** The counts of `saveProgress` that do not depend on the game's events. */
const DRAWS_AND_SPAWNS = 3

/** Puts the match into `next`, which must be new. Only reads `old`. Throws UpgradeRefusal. */
export function* upgradeMatch(
  old: Pick<Replica, 'sim' | 'book' | 'tick'>,
  next: Replica,
  conversion: SchemaConversion,
  check: CheckAttributes,
): IncrementalWork {
  const { from, to } = conversion
  if (from.id !== to.id) throw new UpgradeRefusal(`it is a match of the game "${from.id}", not of "${to.id}"`)
  const { sim } = next
  yield* upgradeWorld(old.sim.world, sim.world, conversion)
  sim.world.tick = old.tick
  resumeTimerFields(old.sim.world, sim.world, conversion)
  upgradeOpaque(old.sim, sim, conversion)
  const [before, progress] = [new Int32Array(progressWidth(old.sim.game)), new Int32Array(progressWidth(to))]
  saveProgress(old.sim.context, before)
  progress.set(before.subarray(0, DRAWS_AND_SPAWNS))
  resumeAfter(sim, old.tick, progress)
  next.startWith(notesOf(old, conversion, check))
}

function upgradeOpaque(old: Simulation, next: Simulation, conversion: SchemaConversion): void {
  const bytes = conversion.carryBytes('opaque', old.game.opaque && saveOpaque(old))
  try {
    if (bytes !== undefined) next.game.opaque?.load(next.context.opaque, bytes)
  } catch (error) {
    throw new UpgradeRefusal(`opaque.load cannot read what the other version has saved: ${describeThrown(error)}`)
  }
}

function notesOf(
  { book, tick }: Pick<Replica, 'book' | 'tick'>,
  conversion: SchemaConversion,
  checkAttributes: CheckAttributes,
): JournalNote[] {
  const problemOf: AttributesProblem = (attributes, owner) => {
    try {
      return void checkAttributes(attributes, owner)
    } catch (error) {
      return describeThrown(error)
    }
  }
  const noteOf = (seat: number, old: Readonly<Record<string, unknown>>): JournalNote => {
    const set = copyPlain(upgradeAttributes(old, seat, conversion, problemOf)) as PlainObject
    return ['attr', seat, { set }]
  }
  // The match's tick stays due at the same time.
  const epochMs = book.epochMs + tick * (1000 / conversion.from.tickRate - 1000 / conversion.to.tickRate)
  const notes: JournalNote[] = [['epoch', epochMs], noteOf(0, book.attributes)]
  for (const { seat, id, attributes } of book.players.values()) notes.push(['join', seat, id], noteOf(seat, attributes))
  return notes
}
