/** An event reaches exactly those who saw its emitter when it was emitted. */
import { defineGame, entityRef, int, NO_ENTITY, parentRef, press, teamOnly } from 'tickmesh'
import { physics2d } from 'tickmesh/physics2d'
import type { Interest, Rules } from 'tickmesh/server'
import { testMatch } from 'tickmesh/testing'
import { describe, expect, it, onTestFinished, vi } from 'vitest'
import { EventTracker } from '../../client-sdk/src/events/event-tracker.ts'
import { Lab } from '../../tickmesh/src/testing/lab.ts'
import { MigratingMatch } from '../cluster/migrating-match.ts'
import { FrozenLink } from '../netcode/frozen-link.ts'
import { type Act, ENTRANCE, EXIT, SIGHTS, type Vents, ventRules, ventsOf } from './vents.ts'

async function start(script: readonly Act[], interest = SIGHTS.around) {
  const match = testMatch(ventsOf(script), ventRules(interest, script.includes('decloak')))
  const players = [await match.join(), await match.join(), await match.join()] as const
  await match.run(300)
  const hero = (seat: number) => match.room.world.hero.ownedBy(seat) ?? expect.fail(`seat ${seat} has no hero`)
  const counts = (name: 'puff' | 'named') => players.map((player) => player.events(name).length)
  return { match, players, hero, counts }
}

/** Without `testMatch`, which fails at the first error in the log. */
async function startLab(script: readonly Act[], rules: Rules<Vents>) {
  const logged: string[] = []
  const lab = new Lab({ game: ventsOf(script), rules, seed: 1, log: ({ event }) => void logged.push(event) })
  const uplink = new FrozenLink(false)
  const path = { rttMs: 60 }
  const clients = [await lab.join({ path, tapClient: uplink.tap }), await lab.join({ path }), await lab.join({ path })]
  const heard = clients.map((client) => {
    const places: number[] = []
    client.onEvent('puff', ({ x }) => places.push(x))
    return places
  })
  await lab.run(500)
  const [room = expect.fail('no room')] = lab.host.rooms.values()
  const hero = (seat: number) => room.world.hero.ownedBy(seat) ?? expect.fail(`seat ${seat} has no hero`)
  return { lab, room, hero, clients, heard, logged, uplink }
}

describe.each(Object.keys(SIGHTS))('with %s, Ann, her witness and the player at the exit get', (sight) => {
  it.each([
    ['emit, vent', [1, 1, 0]],
    ['vent, emit', [1, 0, 1]],
    ['emit, cloak', [1, 1, 0]],
    ['cloak, emit', [1, 0, 0]],
    ['decloak, emit', [1, 1, 0]],
    ['emit, decloak', [1, 0, 0]],
    ['decloak, emit, cloak', [1, 1, 0]],
    ['die, emit', [1, 1, 0]],
    ['vent, die, emit', [1, 0, 1]],
  ])('for %s: %j', async (script, expected) => {
    const { match, players, counts } = await start(script.split(', ') as Act[], SIGHTS[sight])
    players[0].press('act')
    await match.run(500)
    expect(counts('puff')).toEqual(expected)
  })

  it('an event of the rules by the moment of the call', async () => {
    const { match, players, hero } = await start([], SIGHTS[sight])
    const who = hero(1).id
    match.room.call(() => {
      match.room.emit('named', { who })
      hero(1).x = EXIT
      match.room.emit('named', { other: who })
    })
    await match.run(500)
    expect(players.slice(1).map((player) => player.events('named'))).toEqual([
      [{ who, other: NO_ENTITY }],
      [{ who: NO_ENTITY, other: who }],
    ])
  })

  it('an event by where they stood themselves', async () => {
    const { match, hero, counts } = await start([], SIGHTS[sight])
    match.room.call(() => {
      hero(2).x = EXIT
      hero(3).x = ENTRANCE
      match.room.emit('named', { who: hero(1).id })
      hero(2).x = ENTRANCE
      match.room.despawn(hero(3))
    })
    await match.run(500)
    expect(counts('named')).toEqual([1, 0, 1])
  })
})

