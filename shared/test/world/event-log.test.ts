import { describe, expect, it } from 'vitest'
import { defineGame } from '../../src/definition/define-game.ts'
import { int } from '../../src/fields/field.ts'
import { EVENT_FIELDS, EVENT_INDEX, EVENT_KEY, EventLog } from '../../src/world/event-log.ts'
import { zoo } from './all-fields-game.ts'

const game = defineGame({
  id: 'bang',
  tickRate: 60,
  snapshotRate: 20,
  input: {},
  events: { bang: { a: int(0, 9), b: int(0, 9) }, pop: {} },
  entities: { thing: { fields: {} } },
})

describe('the event log', () => {
  it('keeps the events of a tick in order', () => {
    const log = new EventLog(game, 8)
    log.begin(5)
    const first = log.add(5, 0, 77)
    log.ints[first + EVENT_FIELDS + 1] = 9
    const second = log.add(5, 1, 0)
    expect(log.count(5)).toBe(2)
    expect([log.at(5, 0), log.at(5, 1)]).toEqual([first, second])
    expect(Array.from(log.ints.subarray(first, first + log.stride))).toEqual([0, 77, 0, 9, 0])
    expect([log.ints[second + EVENT_INDEX], log.ints[second + EVENT_KEY]]).toEqual([1, 0])
  })

  it('grows up to the limit of a snapshot, and keeps the events of other ticks', () => {
    const log = new EventLog(game, 8)
    log.begin(2)
    log.add(2, 1, 77)
    log.begin(1)
    const added = Array.from({ length: 1_030 }, (_, key) => log.add(1, 0, key) >= 0)
    expect([added.lastIndexOf(true), added.indexOf(false), log.count(1)]).toEqual([1_023, 1_024, 1_024])
    const keys = [log.at(1, 5), log.at(1, 1_023), log.at(2, 0)].map((at) => log.ints[at + EVENT_KEY])
    expect(keys).toEqual([5, 1_023, 77])
  })

  it('refuses events of a tick that was not begun', () => {
    const log = new EventLog(game, 8)
    expect(log.add(3, 0, 0)).toBe(-1)
  })

  it('forgets a tick when it begins again, or when a newer one takes its place', () => {
    const log = new EventLog(game, 4)
    log.begin(1)
    log.ints[log.add(1, 0, 5) + EVENT_FIELDS] = 3
    log.begin(1)
    expect(log.count(1)).toBe(0)
    expect(log.ints[log.add(1, 0, 5) + EVENT_FIELDS]).toBe(0)
    log.begin(5)
    expect([log.count(1), log.count(5), log.count(9)]).toEqual([0, 0, 0])
  })

  it('takes no memory in a game without events', () => {
    expect(new EventLog(zoo, 128).ints).toHaveLength(0)
  })
})
