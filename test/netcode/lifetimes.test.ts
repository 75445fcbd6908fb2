/** A rival's bullets are drawn and hit from their spawn to their despawn. */

import type { Rules } from '@tickmesh/server/host'
import { circle, defineGame, fixed, float32, int, linear, openJournal, press, watchable } from '@tickmesh/shared'
import type { ShapeOf } from '@tickmesh/shared/internal'
import { expect, it } from 'vitest'
import { Lab } from '../../bench/src/lab/lab.ts'
import { RecordingCursor } from '../../client-sdk/src/replay/recording-cursor.ts'

const KINDS = ['straight', 'curved', 'stepped'] as const
type Kind = (typeof KINDS)[number]
type Bullets = Readonly<Record<Kind, Iterable<{ readonly id: number; readonly x: number }>>>
/** The x of each bullet, by its id. */
type Places = Record<number, number>

const MUZZLE = 100
const PER_TICK = 15
const place = fixed(0, 2_000, 1 / 256)
const placesOf = (world: Bullets): Places =>
  Object.fromEntries(KINDS.flatMap((kind) => [...world[kind]].map(({ id, x }) => [id, x])))

/** A bullet flies for `ticks`. In the last of them, it stops `short` of a whole tick's distance. */
function makeRange(snapshotRate = 20, short = 0) {
  const flights = new Map<number, { kind: Kind; from: number; to: number }>()
  const judged = new Map<number, { places: Places; found: number[] }>()
  const fields = { x: place, y: place, ticks: int(0, 99) }
  const bullet = { max: 3, hitbox: circle(1) }
  const hasEnded = (flying: { x: number; ticks: number }) => {
    if (--flying.ticks === 0) flying.x -= short
    return flying.ticks === 0
  }
  const game = defineGame({
    id: 'range',
    snapshotRate,
    watch: watchable({ maxMsAgo: 2_000 }),
    input: { look: press({ frame: int(0, 9_999) }) },
    entities: {
      hero: {
        fields: { x: place, y: place },
        step(hero, { look }, ctx) {
          if (!look || ctx.predicting) return
          const found: number[] = []
          ctx.seenBy(hero).within(MUZZLE, 0, 29, (id) => void found.push(id))
          judged.set(look.frame, { found, places: placesOf(ctx.seenBy(hero).world) })
        },
      },
      straight: {
        ...bullet,
        fields: { ...fields, vx: fixed(0, 900, 1, { initial: 60 * PER_TICK }) },
        motion: linear(['x', 'vx']),
        step(flying, _input, ctx) {
          ctx.move(flying)
          if (hasEnded(flying)) ctx.despawn(flying)
        },
      },
      curved: {
        ...bullet,
        fields: { ...fields, height: place },
        motion(flying) {
          flying.x += PER_TICK
          flying.height += flying.x / 100
        },
        step(flying, _input, ctx) {
          ctx.move(flying)
          if (hasEnded(flying)) ctx.despawn(flying)
        },
      },
      stepped: {
        ...bullet,
        fields: { ...fields, x: float32() },
        step(flying, _input, ctx) {
          flying.x += PER_TICK
          if (hasEnded(flying)) ctx.despawn(flying)
        },
      },
    },
  })
  return { game, flights, judged }
}
type Range = ShapeOf<ReturnType<typeof makeRange>['game']>

interface Setting {
  readonly rules?: Partial<Rules<Range>>
  readonly path?: { readonly ordered?: boolean; readonly loss?: number }
  readonly viewer?: 'spectator' | 'kill cam' | 'idle player'
  readonly snapshotRate?: number
  readonly short?: number
}

/** The tables are mostly full, so new bullets take the rows of those that have just ended. */
async function play({ rules, path, viewer, snapshotRate, short }: Setting) {
  const { game, flights, judged } = makeRange(snapshotRate, short)
  const parts: Uint8Array[] = []
  const lab = new Lab<Range>({
    game,
    seed: 1,
    spectators: {},
    groupsTicks: rules?.groupsTicks === true,
    record: () => ({ sink: { write: (bytes) => void parts.push(bytes), end() {} }, startedAt: '' }),
    rules: {
      ...rules,
      onJoin(room, player) {
        room.spawn('hero', { owner: player.seat, x: MUZZLE })
        if (player.seat === 2) room.schedule('watch', 2_500)
        else room.scheduleEvery('fire', viewer === 'idle player' ? 3_017 : 34)
      },
      timers: {
        watch: ({ players }) => players.get(2)?.watch(players.get(1), { msAgo: 2_000, forMs: 9_000 }),
        fire(room) {
          for (const kind of KINDS) {
            if (room.world[kind].count === 3) continue
            // Briefer bullets need an extra snapshot. Spectators get none, and with `visible` it leaves out other new entities.
            const ticks = (viewer === 'spectator' || rules?.interest?.visible ? 4 : 2) + Math.floor(room.random() * 14)
            // Timers run before the steps, so the bullet reaches the muzzle in this tick.
            const { id } = room.spawn(kind, { x: MUZZLE - PER_TICK, ticks })
            flights.set(id, { kind, from: room.tick, to: room.tick + ticks - 1 })
          }
        },
      },
    },
  })
  const options = { path: { rttMs: 60, ...path }, displayHz: 97 }
  const player = await lab.join(options)
  let room = player
  if (viewer === 'spectator') room = await lab.join({ ...options, spectateMs: 500 })
  if (viewer === 'kill cam') room = await lab.join(options)
  await lab.run(viewer === 'kill cam' ? 3_500 : 1_500)
  const frames: { tick: number; places: Places }[] = []
  const stop = room.onFrame((view, { viewTick, watching }) => {
    if (viewer === 'kill cam' && !watching) return
    if (room === player && viewer !== 'idle player' && frames.length % 5 === 0)
      room.press('look', { frame: frames.length })
    frames.push({ tick: viewTick, places: placesOf(view) })
  })
  await lab.run(viewer === 'idle player' ? 8_500 : 2_000)
  stop()
  await lab.run(300)
  expect(room.stats.checkFailures).toBe(0)
  const served = lab.host.rooms.get('main')
  served?.call(() => served.close())
  await lab.run(100)
  return { game, flights, judged, frames, recording: new Uint8Array(Buffer.concat(parts)) }
}
type Played = Awaited<ReturnType<typeof play>>

