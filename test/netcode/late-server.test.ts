/** A server that stands still for seconds costs no player its seat, its connection or a press. */
import type { Rules } from '@tickmesh/server/host'
import { defineGame, int, press } from '@tickmesh/shared'
import type { Link, ShapeOf } from '@tickmesh/shared/internal'
import { Lab, type LabOptions, type LabPlayerOptions } from 'tickmesh/testing/advanced'
import { describe, expect, it } from 'vitest'
import { FrozenLink } from './frozen-link.ts'
import { LateServer } from './late-server.ts'

const game = defineGame({
  id: 'late-server',
  input: { tap: press(), go: press({ n: int(0, 9_999) }) },
  entities: {
    hand: {
      max: 4,
      fields: { age: int(0, 999_999) },
      step(hand, input, ctx) {
        if (hand.age > 0) hand.age++
        if (input.tap > 0) ctx.command('tapped', { times: input.tap })
        if (input.go) ctx.command('went', input.go)
      },
    },
  },
  commands: { tapped: { times: int(0, 8) }, went: { n: int(0, 9_999) } },
})
type Hands = ShapeOf<typeof game>

const PATH = { rttMs: 40 }
const STANDBY = 'ws://standby'
const LOST = { code: 'CONNECTION_LOST', message: 'cut' } as const

interface Setting extends Pick<LabOptions<Hands>, 'limits' | 'graceMs'> {
  /** A standby either lets a page wait, or passes it on to the room's server. */
  readonly standby?: 'waits' | 'passes on'
  readonly rests?: boolean
  readonly onJoin?: () => Promise<void>
}

function lateLab({ standby, rests = false, onJoin, ...options }: Setting = {}) {
  const server = new LateServer()
  const got = { taps: 0, places: [] as number[], troubles: [] as string[] }
  const rules: Rules<Hands> = {
    onJoin(room, { seat }) {
      const spawn = () => void room.spawn('hand', { owner: seat, age: rests ? 0 : 1 })
      return onJoin === undefined ? spawn() : onJoin().then(() => spawn)
    },
    onDisconnect: (_room, _player, { code }) => void got.troubles.push(`away: ${code}`),
    onLeave: (_room, _player, { code }) => void got.troubles.push(`left: ${code}`),
    onSuspicion: (_room, _player, { kind, amount }) => void (amount > 0 && got.troubles.push(kind)),
    commands: {
      tapped(_room, { times }) {
        got.taps += times
      },
      went: (_room, { n }) => void got.places.push(n),
    },
  }
  const lab = new Lab({
    game,
    rules,
    seed: 1,
    development: false,
    spectators: {},
    ...options,
    tapTimer: server.tapTimer,
  })
  const stream = {
    heldTick: Number.POSITIVE_INFINITY,
    urls: [STANDBY],
    append() {},
    mayRest: true,
  } as const
  if (standby !== undefined) lab.host.runner.openRoom('main', { epoch: [1, 1, 1], created: {}, standby: stream })
  const dials: string[] = []
  const join = (more: Partial<LabPlayerOptions<Hands>> = {}) =>
    lab.join({
      path: PATH,
      displayHz: 0,
      tapServer: server.tapLink,
      redials({ url }) {
        dials.push(url)
        return url === STANDBY && standby === 'waits' ? new Promise(() => {}) : (more.path ?? PATH)
      },
      ...more,
    })
  const stall = (ms: number) => server.standsStill(() => lab.run(ms))
  return { lab, server, got, dials, join, stall, stream }
}

/** Presses five times a second through stalls of these lengths, between which the server runs for `gapMs`. */
async function pressThrough(stallsMs: readonly number[], gapMs: number, setting: Setting, ordered = true) {
  const { lab, server, got, dials, join } = lateLab(setting)
  const room = await join({ path: { ...PATH, ordered } })
  const states: string[] = []
  room.onConnection(({ state }) => states.push(state))
  let viewTick = Number.NaN
  room.onFrame((_view, frame) => {
    viewTick = frame.viewTick
  })
  const places: number[] = []
  const play = async (ms: number) => {
    for (let left = ms; left > 0; left -= 200) {
      room.press('tap')
      room.press('go', { n: places.length })
      places.push(places.length)
      await lab.run(Math.min(200, left))
    }
  }
  await play(1_000)
  for (const ms of stallsMs) {
    await server.standsStill(() => play(ms))
    await lab.run(gapMs)
  }
  await play(3_000)
  await lab.run(300)
  expect(got).toEqual({ taps: places.length, places, troubles: [] })
  expect(room.stats).toMatchObject({ reconnects: 0, droppedPresses: 0, refusedPresses: 0 })
  expect(room.connection.state).toBe('connected')
  // Play is normal again: the page is a little ahead of the server.
  expect(room.stats.predictedTick - (lab.host.rooms.get('main')?.tick ?? 0)).toBeLessThan(8)
  // It shows a moment that the server has sent.
  expect(viewTick).toBeLessThan(room.stats.serverTick + 1)
  return { states, dials }
}

