/** An event plays once, when the screen draws its emitter at its tick. */
import {
  defineGame,
  defineRules,
  entityRef,
  fixed,
  int,
  NO_ENTITY,
  parentRef,
  press,
  type RulesPlayerOf,
  watchable,
} from 'tickmesh'
import { physics2d } from 'tickmesh/physics2d'
import { Lab } from 'tickmesh/testing/advanced'
import { describe, expect, it, onTestFinished, vi } from 'vitest'
import { EventDeduplicator } from '../../client-sdk/src/events/event-deduplicator.ts'
import { FrozenLink } from './frozen-link.ts'

const LONG = { tags: ['long'] }
const place = fixed(0, 2000, 1 / 256)
/** The frame that first shows a tick is up to a tick early, and snapshots show an entity's fields up to three ticks late. */
const MAX_FRAMES_APART = 3
const FUSE_TICKS = 30

interface Setup {
  readonly predict?: 'own' | 'all' | ((entity: { readonly type: string }) => boolean)
  readonly inputDelayTicks?: number
  readonly isHidden?: boolean
}

/**
 * A pot whose fuse burns emits `ticked` halfway, and `broke` when it despawns.
 * Only a game that `carries` has a `parentRef`.
 */
function potGame({ predict = 'own', inputDelayTicks = 0 }: Setup, carries: boolean) {
  return defineGame({
    id: 'pots',
    predict,
    inputDelayTicks,
    maxPlayers: 3,
    watch: watchable({ maxMsAgo: 1_000 }),
    input: { grab: press(), drop: press(), light: press(), spawn: press() },
    events: { ticked: { x: place, y: place }, broke: { x: place, y: place }, gong: {} },
    entities: {
      hero: {
        fields: { x: place, y: place },
        step(hero, { grab, drop, light, spawn }, ctx) {
          // Only a client whose step rewinds tells the server what its screen shows.
          ctx.seenBy(hero)
          if (spawn) ctx.spawn('pot', { x: 100, fuse: 6, owner: drop ? 0 : hero.owner })
          if (grab + drop + light === 0) return
          for (const pot of ctx.world.pot) {
            if (grab) pot.carrier = hero.id
            if (drop && carries) pot.carrier = NO_ENTITY
            if (drop && !carries) pot.owner = 0
            if (light) pot.fuse = FUSE_TICKS
          }
        },
      },
      pot: {
        fields: {
          x: place,
          y: place,
          carrier: carries ? parentRef() : entityRef(),
          fuse: int(0, 99),
        },
        motion(pot, _held, dt) {
          if (pot.fuse > 0) pot.x += 60 * dt
        },
        step(pot, _input, ctx) {
          ctx.move(pot)
          if (pot.fuse === 0) return
          if (--pot.fuse === FUSE_TICKS / 2) ctx.emit('ticked', { x: pot.x, y: pot.y })
          if (pot.fuse > 0) return
          ctx.emit('broke', { x: pot.x, y: pot.y })
          ctx.despawn(pot)
        },
      },
    },
  })
}

/** Notes the frames in which a client plays events, and the last one that shows a pot. */
class Screen {
  frame = 0
  lastPotFrame = -1
  viewTick = 0
  readonly played: { name: string; frame: number; ticksAhead: number; values: object; watched: boolean }[] = []
  readonly withdrawn: string[] = []

  /** How many frames after the pot has vanished `broke` has played. */
  get lateness(): number[] {
    return this.played.filter(({ name }) => name === 'broke').map(({ frame }) => frame - this.lastPotFrame)
  }

  get names(): string[] {
    return this.played.map(({ name }) => name)
  }

  expectInTime(names = ['ticked', 'broke']): void {
    expect(this.names).toEqual(names)
    expect(this.withdrawn).toEqual([])
    expect(Math.abs(this.lateness[0] ?? Number.NaN)).toBeLessThanOrEqual(MAX_FRAMES_APART)
  }
}

