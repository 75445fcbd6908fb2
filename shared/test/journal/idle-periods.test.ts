/** Tests journals of rooms that rest: one record stands for all ticks that the room has skipped. */
import { openJournal, Replay } from '@tickmesh/shared'
import { describe, expect, it } from 'vitest'
import { JOURNAL_MAGIC, packRecords } from '../../src/journal/format.ts'
import { recordAt, recordsOf } from '../../src/journal/open-journal.ts'
import { recordSim, sparks } from './recorded-sim.ts'

// The players of this match shoot into the past, so the ticks after a rest need the snapshots of the skipped ones.
const rested = recordSim(5, 900, { rests: { 20: 1, 40: 7, 100: 300, 880: 20 } })

function stateOf({ world, tick }: Replay) {
  return { tick, worldTick: world.tick, ints: world.ints.slice(1).join() }
}

function repacked(bytes: Uint8Array, version: number, change = (_content: Uint8Array) => {}): Uint8Array {
  const records = [...recordsOf(bytes)].map((place) => {
    const content = recordAt({ bytes }, place).slice()
    if (place.stillTicks === 7) change(content)
    return { kind: place.kind, content }
  })
  return packRecords(records).fill(version, 8, 9)
}

describe('a journal of a room that rests', () => {
  it('replays every tick, with the same world and no events in the skipped ones, and ends at the last of them', () => {
    const replay = new Replay(openJournal(rested, sparks))
    replay.seek(100)
    const { ints } = stateOf(replay)
    for (let tick = 101; tick <= 400; tick++) {
      replay.step()
      expect([stateOf(replay), replay.events(tick)]).toEqual([{ tick, worldTick: tick, ints }, []])
    }
    let steps = 0
    while (replay.step()) steps++
    expect([steps, replay.tick, replay.lastTick]).toEqual([500, 900, 900])
  })

  it('has the same state after a seek into or over a rest as after single steps', () => {
    const journal = openJournal(rested, sparks)
    const stepped = new Replay(journal)
    const states = [stateOf(stepped)]
    while (stepped.step()) states.push(stateOf(stepped))
    const replay = new Replay(journal)
    for (const tick of [21, 44, 47, 48, 250, 399, 400, 401, 890, 900, 101, 43, 700, 22]) {
      replay.seek(tick)
      expect(stateOf(replay)).toEqual(states[tick])
    }
  })

  it('takes one small record for a rest of a week, and seeks over it at once', () => {
    const week = 7 * 86_400 * sparks.tickRate
    const journal = openJournal(recordSim(5, week + 20, { rests: { 10: week } }), sparks)
    expect([journal.ticks.length, journal.keyframes.length, journal.lastTick]).toEqual([21, 1, week + 20])
    expect(journal.ticks[10]?.length).toBeLessThan(12)
    const replay = new Replay(journal)
    replay.seek(week + 20)
    expect(replay.tick).toBe(week + 20)
  })

  it('has all ticks before a rest in which the server crashes', () => {
    const bytes = recordSim(5, 100, { rests: { 43: 57 }, end: false })
    expect(openJournal(bytes, sparks, { allowTruncated: true }).lastTick).toBe(43)
  })

  it.each([0, 6, 8])('is refused if a rest of 7 ticks claims to have %i', (count) => {
    const bytes = repacked(rested, 4, (content) => content.set([count], 2))
    expect(() => openJournal(bytes, sparks)).toThrow(expect.objectContaining({ what: 'corrupt' }))
  })

  it.each([2, 4, 8])('has format 16, and files of format %i still replay', (format) => {
    expect(rested[JOURNAL_MAGIC.length]).toBe(16)
    const replay = new Replay(openJournal(repacked(recordSim(6, 40), format), sparks))
    while (replay.step());
    expect(replay.tick).toBe(40)
  })
})