describe('an event', () => {
  it('plays on the screen of a witness before its emitter vanishes there, in whichever tick it falls', async () => {
    for (const waitMs of [0, 17, 34]) {
      const { lab, room, hero, clients } = await startLab(['emit', 'vent'], ventRules(SIGHTS.around))
      const { id } = hero(1)
      const places = new Set<number>()
      const times = { played: Number.NaN, drawn: Number.NaN, tick: Number.NaN }
      clients[1]?.onEvent('puff', (_, { tick }) => (times.tick = tick))
      clients[1]?.onFrame((view, { viewTick }) => {
        const ann = view.hero.get(id)
        if (ann) places.add(ann.x)
        if (ann) times.drawn = viewTick
        if (times.tick > 0 && Number.isNaN(times.played)) times.played = viewTick
      })
      await lab.run(waitMs)
      room.call(() => (hero(1).acts = 1))
      await lab.run(500)
      expect([...places]).toEqual([ENTRANCE])
      expect(Math.abs(times.played - times.tick)).toBeLessThanOrEqual(1.1)
      expect(times.drawn).toBeGreaterThanOrEqual(times.tick - 1.1)
    }
  })

  it('reaches a witness whose entity is between `radius` and `leaveRadius`, but no one who has just come there', async () => {
    const { match, hero, counts } = await start(['emit'])
    match.room.call(() => (hero(2).x = hero(3).x = ENTRANCE + 215))
    await match.run(200)
    match.room.call(() => (hero(1).acts = 1))
    await match.run(500)
    expect(counts('puff')).toEqual([1, 1, 0])
  })

  it('of a command reaches those who saw the end of the entity that it names', async () => {
    const { match, players, counts } = await start(['command', 'vent', 'die'])
    players[0].press('act')
    await match.run(500)
    expect(counts('named')).toEqual([1, 0, 1])
  })

  it('names only the entities that its viewer saw, also if `hears` lets it through', async () => {
    const { match, players, hero } = await start([], { ...SIGHTS.around, hears: () => true })
    const [who, other] = [hero(1).id, hero(3).id]
    match.room.call(() => match.room.emit('named', { who, other }))
    await match.run(500)
    expect(players.slice(1).map((player) => player.events('named'))).toEqual([
      [{ who, other: NO_ENTITY }],
      [{ who: NO_ENTITY, other }],
    ])
  })

  it('gives `hears` the sight and the world of that moment', async () => {
    const asked: unknown[] = []
    const hears: Interest<Vents>['hears'] = (room, viewer, _name, _fields, isSeen) => {
      if (viewer) asked.push([viewer.seat, isSeen, room.world.hero.ownedBy(1)?.x])
      return viewer?.seat !== 2
    }
    const { match, players, counts } = await start(['emit', 'vent'], { ...SIGHTS.around, hears })
    players[0].press('act')
    await match.run(500)
    expect(asked.slice(-3)).toEqual([1, 2, 3].map((seat) => [seat, seat < 3, ENTRANCE]))
    expect(counts('puff')).toEqual([1, 0, 1])
  })

  it('waits for a witness who is away, and not for a player who was away at the exit', async () => {
    const { match, players, counts } = await start(['emit', 'vent'])
    for (const player of players.slice(1)) player.disconnect()
    await match.run(100)
    players[0].press('act')
    await match.run(100)
    await Promise.all(players.slice(1).map((player) => player.reconnect()))
    await match.run(500)
    expect(counts('puff')).toEqual([1, 1, 0])
  })

  it.each([
    ['emit', 'cloak', 1],
    ['cloak', 'emit', 0],
    ['emit', 'decloak', 0],
  ] as const)('reaches spectators by the same rule: %s, then %s', async (first, second, expected) => {
    const { match, players } = await start([first, second], {
      ...SIGHTS.around,
      grid: { radius: 200, limitsSpectators: false },
    })
    const spectator = await match.spectate()
    players[0].press('act')
    await match.run(1_000)
    expect(spectator.events('puff')).toHaveLength(expected)
  })

  it('is in the kill cam of a player who saw it, and in no other', async () => {
    const { lab, room, hero, heard } = await startLab(['emit', 'vent'], ventRules(SIGHTS.around))
    room.call(() => (hero(1).acts = 1))
    await lab.run(300)
    const [, bob, cy] = room.players.values()
    room.call(() => {
      bob?.watch(cy, { msAgo: 600, forMs: 600 })
      cy?.watch(bob, { msAgo: 600, forMs: 600 })
    })
    await lab.run(1_500)
    // Bob has heard it live, and Cy on Bob's screen.
    expect(heard.slice(1)).toEqual([[ENTRANCE], [ENTRANCE]])
  })

  it("is not sent to the next player in its witness's seat", async () => {
    const { lab, room, hero, clients } = await startLab(['emit'], ventRules(SIGHTS.around))
    room.call(() => (hero(1).acts = 1))
    await lab.run(50)
    clients[1]?.leave()
    await lab.run(100)
    const missed = vi.spyOn(EventTracker.prototype, 'onMissed')
    onTestFinished(() => missed.mockRestore())
    const { seat } = await lab.join({ path: { rttMs: 20 } })
    await lab.run(300)
    expect([seat, missed.mock.calls.map(([{ events }]) => events)]).toEqual([2, [[]]])
  })

  it('of a late tick reaches those who saw that tick', async () => {
    const { lab, clients, heard, uplink } = await startLab(['emit', 'vent', 'emit'], ventRules(SIGHTS.around))
    uplink.freeze()
    clients[0]?.press('act')
    await lab.run(200)
    uplink.thaw()
    await lab.run(500)
    expect(heard).toEqual([[ENTRANCE, EXIT], [ENTRANCE], [EXIT]])
  })

  it('does not inherit the audience of an event that was undone', async () => {
    const { lab, room, hero, heard, logged } = await startLab(['emit'], {
      ...ventRules(SIGHTS.around),
      onTick(room) {
        if (!room.world.hero.ownedBy(3)?.acts) return
        room.emit('named', { who: hero(1).id })
        throw new Error('planted')
      },
    })
    room.call(() => (hero(3).acts = 1))
    await lab.run(500)
    expect([heard, logged]).toEqual([[[], [], [EXIT]], ['hook-failed']])
  })

  it('is judged again when a throw makes the steps run again', async () => {
    const { lab, room, hero, heard, logged } = await startLab(['emit', 'command'], {
      ...ventRules(SIGHTS.around),
      commands: { puff: (_room, { who }) => void (who === hero(1).id && expect.fail('planted')) },
    })
    room.call(() => (hero(1).acts = hero(3).acts = 1))
    await lab.run(300)
    expect(logged).not.toEqual([])
    expect(heard.slice(1)).toEqual([[], [EXIT]])
  })

  it.each(['move', 'fail'] as const)('keeps its audience if the room must %s before its snapshot', async (how) => {
    // Ann emits and cloaks in one tick, and decloaks in the next. So no snapshot shows who saw her.
    const rules: Rules<Vents> = {
      ...ventRules(SIGHTS.visible),
      onTick(room) {
        const ann = room.world.hero.ownedBy(1)
        if (ann) Object.assign(ann, { x: ENTRANCE + (room.tick % 100), isCloaked: room.tick % 2 === 0, acts: 1 })
      },
    }
    const played = { game: ventsOf(['emit', 'vent']), rules, hands: () => () => ({}) }
    const match = new MigratingMatch(played, { seed: 1, rttMs: 60, players: 3 })
    await match.join()
    const ticks = match.players.map((): number[] => [])
    for (const room of match.players) room.onEvent('puff', (_, { tick }) => ticks[room.seat - 1]?.push(tick))
    await match.run(700)
    await match[how]()
    await match.run(1_000)
    const [, bob = [], cy] = ticks
    expect(bob.length).toBeGreaterThan(30)
    expect(bob).toEqual(bob.map((_, n) => ((bob[0] ?? 0) | 1) + 2 * n))
    expect(cy).toEqual([])
  })
})

