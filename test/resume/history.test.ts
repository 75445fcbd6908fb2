/** The console's past: what a room keeps, what a clip shows, and which shots it notes. */
import { circle, defineGame, fixed, int, openJournal, press, toPlain } from '@tickmesh/shared'
import { JournalVerifier, type Replica } from '@tickmesh/shared/internal'
import { describe, expect, it } from 'vitest'
import { duelRules, makeDuel } from '../../bench/src/lab/duel.ts'
import { Lab } from '../../bench/src/lab/lab.ts'
import { pilot } from '../../bench/src/lab/pilot.ts'
import { keepPast, pastOf, ReplayBufferController } from '../../server/src/features/console/replay-buffer-controller.ts'
import type { ReplayClip } from '../../server/src/features/console/replay-clip.ts'
import { TimeSlicedJobs } from '../../server/src/tick/time-sliced-jobs.ts'
import { tableWith } from '../idle/table-game.ts'
import { ResumeRig, WAYS } from './resume-rig.ts'

/** Steps, and `opaque`, count their calls in a variable that is not part of the match. */
function countingGame(max: number) {
  const calls = { count: 0 }
  const count = () => void calls.count++
  const game = defineGame({
    ...{ id: 'counting', tickRate: 10, snapshotRate: 10, input: {} },
    opaque: { create: count, save: () => Uint8Array.of(1), load: count },
    entities: {
      dot: {
        max: Math.max(2, max),
        fields: { x: int(0, 1e6) },
        step(dot) {
          count()
          dot.x = calls.count % 1e6
        },
      },
    },
  })
  return { game, calls }
}

function open(game, rules, options = {}) {
  const lab = new Lab({ game, rules, seed: 1, development: false, keepPast, ...options })
  const join = (more = {}) => lab.join({ path: { rttMs: 0 }, displayHz: 0, ...more })
  const core = () => lab.host.runner.roomNamed('main')
  return { lab, join, core }
}

function dots(count: number, options = {}) {
  const { game, calls } = countingGame(count)
  const onCreate = (room) => {
    for (let n = 0; n < count; n++) room.spawn('dot', {})
  }
  return { game, calls, ...open(game, { onCreate }, options) }
}

const atOnce = async (run) => run()
const intsOf = ({ sim }: Pick<Replica, 'sim'>) => [...sim.world.ints]

async function checked(clip: ReplayClip, game) {
  const journal = openJournal(await clip.file(), game)
  const check = new JournalVerifier(journal)
  while (check.step());
  return check.replay
}

