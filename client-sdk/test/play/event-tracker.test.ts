import { defineGame } from '@tickmesh/shared'
import { type CompiledGame, EventLog, pressOffset } from '@tickmesh/shared/internal'
import { describe, expect, it } from 'vitest'
import { EventDeduplicator } from '../../src/events/event-deduplicator.ts'
import { EventTracker } from '../../src/events/event-tracker.ts'
import { pond } from '../pond-game.ts'

const SEAT = 1
/** The key that spawn-key.ts in shared/ gives to an event. */
const key = (n: number, seat = SEAT) => 2 ** 30 + seat * 2 ** 19 + 2 ** 18 + n * 16

type Emitted = readonly [tick: number, key: number]

function logOf(...events: readonly Emitted[]): EventLog {
  const log = new EventLog(pond, 128)
  for (const tick of new Set(events.map(([tick]) => tick))) log.begin(tick)
  for (const [tick, eventKey] of events) log.ints[log.add(tick, 0, eventKey) + 2] = eventKey % 1000
  return log
}

function tracker(game: CompiledGame = pond) {
  const heard: string[] = []
  const events = new EventTracker(game, {
    onEvent: (name, values, { predicted, own, tick }) =>
      heard.push(`${name} ${values.by} ${predicted ? 'predicted' : 'told'} ${own ? 'own' : 'other'} ${tick}`),
    onWithdrawn: (name, values) => heard.push(`${name} ${values.by} withdrawn`),
  })
  events.seat = SEAT
  // The server has counted all presses, and the screen draws only the player's own entities in the present.
  events.snapshot = new Int32Array(game.worldInts)
  if (game.presses.length > 0) events.snapshot[pressOffset(game, 0) + SEAT] = 99
  events.emitters = { shownTickOf: (_event, own) => (own || game.predict === 'all' ? Number.POSITIVE_INFINITY : -1) }
  const by = (n: number, seat?: number) => key(n, seat) % 1000
  return { heard, events, by }
}

function snapshot(events: EventTracker, tick: number, again: readonly Emitted[], server: readonly Emitted[]): void {
  events.beginPass()
  const log = logOf(...again)
  for (let t = tick + 1; t < tick + 20; t++) events.onSimulated(log, t)
  events.onServer(logOf(...server), tick)
  events.withdraw(tick)
}