async function start(setup: Setup, carries = false) {
  const game = potGame(setup, carries)
  const players: RulesPlayerOf<typeof game>[] = []
  const rules = defineRules(game, {
    ...(setup.isHidden !== undefined && {
      interest: {
        grid: { radius: 900, around: ['hero'] },
        visible: (_room, viewer, { type }) => type !== 'pot' || viewer?.seat === 1 || !setup.isHidden,
        ...(setup.isHidden && { hears: () => true }),
      },
    }),
    onJoin(room, player) {
      players.push(player)
      room.spawn('hero', { owner: player.seat, x: 100 })
    },
  })
  const lab = new Lab({ game, rules, seed: 1, spectators: {} })
  const path = { rttMs: 150 }
  const uplink = new FrozenLink(false)
  const ann = await lab.join({ path, tapClient: uplink.tap })
  const record = (client: Pick<typeof ann, 'onFrame' | 'onEvent' | 'onEventWithdrawn'>) => {
    const screen = new Screen()
    client.onFrame((view, { viewTick }) => {
      screen.frame++
      screen.viewTick = viewTick
      if (view.pot.count > 0) screen.lastPotFrame = screen.frame
    })
    for (const name of ['ticked', 'broke', 'gong'] as const) {
      client.onEvent(name, (values, { tick, watched = false }) =>
        screen.played.push({ name, values, watched, frame: screen.frame, ticksAhead: tick - screen.viewTick }),
      )
      client.onEventWithdrawn(name, () => screen.withdrawn.push(name))
    }
    return screen
  }
  const [own, other] = [record(ann), record(await lab.join({ path }))]
  const room = lab.host.rooms.get('main')
  if (room === undefined) throw new Error('the room is missing')
  await lab.run(500)
  const play = async (...presses: ('grab' | 'drop' | 'light' | 'spawn')[][]) => {
    for (const together of presses) {
      await lab.run(500)
      for (const name of together) ann.press(name)
    }
    await lab.run(1_100)
  }
  return { lab, room, ann, own, other, play, record, path, uplink, players }
}

const POTS = ({ type }: { readonly type: string }) => type === 'pot'
const NO_POTS = ({ type }: { readonly type: string }) => type !== 'pot'

describe('an event plays when its emitter is drawn', () => {
  it('for a thrown item, on the screens of the thrower and of a rival', async () => {
    const { room, own, other, play } = await start({}, true)
    room.call(() => room.spawn('pot', { x: 100 }))
    await play(['grab'], ['drop', 'light'])
    own.expectInTime()
    other.expectInTime()
    expect(own.played[1]?.values).toEqual({ x: expect.any(Number), y: 0 })
  })

  it('for a child that is carried', LONG, async () => {
    const { room, own, other, play } = await start({}, true)
    room.call(() => room.spawn('pot', { x: 100 }))
    await play(['grab'], ['light'])
    own.expectInTime()
    other.expectInTime()
  })

  it('for an item that is picked up while its earlier event waits', LONG, async () => {
    const { lab, room, ann, own, other } = await start({}, true)
    room.call(() => room.spawn('pot', { x: 100, fuse: FUSE_TICKS + 10 }))
    await lab.run(380)
    ann.press('grab')
    await lab.run(1_000)
    own.expectInTime()
    other.expectInTime()
  })

  it('for an entity that a step gives away, whose events only the server knows', LONG, async () => {
    const { room, own, other, play } = await start({})
    room.call(() => room.spawn('pot', { x: 100, owner: 1 }))
    await play(['light', 'drop'])
    own.expectInTime()
    other.expectInTime()
  })

  const MODES: [string, Setup, boolean][] = [
    ["predict: 'own'", {}, false],
    ['a parentRef', {}, true],
    ["predict: 'all'", { predict: 'all' }, false],
    ['a function that predicts it', { predict: POTS }, false],
    ['a function that predicts it, and a parentRef', { predict: POTS }, true],
    ['a function that does not predict it', { predict: NO_POTS }, false],
    ['interest', { isHidden: false }, true],
    ['a long input delay', { inputDelayTicks: 20 }, false],
  ]

  describe.each([0, 1])('for an entity of seat %i', (owner) => {
    it.each(MODES)('with %s', LONG, async (_, setup, carries) => {
      const { room, own, other, play } = await start(setup, carries)
      room.call(() => room.spawn('pot', { x: 100, owner, fuse: FUSE_TICKS + 20 }))
      await play([])
      own.expectInTime()
      other.expectInTime()
    })
  })

  it.each([
    ['own', 'own'],
    ['a function', () => true],
  ] as const)('for an own entity that lives for less than a round trip, with %s', LONG, async (_, predict) => {
    const { own, other, play } = await start({ predict }, true)
    await play(['spawn'])
    own.expectInTime(['broke'])
    expect(other.names).toEqual(['broke'])
  })

  it('for an unowned entity that a function predicts, and that playback has not reached yet', LONG, async () => {
    const { own, play } = await start({ predict: () => true })
    await play(['spawn', 'drop'])
    own.expectInTime(['broke'])
  })

  it('for an entity whose inputs arrive late', LONG, async () => {
    const { lab, room, ann, own, other, uplink, players } = await start({})
    room.call(() => room.spawn('pot', { x: 100, owner: 1 }))
    await lab.run(500)
    uplink.freeze()
    ann.press('light')
    await lab.run(150)
    uplink.thaw()
    await lab.run(1_100)
    expect(players[0]?.stats.lateInputs).toBeGreaterThan(0)
    own.expectInTime()
    other.expectInTime()
  })

  it('for a spectator', LONG, async () => {
    const { lab, room, play, record, path } = await start({}, true)
    const spectator = record(await lab.join({ path, spectateMs: 0 }))
    room.call(() => room.spawn('pot', { x: 100 }))
    await play(['grab'], ['drop', 'light'])
    spectator.expectInTime()
  })

  it.each([
    ['thrown', ['drop', 'light']],
    ['carried', ['light']],
  ] as const)('in a kill cam, for an item that is %s', LONG, async (_, presses) => {
    const { lab, room, other, play, players } = await start({}, true)
    const [ann, bob] = players
    room.call(() => {
      room.spawn('pot', { x: 100 })
      bob?.watch(ann, { msAgo: 300, forMs: 5_000 })
    })
    await play(['grab'], [...presses])
    await lab.run(400)
    other.expectInTime()
    expect(other.played.map(({ watched }) => watched)).toEqual([true, true])
  })

  it("for a body with predict: 'near', even if the event has no place", LONG, async () => {
    const physics = physics2d({})
    const body = physics.body({ shape: { kind: 'circle', radius: 1 } })
    const game = defineGame({
      id: 'bombs',
      predict: 'near',
      input: {},
      events: { burst: { n: int(0, 1) } },
      entities: {
        hero: { fields: physics.fields, body },
        bomb: {
          fields: { ...physics.fields, n: int(0, 1), fuse: int(0, 999) },
          body,
          step(bomb, _input, ctx) {
            if (--bomb.fuse > 0) return
            ctx.emit('burst', { n: bomb.n })
            ctx.despawn(bomb)
          },
        },
      },
    })
    const rules = defineRules(game, { onJoin: (room, { seat }) => void room.spawn('hero', { owner: seat }) })
    const lab = new Lab({ game, rules, seed: 1 })
    const ann = await lab.join({ path: { rttMs: 150 } })
    const lastFrames = [0, 0]
    const bursts: [n: number, frame: number][] = []
    let frame = 0
    ann.onFrame((view) => {
      frame++
      for (const { n } of view.bomb) lastFrames[n] = frame
    })
    ann.onEvent('burst', ({ n }) => bursts.push([n, frame]))
    const room = lab.host.rooms.get('main')
    for (const n of [0, 1]) room?.call(() => room.spawn('bomb', { n, x: 2.1 + 60 * n, fuse: 120 }))
    await lab.run(2_600)
    expect(bursts.map(([n]) => n)).toEqual([0, 1])
    expect((lastFrames[1] ?? 0) - (lastFrames[0] ?? 0)).toBeGreaterThan(2 * MAX_FRAMES_APART)
    for (const [n, at] of bursts) expect(Math.abs(at - (lastFrames[n] ?? 0))).toBeLessThanOrEqual(MAX_FRAMES_APART)
  })
})