describe('the past of a room', () => {
  it('shows each of the last 30 s as it was, in any order, however long the match goes on', {
    tags: ['long'],
  }, async () => {
    const { lab, join, core } = dots(2)
    await join()
    const past = pastOf(core().backup)
    const worlds = new Map<number, number[]>()
    await lab.run(5_000)
    expect(past.look()).toMatchObject({ firstTick: 1, shorter: 'young' })
    for (let n = 0; n < 400; n++) {
      await lab.run(100)
      worlds.set(core().match.tick, intsOf(core().match))
    }
    const clip = past.hold()
    expect([clip.lastTick - clip.firstTick, past.look().shorter]).toEqual([300, undefined])
    await lab.run(45_000)
    const ticks = [clip.lastTick, clip.firstTick, 301, 300, 302, 302, 399, 401, 200]
    const shown = await Promise.all(ticks.map((tick) => past.clip(clip.lastTick).at(tick, atOnce, intsOf)))
    expect(shown).toEqual(ticks.map((tick) => worlds.get(tick)))
  })

  it('runs no code of the game, and gives a recording that is checked, without the secret seed', async () => {
    const { lab, join, core, game, calls } = dots(2)
    await join()
    await lab.run(12_000)
    const clip = pastOf(core().backup).hold()
    const before = calls.count
    for (const tick of [110, 50, 3]) await clip.at(tick, atOnce, intsOf)
    await clip.file()
    expect(calls.count).toBe(before)
    const replay = await checked(clip, game)
    expect([...replay.world.ints]).toEqual([...core().match.sim.world.ints])
    expect([replay.players.size, replay.journal.head.secretSeed]).toEqual([1, undefined])
  })

  it('is packed and read in slices, between which the ticks of a large room run', { tags: ['long'] }, async () => {
    const { lab, join, core, game } = dots(1_000)
    const slowly = new TimeSlicedJobs({ nowMs: () => (slowMs += 2), wakeAt: (_ms, run) => void slices.push(run) })
    const slices: (() => void)[] = []
    let slowMs = 0
    /** Runs a tick before each slice, and returns how many slices there were. */
    const finish = async () => {
      let count = 0
      for (await lab.run(100); slices.length > 0; count++) await lab.run(100).then(slices.shift())
      return count
    }
    Reflect.get(lab.host.runner, 'parts').slicedJobs = slowly
    await join()
    await lab.run(100)
    await finish()
    await lab.run(10_000)
    const past = pastOf(core().backup)
    const whilePacking = { clip: past.hold(), world: intsOf(core().match) }
    expect(await finish()).toBeGreaterThan(2)
    for (const { clip, world } of [whilePacking, { clip: past.hold(), world: intsOf(core().match) }]) {
      const [shown, replay] = [clip.at(clip.lastTick, atOnce, intsOf), checked(clip, game)]
      expect(await finish()).toBeGreaterThan(2)
      expect([await shown, [...(await replay).world.ints]]).toEqual([world, world])
    }
  })

  it.each([
    [100_000, 'memory'],
    [100, 'too-large'],
  ])('with %i bytes, stays within them and says "%s"', { tags: ['long'] }, async (maxBytes, shorter) => {
    const keepLess = (backup) => {
      backup.parts.features.add(new ReplayBufferController(backup.parts, maxBytes))
      keepPast(backup)
    }
    const { lab, join, core } = dots(100, { keepPast: keepLess })
    await join()
    const past = pastOf(core().backup)
    let max = 0
    await lab.runUntil(() => {
      max = Math.max(max, past.look().bytes)
    }, 32_000)
    expect([max <= maxBytes, past.look().shorter]).toEqual([true, shorter])
    if (shorter === 'too-large') return expect(() => past.hold()).toThrow(/no past/)
    const clip = past.hold()
    expect(clip.lastTick - clip.firstTick).toBeGreaterThan(80)
    expect(await clip.at(clip.lastTick, atOnce, intsOf)).toEqual([...core().match.sim.world.ints])
  })

  it('without the option, is kept only while a console looks, and clips end', { tags: ['long'] }, async () => {
    const { lab, join, core } = dots(1, { keepPast: undefined })
    await join()
    await lab.run(1_000)
    expect(core().backup.parts.features.all).toEqual([])
    const past = pastOf(core().backup)
    const { lastTick } = past.look()
    await lab.run(1_000)
    expect(past.look()).toMatchObject({ firstTick: lastTick + 1, shorter: 'unwatched' })
    const names: number[] = []
    for (let n = 0; n < 4; n++) await lab.run(200).then(() => names.push(past.hold().lastTick))
    expect(() => past.clip(names[0])).toThrow(/is gone/)
    expect(past.clip(names[1]).lastTick).toBe(names[1])
    await lab.run(61_000)
    expect(past.look().bytes).toBe(0)
    await lab.run(1_000)
    expect(past.look().bytes).toBeGreaterThan(0)
  })

  it('lets a room rest as before, and has its rests, lists and grids', async () => {
    const [plain, kept] = [await tableWith(), await tableWith()]
    const { backup, match } = kept.lab.host.runner.roomNamed('main')
    const past = pastOf(backup)
    past.keepAlways()
    const ticks: number[] = []
    for (const { lab, room } of [kept, plain])
      for (const card of [7, 8]) {
        await lab.run(4_000)
        room.call(() => {
          room.world.pawn.at(0).cards.push(card)
          room.world.board.set(1, 2, card)
        })
        await lab.run(100)
        if (room === kept.room) ticks.push(match.tick)
      }
    const work = await kept.work(12_000)
    expect(work).toEqual(await plain.work(12_000))
    expect(work.ticks).toBeLessThan(30)
    const clip = past.hold()
    const read = ({ sim }) => [toPlain(sim.world.byName.pawn.at(0).cards), sim.world.byName.board.get(1, 2)]
    expect(await clip.at(ticks[1] + 300, atOnce, read)).toEqual([[7, 8], 8])
    expect(await clip.at(ticks[0] + 150, atOnce, read)).toEqual([[7], 7])
    expect((await checked(clip, match.game)).tick).toBe(match.tick)
  })

  it.each(['move', 'failover', 'waking'])('begins anew after a %s, and says so', { tags: ['long'] }, async (name) => {
    const way = WAYS[name]
    const resumeRig = new ResumeRig(way.game, { rests: false })
    await resumeRig.join('ann')
    resumeRig.room.call(() => resumeRig.room.spawn('box', { size: 3 }))
    resumeRig.rig.run(500)
    for (const { server } of resumeRig.rig.shards) Reflect.get(server.host.runner, 'options').keepPast = keepPast
    await way.go(resumeRig)
    resumeRig.rig.run(1_000)
    const past = pastOf(resumeRig.core.backup)
    expect(past.look().shorter).toBe('arrived')
    const replay = await checked(past.hold(), resumeRig.core.match.game)
    expect(replay.world.byName.box.at(0).size).toBe(3)
  })
})

