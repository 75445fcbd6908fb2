import type { EventInfo, FrameInfo, Room } from '@tickmesh/client'
import type { Player, Rules } from '@tickmesh/server'
import {
  axis,
  circle,
  defineGame,
  fixed,
  grid,
  int,
  list,
  ownerOnly,
  press,
  teamOnly,
  textField,
  watchable,
} from '@tickmesh/shared'
import { KILL_CAM_FRAGMENT, type Link, packControl, type ShapeOf } from '@tickmesh/shared/internal'
import { defineBots } from 'tickmesh'
import { playLocally } from 'tickmesh/local'
import { testMatch } from 'tickmesh/testing'
import { Lab, type LabPlayerOptions } from 'tickmesh/testing/advanced'
import { describe, expect, it } from 'vitest'
import { SpectatedCluster } from '../cluster/spectated-cluster.ts'

const makeGame = (watch: ReturnType<typeof watchable> | undefined, predict: 'own' | 'all' | (() => boolean) = 'own') =>
  defineGame({
    id: 'watched',
    maxPlayers: 4,
    predict,
    ...(watch && { watch }),
    input: { move: axis(), fire: press() },
    events: { shot: { by: int(0, 4) }, boom: { x: fixed(0, 2_000, 1), y: fixed(0, 2_000, 1) } },
    grids: { ground: grid(200, 200, int(0, 65_535)) },
    entities: {
      hero: {
        max: 4,
        fields: {
          x: fixed(0, 2_000, 1 / 256),
          y: fixed(0, 2_000, 1 / 256),
          trail: list(int(0, 9_999), 4),
          ammo: ownerOnly(int(0, 99)),
          diary: ownerOnly(textField(20)),
          life: teamOnly(int(0, 99)),
        },
        hitbox: circle(1),
        motion(hero, { move }, dt) {
          hero.y += move * 10 * dt
        },
        step(hero, { fire }, ctx) {
          ctx.move(hero)
          if (fire === 0) return
          ctx.seenBy(hero).raycast(hero, 0)
          ctx.emit('shot', { by: hero.owner })
        },
      },
    },
  })
const game = makeGame(watchable({ maxMsAgo: 3_000 }))
type Shape = ShapeOf<typeof game>

/** Seats 1 and 2 stand far from 3 and 4. Odd and even seats are the teams. */
const joining: Rules<Shape> = {
  onJoin(room, player) {
    const { seat } = player
    player.team = 1 + (seat % 2)
    const secrets = { ammo: 10 + seat, diary: `of ${seat}`, life: 20 + seat }
    room.spawn('hero', { owner: seat, x: seat < 3 ? 100 + seat : 1_000 + seat, y: 100, ...secrets })
  },
}
const LONG = { tags: ['long'] }
const NEAR = { interest: { grid: { x: 'x', y: 'y', radius: 50 } } }
/** Pages then move others on by themselves between two updates. */
const TIGHT = { interest: { ...NEAR.interest, budgetBytesPerSecond: 100, maxStalenessMs: 500 } }

/** Records what a page gets. */
class Page {
  readonly frames: (FrameInfo & { heroes: ReturnType<typeof heroesOf>; cell: number })[] = []
  readonly events: (EventInfo & { name: string })[] = []
  readonly room: Room<Shape>

  constructor(room: Room<Shape>) {
    this.room = room
    room.onFrame((view, frame) =>
      this.frames.push({ ...frame, heroes: heroesOf(view), cell: view.ground.get(199, 199) }),
    )
    for (const name of ['shot', 'boom'] as const) room.onEvent(name, (_, info) => this.events.push({ ...info, name }))
  }

  get watched() {
    return this.frames.filter(({ watching }) => watching !== undefined)
  }
}

function heroesOf({ hero }: Room<Shape>['debug']['server']) {
  return [...hero]
    .sort((a, b) => a.owner - b.owner)
    .map(({ owner, y, trail, ammo, diary, life }) => ({ owner, y, trail: [...trail], ammo, diary, life }))
}

