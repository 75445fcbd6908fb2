/** Tests that rivals slide instead of jumping after a stall, and that shots find them where they were drawn. */
import type { Rules } from '@tickmesh/server'
import {
  axis,
  button,
  circle,
  defineGame,
  type Field,
  fixed,
  float32,
  int,
  openJournal,
  press,
  Replay,
} from '@tickmesh/shared'
import { type Link, packBlend, STARVED_KEY, SUB_TICK_KEY, TAKEN_BACK_KEY } from '@tickmesh/shared/internal'
import { describe, expect, it } from 'vitest'
import type { RoomClient } from '../../client-sdk/src/play/room-client.ts'
import { hasPossibleBlends } from '../../server/src/room/inputs/blend-validator.ts'
import { Lab } from '../../tickmesh/src/testing/lab.ts'
import { FrozenLink } from './frozen-link.ts'
import { changingOrigins } from './modified-client.ts'

const DISPLAY_HZ = 144
/** How far a runner moves in a tick, and in a frame. */
const WAY = 100
const FRAME_WAY = (WAY * 60) / DISPLAY_HZ

function makeGame(place = fixed(-100_000, 100_000, 1)) {
  const shots = { client: [] as number[][], server: [] as number[][] }
  const game = defineGame({
    id: 'blends',
    tickRate: 60,
    snapshotRate: 20,
    input: { run: axis(), trigger: button(), fire: press({ y: int(-100_000, 100_000) }), dash: press() },
    entities: {
      hero: {
        fields: { x: place, y: place, seenY: place, fuel: fixed(-100_000, 100_000, 1), shots: int(0, 999) },
        hitbox: circle(1),
        motion(hero, { run }) {
          hero.y += run * WAY
          hero.fuel += run * WAY
        },
        step(hero, { fire, dash, trigger }, ctx) {
          ctx.move(hero)
          if (dash) hero.y += 15 * WAY
          if (trigger) hero.seenY = ctx.seenBy(hero).world.hero.ownedBy(2)?.y ?? 0
          if (!fire) return
          const seen = ctx.seenBy(hero)
          const hit = seen.raycast(hero, 0, { origin: { x: 500, y: fire.y } })
          hero.seenY = seen.world.hero.ownedBy(2)?.y ?? 0
          shots[ctx.predicting ? 'client' : 'server'][hero.shots++] = [hero.seenY, hit ? 1 : 0]
        },
      },
      crate: { fields: { x: place, y: place } },
    },
  })
  return { game, shots }
}

type Shape = NonNullable<ReturnType<typeof makeGame>['game']['shape']>

interface Options {
  readonly place?: Field<number, 'public'>
  readonly rules?: Rules<Shape>
  /** Changes each origin that the first player sends. */
  readonly lie?: (origin: readonly number[]) => number[]
}