describe('events on a client', () => {
  it('plays a predicted event at once, and only once, however often it is simulated again', () => {
    const { heard, events, by } = tracker()
    events.onSimulated(logOf([10, key(1)]), 10)
    for (const tick of [3, 6, 9]) snapshot(events, tick, [[10, key(1)]], [])
    snapshot(events, 12, [], [[10, key(1)]])
    snapshot(events, 15, [], [])
    expect(heard).toEqual([`fired ${by(1)} predicted own 10`])
    expect([events.predictedCount, events.withdrawnCount]).toEqual([1, 0])
  })

  it('withdraws a predicted event once if the server does not confirm it', () => {
    const { heard, events, by } = tracker()
    events.onSimulated(logOf([10, key(1)]), 10)
    snapshot(events, 9, [[10, key(1)]], [])
    snapshot(events, 12, [], [])
    snapshot(events, 15, [], [])
    expect(heard).toEqual([`fired ${by(1)} predicted own 10`, `fired ${by(1)} withdrawn`])
  })

  it('withdraws nothing before the server has reported that tick', () => {
    const { heard, events } = tracker()
    events.onSimulated(logOf([10, key(1)]), 10)
    snapshot(events, 3, [], [])
    snapshot(events, 6, [[10, key(1)]], [])
    snapshot(events, 12, [], [[10, key(1)]])
    expect(heard).toHaveLength(1)
  })

  it('keeps the event of a late press that the server applies in a later tick', () => {
    const { heard, events } = tracker()
    events.onSimulated(logOf([10, key(1)]), 10)
    snapshot(events, 12, [[13, key(1)]], [])
    snapshot(events, 15, [[16, key(1)]], [])
    snapshot(events, 18, [], [[16, key(1)]])
    snapshot(events, 21, [], [])
    expect(heard).toHaveLength(1)
  })

  it("plays the player's own events when the server reports them if they were not predicted, and others' events when their tick is drawn", () => {
    const { heard, events, by } = tracker()
    snapshot(
      events,
      12,
      [],
      [
        [10, key(5)],
        [11, key(2, 2)],
        [12, 2 ** 30 + 12 * 16],
      ],
    )
    expect(heard).toEqual([`fired ${by(5)} told own 10`])
    events.playUntil(10.9)
    expect(heard).toHaveLength(1)
    events.playUntil(11)
    expect(heard[1]).toBe(`fired ${by(2, 2)} told other 11`)
    events.playUntil(12)
    events.playUntil(200)
    expect(heard).toHaveLength(3)
  })

  it("drops others' events that are more than a second old, and counts them", () => {
    const { heard, events } = tracker()
    snapshot(events, 12, [], [[11, key(2, 2)]])
    events.playUntil(12 + pond.tickRate)
    expect(heard).toHaveLength(0)
    expect(events.staleCount).toBe(1)
  })

  it('plays an event once if several frames contain it', () => {
    const { heard, events } = tracker()
    const told: readonly Emitted[] = [
      [10, key(5)],
      [11, key(2, 2)],
    ]
    for (const tick of [12, 12, 9, 15]) snapshot(events, tick, [], told)
    events.playUntil(50)
    expect(heard).toHaveLength(2)
  })

  it('plays an event once if the server applies several late presses together, and so under another key', () => {
    const { events, heard } = tracker()
    const emit = (tick: number, eventKey: number, by: number) => {
      const log = logOf([tick, eventKey])
      log.ints[log.at(tick, 0) + 2] = by
      return log
    }
    events.onSimulated(emit(10, key(1), 7), 10)
    expect(heard).toEqual(['fired 7 predicted own 10'])
    events.beginPass()
    events.onServer(emit(25, key(2), 7), 30)
    events.withdraw(30)
    expect(heard).toEqual(['fired 7 predicted own 10'])
    events.beginPass()
    events.onServer(emit(40, key(3), 8), 45)
    events.withdraw(45)
    expect(heard).toEqual(['fired 7 predicted own 10', 'fired 8 told own 40'])
    expect(events.withdrawnCount).toBe(0)
  })

  it('counts ticks whose events the client will never get', () => {
    const { events } = tracker()
    events.onGap(5)
    expect(events.untoldTicks).toBe(0)
    snapshot(events, 10, [], [])
    events.onGap(90)
    expect(events.untoldTicks).toBe(80)
  })

  it("marks only predictions of the player's own seat as own", () => {
    const { heard, events, by } = tracker({ ...pond, predict: 'all' })
    events.onSimulated(logOf([10, key(1, 3)]), 10)
    expect(heard).toEqual([`fired ${by(1, 3)} predicted other 10`])
  })

  it('neither withdraws nor repeats events of ticks that a full frame skipped', () => {
    const { heard, events } = tracker()
    events.onSimulated(logOf([10, key(1)]), 10)
    events.onGap(12)
    snapshot(events, 12, [], [[10, key(1)]])
    snapshot(events, 15, [[16, key(1)]], [])
    snapshot(events, 18, [], [])
    expect(heard).toHaveLength(1)
  })

  it('keeps at most 512 waiting events, counts those that it drops, and forgets old confirmations', {
    tags: ['long'],
  }, () => {
    const { heard, events } = tracker()
    for (let n = 0; n < 600; n++) events.onServer(logOf([n, key(n % 1000, 2)]), n)
    expect(heard).toHaveLength(0)
    expect(events.staleCount).toBe(88)
    for (let tick = 0; tick <= 600; tick++) events.playUntil(tick)
    expect(heard).toHaveLength(512)
    for (let n = 0; n < 2000; n++) snapshot(events, 1000 + n, [], [[1000 + n, key(n)]])
    expect(heard).toHaveLength(2512)
    // Keys are used again after many presses. This event is new, although the first one had the same key.
    snapshot(events, 4000, [], [[4000, key(0)]])
    expect(heard).toHaveLength(2513)
  })

  it('does not play, confirm or withdraw events of uncommitted ticks, and drops them if another shard continues earlier', () => {
    const { heard, events, by } = tracker()
    events.onSimulated(logOf([10, key(1)]), 10)
    events.beginPass()
    const told = logOf([10, key(7, 2)], [11, key(5)], [12, key(1)])
    events.onServer(told, 12, 9)
    events.withdraw(12)
    events.playUntil(20)
    expect(heard).toEqual([`fired ${by(1)} predicted own 10`])
    events.committed(11)
    events.playUntil(20)
    expect(heard.slice(1)).toEqual([`fired ${by(5)} told own 11`, `fired ${by(7, 2)} told other 10`])
    events.onServer(logOf([14, key(6)], [14, key(8, 2)]), 15, 11)
    events.forgetAfter(11)
    events.committed(20)
    events.beginPass()
    events.withdraw(11)
    events.playUntil(20)
    expect(heard).toHaveLength(3)
    events.onServer(logOf([13, key(1)], [14, key(6)]), 15)
    events.withdraw(15)
    expect(heard.slice(3)).toEqual([`fired ${by(6)} told own 14`])
  })

  it('withdraws a prediction that no shard confirms once its tick is committed', () => {
    const { heard, events, by } = tracker()
    events.onSimulated(logOf([10, key(1)]), 10)
    events.beginPass()
    events.onServer(logOf([12, key(1)]), 12, 8)
    events.forgetAfter(9)
    events.beginPass()
    events.onServer(logOf(), 12, 9)
    events.withdraw(12)
    expect(heard).toHaveLength(1)
    events.onServer(logOf(), 15)
    events.withdraw(15)
    expect(heard.slice(1)).toEqual([`fired ${by(1)} withdrawn`])
  })

  it('does not withdraw a shot that waits behind earlier ones, because the server gets them late', () => {
    const { heard, events } = tracker()
    const shots: readonly Emitted[] = [
      [10, key(1)],
      [11, key(2)],
    ]
    for (const shot of shots) events.onSimulated(logOf(shot), shot[0])
    // The server has neither. It applies one press per tick, so the second may come after the newest simulated tick.
    for (const tick of [12, 15, 18]) {
      events.beginPass()
      events.onServer(logOf(), tick)
      events.onSimulated(logOf([tick + 1, key(1)]), tick + 1)
      events.withdraw(tick, true)
    }
    snapshot(events, 21, [[22, key(2)]], [[20, key(1)]])
    snapshot(events, 24, [], [[22, key(2)]])
    expect(heard).toHaveLength(2)
    expect(events.withdrawnCount).toBe(0)
  })

  it('recognises two events that have exchanged their keys, as explosions do when a late press moves to another tick', () => {
    const { heard, events } = tracker()
    const emit = (...emitted: readonly (readonly [tick: number, eventKey: number, by: number])[]) => {
      const log = logOf(...emitted.map(([tick, eventKey]) => [tick, eventKey] as const))
      for (const [tick, , by] of emitted) log.ints[log.at(tick, 0) + 2] = by
      return log
    }
    events.onSimulated(emit([10, key(1), 7], [11, key(2), 8]), 10, 11)
    events.beginPass()
    events.onSimulated(emit([10, key(2), 7], [11, key(3), 8]), 10, 11)
    events.beginPass()
    events.onSimulated(emit([10, key(1), 7], [11, key(2), 8], [12, key(3), 9]), 10, 12)
    events.onServer(emit([10, key(1), 7], [11, key(2), 8], [12, key(3), 9]), 15)
    events.beginPass()
    events.withdraw(15)
    expect(heard).toEqual(['fired 7 predicted own 10', 'fired 8 predicted own 11', 'fired 9 predicted own 12'])
  })

  it('plays a shot of another player once if it happens some ticks later than predicted', () => {
    const { heard, events } = tracker({ ...pond, predict: 'all' })
    const byTick = (tick: number) => 2 ** 30 + 2 * 2 ** 19 + tick * 16
    const emit = (tick: number) => {
      const log = logOf([tick, byTick(tick)])
      log.ints[log.at(tick, 0) + 2] = 7
      return log
    }
    events.onSimulated(emit(10), 10)
    events.beginPass()
    events.onServer(logOf(), 9)
    events.onSimulated(emit(13), 10, 14)
    events.withdraw(9)
    events.beginPass()
    events.onServer(emit(15), 18)
    events.withdraw(18)
    events.playUntil(40)
    expect(heard).toEqual(['fired 7 predicted other 10'])
    // The next one is another shot.
    events.onServer(emit(21), 21)
    events.playUntil(40)
    expect(heard).toHaveLength(2)
  })

  it('plays two equal events of one tick twice, and never more', () => {
    const { heard, events } = tracker()
    const twice = logOf([10, key(1)], [10, key(1) + 1])
    twice.ints[twice.at(10, 1) + 2] = twice.ints[twice.at(10, 0) + 2] ?? 0
    events.onSimulated(twice, 10)
    events.beginPass()
    events.onSimulated(twice, 10)
    events.onServer(twice, 12)
    events.withdraw(12)
    expect(heard).toEqual(Array(2).fill(`fired ${key(1) % 1000} predicted own 10`))
  })

  it("counts this player's own events as too old as well, if they arrive long after they happened", () => {
    const { heard, events } = tracker()
    events.oldestTick = 100
    events.onServer(logOf([99, key(1)], [100, key(2)]), 101)
    expect(heard).toHaveLength(1)
    expect(events.staleCount).toBe(1)
  })
})