async function play(
  count: number,
  rules: Rules<Shape> = {},
  options: Partial<LabPlayerOptions<Shape>> = {},
  host: { maxInputWaitMs?: number } = {},
) {
  let server: Parameters<NonNullable<Rules<Shape>['onCreate']>>[0] | undefined
  const onCreate: Rules<Shape>['onCreate'] = (room) => {
    server = room
  }
  const lab = new Lab<Shape>({ game, rules: { ...joining, ...rules, onCreate }, seed: 1, development: false, ...host })
  const join = async (more: Partial<LabPlayerOptions<Shape>> = {}, own = game) =>
    new Page(await lab.join({ path: { rttMs: 60 }, displayHz: 30, ...more }, own))
  const first = await join(options)
  const others: Page[] = []
  while (others.length < count - 1) others.push(await join())
  await lab.run(600)
  const room = server as NonNullable<typeof server>
  return { lab, room, join, first, others, player: (seat: number) => room.players.get(seat) as Player<Shape> }
}

describe('watching another player', () => {
  it.each([false, true])('shows its view, and its private fields only with secrets: %s', LONG, async (secrets) => {
    const { lab, room, first, player } = await play(4, NEAR)
    room.call(() => player(1).watch(player(4), { secrets }))
    await lab.run(300)
    room.call(() => room.world.hero.ownedBy(3)?.trail.push(7))
    await lab.run(400)
    const hidden = { y: 100, trail: [], ammo: 0, diary: '', life: 0 }
    expect(first.frames.at(-1)).toMatchObject({ own: 4, watching: { seat: 4, msAgo: 0 } })
    expect(first.frames.at(-1)?.heroes).toEqual([
      { ...hidden, owner: 2, ...(secrets && { life: 22 }) },
      { ...hidden, owner: 3, trail: [7] },
      { ...hidden, owner: 4, ...(secrets && { ammo: 14, diary: 'of 4', life: 24 }) },
    ])
    expect(player(1).watching).toBe(4)
    room.call(() => player(1).watch(undefined))
    await lab.run(300)
    expect(player(1).watching).toBeUndefined()
    expect(first.frames.at(-1)).not.toHaveProperty('watching')
    expect(first.frames.at(-1)?.heroes[0]).toMatchObject({ owner: 1, ammo: 11 })
  })

  /** Returns the view ticks at which a player has fired twice during an outage, and those of the frames that show it. */
  async function watchLateShots(host: { maxInputWaitMs?: number }) {
    let isCut = false
    const tapClient = (link: Link): Link => {
      const send = link.send.bind(link)
      link.send = (lane, bytes) => void (isCut || send(lane, bytes))
      return link
    }
    const { lab, room, first, join, player } = await play(1, {}, { displayHz: 10 }, host)
    const killer = await join({ path: { rttMs: 60, ordered: false }, displayHz: 60, tapClient })
    await lab.run(1_000)
    const aimed: unknown[] = []
    isCut = true
    for (const waitMs of [80, 90]) {
      aimed.push(expect.closeTo(killer.frames.at(-1)?.viewTick ?? 0, 1))
      killer.room.press('fire')
      await lab.run(waitMs)
    }
    isCut = false
    await lab.run(300)
    const shownIn: number[] = []
    first.room.onEvent('shot', (_, { watched }) => void (watched && shownIn.push(first.frames.length)))
    room.call(() => player(1).watch(player(2), { msAgo: 1_000 }))
    await lab.run(1_200)
    return { aimed, shown: shownIn.map((frame) => first.frames[frame]?.viewTick) }
  }

  it('shows two late shots in a frame each, if the server ran them in consecutive ticks', LONG, async () => {
    const { aimed, shown } = await watchLateShots({ maxInputWaitMs: 0 })
    expect(shown).toEqual(aimed)
  })

  it('shows each late shot that has run in its own tick', LONG, async () => {
    expect((await watchLateShots({})).shown).toHaveLength(2)
  })

  it('plays the events that the watched player gets, in place of those near the watcher', LONG, async () => {
    const { lab, room, first, others, player } = await play(4, NEAR)
    room.call(() => {
      room.emit('boom', { x: 100, y: 100 })
      player(1).watch(player(4))
    })
    await lab.run(400)
    room.call(() => {
      for (const x of [100, 1_000, 1_900]) room.emit('boom', { x, y: 100 })
    })
    await lab.run(300)
    others[2]?.room.press('fire')
    await lab.run(400)
    room.call(() => {
      room.emit('boom', { x: 100, y: 100 })
      player(1).watch(undefined)
    })
    await lab.run(400)
    const played = first.events.map(({ name, own, watched = false }) => [name, own, watched])
    expect(played).toEqual([
      ['boom', false, false],
      ['boom', false, true],
      ['shot', true, true],
      ['boom', false, false],
    ])
  })

  it('goes on when either player reconnects', LONG, async () => {
    const links: Link[] = []
    const tapServer = (link: Link) => links[links.push(link) - 1] as Link
    const again = { tapServer, redials: () => ({ rttMs: 60 }) }
    const { lab, room, first, join, player } = await play(1, NEAR, again)
    await join({ ...again, sample: () => ({ move: 1 }) })
    room.call(() => player(1).watch(player(2)))
    for (const link of [...links]) {
      await lab.run(500)
      link.close({ code: 'CONNECTION_LOST', message: '' })
    }
    await lab.run(1_500)
    expect(links).toHaveLength(4)
    const [before, last] = first.frames.slice(-2).map(({ heroes }) => heroes[1]?.y ?? 0)
    expect(first.frames.at(-1)?.watching?.seat).toBe(2)
    expect(last).toBeGreaterThan(before ?? 0)
  })

  it('wakes a resting room, which rests again afterwards', LONG, async () => {
    const { lab, room, first, player } = await play(2)
    await lab.run(4_000)
    expect(room.stats.isResting).toBe(true)
    room.call(() => player(1).watch(player(2), { msAgo: 500 }))
    await lab.run(1_000)
    expect(first.watched.length).toBeGreaterThan(12)
    expect(first.frames.at(-1)?.watching).toBeUndefined()
    expect(room.stats.isResting).toBe(true)
  })

  it('sends a large world in pieces, within its budget of bytes', LONG, async () => {
    let bytes = 0
    const tapServer = (link: Link) => {
      const send = link.send.bind(link)
      link.send = (lane, message) => {
        if (message[0] === KILL_CAM_FRAGMENT) bytes += message.length
        send(lane, message)
      }
      return link
    }
    const { lab, room, first, player } = await play(2, {}, { tapServer })
    room.call(() => {
      for (let n = 0; n < 40_000; n++) room.world.ground.set(n % 200, Math.floor(n / 200), room.random() * 65_535)
    })
    await lab.run(800)
    room.call(() => player(1).watch(player(2)))
    await lab.run(400)
    expect(bytes).toBeGreaterThan(40_000)
    expect(bytes).toBeLessThan(0.4 * 131_072 + 2 * 16_384)
    await lab.run(800)
    expect(first.watched.at(-1)?.cell).toBe(room.world.ground.get(199, 199))
  })

  it('leaves a page that cannot watch with its own view', async () => {
    const { lab, room, join, player } = await play(1)
    const older = await join({}, makeGame(undefined))
    room.call(() => player(2).watch(player(1)))
    await lab.run(500)
    expect([older.room.open, older.watched]).toEqual([true, []])
  })

  it('ends the room of a page that gets a damaged frame', async () => {
    let link: Link | undefined
    const { lab, first } = await play(1, {}, { tapServer: (far) => (link = far) })
    const closed = new Promise((resolve) => first.room.onClose(resolve))
    link?.send('reliable', Uint8Array.of(KILL_CAM_FRAGMENT, 5, 1, ...packControl({ t: 'rubbish' })))
    await lab.run(500)
    expect(await closed).toMatchObject({ code: 'MALFORMED' })
  })

  it('works in testMatch', async () => {
    const match = testMatch(game, joining)
    const [ann] = [await match.join(), await match.join()]
    match.room.call(() => match.room.players.get(1)?.watch(match.room.players.get(2), { secrets: true }))
    await match.run(500)
    expect(ann.state('hero').map(({ ammo }) => ammo)).toEqual([0, 12])
  })

  it('shows a bot to a person, and leaves a bot its own view', async () => {
    const ammo = new Set<number | undefined>()
    const bots = defineBots(game, { fill: 2, play: ({ view }) => void ammo.add(view.hero.ownedBy(2)?.ammo) })
    const match = testMatch(game, joining, { bots })
    const ann = await match.join()
    await match.until(() => match.room.players.size === 2)
    const [person, bot] = match.room.players.values()
    match.room.call(() => person?.watch(bot, { secrets: true }))
    match.room.call(() => bot?.watch(person, { secrets: true }))
    await match.run(700)
    expect(ann.state('hero').map(({ ammo }) => ammo)).toEqual([0, 12])
    expect([...ammo].filter((value) => value !== undefined)).toEqual([12])
  })

  it('works in playLocally', LONG, async () => {
    const onTick: Rules<Shape>['onTick'] = ({ players }) => players.get(1)?.watch(players.get(2))
    const room = await playLocally(
      game,
      { ...joining, onTick },
      { bots: defineBots(game, { fill: 2, play: () => ({}) }) },
    )
    const own = await new Promise((resolve) => room.onFrame((_, frame) => frame.watching && resolve(frame.own)))
    await room.leave()
    expect(own).toBe(2)
  })

  it.each(['move', 'failover'])('keeps its delay through a %s, which ends a kill cam', LONG, async (way) => {
    const cluster = new SpectatedCluster(game, Array(3).fill({ game, rules: { ...joining, ...NEAR } }))
    const [page] = [new Page(await cluster.join({ auth: 'ann' })), await cluster.join({ auth: 'bo' })]
    const room = () => cluster.owner.server.host.rooms.get('main')
    const player = (seat: number) => room()?.players.get(seat)
    await cluster.run(2_000)
    room()?.call(() => player(1)?.watch(player(2), { msAgo: 1_000, forMs: 60_000 }))
    await cluster.run(500)
    expect(page.frames.at(-1)?.own).toBe(2)
    room()?.call(() => player(2)?.watch(player(1), { msAgo: 2_400, forMs: 4_500 }))
    await cluster.run(100)
    if (way === 'move') await cluster.move()
    else cluster.kill(cluster.owner)
    await cluster.run(way === 'move' ? 1_500 : 8_000)
    expect([player(1)?.watching, player(2)?.watching]).toEqual([2, undefined])
    expect(page.frames.at(-1)?.watching).toEqual({ seat: 2, msAgo: 1_000 })
    room()?.call(() => player(1)?.watch(player(2), { msAgo: 3_000, secrets: true }))
    await cluster.run(400)
    expect(page.frames.at(-1)?.heroes.map(({ ammo }) => ammo)).toEqual([0, 12])
  })

  it('catches up when a hidden page draws again', LONG, async () => {
    let isHidden = false
    const held: (() => void)[] = []
    const { lab, room, join, player } = await play(1, {}, { sample: () => ({ move: 1 }) })
    const clientHost = lab.clientHost.bind(lab)
    lab.clientHost = (...given) => {
      const host = clientHost(...given)
      return { ...host, requestFrame: (run) => host.at(host.now() + 16, () => (isHidden ? held.push(run) : run())) }
    }
    const page = await join()
    room.call(() => player(2).watch(player(1)))
    await lab.run(500)
    isHidden = true
    await lab.run(4_000)
    isHidden = false
    for (const run of held) run()
    const y = page.room.debug.server.hero.ownedBy(1)?.y ?? 0
    expect(page.frames.at(-1)?.watching?.seat).toBe(1)
    expect(y - (page.frames.at(-1)?.heroes[0]?.y ?? 0)).toBeLessThan(3)
  })

  it('says what is wrong with a call or a definition', async () => {
    const { room, player } = await play(1)
    const ann = player(1)
    const watch = (...given: Parameters<typeof ann.watch>) => room.call(() => ann.watch(...given))
    expect(() => watch(ann, { msAgo: 3_001 })).toThrow(/allows 0 to 3000.*maxMsAgo/)
    expect(() => watch(ann, { msAgo: Number.NaN })).toThrow(/msAgo: NaN/)
    expect(() => watch(ann, { forMs: 0 })).toThrow(/forMs: 0/)
    expect(() => watch(2 as never)).toThrow(/2, which is no player.*players\.get/)
    expect(() => makeGame(watchable({ maxMsAgo: 10_001 }))).toThrow(/maxMsAgo/)
    expect(() => makeGame(true as never)).toThrow(/watchable/)
    const plain = testMatch(makeGame(undefined), joining)
    await plain.join()
    expect(() => plain.room.call(() => plain.room.players.get(1)?.watch(undefined))).toThrow(
      /Add `watch: watchable\(\)`/,
    )
  })
})