/** The first player watches the second one run. */
async function duel({ place, rules = {}, lie }: Options = {}) {
  const { game, shots } = makeGame(place)
  const chunks: Uint8Array[] = []
  const lab = new Lab({
    game,
    rules: {
      onCreate: (room) => void room.spawn('crate', {}),
      onJoin: (room, { seat }) => void room.spawn('hero', { owner: seat, x: 1_000 * (seat - 1) }),
      ...rules,
    },
    seed: 1,
    development: false,
    record: () => ({ sink: { write: (bytes) => void chunks.push(bytes), end() {} }, startedAt: '' }),
  })
  const [downlink, uplink] = [new FrozenLink(false), new FrozenLink(false)]
  const path = { rttMs: 40, ordered: true }
  const input = { run: 1 }
  const held = { trigger: false }
  const sample = () => held
  const tapClient = (link: Link) => (lie ? changingOrigins(link, game, lie) : link)
  const shooter = await lab.join({
    path,
    room: 'main',
    sample,
    displayHz: DISPLAY_HZ,
    tapServer: downlink.tap,
    tapClient,
  })
  const runner = await lab.join({ path, room: 'main', sample: () => input, tapClient: uplink.tap })
  const ys: number[] = []
  const aimed: number[][] = []
  shooter.onFrame(({ hero }) => void ys.push(hero.ownedBy(2)?.y ?? 0))
  await lab.run(1_500)
  ys.length = 0
  return {
    game,
    lab,
    shots,
    aimed,
    ys,
    held,
    chunks,
    playback: (Reflect.get(shooter, 'client') as RoomClient).display.playback,
    shooter,
    runner,
    downlink,
    uplink,
    /** The runner's move in each frame so far. */
    moves: () => ys.slice(1).map((y, n) => y - (ys[n] ?? 0)),
    /** The runner turns while the link stalls, `ms` before the stall ends. */
    async turnInStall(link: FrozenLink, ms: number) {
      link.freeze()
      await lab.run(20)
      input.run = -input.run
      await lab.run(ms)
      link.thaw()
    },
    async shoot(count: number) {
      for (let n = 0; n < count; n++) {
        await lab.run(35)
        const y = ys.at(-1) ?? 0
        shooter.press('fire', { y })
        aimed.push([y, 1])
      }
    },
  }
}

const longest = (moves: number[]) => Math.max(...moves.map(Math.abs))
const INTEREST = { interest: { visible: () => true } }

describe.each([
  ['snapshots replace an extrapolation', 'downlink', 170],
  ['the server takes a guess back', 'uplink', 90],
] as const)('when %s', (_, link, stallMs) => {
  it.each([{}, INTEREST])('a rival slides, and shots hit it where it was drawn: %j', async (rules) => {
    const match = await duel({ rules })
    await match.turnInStall(match[link], stallMs)
    await match.shoot(12)
    await match.lab.run(300)
    const moves = match.moves()
    expect(longest(moves)).toBeLessThan(2.2 * FRAME_WAY)
    expect(moves.filter((move) => move < -1.6 * FRAME_WAY).length).toBeGreaterThan(10)
    expect(longest(moves.slice(-20))).toBeLessThan(1.2 * FRAME_WAY)
    expect(match.shots.server).toEqual(match.aimed)
    expect(match.shots.client).toEqual(match.aimed)
  })

  it('a float32 position slides, too, and another value that the motion changes does not', async () => {
    const match = await duel({ place: float32() })
    const fuels: number[] = []
    match.shooter.onFrame(({ hero }) => void fuels.push(hero.ownedBy(2)?.fuel ?? 0))
    await match.turnInStall(match[link], stallMs)
    await match.shoot(12)
    await match.lab.run(300)
    expect(longest(match.moves())).toBeLessThan(2.2 * FRAME_WAY)
    expect(longest(fuels.slice(1).map((fuel, n) => fuel - (fuels[n] ?? 0)))).toBeGreaterThan(3 * FRAME_WAY)
    expect(match.shots.server.map(([y]) => y)).toEqual(match.aimed.map(([y]) => y))
  })

  it('an int position, which is not interpolated, jumps little more than from snapshot to snapshot', async () => {
    const match = await duel({ place: int(-100_000, 100_000) })
    await match.turnInStall(match[link], stallMs)
    await match.shoot(12)
    await match.lab.run(300)
    expect(longest(match.moves())).toBeLessThan(4 * WAY)
    expect(match.shots.server).toEqual(match.aimed)
  })
})

it('a starved screen moves a rival in every frame, and shots hit it there', async () => {
  const match = await duel()
  match.downlink.freeze()
  await match.shoot(4)
  expect(match.playback.starved).toBe(true)
  expect(Math.min(...match.moves())).toBeGreaterThan(0.8 * FRAME_WAY)
  match.downlink.thaw()
  await match.lab.run(200)
  expect(match.shots.server).toEqual(match.aimed)
})

