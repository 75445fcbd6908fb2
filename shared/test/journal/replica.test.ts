/** Tests copies of a match that follow its stream, and can continue the match from there. */

import { JournalError, SeededRandom } from '@tickmesh/shared'
import {
  type CompiledGame,
  Replica,
  type Simulation,
  type SnapshotRing,
  type StreamMode,
  saveOpaque,
} from '@tickmesh/shared/internal'
import * as fc from 'fast-check'
import { describe, expect, it } from 'vitest'
import { rounds } from '../../../scripts/rigs/rounds.ts'
import { progressWidth, saveProgress } from '../../src/journal/resume-simulation.ts'
import { LivelySim, lively } from './all-features-sim.ts'

const HEAD = { historyTicks: 32 }

function replicaOf(game: CompiledGame = lively): Replica {
  return new Replica(game, HEAD)
}

/** Everything of a simulation that later ticks can depend on, or that clients may still ask for. */
function stateOf({ sim, history }: { readonly sim: Simulation; readonly history: SnapshotRing }) {
  const { tick } = sim.world
  const progress = new Int32Array(progressWidth(sim.game))
  saveProgress(sim.context, progress)
  const past = []
  for (let at = Math.max(0, tick - 140); at <= tick; at++) {
    const from = sim.events.at(at, 0)
    const events = sim.events.ints.slice(from, from + sim.events.count(at) * sim.events.stride).join()
    past.push([at, history.find(at)?.join(), events])
  }
  return {
    world: sim.world.ints.join(),
    stamps: sim.inputs.stamps.join(),
    pressed: sim.inputs.pressed.join(),
    pressTotals: sim.inputs.pressTotals.join(),
    opaque: saveOpaque(sim).join(),
    progress: progress.join(),
    acting: sim.context.tick,
    settled: sim.world.tables.map((_, index) => sim.world.settledCount(index)).join(),
    past,
  }
}

/** Runs a match for this many ticks, with a replica (a copy of the match) that follows it. */
function followed(seed: number, ticks: number, mode: StreamMode, game: CompiledGame = lively) {
  const owner = new LivelySim(seed)
  const replica = replicaOf(game)
  replica.load(owner.stream.keyframe(owner.notesAt(0)))
  for (let tick = 1; tick <= ticks; tick++) replica.apply(owner.run(mode))
  return { owner, replica }
}

function problemOf(run: () => unknown): unknown {
  try {
    run()
    return undefined
  } catch (error) {
    return error
  }
}