const STALLS = [600, 1_200, 2_000, 4_500, 7_000, 10_500]
const REPEATED_STALLS = [
  [300, 20],
  [1_300, 300],
  [1_300, 1_500],
  [2_500, 1_000],
] as const

describe.each([undefined, 'waits', 'passes on'] as const)('a player whose server is late (standby: %s)', (standby) => {
  const setting = standby === undefined ? {} : { standby }

  it('keeps its link and all presses through a stall of 3 s, and its page is told of no lost link', {
    tags: ['long'],
  }, async () => {
    const { states, dials } = await pressThrough([3_000], 0, setting)
    expect(states).toEqual([])
    expect(dials).toEqual(standby === undefined ? [''] : ['', STANDBY])
  })

  for (const ms of STALLS)
    it(`does so through a stall of ${ms} ms`, { tags: ['long'] }, async () => {
      await pressThrough([ms], 0, setting)
      await pressThrough([ms], 0, setting, false)
    })

  for (const [ms, gapMs] of REPEATED_STALLS)
    it(`does so through stalls of ${ms} ms that are ${gapMs} ms apart`, { tags: ['long'] }, async () => {
      const { states } = await pressThrough(Array(6).fill(ms), gapMs, setting)
      expect(states).toEqual([])
    })
})

it('a page keeps its presses if a late snapshot comes before the notice that the server was late', async () => {
  const { lab, server, got, join, stream } = lateLab({ standby: 'waits' })
  const room = await join()
  await lab.run(1_000)
  const running = lab.host.runner.roomNamed('main')
  if (running === undefined) throw new Error('the room does not run')
  // The snapshot of this tick waits for the standby, whose answer the server reads in the middle of its stall.
  Object.assign(stream, { heldTick: running.match.tick })
  while (running.match.tick === stream.heldTick || running.match.tick % 3 !== 0) await lab.run(1)
  await server.standsStill(async () => {
    await lab.run(250)
    room.press('go', { n: 7 })
    await lab.run(600)
    Object.assign(stream, { heldTick: Number.POSITIVE_INFINITY })
    running.committed()
    await lab.run(100)
  })
  await lab.run(2_000)
  expect([got.places, room.stats.droppedPresses]).toEqual([[7], 0])
})

it.each([
  [200, 3],
  [1_000, 30],
])(
  'a player loses no press while its server stalls for up to %i ms, again and again',
  { tags: ['long'] },
  async (maxMs, gapMs) => {
    const { lab, server, got, join } = lateLab()
    const room = await join({ path: { rttMs: 1 } })
    await lab.run(1_000)
    let seed = maxMs
    const upTo = (max: number) => {
      seed = (seed * 1_103_515_245 + 12_345) % 2 ** 31
      return Math.ceil((max * seed) / 2 ** 31)
    }
    const endMs = lab.scheduler.now() + 30_000
    const places = Array.from({ length: 120 }, (_, n) => n)
    for (const n of places) lab.scheduler.at(lab.scheduler.now() + 250 * n, () => room.press('go', { n }))
    while (lab.scheduler.now() < endMs) {
      await server.standsStill(() => lab.run(upTo(maxMs)))
      await lab.run(upTo(gapMs))
    }
    await lab.run(4_000)
    expect(got.places).toEqual(places)
    // The first delays are too short to explain anything.
    expect(got.troubles.length).toBeLessThan(10)
  },
)

