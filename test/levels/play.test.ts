import { defineBots, defineGame, defineRules, fixed, level, openJournal, Replay } from 'tickmesh'
import { checkGame, syncTest, testMatch } from 'tickmesh/testing'
import { Lab } from 'tickmesh/testing/advanced'
import { describe, expect, it } from 'vitest'
import { game, type Lane, laneOf, RIGHT, rulesWith, sumOf } from './lane-game.ts'

const path = { rttMs: 40 }

describe('a level', () => {
  it('is read by motions, steps, rules and the page, so that predictions are right', async () => {
    const lane = laneOf(50)
    const match = testMatch(
      game,
      rulesWith(() => lane),
    )
    const ann = await match.join()
    expect(ann.room.level).toEqual(lane)
    expect(match.room.level).toEqual(lane)
    await match.run(200)
    const { ownCorrections } = ann.room.stats
    ann.hold(RIGHT)
    await match.run(1_500)
    expect(ann.own('runner')).toMatchObject({ x: 50, sum: sumOf(lane) })
    expect(match.state('runner')).toMatchObject([{ x: 50, sum: sumOf(lane) }])
    expect(ann.room.stats.ownCorrections).toBe(ownCorrections)
  })

  it.each([
    ['without interest', {}],
    ['with interest', { interest: { visible: () => true, budgetBytesPerSecond: 200 } }],
  ])('never mixes with that of another room of the process, %s', async (_name, more) => {
    const lanes: Record<string, Lane> = { slow: laneOf(40, 32), fast: laneOf(90, 128) }
    const warnings: string[] = []
    const lab = new Lab({
      game,
      rules: { ...rulesWith((id) => lanes[id] as Lane), ...more },
      seed: 1,
      log: ({ level, message }) => void (level === 'info' || warnings.push(message)),
    })
    const rooms = []
    for (const room of ['slow', 'fast', 'slow', 'fast']) rooms.push(await lab.join({ path, room, sample: () => RIGHT }))
    await lab.run(2_000)
    const seen = rooms.map((room) => [...room.debug.server.runner].map(({ x }) => x).join())
    expect(seen).toEqual(['40,40', '90,90', '40,40', '90,90'])
    // A client reports it if the server's motion had another result than its own.
    expect(warnings).toEqual([])
  })

  it('may be loaded by an async onCreate, and chosen by the options of the room', async () => {
    const rules = defineRules(game, {
      async onCreate(room) {
        const lane = await Promise.resolve(laneOf(Number(room.options.wall)))
        return () => room.setLevel(lane)
      },
    })
    const ann = await testMatch(game, rules, { roomOptions: { wall: 70 } }).join()
    expect(ann.room.level.wall).toBe(70)
  })

  it('is read by bots and spectators', async () => {
    const rules = rulesWith(() => laneOf(30))
    const bots = defineBots(game, { fill: 2, play: ({ room }) => (room.level.wall === 30 ? RIGHT : undefined) })
    const match = testMatch(game, rules, { bots })
    await match.join()
    await match.until(() => match.bots[0]?.own('runner').x === 30, 2_000)

    const lab = new Lab({ game, rules, seed: 1, spectators: {} })
    await lab.join({ path, sample: () => RIGHT })
    const watching = await lab.join({ path, spectateMs: 200 })
    expect(watching.level).toEqual(laneOf(30))
    await lab.run(1_000)
    expect(watching.debug.server.runner.at(0).x).toBe(30)
  })

  it('is the fourth argument of predict, and moves what is drawn while snapshots are missing', async () => {
    const walls = new Set<number>()
    const drifting = defineGame({
      id: 'drifting',
      level: level<Lane>(),
      input: {},
      predict(_entity, _seat, _world, lane) {
        walls.add(lane.wall)
        return false
      },
      entities: {
        cloud: {
          fields: { x: fixed(0, 4096, 1 / 64) },
          motion(cloud, _held, dt, { speed }) {
            cloud.x += speed * dt
          },
          step: (cloud, _input, ctx) => ctx.move(cloud),
        },
      },
    })
    const rules = defineRules(drifting, {
      onCreate(room) {
        room.setLevel(laneOf(5))
        room.spawn('cloud')
      },
    })
    const match = testMatch(drifting, rules)
    const ann = await match.join()
    await match.run(300)
    ann.disconnect()
    await match.run(400)
    expect(ann.state('cloud')[0]?.x).toBeGreaterThan(ann.room.debug.server.cloud.at(0).x)
    expect([...walls]).toEqual([5])
  })

  it('passes the sync test', async () => {
    const { difference, serverTicks } = await syncTest(
      game,
      rulesWith(() => laneOf(20)),
      { seconds: 1, players: 2 },
    )
    expect(difference).toBeUndefined()
    expect(serverTicks).toBeGreaterThan(50)
  })

  it.each([
    ['at once', (lane: Lane) => lane],
    ['later', (lane: Lane) => Promise.resolve(lane)],
  ])('that was set %s stands once in a recording, and a replay can start at any keyframe', async (_name, give) => {
    const lane = laneOf(4_000, 64, 50_000)
    const match = testMatch(
      game,
      rulesWith(() => give(lane)),
      { record: true },
    )
    const ann = await match.join()
    ann.hold(RIGHT)
    await match.run(10_500)
    const [runner] = match.state('runner')
    const bytes = match.recording()
    const replay = new Replay(openJournal(bytes, game))
    expect(replay.journal.keyframes).toHaveLength(2)
    expect(bytes.length).toBeLessThan(2 * (game.level?.pack(lane).bytes.length ?? 0))
    expect(replay.level).toEqual(lane)
    replay.seek(replay.lastTick)
    expect(replay.world.byName.runner?.at(0)).toMatchObject({ x: runner?.x })
  })
})

describe('rules get a clear error', () => {
  const joinWith = (rules: Parameters<typeof defineRules<typeof game.shape & object>>[1]) =>
    testMatch(game, rules).join()

  it('if they set no level', async () => {
    await expect(joinWith({})).rejects.toThrow(/declares a level, but the room has none.*room\.setLevel/s)
    await expect(joinWith({ onCreate: async () => {} })).rejects.toThrow(/declares a level, but the room has none/)
  })

  it('from tickmesh check, too, which finds nothing if they set one', { tags: ['long'] }, async () => {
    const errorsOf = async (rules: Parameters<typeof joinWith>[0]) =>
      (await checkGame({ game, rules }, { seconds: 1 })).filter((problem) => problem.level === 'error')
    expect(await errorsOf(rulesWith(() => laneOf(50)))).toEqual([])
    expect(JSON.stringify(await errorsOf({}))).toMatch(/declares a level, but the room has none/)
  })

  it('if they read it before they set it', async () => {
    await expect(joinWith({ onCreate: (room) => room.level })).rejects.toThrow(/before you read room\.level/)
  })

  it('if they set a second one', async () => {
    const rules = { ...rulesWith(() => laneOf(1)) }
    await expect(joinWith({ ...rules, onTick: (room) => room.setLevel(laneOf(2)) })).rejects.toThrow(/join a new room/)
  })

  it('if the game declares none', async () => {
    const plain = defineGame({ id: 'plain', input: {}, entities: {} })
    const rules = defineRules(plain, { onCreate: (room) => room.setLevel({} as never) })
    await expect(testMatch(plain, rules).join()).rejects.toThrow(/declares no level/)
  })
})