it('a held trigger finds a blended rival where it was drawn, and a recording replays that', async () => {
  const match = await duel()
  await match.turnInStall(match.downlink, 170)
  const from = match.ys.length
  match.held.trigger = true
  await match.lab.run(300)
  match.lab.host.close()
  const replay = new Replay(openJournal(Buffer.concat(match.chunks), match.game))
  const seenYs = new Set<unknown>()
  while (replay.step()) seenYs.add(Reflect.get(replay.world.byName.hero?.ownedBy(1) ?? {}, 'seenY'))
  seenYs.delete(undefined)
  seenYs.delete(0)
  expect(seenYs.size).toBeGreaterThan(10)
  expect(match.ys.slice(from - 1)).toEqual(expect.arrayContaining([...seenYs]))
})

it('a dash is not blended on a connection without stalls', async () => {
  const match = await duel()
  match.runner.press('dash')
  await match.lab.run(300)
  expect(match.moves().filter((move) => move > 1.5 * FRAME_WAY).length).toBeLessThan(10)
  expect(longest(match.moves())).toBeGreaterThan(5 * FRAME_WAY)
})

it('a modified client cannot move a rival back by claiming a stall', async () => {
  const stall = packBlend({ from: 0, older: 30, newer: 30, start: 0 }, 30)
  const match = await duel({ lie: (origin) => [STARVED_KEY, stall, ...origin] })
  await match.shoot(6)
  await match.lab.run(200)
  expect(match.shots.server).toEqual(match.aimed)
})

it('the server believes only blends that a screen can have had', () => {
  const { game } = makeGame()
  const view = { older: 120, newer: 123, fraction: 0, oldestView: 115 }
  const believes = (origin: number[], changes = {}) =>
    hasPossibleBlends(game, origin, { ...view, ...changes }, { has: (tick) => tick % 3 === 0 })
  const starved = (from: number, older: number, start = 0) => [
    STARVED_KEY,
    packBlend({ from, older, newer: older + 3, start }, 120),
  ]
  const takenBack = (older: number) => [
    TAKEN_BACK_KEY,
    packBlend({ from: older, older, newer: older + 3, start: 0 }, 120),
  ]
  expect(believes([...starved(105, 111), ...starved(114, 117), ...takenBack(114), ...takenBack(117)])).toBe(true)
  expect(believes([SUB_TICK_KEY, 255], { newer: 120, fraction: 7 })).toBe(true)
  expect(believes(starved(99, 120), { oldestView: 100 })).toBe(true)
  const refused = {
    tooOld: believes(starved(99, 120)),
    neverSent: believes(starved(113, 117)),
    twice: believes([...starved(114, 117), ...starved(114, 117)]),
    takenBackTwice: believes([...takenBack(117), ...takenBack(117)]),
    inTheFuture: believes(starved(117, 120, 100)),
    over: believes(starved(93, 96)),
    tooMany: believes([105, 108, 111, 114, 117].flatMap(takenBack)),
    subTickOfInterpolation: believes([SUB_TICK_KEY, 10]),
    subTickWhenFrozen: believes([SUB_TICK_KEY, 10], { newer: 120, fraction: 9 }),
    longSubTick: believes([SUB_TICK_KEY, 256], { newer: 120 }),
  }
  expect(Object.entries(refused).filter(([, isBelieved]) => isBelieved)).toEqual([])
})

it('the delay covers stalls again once an entity without a motion has moved, but not after its teleport', async () => {
  let move: 'none' | 'teleport' | 'slide' = 'none'
  const onTick: Rules<Shape>['onTick'] = (room) => {
    for (const crate of room.world.crate) {
      if (move !== 'none') crate.x += 50
      if (move === 'teleport') crate.teleported()
    }
  }
  const { lab, playback } = await duel({ rules: { onTick } })
  const { downlink } = playback
  move = 'teleport'
  await lab.run(200)
  move = 'none'
  await lab.run(200)
  expect(downlink.slotsAJitterPeak).toBeGreaterThan(0)
  move = 'slide'
  await lab.run(200)
  expect(downlink.slotsAJitterPeak).toBe(0)
})
