/** Game code treats entities, and what else it gets from a room, as plain data. */
import { inspect } from 'node:util'
import { toPlain } from 'tickmesh'
import { describe, expect, it } from 'vitest'
import { ROCK } from './quarry-game.ts'
import { MODES, playQuarry, present } from './quarry-match.ts'

describe.each(MODES)('in $mode', ({ development }) => {
  async function withRock() {
    const match = await playQuarry(development)
    const rock = match.room.call(() => match.room.spawn('rock', { ...ROCK, gold: 5 }))
    await match.lab.run(400)
    const seen = { id: rock.id, type: 'rock', owner: 0, alive: true, asleep: false, ...ROCK }
    return { ...match, rock, seen, all: { ...seen, gold: 5 } }
  }

  it('an entity is spread, listed, compared and printed as plain data, on pages without server-only fields', async () => {
    const { rock, first, seen, all } = await withRock()
    for (const [entity, plain] of [
      [rock, all],
      [first.view.rock.at(0), seen],
    ] as const) {
      const names: string[] = []
      for (const name in entity) names.push(name)
      expect([names, Object.keys(entity)]).toEqual([Object.keys(plain), Object.keys(plain)])
      expect(toPlain({ ...entity })).toStrictEqual(plain)
      expect(JSON.parse(JSON.stringify(entity))).toEqual(plain)
      expect(inspect(entity)).toBe(inspect(plain))
      expect(entity).toEqual(plain)
      expect(entity).toEqual({ ...entity })
      expect(entity).toMatchObject({ marks: { wet: true }, ores: [3, 4] })
      for (const change of [{ size: 41 }, { ores: [3] }, { marks: { wet: false, hot: false } }])
        expect(entity).not.toEqual({ ...plain, ...change })
    }
  })

  it('a table is printed and compared as an array', async () => {
    const { room, all } = await withRock()
    expect(JSON.parse(JSON.stringify(room.world))).toMatchObject({ rock: [all], dust: [] })
    expect(inspect(room.world.rock, { depth: 3 })).toBe(inspect([all], { depth: 3 }))
    expect(room.world.rock).toEqual([all])
    expect(room.world.rock).not.toEqual([])
    expect(Object.keys(room.world.rock)).toEqual(['notPlain'])
  })

  it('structuredClone copies an entity, and names toPlain if it meets a list or a table', async () => {
    const { room, rock } = await withRock()
    expect(structuredClone(room.world.hero.at(0))).toMatchObject({ type: 'hero', x: 100, health: 100 })
    expect(structuredClone([rock.marks, rock.home])).toEqual([ROCK.marks, ROCK.home])
    for (const value of [rock, room.world.hero]) expect(() => structuredClone(value)).toThrow('toPlain()')
  })

  it('a step spawns from an entity or its copy, and the page predicts the same', async () => {
    const { lab, room, first, rock } = await withRock()
    first.page.press('split')
    await lab.runUntil(() => first.view.rock.count > 1, 1_000)
    expect(room.world.dust.count).toBe(0)
    expect(present(first.view.rock.ownedBy(1))).toMatchObject({ ...ROCK, size: 20 })
    await lab.run(400)
    expect(toPlain(room.world.rock)).toMatchObject([40, 20, 40].map((size) => ({ ...ROCK, size, gold: 5 })))
    expect(room.world.dust.at(0).x).toBe(rock.x)
  })

  it('rules spawn from an entity or its copy, and restore a copy', async () => {
    const { room, rock, all } = await withRock()
    const { id: _id, x: _x, ...rest } = rock
    for (const values of [rock, { ...rock }, toPlain(rock), { ...rest, x: 12.5 }]) {
      const copy = room.call(() => room.spawn('rock', values))
      expect(copy.id).not.toBe(rock.id)
      expect(toPlain(copy)).toEqual({ ...all, id: copy.id })
    }
    const saved = toPlain(rock)
    room.call(() => {
      rock.ores.clear()
      rock.size = 1
    })
    expect(toPlain(room.call(() => Object.assign(rock, saved)))).toEqual(all)
    expect(() => room.call(() => Object.assign(room.spawn('rock'), saved))).toThrow('leave out `id`')
    expect(() => room.call(() => room.despawn({ ...rock }))).toThrow('a copy of an entity')
  })

  it('an entity is sent as a copy, and the error says so', async () => {
    const { lab, room, rock, first, all } = await withRock()
    for (const best of [rock, { ...rock }, rock.ores, room.world.rock])
      expect(() => room.call(() => room.setAttributes({ best }))).toThrow('toPlain(')
    const found: unknown[] = []
    first.page.onMessage('found', (values) => void found.push(values))
    room.call(() => {
      room.setAttributes({ best: toPlain(rock) })
      room.broadcast('found', { marks: rock.marks, ores: toPlain(rock.ores) })
    })
    await lab.run(400)
    expect(first.page.attributes.best).toEqual(all)
    expect(found).toEqual([{ marks: ROCK.marks, ores: ROCK.ores }])
  })

  it('a player is spread and printed with its attributes', async () => {
    const { room, first } = await withRock()
    const player = present(room.players.get(1))
    const known = { seat: 1, id: player.id, attributes: {}, connected: true }
    expect({ ...player }).toMatchObject({ ...known, team: 0 })
    expect(JSON.parse(JSON.stringify(player))).toMatchObject(known)
    expect(inspect(player)).toContain('connected: true')
    expect({ ...first.page.players.get(1) }).toMatchObject(known)
  })
})
