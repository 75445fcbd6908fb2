/** Compares all hashes of a played match with those of the same match without any interruption. */
import { openJournal, Replay } from '@tickmesh/shared'
import { expect } from 'vitest'
import type { playMatch } from './played-match.ts'
import { makePlayground, PILE } from './playground.ts'
import { hashEntities, recompute } from './recompute.ts'

/** Returns the first tick in the list whose hash is not that of the reference. */
const firstWrong = (list, reference: number[]) => list.find(({ tick, hash }) => hash !== reference[tick])?.tick
const ticksIn = (list) => new Set(list.map(({ tick }) => tick)).size
export const firstDifference = (hashes: number[], reference: number[]) =>
  firstWrong(
    reference.flatMap((_, tick) => ({ tick, hash: hashes[tick] })),
    reference,
  )

/** Counts what happens in the world, tick by tick. */
function eventCounter(dimensions: 2 | 3) {
  const { physics } = makePlayground(dimensions)
  const counts = { movingTicks: 0, pileWakes: 0, weightWakes: 0, chips: 0, hits: 0, jumps: 0, sensorTouches: 0 }
  const rested = { pileWakes: false, weightWakes: false }
  const chips = new Set()
  const sum = (table, field: string) => [...table].reduce((total, entity) => total + entity[field], 0)
  const eachTick = ({ byName: { crate, weight, chip, player, zone } }) => {
    const crates = [...crate].filter(physics.isResting).length
    const weights = [...weight].filter(physics.isResting).length
    if (rested.pileWakes && crates === 0 && crate.count === PILE) counts.pileWakes++
    if (rested.weightWakes && weights < weight.count) counts.weightWakes++
    Object.assign(rested, { pileWakes: crates === PILE, weightWakes: weights === weight.count })
    if (crates < PILE || weights < weight.count || ![...player].every(physics.isResting)) counts.movingTicks++
    for (const { id } of chip) chips.add(id)
    counts.chips = chips.size
    Object.assign(counts, {
      hits: sum(player, 'hits'),
      jumps: sum(player, 'jumps'),
      sensorTouches: sum(zone, 'touches'),
    })
  }
  return { counts, eachTick }
}

/** Replays each owner's journal up to the tick at which the next one begins. */
function replayJournals(dimensions: 2 | 3, files: Uint8Array[][], variant) {
  const { game } = makePlayground(dimensions, variant)
  const journals = files.map((chunks) => openJournal(Buffer.concat(chunks), game, { allowTruncated: true }))
  return journals.flatMap((journal, index) => {
    const replay = new Replay(journal)
    const hashes = []
    while (replay.tick < (journals[index + 1]?.firstTick ?? Number.POSITIVE_INFINITY) && replay.step())
      hashes.push({ tick: replay.tick, hash: hashEntities(game, replay.world.ints) })
    return hashes
  })
}

/** Returns the hashes of the reference, and counts of what has happened and was compared. */
export function expectSameBits(dimensions: 2 | 3, match: Awaited<ReturnType<typeof playMatch>>) {
  const events = eventCounter(dimensions)
  const reference = recompute(dimensions, match.tape, events.eachTick, match.variant)
  // A client cannot know what the others will press. But a step from the server's state and inputs must give its result.
  const informed = match.clientSteps.filter(({ tick, start }) => start === reference.start[tick])
  const replayed = replayJournals(dimensions, match.journals, match.variant)
  const firstWrongTicks = {
    owners: firstWrong(match.owners, reference.whole),
    standbys: firstWrong(match.standbys, reference.whole),
    snapshots: firstWrong(match.snapshots, reference.end),
    clients: firstWrong(informed, reference.stepped),
    rollbacks: firstDifference(reference.rolledBack, reference.stepped),
    replays: firstWrong(replayed, reference.end),
  }
  expect(firstWrongTicks).toEqual({})
  expect(match.problems).toEqual([])
  const compared = {
    ownerTicks: ticksIn(match.owners),
    standbyTicks: ticksIn(match.standbys),
    replayedTicks: ticksIn(replayed),
    clientTicks: ticksIn(informed),
    stepsInRollbacks: informed.filter(({ isRollback }) => isRollback).length,
  }
  return { reference, counts: { ...compared, ...match.counts, ...events.counts, ...match.pushes } }
}

/** Names the counts that are below their bound. */
export function expectAtLeast(counts: Record<string, number>, bounds: Record<string, number>): void {
  const low = Object.entries(bounds).filter(([name, min]) => !(counts[name] >= min))
  expect(low.map(([name, min]) => `${name} is ${counts[name]}, not ${min} or more`)).toEqual([])
}