describe('a function of interest that a step interrupts', () => {
  it.each<[string, NonNullable<Interest<Vents>['visible']>]>([
    ['writes an entity', (_room, _viewer, hero) => Reflect.set(hero, 'y', 7)],
    ['emits', (room) => room.emit('puff') === undefined],
    ['throws', () => expect.fail('planted')],
  ])('and that %s hides the event, and changes nothing', async (_name, misbehave) => {
    let isArmed = false
    const visible: typeof misbehave = (...given) => !(isArmed && given[2].x === ENTRANCE) || misbehave(...given)
    const { lab, room, hero, heard, logged } = await startLab(['emit', 'vent'], ventRules({ visible }))
    room.call(() => {
      hero(2).x = EXIT
      hero(1).acts = 1
      isArmed = true
    })
    await lab.run(500)
    expect([heard, logged]).toEqual([[[ENTRANCE], [], []], ['interest-failed']])
    expect(hero(1)).toMatchObject({ x: EXIT, y: 0 })
  })

  it("casts rays without changing the step's hit", async () => {
    const physics = physics2d({})
    const hits: unknown[] = []
    const ball = { fields: physics.fields, body: physics.body({ shape: { kind: 'circle', radius: 1 } }) }
    const game = defineGame({
      id: 'rays',
      input: {},
      events: { shot: {} },
      entities: {
        ball,
        gun: {
          fields: { x: int(0, 99), y: int(0, 99) },
          step(gun, _input, ctx) {
            const hit = physics.raycast(gun, 1, 0)
            ctx.emit('shot')
            if (!ctx.predicting) hits.push(Math.round(hit?.distance ?? 0))
          },
        },
      },
    })
    const match = testMatch(game, {
      interest: { visible: (_room, _viewer, entity) => physics.raycast(entity, 0, 1) !== undefined },
      onCreate: (room) => void [room.spawn('gun'), room.spawn('ball', { x: 5 }), room.spawn('ball', { y: 9 })],
    })
    const player = await match.join()
    await match.run(300)
    expect(player.events('shot').length).toBeGreaterThan(0)
    expect(new Set(hits)).toEqual(new Set([4]))
  })
})

