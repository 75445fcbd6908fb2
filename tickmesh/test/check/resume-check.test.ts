import { defineBots, defineCharacter, defineGame, int, type Rules, type Shape, type ShapeOf } from 'tickmesh'
import { describe, expect, it } from 'vitest'
import { type CheckedGame, checkGame } from '../../src/testing/check/check-game.ts'
import { findResumeProblems } from '../../src/testing/check/resume-check.ts'

function farm(tickRate: number) {
  return defineGame({
    id: 'farm',
    tickRate,
    snapshotRate: 10,
    input: {},
    attributes: { room: { day: 0 }, player: { wage: 0 } },
    messages: { toServer: { wave: {} } },
    entities: { cow: { max: 200, fields: { size: int(0, 9), milk: int(0, 9999) } } },
  })
}
type Farm = Rules<ShapeOf<ReturnType<typeof farm>>>
type Room = Parameters<NonNullable<Farm['onTick']>>[0]
/** `kept` stands for a variable of the game's module. */
type Module = (kept: Map<unknown, number>) => Partial<Farm>

function load(module: Module, tickRate = 10) {
  const rules = { messages: { wave() {} }, ...module(new Map()) }
  return { game: farm(tickRate), rules } as unknown as CheckedGame<Shape>
}

function check(fresh: () => CheckedGame<Shape>) {
  const copies = { forServer: async () => fresh(), forPage: async () => fresh().game }
  return findResumeProblems({ copies, seed: 1, seconds: 4, roomOptions: undefined })
}

async function found(module: Module) {
  return (await check(() => load(module))).map(({ level, code, where }) => `${level} ${code} ${where}`)
}

function need(value: unknown): void {
  if (value === undefined) throw new Error('it is gone')
}

const nextDay = (room: Room) => room.setAttributes({ day: room.attributes.day + 1 })
const throwing: Module = (kept) => ({ onCreate: (room) => kept.set(room, 1), onTick: (room) => need(kept.get(room)) })
const milking: Module = (kept) => ({
  onCreate: (room) => kept.set(room.spawn('cow', {}).id, 1),
  onTick(room) {
    if (room.tick % 5 === 0) kept.set(room.spawn('cow', {}).id, 1)
    for (const cow of room.world.cow) cow.milk += kept.get(cow.id) ?? 0
  },
})

it('a throw after a resume is an error with its stack and the cure', async () => {
  expect(await check(() => load(throwing))).toMatchObject([
    {
      level: 'error',
      message: expect.stringContaining('it is gone'),
      remedy: expect.stringContaining('onRestore'),
      stack: expect.stringContaining('resume-check.test.ts'),
    },
  ])
})

describe('a resumed match', { tags: ['long'] }, () => {
  it.each<[string, Module]>([
    ['onRestore', () => ({ onRestore: async () => need(await undefined) })],
    ['onJoin', (kept) => ({ onCreate: () => kept.set(0, 1), onJoin: () => need(kept.get(0)) })],
    ['onLeave', (kept) => ({ onJoin: (_, { id }) => kept.set(id, 1), onLeave: (_, { id }) => need(kept.get(id)) })],
    ['onDispose', (kept) => ({ onCreate: () => kept.set(0, 1), onDispose: () => need(kept.get(0)) })],
    [
      'messages.wave',
      (kept) => ({ onJoin: (_, { id }) => kept.set(id, 1), messages: { wave: (_, { id }) => need(kept.get(id)) } }),
    ],
  ])('throws in %s', async (where, module) => {
    expect(await found(module)).toEqual([`error THROWS_AFTER_RESUME rules.${where}`])
  })

  it.each<[string, Partial<Farm>]>([
    ['characters', { character: defineCharacter({ initial: { gold: 0 } }) }],
    ['a persistent world', { lasting: true }],
    ['interest', { interest: { visible: () => true } }],
  ])('plays on with %s', async (_, feature) => {
    expect(await found((kept) => ({ ...milking(kept), ...feature }))).toEqual([
      'warning STOPS_AFTER_RESUME entities.cow',
    ])
  })

  it.each<[string, (room: Room) => unknown]>([
    ['attributes.room', nextDay],
    ['attributes.player', (room) => room.players.get(1)?.setAttributes({ wage: room.tick })],
    ['entities.cow', (room) => room.spawn('cow', {})],
  ])('stops changing %s', async (where, change) => {
    const module: Module = (kept) => ({ onCreate: () => kept.set(0, 1), onTick: (room) => kept.has(0) && change(room) })
    expect(await found(module)).toEqual([`warning STOPS_AFTER_RESUME ${where}`])
  })

  it.each<[string, Module]>([
    [
      'rebuilds its map',
      (kept) => ({ ...milking(kept), onRestore: ({ world }) => [...world.cow].map(({ id }) => kept.set(id, 1)) }),
    ],
    ['has timers', () => ({ timers: { nextDay }, onCreate: (room) => room.scheduleEvery('nextDay', 500) })],
    ['throws without a restart, too', () => ({ onDispose: () => need(undefined) })],
  ])('has no finding if it %s', async (_, module) => {
    expect(await found(module)).toEqual([])
  })

  it('is copied earlier if it is short, and gets a note if it is too short', async () => {
    const endingAt = (tick: number) =>
      found(() => ({ onTick: (room) => room.tick === tick && room.close(), onRestore: () => need(undefined) }))
    expect(await endingAt(15)).toEqual(['error THROWS_AFTER_RESUME rules.onRestore'])
    expect(await endingAt(2)).toEqual(['note NOT_REACHED rules.onRestore'])
  })

  it('gets only a note if onRestore closes it', async () => {
    const problems = await found(() => ({ onRestore: (room) => room.close() }))
    expect(problems).toEqual(['note NOT_REACHED rules.onRestore'])
  })

  it('has no finding if it comes to rest anyway, just as the comparison begins', async () => {
    let lastTick = Infinity
    const coasting: Module = () => ({
      onTick: (room) => room.tick <= lastTick && nextDay(room),
      onRestore: (room) => (lastTick = room.tick + 17),
    })
    // The first run only learns the tick.
    await check(() => load(coasting, 60))
    expect(await check(() => load(coasting, 60))).toEqual([])
  })

  it('has its bots', async () => {
    const problems = await check(() => {
      let plan: object | undefined
      const checked = load(() => ({ onCreate: () => (plan = {}) }))
      const play = () => {
        need(plan)
        return {}
      }
      return { ...checked, bots: defineBots(checked.game, { fill: 4, play }) }
    })
    expect(problems).toMatchObject([{ code: 'THROWS_AFTER_RESUME', where: 'bots.play' }])
  })

  it('is part of checkGame', async () => {
    expect(await checkGame(load(throwing), { seconds: 1 })).toMatchObject([{ code: 'THROWS_AFTER_RESUME' }])
  })
})