describe('a replica', () => {
  it('gets the world from a keyframe that has no room for all past snapshots', () => {
    const { owner } = followed(1, 100, 'inputs')
    const replica = replicaOf()
    const keyframe = owner.stream.keyframe(owner.notesAt(100), undefined, 1)
    expect(keyframe.length).toBeLessThan(owner.stream.keyframe(owner.notesAt(100)).length)
    replica.load(keyframe)
    expect(replica.sim.world.ints).toEqual(owner.sim.world.ints)
    expect([100, 99].map((tick) => replica.history.find(tick) !== undefined)).toEqual([true, false])
  })

  it('equals its owner in each tick, from any keyframe and with any mix of records, and can continue the match exactly', {
    tags: ['long'],
  }, async () => {
    const check = (seed: number, from: number, follow: number, modes: 'inputs' | 'states' | 'mixed') => {
      const owner = new LivelySim(seed)
      const random = new SeededRandom(seed)
      const mode = (): StreamMode => (modes === 'mixed' ? (random.next() < 0.5 ? 'inputs' : 'states') : modes)
      for (let tick = 1; tick <= from; tick++) owner.run(mode())
      const replica = replicaOf()
      replica.load(owner.stream.keyframe(owner.notesAt(from)))
      expect(stateOf(replica)).toEqual(stateOf(owner))
      for (let n = 0; n < follow; n++) {
        expect(replica.apply(owner.run(mode()))).toBe(true)
        if (n % 16 === 0 && modes === 'inputs') expect(stateOf(replica)).toEqual(stateOf(owner))
      }
      // In this mode, some data is sent only once a second. So run until the next full second.
      while (modes !== 'inputs' && owner.sim.world.tick % lively.tickRate !== 0)
        expect(replica.apply(owner.run('states'))).toBe(true)
      expect(stateOf(replica)).toEqual(stateOf(owner))
      expect(replica.book.attributes).toEqual({ round: Math.floor(replica.tick / 50) })
      expect([...replica.book.players.keys()]).toEqual([1, 2, 3])
      const successor = new LivelySim(seed, replica)
      const standby = replicaOf()
      standby.load(successor.stream.keyframe(successor.notesAt(replica.tick)))
      for (let n = 0; n < 200; n++) {
        owner.run('inputs')
        expect(standby.apply(successor.run('inputs'))).toBe(true)
      }
      expect(stateOf(successor)).toEqual(stateOf(owner))
      expect(stateOf(standby)).toEqual(stateOf(owner))
    }
    const modes = fc.constantFrom('inputs' as const, 'states' as const, 'mixed' as const)
    await fc.assert(fc.property(fc.nat(9999), fc.nat(150), fc.integer({ min: 1, max: 150 }), modes, check), {
      numRuns: rounds(4, 12),
    })
  })

  it('is tested with an eventful match', () => {
    const { replica } = followed(3, 300, 'inputs')
    const { ints } = replica.sim.world
    expect(ints[1]).toBeGreaterThan(30)
    const kinds = new Set<number>()
    for (let tick = 180; tick <= 300; tick++)
      for (let n = 0; n < replica.sim.events.count(tick); n++)
        kinds.add(replica.sim.events.ints[replica.sim.events.at(tick, n)] ?? -1)
    expect([...kinds].sort()).toEqual([0, 1])
  })

  it('reports that it computed something else, names the difference, and recovers with a keyframe', () => {
    const { entities } = lively
    const limp = {
      ...lively,
      entities: entities.map((type) => (type.name === 'rocket' ? { ...type, step: () => {} } : type)),
    }
    const { owner, replica } = followed(4, 0, 'inputs', limp)
    const results: boolean[] = []
    while (owner.sim.world.tick < 200) results.push(replica.apply(owner.run('inputs')))
    const first = results.indexOf(false)
    expect(first).toBeGreaterThan(0)
    expect(results.slice(first).includes(true)).toBe(false)
    expect(replica.tick).toBe(200)
    const state = owner.stream.keyframe(owner.notesAt(200))
    expect(replica.differenceTo(state)).toMatch(/rocket|spark|player|count|id|seed/)
    replica.load(owner.stream.keyframe(owner.notesAt(200)))
    expect(replica.differenceTo(state)).toBeUndefined()
    expect(replica.apply(owner.run('states'))).toBe(true)
    expect(stateOf({ ...replica, history: replica.history }).world).toBe(stateOf(owner).world)
  })

  it('names the entity and the field that differ', () => {
    const { owner, replica } = followed(4, 60, 'inputs')
    const state = owner.stream.keyframe(owner.notesAt(60))
    const [player] = replica.sim.world.tables[0] ?? []
    Object.assign(player as object, { hp: 3 })
    expect(replica.differenceTo(state)).toMatch(/^player\.hp of entity 1: /)
  })

  it('does not change when it gets a record that is not for the next tick', () => {
    const { owner, replica } = followed(6, 10, 'inputs')
    owner.run('inputs')
    const late = owner.run('inputs')
    const before = stateOf(replica)
    expect(problemOf(() => replica.apply(late))).toMatchObject({ what: 'corrupt' })
    expect(stateOf(replica)).toEqual(before)
  })

  it('throws nothing but JournalError for damaged data, and recovers with a sound keyframe', {
    tags: ['long'],
  }, async () => {
    const { owner } = followed(7, 50, 'inputs')
    const keyframe = owner.stream.keyframe(owner.notesAt(50))
    const state = owner.stream.keyframe(owner.notesAt(50))
    const twin = new LivelySim(7)
    for (let tick = 1; tick <= 50; tick++) twin.run('inputs')
    const records = [owner.run('inputs'), twin.run('states')]
    const replica = replicaOf()
    const damage = (bytes: Uint8Array, edits: readonly (readonly [number, number])[], cut: number) => {
      const copy = bytes.slice(0, cut > 0 ? cut % bytes.length : bytes.length)
      for (const [at, value] of edits) if (copy.length > 0) copy[at % copy.length] = value
      return copy
    }
    const edit = fc.tuple(fc.nat(5000), fc.integer({ min: 0, max: 255 }))
    const check = (edits: readonly (readonly [number, number])[], cut: number) => {
      const tries = [
        () => replica.load(damage(keyframe, edits, cut)),
        ...records.map((record) => () => replica.apply(damage(record, edits, cut))),
      ]
      for (const attempt of tries) {
        replica.load(keyframe)
        const error = problemOf(attempt)
        if (error !== undefined) expect(error).toBeInstanceOf(JournalError)
        if (cut > 0 && edits.length === 0) expect(error).toMatchObject({ what: 'corrupt' })
      }
      replica.load(keyframe)
      const ofState = problemOf(() => replica.differenceTo(damage(state, edits, cut)))
      if (ofState !== undefined) expect(ofState).toBeInstanceOf(JournalError)
      for (const record of records) {
        replica.load(keyframe)
        expect(replica.apply(record)).toBe(true)
      }
    }
    await fc.assert(fc.property(fc.array(edit, { maxLength: 5 }), fc.oneof(fc.constant(0), fc.nat(5000)), check), {
      numRuns: rounds(100, 300),
    })
  })
})