describe('the events of', () => {
  const at = { x: int(0, 9_000), y: int(0, 9_000) }
  const fields = { ...at, isCloaked: int(0, 1), rings: int(0, 1), aimsAt: entityRef() }
  const game = defineGame({
    id: 'bells',
    input: { aim: press() },
    events: { rang: { n: int(0, 9) }, aimed: { at: entityRef() } },
    entities: {
      hero: {
        fields,
        step: (hero, { aim }, ctx) => void (aim && ctx.emit('aimed', { at: hero.aimsAt })),
      },
      bell: {
        fields: { ...fields, on: parentRef() },
        step(bell, _input, ctx) {
          if (bell.rings) ctx.emit('rang', { n: 1 })
          bell.rings = 0
        },
      },
      radio: {
        fields: { ...at, rings: teamOnly(int(0, 1)) },
        step(radio, _input, ctx) {
          if (radio.rings) ctx.emit('rang', { n: 2 })
          radio.rings = 0
        },
      },
    },
  })

  async function startBells() {
    const match = testMatch(game, {
      interest: {
        grid: { radius: 200, around: ['hero'] },
        visible: (_room, _viewer, entity) => !('isCloaked' in entity && entity.isCloaked),
      },
      onJoin(room, player) {
        player.team = player.seat === 2 ? 2 : 1
        room.spawn('hero', { owner: player.seat, x: player.seat === 3 ? 5_000 : 0 })
      },
    })
    const players = [await match.join(), await match.join(), await match.join()] as const
    const hero = (seat: number) => match.room.world.hero.ownedBy(seat) ?? expect.fail('no hero')
    const hearersOf = async (change: () => void) => {
      const before = players.map((player) => player.events('rang').length)
      match.room.call(change)
      await match.run(400)
      return players.filter((player, n) => player.events('rang').length > (before[n] ?? 0)).map(({ seat }) => seat)
    }
    await match.run(200)
    return { match, room: match.room, players, hero, hearersOf }
  }

  it('a child reach those who see its parent, and those of a parent reach the owners of its children', async () => {
    const { room, hero, hearersOf } = await startBells()
    expect(await hearersOf(() => room.spawn('bell', { x: 900, on: hero(1).id, rings: 1 }))).toEqual([1, 2])
    room.call(() => (hero(1).isCloaked = 1))
    expect(await hearersOf(() => room.spawn('bell', { on: hero(1).id, rings: 1 }))).toEqual([1])
    const carry = () => {
      const root = room.spawn('bell', { isCloaked: 1, rings: 1 })
      room.spawn('bell', { owner: 3, on: room.spawn('bell', { on: root.id }).id })
    }
    expect(await hearersOf(carry)).toEqual([3])
  })

  it("a teammate's entity with a `teamOnly` field reach the team at any distance", async () => {
    const { room, hearersOf } = await startBells()
    expect(await hearersOf(() => room.spawn('radio', { owner: 3, x: 5_000, rings: 1 }))).toEqual([1, 3])
  })

  it('a predicted step play once if they name a hidden entity by a public field', async () => {
    const { match, room, players, hero } = await startBells()
    const { id } = hero(3)
    room.call(() => (hero(1).aimsAt = id))
    await match.run(200)
    players[0].press('aim')
    await match.run(400)
    expect(players[0].events('aimed')).toEqual([{ at: id }])
  })
})