describe('a kill cam', () => {
  it.each(['all', () => true] as const)(
    'shows in the present what the killer has predicted: %s',
    LONG,
    async (predict) => {
      const match = testMatch(makeGame(game.watch, predict), joining)
      const [ann, bo] = [await match.join(), await match.join({ network: { rttMs: 200 } })]
      for (const player of [ann, bo]) player.hold({ move: 1 })
      await match.run(1_500)
      const gapNow = ([a, b] = ann.state('hero')) => (a?.y ?? 0) - (b?.y ?? 0)
      const gap = gapNow()
      match.room.call(() => match.room.players.get(1)?.watch(match.room.players.get(2), { msAgo: 500 }))
      await match.run(300)
      const frame = new Promise<FrameInfo>((resolve) => ann.room.onFrame((_, info) => resolve(info)))
      await match.run(50)
      expect((await frame).own).toBe(2)
      expect(gapNow()).toBeCloseTo(gap, 1)
    },
  )

  it.each([{}, NEAR, TIGHT])(
    'shows the past with the view lag of the killer, and nothing after the call: %j',
    LONG,
    async (rules) => {
      const { lab, room, first, join, player } = await play(1, rules, { sample: () => ({ move: 1 }) })
      const killer = await join({ path: { rttMs: 200 }, sample: () => ({ move: -1 }) })
      await lab.run(1_500)
      killer.room.press('fire')
      const atShot = killer.frames.at(-1)
      await lab.run(2_400)
      const calledTick = room.tick + 1
      room.call(() => player(1).watch(player(2), { msAgo: 3_000 }))
      let shown: Page['frames'][number] | undefined
      first.room.onEvent('shot', () => queueMicrotask(() => (shown = first.frames.at(-1))))
      await lab.run(3_400)
      expect(shown?.heroes[0]?.y).toBe(atShot?.heroes[0]?.y)
      expect(shown?.heroes[1]?.y).toBeCloseTo(atShot?.heroes[1]?.y ?? 0, 2)
      expect(first.watched.length).toBeGreaterThan(87)
      expect(first.watched[0]?.tick).toBeLessThan(calledTick - 176)
      expect(first.watched.at(-1)?.tick).toBeLessThanOrEqual(calledTick)
      expect([player(1).watching, first.frames.at(-1)?.watching]).toEqual([undefined, undefined])
    },
  )

  it.each([{}, NEAR])(
    'plays on when the killer has left, but shows no other player of its seat: %j',
    LONG,
    async (rules) => {
      const { lab, room, first, others, join, player } = await play(2, rules)
      const replace = async (page: Page | undefined, ammo: number) => {
        await page?.room.leave()
        await lab.run(100)
        const next = await join()
        room.call(() => Object.assign(room.world.hero.ownedBy(2) ?? {}, { ammo }))
        await lab.run(600)
        return next
      }
      room.call(() => Object.assign(room.world.hero.ownedBy(2) ?? {}, { ammo: 50 }))
      const killer = await replace(others[0], 12)
      room.call(() => player(1).watch(player(2), { msAgo: 3_000, forMs: 9_000, secrets: true }))
      await replace(killer, 70)
      await lab.run(800)
      expect(first.watched.length).toBeGreaterThan(15)
      expect(new Set(first.watched.map(({ heroes }) => heroes[1]?.ammo))).toEqual(new Set([12]))
      expect([player(1).watching, first.frames.at(-1)?.watching]).toEqual([undefined, undefined])
    },
  )
})