describe('shots in the past', () => {
  const interest = { visible: () => true }
  it.each([{}, { interest }])(
    'have what the step saw, and where the target was, with %j',
    { tags: ['long'] },
    async (rules) => {
      const judged = new Map<string, unknown>()
      const game = makeDuel((shooter, predicting, seen, hit) => {
        const other = [...seen].find(({ id }) => id !== shooter.id)
        if (predicting || other === undefined) return
        const { match } = core()
        const real = match.history.find(match.tick - 1)
        const { offset, field } = game.entities[0].fields[0]
        const x = real[offset + (other.id < shooter.id ? 0 : 1)] * field.step
        judged.set(`${match.tick} ${shooter.id}`, { seen: [other.x, other.y, 0], x, isHit: hit === other.id })
      })
      const { lab, join, core } = open(game, { ...duelRules, ...rules }, { development: true, syncTest: true })
      await join({ path: { rttMs: 120 }, sample: () => ({ aim: 0 }), displayHz: 60 }).then(async (ann) => {
        await join({ sample: pilot(3, { fire: 0, rocket: 0 }).sample })
        for (let n = 0; n < 12; n++) await lab.run(150).then(() => ann.press('fire'))
      })
      await lab.run(300)
      const { shots } = pastOf(core().backup).hold()
      const noted = shots.map(({ tick, by, targets: [{ seen, real, hit }] }) => [
        `${tick} ${by.id}`,
        { seen, x: real[0], isHit: hit !== undefined },
      ])
      expect(noted).toEqual([...judged])
      expect(noted).toHaveLength(12)
      expect(shots.some(({ targets: [{ seen, real }] }) => Math.abs(seen[0] - real[0]) > 5)).toBe(true)
      expect(shots[5].tick - shots[5].seenTick).toBeGreaterThan(7)
      expect(shots[5].queries).toMatchObject([{ direction: [1, 0, 0] }])
    },
  )

  const looks = {
    'finds a new entity in a circle': (seen, me) => seen.within(me.x, me.y, me.reach, () => {}),
    'emits an event after it has read the seen world': (seen, _me, fire, ctx) =>
      fire && ctx.emit('rang', { count: seen.world.post.count }),
    'casts a ray after a press': (seen, me, fire) => fire && seen.raycast(me, 2),
  }
  it.each(Object.entries(looks))('include the one tick in which a step that always looks %s', async (_name, look) => {
    const place = { x: fixed(0, 100, 1), y: fixed(0, 100, 1) }
    const game = defineGame({
      ...{ id: 'looking', tickRate: 20, input: { fire: press() }, events: { rang: { count: int(0, 9) } } },
      entities: {
        me: {
          fields: { ...place, reach: int(0, 99) },
          step(me, { fire }, ctx) {
            if (fire) me.reach = 30
            look(ctx.seenBy(me), me, fire, ctx)
          },
        },
        post: { fields: place, hitbox: circle(1) },
      },
    })
    const onJoin = (room, { seat }) => {
      room.spawn('me', { owner: seat })
      for (const x of [90, 20, 80, 70]) room.spawn('post', { x })
    }
    const { lab, join, core } = open(game, { onJoin })
    const ann = await join()
    await lab.run(1_000)
    ann.press('fire')
    await lab.run(1_000)
    const { shots } = pastOf(core().backup).hold()
    expect(shots).toHaveLength(1)
    expect(shots[0].targets.map(({ seen }) => seen[0])).toEqual([20, 70, 80])
  })
})