describe('a client learns the tick of a spawn or despawn', () => {
  /** Returns for how many ticks Bob's screen draws an entity around `change`, in each of the ticks between two snapshots. */
  async function drawnTicks(isCloakedThen: boolean, change: 'spawn' | 'despawn') {
    const spans: number[] = []
    for (const phase of [0, 1, 2]) {
      const { lab, room, hero, clients } = await startLab([], {
        ...ventRules(SIGHTS.around),
        onTick(room) {
          const ghost = [...room.world.hero].find(({ owner }) => owner === 0)
          if (change === 'spawn' && room.tick === 90 + phase)
            room.spawn('hero', { x: ENTRANCE, isCloaked: isCloakedThen })
          else if (change === 'spawn' && ghost) ghost.isCloaked = false
          if (change === 'spawn' || room.tick !== 90 + phase) return
          hero(1).isCloaked = isCloakedThen
          room.despawn(hero(1))
        },
      })
      const ticks: number[] = []
      clients[1]?.onFrame(
        (view, { viewTick }) => view.hero.count === (change === 'spawn' ? 3 : 2) && ticks.push(viewTick),
      )
      await lab.run((110 - room.tick) * (1_000 / 60))
      spans.push(Math.round((change === 'spawn' ? ticks[0] : ticks.at(-1)) ?? 0))
    }
    return spans
  }

  it.each(['spawn', 'despawn'] as const)('only if it saw that %s', async (change) => {
    expect(new Set(await drawnTicks(false, change)).size).toBe(3)
    // It then knows only between which two snapshots the entity has entered or left its view.
    const unseen = await drawnTicks(true, change)
    expect(new Set(unseen.map((tick) => tick % 3)).size).toBe(1)
  })
})

it.each([
  [true, 3],
  [false, 0],
])('an entity that lives for one tick, and is visible then (%s), is drawn %i times of 3', async (isVisible, times) => {
  // Without `isVisible`, the light goes on only after the despawn, but before the server sends the extra snapshot.
  let isLit = isVisible
  const { lab, room, clients } = await startLab([], {
    ...ventRules({ visible: (_room, _viewer, { owner }) => owner !== 0 || isLit }),
    onTick(room) {
      for (const hero of room.world.hero) if (hero.owner === 0) room.despawn(hero)
      isLit = isVisible || room.tick % 10 !== 0
      if (room.tick % 10 === 0 && room.tick >= 90 && room.tick <= 110) room.spawn('hero')
    },
  })
  const ids = new Set<number>()
  clients[1]?.onFrame((view) => {
    for (const { id, owner } of view.hero) if (owner === 0) ids.add(id)
  })
  await lab.run((130 - room.tick) * (1_000 / 60))
  expect(ids.size).toBe(times)
})
