/** Spectators are a viewer like any other: they get only what the functions of `interest` allow for `undefined`. */
import type { Interest, Room, Rules } from '@tickmesh/server'
import type { Link, ShapeOf } from '@tickmesh/shared/internal'
import {
  axis2,
  bool,
  defineGame,
  defineRules,
  defineState,
  entityRef,
  grid,
  int,
  list,
  parentRef,
  stateOf,
  type ViewOf,
} from 'tickmesh'
import { testMatch, testSecret } from 'tickmesh/testing'
import { Lab } from 'tickmesh/testing/advanced'
import { afterEach, describe, expect, it, vi } from 'vitest'
import { SpectatedCluster } from '../cluster/spectated-cluster.ts'

const LONG = { tags: ['long'] }
const FAR = 900
const place = { x: int(0, 1000), y: int(0, 1000) }

const state = defineState({ initial: () => ({ ghosts: [] as number[] }), view: () => ({}) })
const game = defineGame({
  id: 'manor',
  input: { move: axis2() },
  state: stateOf<typeof state>(),
  events: { rang: { at: entityRef() }, thunder: {} },
  messages: { toClient: { said: { word: int(0, 9) } } },
  grids: { floor: grid(1000, 16, int(0, 9)) },
  entities: {
    hero: {
      fields: { ...place, isCloaked: bool(), trail: list(int(0, 9), 8) },
      motion(hero, { move }) {
        hero.x = Math.min(1000, Math.max(0, hero.x + Math.round(move.x)))
      },
    },
    trap: { max: 2_000, fields: place },
    lamp: { fields: { ...place, holder: parentRef() } },
    card: { fields: { rank: int(0, 9) } },
    bell: { fields: place },
  },
})

type Manor = ShapeOf<typeof game>
type Visible = NonNullable<Interest<Manor>['visible']>
type Hears = NonNullable<Interest<Manor>['hears']>

function found<T>(value: T | undefined): T {
  if (value === undefined) throw new Error('it is undefined')
  return value
}

const rulesWith = (interest: Interest<Manor>): Rules<Manor> =>
  defineRules(game, { state, interest, onJoin: (room, { seat }) => void room.spawn('hero', { owner: seat }) })
const hidesSecrets: Visible = ({ state: { ghosts } }, viewer, entity) => {
  if (entity.type === 'trap' || (entity.type === 'hero' && entity.isCloaked)) return false
  return !ghosts.includes(entity.owner) || (viewer !== undefined && ghosts.includes(viewer.seat))
}
const GRID = { radius: 100, around: ['hero'] } as const
const TYPES = ['hero', 'trap', 'lamp', 'card', 'bell'] as const

async function manor(interest: Interest<Manor>, delayMs = 0) {
  const match = testMatch(game, rulesWith(interest), { server: { spectators: {} } })
  const ann = await match.join()
  const spectator = await match.spectate({ delayMs })
  const act = async (change: (room: Room<Manor>, hero: ViewOf<Manor, 'hero'>) => unknown, ms = 600) => {
    match.room.call(() => change(match.room, found(match.room.world.hero.at(0))))
    await match.run(ms)
  }
  const seen = () => TYPES.flatMap((type) => spectator.state(type).map(() => type))
  return { match, ann, spectator, act, seen }
}

afterEach(() => void vi.restoreAllMocks())