describe('an event waits for playback', () => {
  it('if the rules emit it, even while the player carries an item', LONG, async () => {
    const { lab, room, own, play } = await start({}, true)
    room.call(() => room.spawn('pot', { x: 100 }))
    await play(['grab'])
    room.call(() => room.emit('gong'))
    await lab.run(400)
    expect(own.names).toEqual(['gong'])
    expect(own.played[0]?.ticksAhead).toBeLessThanOrEqual(1.1)
  })

  it('if interest hides its emitter', LONG, async () => {
    const { room, own, other, play } = await start({ isHidden: true, predict: POTS })
    room.call(() => room.spawn('pot', { x: 100, fuse: FUSE_TICKS + 20 }))
    await play([])
    own.expectInTime()
    expect([other.lastPotFrame, other.names]).toEqual([-1, ['ticked', 'broke']])
    for (const { ticksAhead } of other.played) expect(ticksAhead).toBeLessThanOrEqual(1.1)
  })
})

it.each([
  [false, true],
  [true, false],
])('if interest hides an emitter (%s), clients learn its id: %s', LONG, async (isHidden, learns) => {
  const { lab, room, ann } = await start({ isHidden })
  ann.leave()
  const taken = vi.spyOn(EventDeduplicator.prototype, 'takeNew')
  onTestFinished(() => taken.mockRestore())
  const { id } = room.call(() => room.spawn('pot', { x: 100, fuse: FUSE_TICKS }))
  await lab.run(450)
  expect(taken.mock.results.map(({ value }) => [value.name, value.emitter])).toEqual([['ticked', learns ? id : 0]])
})

describe('a predicted event that a rollback removes', () => {
  it('is withdrawn if it has played, and never plays if it still waits', LONG, async () => {
    const { lab, room, own, other, play } = await start({}, true)
    const pot = room.call(() => room.spawn('pot', { x: 100 }))
    await play(['grab'])
    room.call(() => (pot.fuse = FUSE_TICKS))
    await lab.run(200)
    room.call(() => (pot.fuse = 0))
    await lab.run(600)
    expect([own.names, own.withdrawn]).toEqual([['ticked'], ['ticked']])
    expect([other.names, other.withdrawn]).toEqual([[], []])
  })
})
