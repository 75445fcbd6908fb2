/** Tests who hears an event in a game with `rules.interest`, by its position and by its emitter. */
import type { Rules } from '@tickmesh/server'
import { axis, bool, defineGame, entityRef, type Field, fixed, float32, int } from '@tickmesh/shared'
import type { ShapeOf } from '@tickmesh/shared/internal'
import { describe, expect, it } from 'vitest'
import { Lab } from '../../bench/src/lab/lab.ts'

const NUMBERS: readonly (readonly [string, () => Field<number, 'public'>])[] = [
  ['float32', () => float32()],
  ['fixed', () => fixed(-20_000, 20_000, 1 / 16)],
  ['int', () => int(-20_000, 20_000)],
]

function makeGame(number: () => Field<number, 'public'>) {
  return defineGame({
    id: 'nearby',
    tickRate: 60,
    snapshotRate: 20,
    maxPlayers: 4,
    input: { move: axis() },
    events: { bang: { x: number(), y: number() }, gong: {} },
    entities: { runner: { max: 4, fields: { x: number(), y: number() } } },
  })
}
type Nearby = ShapeOf<ReturnType<typeof makeGame>>

const rules: Rules<Nearby> = {
  interest: { grid: { x: 'x', y: 'y', radius: 200 } },
  onJoin: (room, { seat }) => void room.spawn('runner', { owner: seat, x: seat * 10_000 - 15_000, y: -50 }),
}

describe('an event with a position', () => {
  for (const [name, number] of NUMBERS)
    it(`of type ${name} reaches only players near it, also in the last tick of a match`, async () => {
      const lab = new Lab({ game: makeGame(number), rules, seed: 1 })
      const heard: string[] = []
      for (const seat of [1, 2]) {
        const page = await lab.join({ path: { rttMs: 50 } })
        page.onEvent('bang', ({ x }) => heard.push(`${seat} bang ${x}`))
        page.onEvent('gong', () => heard.push(`${seat} gong`))
        page.onClose(() => heard.push(`${seat} closed`))
      }
      const [room] = lab.host.rooms.values()
      await lab.run(500)
      room.call(() => {
        room.emit('bang', { x: -5_001, y: 0 })
        room.emit('bang', { x: 5_001, y: 0 })
        room.emit('bang', { x: 0, y: 0 })
        room.emit('gong')
      })
      await lab.run(500)
      expect(heard.sort()).toEqual(['1 bang -5001', '1 gong', '2 bang 5001', '2 gong'])
      heard.length = 0
      room.call(() => {
        room.emit('bang', { x: 5_002, y: 0 })
        room.close()
      })
      await lab.run(500)
      expect(heard.indexOf('2 bang 5002')).toBeGreaterThanOrEqual(0)
      expect(heard.indexOf('2 closed')).toBeGreaterThan(heard.indexOf('2 bang 5002'))
      expect(heard).toHaveLength(3)
    })
})

describe('the event of a step', { tags: ['long'] }, () => {
  const at = { x: int(0, 9_000), y: int(0, 9_000) }
  const game = defineGame({
    id: 'ambush',
    input: {},
    events: { shot: { target: entityRef() }, whistle: {}, boom: at },
    entities: {
      hero: {
        fields: { ...at, isCloaked: bool(), target: entityRef(), reveals: bool(), dies: bool() },
        step(hero, _input, ctx) {
          if (hero.target === 0) return
          if (hero.reveals) hero.isCloaked = false
          ctx.emit('shot', { target: hero.target })
          hero.target = 0
          if (hero.dies) ctx.despawn(hero)
        },
      },
      referee: { fields: {}, step: (_referee, _input, ctx) => void (ctx.tick === 25 && ctx.emit('whistle')) },
    },
  })

  /** An unowned hero shoots at the player three times, once in each tick of a snapshot interval. */
  async function play(shooter: object | undefined, more = {}) {
    const heard: string[] = []
    const warnings: string[] = []
    const lab = new Lab({
      game,
      rules: {
        interest: { grid: { radius: 200, around: ['hero'] }, visible: (_, __, it) => !it.isCloaked, ...more },
        onCreate: (room) => void room.spawn('referee'),
        onJoin: (room, { seat }) => void room.spawn('hero', { owner: seat }),
        onTick(room) {
          const { tick, world } = room
          if (tick === 30 && shooter === undefined) room.emit('boom', { x: 10, y: 10 })
          if (tick === 20 && shooter) for (let n = 0; n < 3; n++) room.spawn('hero', shooter)
          const hero = [...world.hero].filter(({ owner }) => owner === 0).at(tick - 43)
          if (hero && tick >= 40 && tick < 43) hero.target = world.hero.ownedBy(1).id
        },
      },
      seed: 1,
      log: ({ event, message }) => void (event === 'hidden-event' && warnings.push(message.split(' ')[0])),
    })
    const client = await lab.join({ path: { rttMs: 20 } })
    for (const name of ['shot', 'whistle', 'boom']) client.onEvent(name, () => heard.push(name))
    await lab.run(1_200)
    return { heard, warnings }
  }

  it.each([
    ['a visible entity', {}, {}],
    ['a visible entity that it despawns', { dies: true }, {}],
    ['an entity that it has revealed', { isCloaked: true, reveals: true }, {}],
    ['a hidden entity, if `hears` says so', { isCloaked: true }, { hears: () => true }],
  ])('reaches a player from %s', async (_name, shooter, more) => {
    expect(await play(shooter, more)).toEqual({ heard: ['whistle', 'shot', 'shot', 'shot'], warnings: [] })
  })

  it.each([{ isCloaked: true }, { isCloaked: true, dies: true }, { x: 5_000 }, { x: 5_000, dies: true }])(
    'stays on the server if its entity is %o, and development says so',
    async (shooter) => {
      expect(await play(shooter)).toEqual({ heard: ['whistle'], warnings: ['events.shot'] })
    },
  )

  it.each([
    ['no player with `visible`, and development says so', {}, ['whistle'], ['events.boom']],
    ['a player near it without `visible`', { visible: undefined }, ['whistle', 'boom'], []],
    [
      'a player if `hears` adds it',
      { hears: (...[, , name, , isSeen]) => isSeen || name === 'boom' },
      ['whistle', 'boom'],
      [],
    ],
  ])('or of the rules, which has only a position, reaches %s', async (_name, more, heard, warnings) => {
    expect(await play(undefined, more)).toEqual({ heard, warnings })
  })

  it('stays on the server if `hears` passes on `isSeen`', async () => {
    const hears = (...[, , , , isSeen]) => isSeen
    expect(await play({ isCloaked: true }, { hears })).toEqual({ heard: ['whistle'], warnings: [] })
  })
})