describe('a spectator', () => {
  it("gets only what `visible` allows, also of the room's own entities, and the children of what it gets", async () => {
    const { spectator, act, seen } = await manor({ visible: hidesSecrets })
    await act((room, hero) => {
      room.spawn('lamp', { holder: room.spawn('trap').id })
      room.spawn('trap', { owner: hero.owner })
      room.spawn('lamp', { holder: hero.id })
      hero.trail.push(4)
    })
    expect(seen()).toEqual(['hero', 'lamp'])
    expect(spectator.state('hero')[0]?.trail).toEqual([4])
    await act((_room, hero) => (hero.isCloaked = true))
    expect([seen(), spectator.room.stats.checkFailures]).toEqual([[], 0])
  })

  it.each<[string, Interest<Manor>, string[], number[]]>([
    ['`grid` alone', { grid: { ...GRID, limitsSpectators: true } }, [], [0, 0]],
    ['`grid` and a `visible`', { grid: { ...GRID, limitsSpectators: true }, visible: () => true }, [], [0, 0]],
    ['`center`', { grid: { radius: 100 }, center: () => ({ x: FAR, y: 0 }) }, ['trap'], [0, 2]],
    ['`limitsSpectators: false`', { grid: { ...GRID, limitsSpectators: false } }, ['hero', 'trap'], [1, 2]],
    ['that and `visible`', { grid: { ...GRID, limitsSpectators: false }, visible: hidesSecrets }, ['hero'], [1, 2]],
  ])('sees as far as the rules say, with %s', async (_name, interest, types, cells) => {
    const { spectator, act, seen } = await manor({ ...interest, always: ['bell'] })
    await act((room) => {
      for (const type of ['trap', 'bell'] as const) room.spawn(type, { x: FAR })
      room.spawn('card')
      room.world.floor.set(0, 0, 1)
      room.world.floor.set(FAR, 0, 2)
    })
    expect(seen()).toEqual([...types, 'bell'])
    expect([0, FAR].map((x) => spectator.room.debug.server.floor.get(x, 0))).toEqual(cells)
  })

  it('sees nothing through a `grid` that says nothing about it, and the log says what to write', async () => {
    const warn = vi.spyOn(console, 'warn').mockImplementation(() => {})
    const { match, seen } = await manor({ grid: GRID })
    await match.spectate()
    expect(seen()).toEqual([])
    expect(warn.mock.calls).toEqual([[expect.stringContaining('write `limitsSpectators: false`')]])
  })

  it('gets the events and messages of what it sees, and `hears` has the last word', async () => {
    const hears: Hears = (_room, viewer, event, _fields, isSeen) =>
      isSeen && (event !== 'thunder' || viewer !== undefined)
    const { ann, spectator, act } = await manor({ visible: hidesSecrets, hears })
    await act((room, hero) => {
      room.emit('thunder')
      for (const [word, entity] of [hero, room.spawn('trap', { owner: hero.owner })].entries()) {
        room.emit('rang', { at: entity.id })
        room.sendToViewers(entity, 'said', { word })
      }
    })
    const got = (client: typeof spectator) => [
      client.events('thunder').length,
      client.events('rang').length,
      client.messages('said'),
    ]
    expect(got(ann)).toEqual([1, 2, [{ word: 0 }, { word: 1 }]])
    expect(got(spectator)).toEqual([0, 1, [{ word: 0 }]])
  })

  it('sees what was visible in the tick that it is shown, whatever is visible by then', LONG, async () => {
    const { match, spectator, act } = await manor({ visible: hidesSecrets }, 2_000)
    const places = new Set<number>()
    await match.run(2_500)
    spectator.room.onFrame((view) => {
      for (const { x } of view.hero) places.add(x)
    })
    for (const [x, isGhost] of [
      [10, false],
      [20, true],
      [30, false],
      [40, true],
    ] as const)
      await act((room, hero) => {
        room.state.ghosts = isGhost ? [hero.owner] : []
        hero.x = x
      }, 300)
    await match.run(3_000)
    expect([10, 20, 30, 40].filter((x) => places.has(x))).toEqual([10, 30])
  })

  it('does not get a secret with the last snapshot of a match', LONG, async () => {
    for (const ms of [500, 517, 534]) {
      const { match, spectator, act } = await manor({ visible: hidesSecrets }, 500)
      await act((room) => room.spawn('trap'), ms)
      await act((room, hero) => {
        hero.x = 77
        room.close()
      }, 0)
      await match.until(() => !spectator.room.open)
      const { hero, trap } = spectator.room.debug.server
      expect([hero.at(0)?.x, trap.count]).toEqual([77, 0])
    }
  })

  it('gets the same bytes, whatever a ghost holds and does', LONG, async () => {
    await testSecret(game, rulesWith({ visible: hidesSecrets }), {
      secrets: [0, 1],
      server: { spectators: {} },
      async play(match, secret) {
        const [ann, bob] = [await match.join(), await match.join()]
        const spectators = [await match.spectate(), await match.spectate({ delayMs: 300 })]
        const { room } = match
        room.call(() => room.state.ghosts.push(bob.seat))
        ann.hold({ move: { x: 1, y: 0 } })
        await match.run(200)
        bob.hold({ move: { x: secret, y: 0 } })
        room.call(() => {
          const ghost = found(room.world.hero.ownedBy(bob.seat))
          if (secret === 0) return
          ghost.trail.push(3)
          room.emit('rang', { at: ghost.id })
          room.sendToViewers(ghost, 'said', { word: 1 })
        })
        await match.run(1_000)
        return spectators
      },
    })
  })

  it('never gets a hidden entity through a migration and a failover', LONG, async () => {
    const rules = { ...rulesWith({ visible: hidesSecrets }), onCreate: (room: Room<Manor>) => void room.spawn('trap') }
    const cluster = new SpectatedCluster(game, Array(3).fill({ game, rules }))
    await cluster.join({ sample: () => ({ move: { x: 1, y: 0 } }) })
    const spectator = await cluster.watch(500)
    const counts = new Set<string>()
    spectator.onFrame(({ hero, trap }) => void counts.add(`${hero.count} hero, ${trap.count} traps`))
    await cluster.run(1_000)
    counts.clear()
    for (const fault of [() => cluster.move(), () => cluster.kill(cluster.owner)]) {
      const { x } = found(spectator.debug.server.hero.at(0))
      await fault()
      await cluster.run(4_000)
      expect(spectator.debug.server.hero.at(0)?.x).toBeGreaterThan(x + 60)
    }
    expect([[...counts], spectator.stats.checkFailures]).toEqual([['1 hero, 0 traps'], 0])
  })
})