/** Lists the bullets that a frame lacks, has too many, or has in the wrong place. The ends may be off by `margin` ticks. */
function faultsOf({ flights, frames }: Played, kinds: readonly Kind[] = KINDS, margin = 0.05): string[] {
  expect(frames.filter(({ places }) => Object.keys(places).length > 0).length).toBeGreaterThan(20)
  return frames.flatMap(({ tick, places }) =>
    [...flights].flatMap(([id, { kind, from, to }]) => {
      const x = places[id]
      const inside = Math.min(tick - from, to - tick)
      const tolerance = to - tick < margin ? Math.max(1, margin * PER_TICK) : 1
      const isPlaced = !kinds.includes(kind) || Math.abs((x ?? 0) - MUZZLE - (tick - from) * PER_TICK) < tolerance
      const isRight = x === undefined ? inside < margin : inside > -margin && isPlaced
      return isRight ? [] : `${kind} of the ticks ${from} to ${to} is at ${x} in ${tick}`
    }),
  )
}

function expectJudgedAsDrawn({ judged, frames }: Played): void {
  expect(judged.size).toBeGreaterThan(30)
  for (const [frame, { places, found }] of judged) {
    expect(places).toEqual(frames[frame]?.places)
    const near = Object.entries(places).filter(([, x]) => x <= MUZZLE + 30)
    expect(new Set(found)).toEqual(new Set(near.map(([id]) => Number(id))))
  }
}

const grid = { radius: 900, around: ['hero'] } as const
/** A budget would make some of these many new bullets wait. */
const interest = { grid, budgetBytesPerSecond: Infinity }
const LONG = { tags: ['long'] }

it('bullets fly evenly from their spawn to their despawn, on the screen, for shots and in a replay', async () => {
  const played = await play({})
  expect(faultsOf(played)).toEqual([])
  expectJudgedAsDrawn(played)

  const cursor = new RecordingCursor(openJournal(played.recording, played.game))
  const frames = Array.from({ length: 400 }, () => {
    cursor.advance(0.3, () => {})
    cursor.compose()
    return { tick: cursor.position, places: placesOf(cursor.shown.byName as unknown as Bullets) }
  })
  expect(faultsOf({ ...played, frames }, ['straight'])).toEqual([])
})

it.for<Setting>([
  { path: { ordered: false } },
  { snapshotRate: 10 },
  { snapshotRate: 60 },
  { rules: { groupsTicks: true } },
  { rules: { interest } },
  { rules: { interest }, path: { ordered: false } },
])('they do so with %j', LONG, async (setting) => {
  const played = await play(setting)
  expect(faultsOf(played)).toEqual([])
  expectJudgedAsDrawn(played)
})

it.for(['spectator', 'idle player'] as const)('they do so for this viewer: %s', LONG, async (viewer) => {
  expect(faultsOf(await play({ viewer }))).toEqual([])
})

it('a kill cam shows them to within a tick', LONG, async () => {
  expect(faultsOf(await play({ viewer: 'kill cam' }), ['straight'], 1.3)).toEqual([])
})

it('a bullet that its last step stops at a wall is never drawn behind the wall', LONG, async () => {
  const { flights, frames } = await play({ short: 10 })
  const gaps = [...flights].flatMap(([id, { from, to }]) =>
    frames.map(({ places }) => MUZZLE + (to - from) * PER_TICK - 10 - (places[id] ?? 0)),
  )
  expect(Math.min(...gaps)).toBeGreaterThanOrEqual(0)
  expect(Math.min(...gaps)).toBeLessThan(1)
})

it('clients do not learn where an entity that `visible` can hide was spawned or despawned', LONG, async () => {
  const rules = { interest: { ...interest, visible: () => true } }
  const played = await play({ rules, short: 10 })
  expect(faultsOf(played, ['straight'])).toEqual([])
  expectJudgedAsDrawn(played)
  expect(played.frames).toEqual((await play({ rules, short: 5 })).frames)
})

it.for<Setting>([
  { path: { ordered: false, loss: 0.15 } },
  { path: { ordered: false, loss: 0.15 }, rules: { interest } },
  {
    path: { ordered: false, loss: 0.15 },
    rules: { interest: { grid: { ...grid, radius: 60 }, hitsHidden: false } },
  },
  { path: { ordered: false }, rules: { interest: { grid, budgetBytesPerSecond: 1_000, hitsHidden: false } } },
])('shots find them as they were drawn, with %j', LONG, async (setting) => {
  expectJudgedAsDrawn(await play(setting))
})