describe('a full snapshot with a list of missed events', () => {
  const NEVER = 2 ** 30

  /** The client has the snapshot of tick 3, and has predicted `event` for tick 10. The server lists nothing up to tick 100. */
  function afterGap(event: number) {
    const { heard, events } = tracker()
    events.snapshot = new Int32Array(pond.worldInts)
    snapshot(events, 3, [[10, event]], [])
    events.onMissed({ t: 'missed', tick: 100, events: [], ownEnd: NEVER, othersEnd: 0 })
    events.onGap(100)
    return { heard, events, world: events.snapshot }
  }

  it('leaves the event of a press alone until the server has counted that press', () => {
    const { heard, events, world } = afterGap(key(1))
    snapshot(events, 100, [], [])
    snapshot(events, 103, [[110, key(1)]], [])
    snapshot(events, 112, [], [])
    expect(heard).toHaveLength(1)
    world[pressOffset(pond, 0) + SEAT] = 1
    snapshot(events, 115, [], [])
    expect(heard.slice(1)).toEqual([expect.stringContaining('withdrawn')])
  })

  it.each([
    ['runs', 0],
    ['gives up', 1],
  ])('neither confirms nor withdraws an own event before the server %s its late input', (_, withdrawals) => {
    const byTick = key(10) - 2 ** 18
    const { heard, events } = afterGap(byTick)
    events.beginPass()
    events.onServer(logOf(), 100)
    events.withdraw(100, true)
    expect(heard).toHaveLength(1)
    snapshot(events, 103, [], withdrawals === 0 ? [[102, byTick]] : [])
    expect([heard.length, events.withdrawnCount]).toEqual([1 + withdrawals, withdrawals])
  })
})

