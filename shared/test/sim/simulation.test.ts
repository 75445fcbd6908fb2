import { describe, expect, it } from 'vitest'
import { defineGame } from '../../src/definition/define-game.ts'
import { entityRef, int } from '../../src/fields/field.ts'
import type { CompiledGame } from '../../src/game/compiled-game.ts'
import type { StepContext } from '../../src/game/inferred-types.ts'
import { axis2, press, stick } from '../../src/game/input.ts'
import { SecretDraws } from '../../src/sim/secret-draws.ts'
import { pressOffset } from '../../src/world/input-view.ts'
import { FIRST_KEYED_ID } from '../../src/world/world.ts'
import { duel, Match, MINE, PLAYER, ROCKET } from './duel.ts'

/** A game whose steps log which entity they step. */
function scribe(log: string[], step?: () => void): CompiledGame {
  const note = (entity: { type: string; id: number }) => {
    log.push(`${entity.type} ${entity.id}`)
  }
  const fields = { n: int(0, 9) }
  return defineGame({
    id: 'scribe',
    tickRate: 60,
    snapshotRate: 60,
    maxPlayers: 2,
    input: { go: press() },
    entities: { b: { fields, step: note }, a: { fields, step: note }, c: { fields, step: note } },
    step: () => {
      log.push('world')
      step?.()
    },
  })
}

describe('a tick', () => {
  it('steps types in their declared order, entities by id, and the world last', () => {
    const log: string[] = []
    const match = new Match(scribe(log))
    for (const [type, id] of [
      [2, 1],
      [0, 9],
      [1, 4],
      [0, 3],
    ] as const) {
      match.add(type, id, 0)
    }
    match.tick(1)
    expect(log).toEqual(['b 3', 'b 9', 'a 4', 'c 1', 'world'])
  })

  it('skips entities that sleep or were despawned', () => {
    const log: string[] = []
    const match = new Match(scribe(log))
    for (const id of [1, 2, 3]) match.add(0, id, 0)
    match.sim.settle()
    match.get(2).asleep = true
    match.sim.world.despawn(match.get(3))
    match.tick(1)
    expect(log).toEqual(['b 1', 'world'])
    match.get(2).asleep = false
    match.tick(2)
    expect(log.slice(2)).toEqual(['b 1', 'b 2', 'world'])
  })

  it('steps a new entity only from the next tick on, even if its type comes later', () => {
    const match = new Match()
    match.add(PLAYER, 1, 1)
    match.input(1, { fire: 1 })
    match.tick(1)
    const [rocket = 0] = match.ids(ROCKET)
    expect(match.get(rocket).steps).toBe(0)
    match.tick(2)
    expect(match.get(rocket).steps).toBe(1)
  })

  it('steps entities that rules spawned before it at once, in the order of their ids', () => {
    const match = new Match()
    for (const id of [7, 2]) match.add(PLAYER, id, 0)
    match.sim.step(1)
    expect([match.get(2).age, match.get(7).age]).toEqual([1, 1])
    expect(match.ids(PLAYER)).toEqual([2, 7])
  })

  it('moves entities without a step by their motion', () => {
    const match = new Match()
    match.add(ROCKET, 5, 0, { x: 10, vx: 60, fuse: 9 })
    match.add(MINE, 6, 0, { x: 10 })
    match.tick(1)
    expect([match.get(5).x, match.get(6).x]).toEqual([11, 10])
  })

  it('tells its number to the world and to the context', () => {
    const match = new Match()
    match.tick(77)
    expect([match.sim.world.tick, match.sim.context.tick, match.sim.context.dt]).toEqual([77, 77, 1 / 60])
  })
})