describe('the time for which the server stands still', () => {
  const limits = { idleMs: 1_500, stuckMs: 1_000, handshakeMs: 1_000 }

  it('is no silence of a player or a spectator, and no missing acknowledgement', async () => {
    const { lab, got, dials, join, stall } = lateLab({ limits })
    const rooms = [await join(), await join({ spectateMs: 0 })]
    await stall(3_000)
    await lab.run(2_000)
    expect([rooms.map(({ open }) => open), got.troubles, dials]).toEqual([[true, true], [], ['']])
  })

  it('costs a distant spectator who has just joined no snapshots afterwards', async () => {
    const { lab, join, stall } = lateLab()
    const player = await join()
    const spectator = await join({ spectateMs: 0, path: { rttMs: 400 } })
    await stall(1_000)
    await lab.run(3_000)
    const before = player.stats.frames - spectator.stats.frames
    await lab.run(2_000)
    expect(Math.abs(player.stats.frames - spectator.stats.frames - before)).toBeLessThan(2)
  })

  it('hides no client that is really silent', async () => {
    const { lab, got, join, stall } = lateLab({ limits })
    const up = new FrozenLink(false)
    await join({ tapClient: up.tap, redials: () => undefined })
    await lab.run(200)
    up.freeze()
    await stall(3_000)
    await lab.run(1_200)
    expect(got.troubles).toEqual(['away: TOO_SLOW'])
  })

  it('does not count for the hello', async () => {
    const { server, join, lab } = lateLab({ limits })
    let joining: Promise<{ open: boolean }> | undefined
    await server.standsStill(async () => {
      joining = join()
      await new Promise<void>((resolve) => lab.scheduler.at(3_000, resolve))
    })
    expect((await joining)?.open).toBe(true)
  })

  it('does not count for an `async` onJoin', { tags: ['long'] }, async () => {
    const passVirtualMs = (ms: number) => new Promise<void>((done) => lab.scheduler.at(lab.scheduler.now() + ms, done))
    const { lab, server, join } = lateLab({
      async onJoin() {
        await passVirtualMs(10)
        // In one step, because a lab lets real time pass between its steps while a player waits for onJoin.
        await server.standsStill(async () => void lab.scheduler.runUntil(lab.scheduler.now() + 10_500))
        await passVirtualMs(50)
      },
    })
    expect((await join()).open).toBe(true)
  })

  it('is no part of the grace time', async () => {
    const { lab, got, join, stall } = lateLab({ graceMs: 2_000 })
    let link: Link | undefined
    await join({ tapClient: (near) => (link = near), redials: () => undefined })
    await lab.run(200)
    link?.close(LOST)
    await lab.run(500)
    await stall(5_000)
    await lab.run(1_200)
    expect(got.troubles).toEqual(['away: CONNECTION_LOST'])
    await lab.run(600)
    expect(got.troubles.at(-1)).toBe('left: CONNECTION_LOST')
  })

  it('does not make the press too late that wakes a resting room', async () => {
    const { lab, server, got, join } = lateLab({ rests: true })
    const room = await join()
    await lab.run(3_000)
    expect(lab.host.runner.roomNamed('main')?.lifecycle.idle.isOn).toBe(true)
    room.press('go', { n: 7 })
    await server.standsStill(() => lab.run(3_000))
    await lab.run(1_000)
    expect(got).toEqual({ taps: 0, places: [7], troubles: [] })
  })
})

it('a player whose link has died comes back at once, although its server is late again and again', async () => {
  const { lab, server, join, stall } = lateLab({ standby: 'passes on' })
  const ends = [new FrozenLink(false), new FrozenLink(false)] as const
  let links = 0
  const room = await join({
    tapClient: (link) => (links === 1 ? ends[0].tap(link) : link),
    tapServer: (link) => server.tapLink(++links === 1 ? ends[1].tap(link) : link),
  })
  for (const end of ends) end.freeze()
  for (let n = 0; n < 5; n++) {
    await stall(500)
    await lab.run(500)
  }
  expect(room.stats.reconnects).toBe(1)
})

it.each([
  ['a player', {}],
  ['a spectator', { spectateMs: 0 }],
])('%s whose snapshots are too old to play with acknowledges them, and stays', { tags: ['long'] }, async (_, role) => {
  const { lab, got, dials, join } = lateLab({ limits: { stuckMs: 4_000 } })
  if ('spectateMs' in role) await join()
  const room = await join({ path: { rttMs: 2_400 }, ...role })
  await lab.run(6_000)
  expect([room.open, got.troubles, dials, room.stats.bytesOutByKind.inputs]).toEqual([true, [], [], 0])
})

it('a player who has only acknowledged snapshots gets the whole grace time', async () => {
  const { lab, got, join } = lateLab()
  let link: Link | undefined
  await join({ path: { rttMs: 2_400 }, tapClient: (near) => (link = near), redials: () => undefined })
  await lab.run(1_000)
  link?.close(LOST)
  await lab.run(4_000)
  expect(got.troubles).toEqual(['away: CONNECTION_LOST'])
})