describe('events that record their emitters', () => {
  const game = defineGame({ id: 'bells', input: {}, events: { rang: {} }, entities: {} })

  /** Each event is a tick, a key and an emitter. */
  function rung(...events: readonly (readonly [number, number, number])[]): EventLog {
    const log = new EventLog(game as CompiledGame, 128)
    for (const tick of new Set(events.map(([tick]) => tick))) log.begin(tick)
    for (const [tick, eventKey, emitter] of events) log.ints[log.add(tick, 0, eventKey) + 2] = emitter
    return log
  }

  it('are told apart by their emitters, if an event that was not predicted has shifted their keys', () => {
    const known = new EventDeduplicator(game as CompiledGame)
    const predicted = rung([10, key(1, 0), 7])
    known.findNew(predicted, 10, 10, false)
    known.add(known.takeNew(predicted, 0, false))
    const server = rung([10, key(1, 0), 6], [10, key(1, 0) + 1, 7])
    expect(known.findNew(server, 10, 10, true)).toBe(1)
    expect(known.takeNew(server, 0, true).emitter).toBe(6)
  })

  it('play once, even if a late press has given the emitter another id', () => {
    const { heard, events } = tracker(game as CompiledGame)
    events.onSimulated(rung([10, key(1), key(5)]), 10)
    events.beginPass()
    events.onServer(rung([12, key(2), key(6)]), 12)
    events.withdraw(12)
    expect([heard.length, events.withdrawnCount]).toEqual([1, 0])
  })
})