describe('presses', () => {
  it('are applied once, however often their counter is repeated', () => {
    const match = new Match()
    match.add(PLAYER, 1, 1)
    const shots: number[] = []
    ;[0, 1, 1, 1, 4, 4, 5].forEach((fire, n) => {
      match.input(1, { fire })
      match.tick(n + 1)
      shots.push(match.events(n + 1).length)
    })
    expect(shots).toEqual([0, 1, 0, 0, 3, 0, 1])
  })

  it('are ignored if their counter goes back', () => {
    const match = new Match()
    match.input(1, { fire: 5 })
    match.input(1, { fire: 3 })
    expect(match.sim.inputs.hasPress(1)).toBe(false)
    match.input(1, { fire: 5 })
    expect(match.sim.inputs.hasPress(1)).toBe(false)
    expect(match.sim.world.ints[pressOffset(duel, 0) + 1]).toBe(5)
  })

  it('that are refused count as applied, but have no effect', () => {
    const match = new Match()
    match.add(PLAYER, 1, 1)
    const row = Int32Array.of(0, 0, 0, 2, 1)
    expect(match.sim.applyPresses(1, row, 0, true)).toBe(3)
    match.tick(1)
    expect(match.events(1)).toEqual([])
    expect(match.sim.applyPresses(1, row, 0)).toBe(0)
  })

  it('of one seat do not act for another', () => {
    const match = new Match()
    for (const seat of [1, 2]) match.add(PLAYER, seat, seat)
    match.input(2, { fire: 1 })
    match.tick(1)
    expect(match.events(1).map(([, , by]) => by)).toEqual([2])
  })
})

describe('inputs', () => {
  it('steer only the entities of their own seat', () => {
    const match = new Match()
    for (const seat of [0, 1, 2]) match.add(PLAYER, seat + 10, seat, { y: 50 })
    match.input(1, { y: 1 })
    match.tick(1)
    expect([10, 11, 12].map((id) => match.get(id).y)).toEqual([50, 51, 50])
  })

  it("go to an entity's new owner when it changes between ticks", () => {
    const match = new Match()
    const p = match.add(PLAYER, 10, 1, { y: 50 })
    for (let tick = 1; tick <= 4; tick++) {
      match.input(1, { y: 1 })
      match.input(2, { y: -1 })
      if (tick === 3) match.get(10).owner = 2
      match.tick(tick)
    }
    expect(match.get(10).y).toBe(50)
    expect(p.owner).toBe(2)
  })

  it('are reset when a seat is made neutral', () => {
    const match = new Match()
    match.add(PLAYER, 10, 1, { y: 50 })
    match.input(1, { x: 1, y: 1, aim: 1 })
    match.sim.setNeutral(1)
    match.tick(1)
    expect([match.get(10).y, match.get(10).aim]).toEqual([50, 0])
  })
})

describe('commands', () => {
  it('are queued on the server with rounded values, in order, and only for their tick', () => {
    const match = new Match()
    match.sim.step(1)
    match.sim.context.command('damage', { target: 7, amount: 2.5 })
    match.sim.context.command('damage', {})
    expect(match.sim.commands).toEqual([
      { index: 0, values: { target: 7, amount: 2 } },
      { index: 0, values: { target: 0, amount: 0 } },
    ])
    match.sim.step(2)
    expect(match.sim.commands).toEqual([])
  })

  it('are ignored on a client, but unknown names still throw', () => {
    const { sim } = new Match(duel, { side: 'client' })
    sim.step(1)
    sim.context.command('damage', { target: 7 })
    expect(sim.commands).toEqual([])
    expect(() => sim.context.command('heal', {})).toThrow(
      /BAD_ARGUMENT: there is no command "heal"\. Use one of: damage/,
    )
  })

  it('are limited to 4096 per tick', () => {
    const { sim } = new Match()
    sim.step(1)
    for (let n = 0; n < 5000; n++) sim.context.command('damage', {})
    expect(sim.commands).toHaveLength(4096)
  })

  it('are named in the error if a value is out of range, like events and entity types', () => {
    const { sim } = new Match()
    sim.step(1)
    expect(() => sim.context.command('damage', { amount: 101 })).toThrow(/OUT_OF_RANGE: duel\.commands\.damage\.amount/)
    expect(() => sim.context.emit('boom', { x: -1 })).toThrow(/OUT_OF_RANGE: duel\.events\.boom\.x/)
    expect(() => sim.context.emit('bum', {})).toThrow(/BAD_ARGUMENT: there is no event "bum"/)
    expect(() => sim.context.spawn('mime')).toThrow(
      /BAD_ARGUMENT: there is no entity type "mime".*player, rocket, mine/,
    )
  })
})

