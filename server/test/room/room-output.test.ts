import { PROVISIONAL_SNAPSHOT, TAGGED_SNAPSHOT } from '@tickmesh/shared/internal'
import { describe, expect, it } from 'vitest'
import { makeGameCodecs } from '../../src/room/connection/game-codecs.ts'
import { HeldOutput } from '../../src/room/connection/held-output.ts'
import type { RoomOptions } from '../../src/room/match/room-options.ts'
import { RoomOutput } from '../../src/room/output/room-output.ts'
import { PlayerLifetimes } from '../../src/room/snapshots/player-lifetimes.ts'
import { Replication } from '../../src/room/snapshots/replication.ts'
import { walkers } from '../test-game.ts'
import { KeptLink, partsOf } from './parts-rig.ts'

/** The output of a room with one player. `frames` returns how the frames since the last call are marked. */
function outputOf(more: Partial<RoomOptions>) {
  const parts = partsOf({}, { epoch: [1, 1, 1], ...more })
  const { seats, match, options, scheduler } = parts
  const held = options.standby && new HeldOutput(parts.commit, seats.players, 60)
  const { history, sim } = match
  const lifetimes = new PlayerLifetimes(match.lifetimes, history, undefined)
  const sources = { history, held: history, events: sim.events, world: sim.world, lifetimes }
  const replication = new Replication(walkers, makeGameCodecs(walkers), sources, options, () => {})
  const sending = { ...parts, players: seats.players, replication, held }
  const output = new RoomOutput(sending, options)
  const link = new KeptLink()
  seats.admit(link, { id: 'ann' })
  let tick = 0
  const begin = (): void => {
    scheduler.runUntil((++tick * 1000) / 60)
    output.beginTick(tick)
    match.begin(tick)
    seats.enterAndLeave()
  }
  const end = (): void => {
    match.store()
    match.inTick = false
    output.endTick(tick)
  }
  const frames = (): (number | undefined)[] => {
    const kinds = link.sent.splice(0).map(([kind]) => kind)
    return kinds.filter((kind) => kind === TAGGED_SNAPSHOT || kind === PROVISIONAL_SNAPSHOT)
  }
  return { begin, end, frames, output }
}

describe('the output of a room', () => {
  it('is sent at the end of its tick if there are no standbys', () => {
    const { begin, end, frames } = outputOf({})
    for (let n = 0; n < walkers.ticksPerSnapshot; n++) {
      begin()
      end()
    }
    expect(frames()).toEqual([TAGGED_SNAPSHOT])
  })

  it('waits for the standbys, but frames at most until the next tick begins', () => {
    const standby = { heldTick: 0, urls: [], append: () => {} }
    const { begin, end, frames, output } = outputOf({ standby })
    const { ticksPerSnapshot } = walkers
    const run = (): void => {
      for (let n = 0; n < ticksPerSnapshot; n++) {
        begin()
        standby.heldTick++
        if (n < ticksPerSnapshot - 1) end()
      }
      standby.heldTick--
      end()
    }
    run()
    expect(frames()).toEqual([])
    standby.heldTick++
    output.committed()
    expect(frames()).toEqual([TAGGED_SNAPSHOT])
    run()
    begin()
    expect(frames()).toEqual([PROVISIONAL_SNAPSHOT])
  })

  it('is not sent without a lease', () => {
    let mayAct = false
    const { begin, end, frames } = outputOf({ mayAct: () => mayAct })
    for (let n = 0; n < walkers.ticksPerSnapshot; n++) {
      begin()
      end()
    }
    expect(frames()).toEqual([])
    mayAct = true
    begin()
    expect(frames()).toEqual([TAGGED_SNAPSHOT])
  })
})