describe('a function that throws for spectators', () => {
  async function play(interest: Interest<Manor>, traps: number) {
    const lines: string[] = []
    const onCreate = (room: Room<Manor>) => void Array.from({ length: traps }, () => room.spawn('trap'))
    const log = ({ level, message }: { level: string; message: string }) =>
      void (level !== 'info' && lines.push(`${level} ${message}`))
    const lab = new Lab({ game, rules: { ...rulesWith(interest), onCreate }, seed: 1, spectators: {}, log })
    const join = (more = {}) => lab.join({ path: { rttMs: 20 }, displayHz: 0, ...more })
    const [player, spectator] = [await join(), await join({ spectateMs: 0 })]
    await lab.run(1_500)
    expect([player.open, player.debug.server.hero.count, lab.host.counts.interestErrors]).toEqual([true, 1, 0])
    return { lines, world: spectator.debug.server }
  }

  it('hides only that entity, logs one line, and is seldom asked again', async () => {
    let throws = 0
    const visible: Visible = (_room, viewer, { type, owner }) => {
      if (type !== 'trap') return true
      if (viewer === undefined) throws++
      return owner === found(viewer).seat
    }
    // So many throws for players would fail the room.
    const { lines, world } = await play({ visible }, 1_500)
    expect([world.hero.count, world.trap.count]).toEqual([1, 0])
    expect(lines).toEqual([expect.stringMatching(/^warn rules.interest.visible .* Write `if \(viewer === undefined\)/)])
    expect(throws).toBeLessThan(1_600)
  })

  it('gives them no viewpoint, if it is `center`', async () => {
    const { lines, world } = await play(
      { grid: { radius: 100 }, center: (room, viewer) => room.world.hero.ownedBy(found(viewer).seat) },
      1,
    )
    expect([world.hero.count, world.trap.count]).toEqual([0, 0])
    expect(lines).toEqual([expect.stringMatching(/^warn rules.interest.center failed for spectators/)])
  })
})

describe('the private state', () => {
  it('alone changes what players and spectators see at once, in a world that stands still', async () => {
    const { match, ann, spectator, act } = await manor({ visible: hidesSecrets })
    const bob = await match.join()
    const counts = () => [ann, bob, spectator].map(({ room }) => room.debug.server.hero.count)
    await match.run(2_000)
    await act((room) => room.state.ghosts.push(bob.seat), 100)
    expect(counts()).toEqual([1, 2, 1])
    await act((room) => room.state.ghosts.push(ann.seat), 100)
    expect(counts()).toEqual([2, 2, 0])
  })

  it('is plain frozen data in `visible`, and has the changes of the call that emits an event', async () => {
    const states = new Set<{ readonly ghosts: readonly number[] }>()
    const visible: Visible = (room, viewer, entity) => states.add(room.state) && hidesSecrets(room, viewer, entity)
    const { spectator, act } = await manor({ visible })
    expect([...states].map(({ ghosts }) => Object.isFrozen(ghosts))).toEqual([true])
    await act((room, hero) => {
      room.state.ghosts.push(hero.owner)
      room.emit('rang', { at: hero.id })
    })
    expect(spectator.events('rang')).toEqual([])
  })

  it.each([0, 17, 34])('hides an entity during an idle period, which a later spectator sees (%i)', LONG, async (ms) => {
    const onCreate = (room: Room<Manor>) => void room.spawn('bell')
    const rules = { ...rulesWith({ visible: (room) => room.state.ghosts.length === 0 }), onCreate }
    const lab = new Lab({ game, rules, seed: 1, spectators: {} })
    const links: Link[] = []
    const tapClient = (link: Link) => found(links[links.push(link) - 1])
    await lab.join({ path: { rttMs: 20 }, displayHz: 0, tapClient })
    links[0]?.close({ code: 'CONNECTION_LOST', message: '' })
    await lab.run(1_000 + ms)
    const { idle } = found(lab.host.runner.roomNamed('main')).lifecycle
    const room = found(lab.host.rooms.get('main'))
    expect(idle.isOn).toBe(true)
    room.call(() => room.state.ghosts.push(1))
    await lab.run(2_000)
    expect(idle.isOn).toBe(true)
    const bellsAt = async (spectateMs: number) =>
      (await lab.join({ path: { rttMs: 20 }, displayHz: 0, spectateMs })).debug.server.bell.count
    expect([await bellsAt(2_500), await bellsAt(1_000)]).toEqual([1, 0])
  })
})