describe('randomness', () => {
  function draws(side: 'server' | 'client', ids: readonly number[]): Map<number, number[]> {
    const drawn = new Map<number, number[]>()
    const game = defineGame({
      id: 'dice',
      tickRate: 60,
      snapshotRate: 60,
      input: {},
      predict: 'all',
      entities: {
        die: {
          fields: {},
          step(die, _input, ctx) {
            if (!ctx.predicting) ctx.secretRandom()
            drawn.set(die.id, [ctx.random(), ctx.random()])
          },
        },
      },
    })
    const match = new Match(game, {
      side,
      secrets: side === 'server' ? new SecretDraws({ bitsAt: () => 0 }) : undefined,
    })
    for (const id of ids) match.add(0, id, 1)
    match.tick(9)
    return drawn
  }

  it('is the same on server and client, however few entities the client computes', () => {
    const server = draws('server', [1, 2, 3, 4])
    const client = draws('client', [3])
    expect(client.get(3)).toEqual(server.get(3))
    const all = [...server.values()].flat()
    expect(new Set(all).size).toBe(all.length)
    for (const number of all) expect(number >= 0 && number < 1).toBe(true)
  })

  it('of rules differs from that of the world step', () => {
    const drawn: number[] = []
    const match: Match = new Match(scribe([], () => drawn.push(match.sim.context.random())))
    match.sim.step(1)
    drawn.push(match.sim.context.random())
    expect(drawn[0]).not.toBe(drawn[1])
  })

  it('that is secret covers 0 up to 1, and is refused on clients', () => {
    const { sim } = new Match(duel, { secrets: new SecretDraws({ bitsAt: (_tick, _entity, index) => -index }) })
    sim.step(1)
    expect([sim.context.secretRandom(), sim.context.secretRandom()]).toEqual([0, 1 - 2 ** -32])
    const client = new Match(duel, { side: 'client', development: false })
    expect(() => client.sim.context.secretRandom()).toThrow(/SERVER_ONLY/)
  })
})

describe('a stick', () => {
  const entities = { dot: { fields: { x: int(0, 9) } } }
  const rates = { tickRate: 60, snapshotRate: 20 }
  const sticky = defineGame({ id: 'sticky', ...rates, input: { zoom: int(0, 9), move: stick() }, entities })

  it('is at most 1 long, and keeps its direction', { tags: ['long'] }, () => {
    const { sim } = new Match(sticky)
    const { move } = sim.world.inputView(1) as unknown as { move: { x: number; y: number } }
    const wrong: number[][] = []
    for (let x = -127; x <= 127; x++) {
      for (let y = -127; y <= 127; y++) {
        sim.setLevels(1, Int32Array.of(7, x, y), 0)
        const length = Math.hypot(x, y) / 127
        const now = Math.hypot(move.x, move.y)
        const isKept = Object.is(move.x, x * (1 / 127)) && Object.is(move.y, y * (1 / 127))
        const isShortened = now <= 1 && now >= 0.985 && Math.abs(move.x * y - move.y * x) <= 1.5
        if (!(length <= 1 ? isKept : isShortened)) wrong.push([x, y, move.x, move.y])
      }
    }
    expect(wrong.slice(0, 5)).toEqual([])
    expect(sim.world.inputView(1)).toMatchObject({ zoom: 7 })
  })

  it('has the messages of an axis2, which stays as it was', () => {
    const plain = defineGame({ id: 'sticky', ...rates, input: { zoom: int(0, 9), move: axis2() }, entities })
    expect(sticky.schemaHash).toBe(plain.schemaHash)
    const { sim } = new Match(plain)
    sim.setLevels(1, Int32Array.of(0, 127, -127), 0)
    expect(sim.world.inputView(1)).toMatchObject({ move: { x: 1, y: -1 } })
  })
})

describe('spawning', () => {
  it('outside of a room, into a full table gives an entity that never appears in the world', () => {
    const match = new Match()
    match.sim.step(1)
    const ids = Array.from({ length: 20 }, () => match.sim.context.spawn('mine').id)
    match.sim.settle()
    expect(match.ids(MINE)).toHaveLength(16)
    expect(new Set(ids.slice(0, 16)).size).toBe(16)
  })

  it('gives the new entity to the seat that spawned it, unless an owner is named', () => {
    const match = new Match()
    match.sim.step(1)
    match.sim.context.actFor(2, 5)
    expect(match.sim.context.spawn('mine').owner).toBe(2)
    expect(match.sim.context.spawn('mine', { owner: 3 }).owner).toBe(3)
    expect(match.sim.context.spawn('mine', { owner: 0 }).owner).toBe(0)
  })

  it('takes a counted id after the 16 keyed ones of a step', () => {
    const match = new Match()
    match.sim.step(1)
    match.sim.context.actFor(1, 5)
    const ids = Array.from({ length: 18 }, () => match.sim.context.spawn('rocket').id)
    expect(ids.slice(0, 16).every((id) => id >= FIRST_KEYED_ID)).toBe(true)
    expect(ids.slice(16)).toEqual([1, 2])
  })

  it('takes a counted id if the keyed one is in use', () => {
    const match = new Match()
    const spawned = (tick: number) => {
      match.sim.step(tick)
      match.sim.context.actFor(1, 5)
      const { id } = match.sim.context.spawn('rocket', { fuse: 9 })
      match.sim.settle()
      return id
    }
    const first = spawned(1)
    expect(spawned(1 + 2 ** 14)).toBe(1)
    expect(match.ids(ROCKET)).toEqual([1, first])
  })
})

describe('the keys of new entities and events', () => {
  it('are equal on the server and a predicting client, even if they apply a press in different ticks', () => {
    const server = new Match()
    for (const seat of [1, 2]) server.add(PLAYER, seat, seat, { x: 50 * seat })
    const client = server.client(1)
    client.input(1, { fire: 2, drop: 1 })
    client.tick(5)
    server.input(2, { fire: 1 })
    server.tick(5)
    server.input(1, { fire: 2, drop: 1 })
    server.input(2, { fire: 1 })
    server.tick(8)
    const own = (ids: number[]) => ids.filter((id) => server.get(id).owner === 1)
    expect(own(server.ids(ROCKET))).toEqual(client.ids(ROCKET))
    expect(client.ids(ROCKET)).toHaveLength(2)
    expect(own(server.ids(MINE))).toEqual(client.ids(MINE))
    expect(server.events(8)).toEqual(client.events(5))
    const keys = [...server.events(5), ...server.events(8)].map(([, key]) => key)
    expect(new Set(keys).size).toBe(3)
  })

  it('depend on the tick if no press is applied', () => {
    const server = new Match()
    const client = new Match(duel, { side: 'client' })
    const key = ({ sim }: Match, tick: number) => {
      sim.step(tick)
      sim.context.actFor(2, 5)
      return sim.context.spawn('mine').id
    }
    expect(key(server, 3)).toBe(key(client, 3))
    expect(key(server, 4)).not.toBe(key(client, 5))
  })
})

describe('the context', () => {
  it('knows the input of every seat, and the world by type', () => {
    const match = new Match()
    match.add(PLAYER, 1, 1)
    match.input(2, { y: 1, fire: 1 })
    match.sim.step(1)
    const ctx = match.sim.context as unknown as StepContext<NonNullable<(typeof duel)['shape']>>
    expect(ctx.inputOf(2).move.y).toBe(1)
    expect(ctx.inputOf(2).fire).toBe(1)
    expect(ctx.inputOf(0).fire).toBe(0)
    expect([...ctx.world.player].map((p) => p.hp)).toEqual([100])
    expect(ctx.world.mine.count).toBe(0)
  })

  it('keeps separate opaque state for each simulation', () => {
    const game = defineGame({
      id: 'physics',
      tickRate: 60,
      snapshotRate: 60,
      input: {},
      entities: { thing: { fields: { ref: entityRef() } } },
      opaque: {
        create: () => ({ n: 0 }),
        save: ({ n }) => Uint8Array.of(n),
        load: (state, bytes) => void Object.assign(state, { n: bytes[0] }),
      },
    })
    const [one, other] = [new Match(game), new Match(game)]
    expect(one.sim.context.opaque).toEqual({ n: 0 })
    expect(one.sim.context.opaque).not.toBe(other.sim.context.opaque)
  })
})
