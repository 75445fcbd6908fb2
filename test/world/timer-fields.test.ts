/** `timer` fields in running matches: steps, screens, late inputs and idle rooms. Saves are in test/resume. */
import { openJournal, Replay } from '@tickmesh/shared'
import {
  bool,
  defineBots,
  defineCharacter,
  defineGame,
  fixed,
  grid,
  int,
  list,
  ownerOnly,
  parentRef,
  press,
  ranOut,
  record,
  serverOnly,
  timer,
  watchable,
} from 'tickmesh'
import { physics2d } from 'tickmesh/physics2d'
import { checkGame, testMatch } from 'tickmesh/testing'
import { Lab } from 'tickmesh/testing/advanced'
import { describe, expect, it } from 'vitest'
import { SpectatedCluster } from '../cluster/spectated-cluster.ts'
import { FrozenLink } from '../netcode/frozen-link.ts'

const RATE = 20
const LONG = { tags: ['long'] }
const PATH = { rttMs: 100 }

/** A press starts the fuse. The step counts its ends, and the rules list the ticks in which they see one. */
function fuses({ seconds = 2, hero = {}, rules = {}, definition = {}, development = true } = {}) {
  const game = defineGame({
    ...{ id: 'fuses', tickRate: RATE, snapshotRate: 10, watch: watchable({ maxMsAgo: 500 }), ...definition },
    input: { light: press() },
    entities: {
      hero: {
        fields: {
          ...{ x: fixed(0, 1000, 1 / 256), y: int(0, 1), ends: int(0, 99), hits: int(0, 99) },
          ...{ fuse: timer(30), own: ownerOnly(timer(30)), secret: serverOnly(timer(30)) },
        },
        step(hero, { light }) {
          if (ranOut(hero, 'fuse')) hero.ends++
          if (light) hero.fuse = seconds
        },
        ...hero,
      },
    },
  })
  const seen: number[] = []
  const errors: string[] = []
  const allRules = {
    rests: true,
    onJoin: (room, { seat }) => void room.spawn('hero', { owner: seat }),
    onTick(room) {
      for (const hero of room.world.hero) if (ranOut(hero, 'fuse')) seen.push(room.tick)
    },
    ...rules,
  }
  const log = ({ level, message }) => void (level === 'error' && errors.push(message))
  const lab = new Lab({ seed: 1, game, rules: allRules, development, log, spectators: { delayMs: 0 } })
  const room = () => lab.host.rooms.get('main')
  return { game, rules: allRules, lab, room, seen, errors, hero: (seat = 1) => room().world.hero.ownedBy(seat) }
}

/** For each frame that shows the fuse of seat 1 running: the tick at which it would end, by the frame's time. */
function endsShownTo(client, time: 'tick' | 'viewTick', leastLeft = 0): number[] {
  const ends: number[] = []
  client.onFrame((view, frame) => {
    const left = view.hero.ownedBy(1)?.fuse ?? 0
    if (left > leastLeft && left < 1.8) ends.push(frame[time] + left * RATE)
  })
  return ends
}

function expectAllNear(ends: number[], endTick: number): void {
  expect(ends.length).toBeGreaterThan(20)
  expect(Math.max(...ends.map((end) => Math.abs(end - endTick)))).toBeLessThan(0.02)
}

describe('a timer field', () => {
  it('rounds to the nearest tick, lasts at least one, and runs out once unless it is cancelled', async () => {
    const { lab, hero, room, seen } = fuses()
    await lab.join({ path: PATH, displayHz: 0 })
    await lab.run(200)
    const read = [0.001, 0.12, 0.13, 30].map(
      (seconds) => room().call(() => Object.assign(hero(), { fuse: seconds })).fuse,
    )
    expect(read).toEqual([0.05, 0.1, 0.15, 30])
    expect(room().call(() => room().spawn('hero', { secret: 0.5 })).secret).toBe(0.5)
    room().call(() => (hero().fuse = 0.5))
    const endTick = room().tick + 10
    await lab.run(1_000)
    expect([hero().fuse, hero().ends, seen]).toEqual([0, 1, [endTick + 1]])
    room().call(() => (hero().fuse = 0.5))
    await lab.run(200)
    room().call(() => (hero().fuse = 0))
    await lab.run(1_000)
    expect([hero().ends, seen.length]).toEqual([1, 1])
  })

  it.each([31, Number.POSITIVE_INFINITY, -1, Number.NaN])('refuses %d, also in production', async (seconds) => {
    for (const { lab, room, hero } of [fuses(), fuses({ development: false })]) {
      await lab.join({ path: PATH, displayHz: 0 })
      await lab.run(200)
      room().call(() => (hero().fuse = 5))
      expect(() => room().call(() => Object.assign(hero(), { fuse: seconds }))).toThrow(
        `hero.fuse was set to ${seconds}`,
      )
      expect(hero().fuse).toBe(5)
    }
  })

  it('is refused where it cannot work', () => {
    const places = [
      () => ({ input: { wait: timer(1) } }),
      () => ({ input: { cast: press({ wait: timer(1) }) } }),
      () => ({ events: { cast: { wait: timer(1) } } }),
      () => ({ commands: { cast: { wait: timer(1) } } }),
      () => ({ messages: { toServer: { cast: { wait: timer(1) } } } }),
      () => ({ messages: { toClient: { cast: { waits: list(timer(1), 2) } } } }),
      () => ({ entities: { hero: { fields: { waits: list(timer(1), 2) } } } }),
      () => ({ entities: { hero: { fields: { spell: record({ wait: timer(1) }) } } } }),
      () => ({ grids: { crops: grid(4, 4, timer(1)) } }),
    ]
    for (const place of places)
      expect(() => defineGame({ id: 'no', input: {}, entities: {}, ...place() })).toThrow(
        'is a timer, which works only',
      )
    for (const seconds of [0, -1, Number.NaN, 604_801]) expect(() => timer(seconds)).toThrow('unusable maximum')
    expect(() => fuses({ hero: { motion: (hero) => ranOut(hero, 'fuse') } })).toThrow('in a motion')
  })

  it('pauses while its entity is asleep', async () => {
    const { lab, room, hero, seen } = fuses()
    const shown = endsShownTo(await lab.join({ path: PATH }), 'tick')
    await lab.run(200)
    room().call(() => Object.assign(hero(), { fuse: 1, asleep: true, own: 1 }))
    await lab.run(2_000)
    expect([hero().fuse, hero().own, shown.at(-1) - shown.at(-2) > 0.3]).toEqual([1, 1, true])
    room().call(() => (hero().asleep = false))
    await lab.run(500)
    expect([hero().fuse, hero().own]).toEqual([0.5, 0.5])
    await lab.run(1_000)
    expect([hero().ends, seen.length]).toEqual([1, 1])
  })

  it('lets a room go idle, which reads the right time, and wakes for the tick in which it runs out', async () => {
    const { lab, hero, room, seen } = fuses()
    await lab.join({ path: PATH, displayHz: 0 })
    await lab.run(200)
    room().call(() => (hero().fuse = 8))
    const endTick = room().tick + 8 * RATE
    await lab.run(5_000)
    expect(room().stats.isResting).toBe(true)
    expect(hero().fuse).toBeCloseTo(3, 0)
    await lab.run(2_000)
    expect(room().stats.isResting).toBe(true)
    await lab.run(3_000)
    expect([hero().ends, seen]).toEqual([1, [endTick + 1]])
  })

  it('keeps a room awake while a step reads its time left', async () => {
    const step = (hero) => void (hero.fuse === 1 && hero.ends++)
    const { lab, hero, room } = fuses({ hero: { step } })
    await lab.join({ path: PATH, displayHz: 0 })
    await lab.run(200)
    room().call(() => (hero().fuse = 6))
    await lab.run(8_000)
    expect([hero().ends, room().stats.isResting]).toEqual([1, true])
  })

  it('costs no bytes while it runs, also if a motion reads it', LONG, async () => {
    const bytesWith = async (seconds: number) => {
      const motion = (hero) => {
        hero.x += hero.fuse > 10 ? 0.25 : 0.5
      }
      const { lab, room, hero } = fuses({ hero: { motion, step: undefined } })
      const ann = await lab.join({ path: PATH, displayHz: 0 })
      await lab.run(200)
      room().call(() => (hero().fuse = seconds))
      await lab.run(1_000)
      const before = ann.stats.bytesIn
      await lab.run(2_000)
      return ann.stats.bytesIn - before
    }
    expect((await bytesWith(9)) / (await bytesWith(0))).toBeLessThan(1.02)
  })
})

describe('a screen', () => {
  const interest = { visible: () => true }
  it.each([
    ['no interest', {}],
    ['interest', { rules: { interest } }],
  ])('reads a timer at the time at which its entity is drawn: %s', LONG, async (_, options) => {
    const { lab, room, seen, hero, errors } = fuses(options)
    const [ann, bob] = [await lab.join({ path: PATH }), await lab.join({ path: PATH })]
    const spectator = await lab.join({ path: PATH, spectateMs: 0 })
    const shown = [endsShownTo(ann, 'tick'), endsShownTo(bob, 'viewTick'), endsShownTo(spectator, 'viewTick')]
    let [longest, rivals] = [0, 0]
    ann.onFrame((view) => {
      longest = Math.max(longest, view.hero.ownedBy(1)?.fuse ?? 0)
    })
    bob.onFrame((view) => {
      rivals += view.hero.ownedBy(1)?.own ?? 0
    })
    await lab.run(600)
    room().call(() => (hero().own = 5))
    ann.press('light')
    await lab.run(2_600)
    for (const ends of shown) expectAllNear(ends, seen[0] - 1)
    expect([longest, rivals, errors]).toEqual([2, 0, []])
  })

  it('in a kill cam reads it at the time of the watched screen', LONG, async () => {
    const { lab, seen, room } = fuses()
    const [ann, bob, eve] = [
      await lab.join({ path: PATH }),
      await lab.join({ path: PATH }),
      await lab.join({ path: PATH }),
    ]
    // A kill cam interpolates the time left, so the last fraction of a tick lasts until its next packet.
    const shown = [endsShownTo(bob, 'tick', 1 / RATE), endsShownTo(eve, 'viewTick', 1 / RATE)]
    await lab.run(600)
    const players = room().players
    room().call(() => {
      players.get(2).watch(players.get(1), { msAgo: 300, forMs: 9_000 })
      players.get(3).watch(players.get(2), { msAgo: 300, forMs: 9_000 })
    })
    await lab.run(300)
    ann.press('light')
    await lab.run(3_000)
    for (const ends of shown) expectAllNear(ends, seen[0] - 1)
    expect([players.get(2).watching, players.get(3).watching]).toEqual([1, 2])
  })

  it('and seenBy agree', async () => {
    const found: number[][] = [[], []]
    const step = (hero, _input, ctx) => {
      const { world, tick } = ctx.seenBy(hero)
      const left = world.hero.ownedBy(1)?.fuse ?? 0
      if (hero.owner === 2 && left > 0) found[ctx.predicting ? 0 : 1].push(tick + left * RATE)
    }
    const { lab, hero, room } = fuses({ hero: { step } })
    await lab.join({ path: PATH })
    await lab.join({ path: PATH })
    await lab.run(600)
    room().call(() => (hero().fuse = 2))
    const endTick = room().tick + 2 * RATE
    await lab.run(2_500)
    for (const ends of found) expectAllNear(ends, endTick)
  })

  it.each([0.1, 3])('counts a timer of %d s down while it extrapolates through a stall', LONG, async (seconds) => {
    const motion = (hero) => {
      hero.x += 0.25
    }
    const { lab, hero, room } = fuses({ hero: { motion } })
    const link = new FrozenLink(false)
    await lab.join({ path: PATH, displayHz: 0 })
    const bob = await lab.join({ path: PATH, tapServer: link.tap })
    await lab.run(600)
    room().call(() => (hero().fuse = seconds))
    const endTick = room().tick + seconds * RATE
    await lab.run(600)
    const errors: number[] = []
    bob.onFrame((view, { viewTick }) => {
      errors.push(view.hero.ownedBy(1).fuse * RATE - Math.max(0, endTick - viewTick))
    })
    link.freeze()
    await lab.run(180)
    link.thaw()
    await lab.run(300)
    expectAllNear(errors, 0)
  })

  it('cannot ask whether a timer ran out', async () => {
    const { lab } = fuses()
    const ann = await lab.join({ path: PATH })
    let drawn: never
    ann.onFrame((view) => {
      drawn = view.hero.ownedBy(1)
    })
    await lab.run(500)
    expect(() => ranOut(drawn, 'fuse')).toThrow('a drawn or rewound entity')
  })
})

describe('with late inputs, the step and the rules each see one end of a timer', () => {
  const motion = (hero) => {
    hero.x += 0.5
  }
  it.each([
    ['that runs out during a stall', { seconds: 0.6, pressMs: -400, stallMs: 400 }],
    ['that starts and runs out during a stall', { seconds: 0.1, pressMs: 0, stallMs: 280 }],
    ['that runs out in guesses which become final', { seconds: 0.8, pressMs: -400, stallMs: 4_000 }],
  ])('%s', async (_, { seconds, pressMs, stallMs }) => {
    const { lab, hero, seen, errors } = fuses({ seconds, hero: { motion }, rules: { rests: false } })
    const uplink = new FrozenLink(false)
    const ann = await lab.join({ path: PATH, displayHz: 0, tapClient: uplink.tap })
    await lab.run(1_000)
    ann.press('light')
    await lab.run(-pressMs)
    uplink.freeze()
    await lab.run(stallMs)
    uplink.thaw()
    await lab.run(1_500)
    expect([hero().ends, seen.length, errors]).toEqual([1, 1, []])
  })

  /** Ann's step sends a command in each tick. She presses twice, 100 ms apart, while her inputs stall or not. */
  async function commanding(seconds: number, stalls: boolean, onCommand: (room, hero, sent) => void) {
    const step = (hero, { light }, ctx) => {
      const hasEnded = ranOut(hero, 'fuse')
      if (hasEnded) hero.ends++
      if (light && ++hero.hits === 1) hero.fuse = seconds
      if (hero.owner === 0) return
      ctx.command('stepped', { tick: ctx.tick, left: hero.fuse, hasEnded, press: light ? hero.hits : 0 })
    }
    const stepped = { tick: int(0, 999), left: fixed(0, 9, 0.01), hasEnded: bool(), press: int(0, 9) }
    let lateCommands = 0
    const commands = {
      stepped(room, sent) {
        if (sent.press > 0 && sent.tick < room.tick) lateCommands++
        onCommand(room, room.world.hero.ownedBy(1), sent)
      },
    }
    const definition = { commands: { stepped } }
    const { lab, hero, errors } = fuses({ hero: { motion, step }, definition, rules: { rests: false, commands } })
    const uplink = new FrozenLink(false)
    const ann = await lab.join({ path: PATH, displayHz: 0, tapClient: uplink.tap })
    await lab.run(600)
    if (stalls) uplink.freeze()
    for (const ms of [100, 180]) {
      ann.press('light')
      await lab.run(ms)
    }
    uplink.thaw()
    await lab.run(700)
    expect([hero().hits, lateCommands, errors]).toEqual([2, stalls ? 2 : 0, []])
    return hero()
  }

  it.each([0.05, 0.15, 0.5])('of %d s, which a command reads as its late step does', async (seconds) => {
    const [ofSteps, ofCommands]: unknown[][] = [[], []]
    const { ends } = await commanding(seconds, true, (_room, hero, { tick, left, hasEnded }) => {
      ofSteps.push([tick, Math.round(left * RATE), hasEnded])
      ofCommands.push([tick, Math.round(hero.fuse * RATE), ranOut(hero, 'fuse')])
    })
    expect([ends, ofCommands]).toEqual([1, ofSteps])
  })

  it('whose step guesses have skipped for good, and so does the command of its next step', async () => {
    const seenByCommand: boolean[] = []
    const step = (hero, _input, ctx) => void (ranOut(hero, 'fuse') && ctx.command('burst', {}))
    const commands = { burst: (room) => void seenByCommand.push(ranOut(room.world.hero.at(0), 'fuse')) }
    const definition = { commands: { burst: {} } }
    const { lab, room, hero } = fuses({ hero: { motion, step }, definition, rules: { rests: false, commands } })
    const uplink = new FrozenLink(false)
    await lab.join({ path: PATH, displayHz: 0, tapClient: uplink.tap })
    await lab.run(600)
    room().call(() => (hero().fuse = 0.4))
    uplink.freeze()
    await lab.run(600)
    // A push makes the guesses final.
    room().call(() => (hero().x += 100))
    uplink.thaw()
    await lab.run(500)
    expect(seenByCommand).toEqual([true])
  })

  it('that a late command copies to a new entity', async () => {
    const { ends } = await commanding(0.15, true, (room, hero, { press }) => {
      if (press !== 2) return
      room.spawn('hero', { ...hero })
      room.despawn(hero)
    })
    expect(ends).toBe(1)
  })

  it.each([false, true])('that a command starts (late: %s)', async (stalls) => {
    const ticks: number[] = []
    let other: { fuse: number }
    await commanding(0, stalls, (room, hero, { tick, press, hasEnded }) => {
      if (press === 1 || hasEnded) ticks.push(tick)
      if (press !== 1) return
      hero.fuse = 0.1
      // An entity of no seat runs no late ticks, so its timer must not start in the past.
      other = room.spawn('hero', { fuse: 0.05 })
    })
    expect([ticks.map((tick) => tick - ticks[0]), other.ends]).toEqual([[0, 0.1 * RATE], 1])
  })

  it.each(['migrates', 'fails over'])('that runs out in guesses just before the room %s', LONG, async (how) => {
    const { game, rules, seen } = fuses({ seconds: 0.4, hero: { motion }, rules: { rests: false } })
    const cluster = new SpectatedCluster(game, Array(3).fill({ game, rules, rebalance: false }))
    const uplink = new FrozenLink(false)
    cluster.tapClient = uplink.tap
    const ann = await cluster.join()
    cluster.tapClient = (link) => link
    const hero = () => cluster.owner.server.host.runner.roomNamed('main').forRules.world.hero.at(0)
    await cluster.run(1_500)
    ann.press('light')
    await cluster.run(200)
    uplink.freeze()
    await cluster.run(450)
    expect([hero().ends, seen.length]).toEqual([0, 1])
    if (how === 'migrates') expect(await cluster.move()).toBe('moved')
    else cluster.kill(cluster.owner)
    uplink.thaw()
    await cluster.run(5_000)
    expect([hero().ends, seen.length]).toEqual([1, 1])
  })
})

describe('the steps and the rules each see one end of a timer', LONG, () => {
  const STEPS = ['own', 'other', 'game']
  /**
   * Two bombs in a cluster. The first has a fuse of 1 s for each step, and `onTick` asks for all three. `throws` says
   * whether a reader fails in a tick, counted from the fuses' end.
   */
  async function bombs(throws: (reader: string, sinceEnd: number) => boolean) {
    let endTick = Number.POSITIVE_INFINITY
    const read = (reader: string, tick: number, { bomb }) => {
      for (const name of reader === 'onTick' ? STEPS : [reader])
        if (ranOut(bomb.at(0), `${name}Fuse`)) bomb.at(0)[reader]++
      if (throws(reader, tick - endTick)) throw new Error('a bug')
    }
    const counts = { own: int(0, 9), other: int(0, 9), game: int(0, 9), onTick: int(0, 9) }
    const step = (bomb, _input, ctx) => read(bomb === ctx.world.bomb.at(0) ? 'own' : 'other', ctx.tick, ctx.world)
    const game = defineGame({
      ...{ id: 'bombs', tickRate: RATE, input: {} },
      entities: { bomb: { fields: { ownFuse: timer(9), otherFuse: timer(9), gameFuse: timer(9), ...counts }, step } },
      step: (world, ctx) => read('game', ctx.tick, world),
    })
    const rules = {
      onCreate: (room) => void [room.spawn('bomb', {}), room.spawn('bomb', {})],
      onTick: (room) => read('onTick', room.tick - 1, room.world),
    }
    const cluster = new SpectatedCluster(game, Array(3).fill({ game, rules, rebalance: false, development: false }))
    const room = () => cluster.owner.server.host.runner.roomNamed('main').forRules
    await cluster.join()
    await cluster.run(1_500)
    room().call(() => Object.assign(room().world.bomb.at(0), { ownFuse: 1, otherFuse: 1, gameFuse: 1 }))
    endTick = room().tick + RATE
    return { cluster, ends: () => Object.keys(counts).map((reader) => room().world.bomb.at(0)[reader]) }
  }

  it.each(
    [...STEPS, 'onTick'].flatMap((culprit) => [
      [culprit, 'after it has asked in that tick', 0, 0],
      [culprit, 'so often that it is left out in that tick', -9, -1],
    ]),
  )('if the reader "%s" throws %s', LONG, async (culprit, _, from, to) => {
    const { cluster, ends } = await bombs((reader, since) => reader === culprit && since >= from && since <= to)
    await cluster.run(4_000)
    expect(cluster.owner.server.lines.filter(({ event }) => /^(step|hook)-failed/.test(event))).toHaveLength(1)
    expect(ends()).toEqual([1, 1, 1, 3])
  })

  it.each(['migrates', 'fails over'])('if the room %s while a step is left out', LONG, async (how) => {
    const { cluster, ends } = await bombs((reader, since) => reader === 'own' && since >= -1 && since <= 14)
    await cluster.run(1_600)
    expect(ends()).toEqual([0, 1, 1, 3])
    if (how === 'migrates') expect(await cluster.move()).toBe('moved')
    else cluster.kill(cluster.owner)
    await cluster.run(5_000)
    expect(ends()).toEqual([1, 1, 1, 3])
  })

  /** Ann's hero has a `motion`, so guesses skip its step. The step or `onTick` throws in the ticks of `bugs`. */
  async function stalling(seconds: number) {
    const bugs = { step: (_tick: number): boolean => false, onTick: (_tick: number): boolean => false }
    const step = (hero, { light }, ctx) => {
      if (!ctx.predicting && bugs.step(ctx.tick)) throw new Error('a bug')
      if (ranOut(hero, 'fuse')) hero.ends++
      if (light) hero.fuse = seconds
    }
    const onTick = ({ tick, world }) => {
      if (bugs.onTick(tick)) throw new Error('a bug')
      for (const hero of world.hero) if (ranOut(hero, 'fuse')) hero.hits++
    }
    const { game, rules } = fuses({ hero: { step, motion() {} }, rules: { rests: false, onTick } })
    const cluster = new SpectatedCluster(game, Array(3).fill({ game, rules, rebalance: false, development: false }))
    const uplink = new FrozenLink(false)
    cluster.tapClient = uplink.tap
    const ann = await cluster.join()
    await cluster.run(1_500)
    const room = () => cluster.owner.server.host.runner.roomNamed('main').forRules
    const hero = () => room().world.hero.at(0)
    return {
      ...{ cluster, uplink, ann, bugs, room, hero },
      /** Lets the reader throw five times, so that it misses 31 ticks. Returns the last of them. */
      freeze(reader: keyof typeof bugs) {
        const tick = room().tick + 2
        bugs[reader] = (now) => now >= tick && now <= tick + 15
        return tick + 30
      },
      async runTo(tick: number) {
        while (room().tick < tick) await cluster.run(25)
      },
      async ends() {
        uplink.thaw()
        await cluster.run(6_000)
        return [hero().ends, hero().hits]
      },
    }
  }

  it.each([
    [-6, 3],
    [-3, 0],
    [-2, 40],
    [1, 6],
  ])('if inputs stall from %d to %d ticks after a freeze ends', LONG, async (from, to) => {
    const match = await stalling(1)
    match.room().call(() => (match.hero().fuse = 1))
    const backTick = match.freeze('step')
    await match.runTo(backTick + from)
    match.uplink.freeze()
    await match.runTo(backTick + to)
    expect(await match.ends()).toEqual([1, 1])
  })

  it('if the room migrates after a freeze, while guesses still skip the step', LONG, async () => {
    const match = await stalling(1)
    match.room().call(() => (match.hero().fuse = 1))
    const backTick = match.freeze('step')
    await match.runTo(backTick - 6)
    match.uplink.freeze()
    await match.runTo(backTick + 4)
    expect(match.hero().ends).toBe(0)
    match.cluster.tapClient = (link) => link
    expect(await match.cluster.move()).toBe('moved')
    expect(await match.ends()).toEqual([1, 1])
  })

  it('if the room migrates after a late step has seen it, while guesses skip the step again', LONG, async () => {
    const match = await stalling(1)
    match.room().call(() => (match.hero().fuse = 0.4))
    match.uplink.freeze()
    await match.runTo(match.room().tick + 20)
    expect(match.hero().ends).toBe(0)
    for (let passes = 0; passes < 20 && match.hero().ends === 0; passes++) {
      match.uplink.pass(3)
      await match.cluster.run(50)
    }
    expect(match.hero().ends).toBe(1)
    match.cluster.tapClient = (link) => link
    expect(await match.cluster.move()).toBe('moved')
    expect(await match.ends()).toEqual([1, 1])
  })

  it('if guesses skip the end, and the late step throws', LONG, async () => {
    const match = await stalling(1)
    match.room().call(() => (match.hero().fuse = 0.4))
    match.uplink.freeze()
    await match.runTo(match.room().tick + 10)
    expect(match.hero().ends).toBe(0)
    let throws = 1
    match.bugs.step = () => throws-- > 0
    expect(await match.ends()).toEqual([1, 1])
  })

  it.each([250, 350])('if late ticks of %d ms start and end it while `onTick` is left out', LONG, async (stallMs) => {
    const match = await stalling(0.05)
    await match.runTo(match.freeze('onTick') - 14)
    match.ann.press('light')
    match.uplink.freeze()
    await match.cluster.run(stallMs)
    expect(await match.ends()).toEqual([1, 1])
  })

  it.each([-1, 0, 1])('if an earlier step puts its entity to sleep %d ticks after the end', async (ticks) => {
    let sleepTick = 0
    const step = (hero, _input, ctx) => {
      if (ranOut(hero, 'fuse')) hero.ends++
      if (hero.owner === 1 && ctx.tick === sleepTick && !ctx.predicting) ctx.world.hero.at(1).asleep = true
    }
    const { lab, room, seen } = fuses({ hero: { step }, rules: { rests: false } })
    await lab.join({ path: PATH, displayHz: 0 })
    await lab.run(200)
    const sleeper = room().call(() => room().spawn('hero', { fuse: 0.25 }))
    sleepTick = room().tick + 5 + ticks
    await lab.run(500)
    expect(sleeper.asleep).toBe(true)
    room().call(() => (sleeper.asleep = false))
    await lab.run(300)
    expect([sleeper.ends, seen.length]).toEqual([1, 1])
  })
})

describe('a timer runs out once, at its time', LONG, () => {
  it('after its player has travelled to a game with another tick rate', LONG, async () => {
    const saving = { character: defineCharacter({ initial: { fuse: 0 } }), savedFields: { hero: ['fuse'] } }
    const [town, cave] = [fuses({ rules: saving }), fuses({ rules: saving, definition: { id: 'cave', tickRate: 50 } })]
    const match = testMatch(town.game, town.rules, { games: [{ game: cave.game, rules: cave.rules }] })
    const ann = await match.join()
    match.room.call(() => (match.room.world.hero.at(0).fuse = 2))
    await match.run(1_000)
    match.room.call(() => match.room.travel(match.room.players.get(ann.seat), { game: 'cave', room: 'deep' }))
    await match.until(() => ann.roomId === 'deep', 2_000)
    const hero = match.roomOf(cave.game, 'deep').world.hero.at(0)
    expect(Math.abs(hero.fuse - 0.8)).toBeLessThan(0.25)
    await match.run(1_500)
    expect([hero.ends, town.seen.length, cave.seen.length]).toEqual([1, 0, 1])
  })

  it.each([-1, 0, 1])('if a message pauses the match %d ticks after its last one begins', LONG, async (ticks) => {
    const definition = { messages: { toServer: { pause: {} } } }
    let fuse = 0
    const pause = (room) => {
      const hero = room.world.hero.at(0)
      hero.asleep = !hero.asleep
      fuse = hero.fuse
    }
    const { game, rules, seen } = fuses({ definition, rules: { rests: false, messages: { pause } } })
    const match = testMatch(game, rules, { network: { rttMs: 0 } })
    const ann = await match.join()
    const hero = match.room.world.hero.at(0)
    match.room.call(() => (hero.fuse = 0.5))
    await match.until(() => Math.round(hero.fuse * RATE) === Math.max(0, 1 - ticks), 1_000)
    ann.send('pause')
    await match.run(1_000)
    expect([Math.round(fuse * RATE), hero.fuse, hero.ends]).toEqual([1 - ticks, fuse, ticks === 1 ? 1 : 0])
    ann.send('pause')
    await match.run(300)
    expect([hero.ends, seen.length]).toEqual([1, 1])
  })

  it.each([true, false])('and a bot (direct: %s) sees it count down', LONG, async (direct) => {
    const { game, rules, seen } = fuses({ rules: { rests: false } })
    const [own, rivals] = [[], []]
    const play = ({ view, seat, seconds }) => {
      for (const { owner, fuse } of view.hero)
        if (fuse > 0 && fuse < 1.5) (owner === seat ? own : rivals).push(seconds + fuse)
      return {}
    }
    const match = testMatch(game, rules, { bots: defineBots(game, { fill: 2, direct, play }) })
    await match.join()
    await match.run(1_000)
    match.room.call(() => {
      for (const hero of match.room.world.hero) hero.fuse = 2
    })
    await match.run(3_000)
    for (const ends of [own, rivals]) {
      expect(ends.length).toBeGreaterThan(5)
      expect(Math.max(...ends) - Math.min(...ends)).toBeLessThan(0.11)
    }
    expect([...match.room.world.hero].map(({ ends }) => ends).concat(seen.length)).toEqual([1, 1, 2])
  })

  const place = fixed(0, 1000, 1 / 256)
  const body = (predict: string) => {
    const physics = physics2d({ gravity: { x: 0, y: 0 } })
    const bomb = { fields: physics.fields, body: physics.body({ shape: { kind: 'circle', radius: 0.5 } }) }
    return { bomb, definition: { predict }, values: () => ({ x: 1, vx: 1 }) }
  }
  const child = (isCarrier: (seat: number) => boolean) => ({
    bomb: { fields: { x: place, y: place, carrier: parentRef() } },
    definition: {},
    values: ({ world }) => ({ carrier: [...world.hero].find(({ owner }) => isCarrier(owner)).id }),
  })
  it.each([
    ['an interpolated body', () => body('own')],
    ['a body with predict: near', () => body('near')],
    ['a child of the player', () => child((seat) => seat === 1)],
    ['a child of a rival', () => child((seat) => seat === 2)],
  ])('in %s, and a client draws it counting down', LONG, async (_, make) => {
    const { bomb, definition, values } = make()
    const step = (it) => void (ranOut(it, 'fuse') && it.ends++)
    const motion = (hero) => void Object.assign(hero, { x: hero.x + 0.25 })
    const entities = {
      hero: { fields: { x: place, y: place }, motion },
      bomb: { ...bomb, fields: { ...bomb.fields, fuse: timer(2), ends: int(0, 9) }, step },
    }
    const game = defineGame({ id: 'bombs', tickRate: RATE, input: {}, entities, ...definition })
    const lab = new Lab({
      seed: 1,
      game,
      rules: { onJoin: (room, { seat }) => void room.spawn('hero', { owner: seat }) },
    })
    const ann = await lab.join({ path: PATH })
    await lab.join({ path: PATH, displayHz: 0 })
    await lab.run(1_000)
    const room = lab.host.rooms.get('main')
    const spawned = room.call(() => room.spawn('bomb', { ...values(room), fuse: 2 }))
    const ends: number[] = []
    ann.onFrame((view, { tick }) => {
      for (const { fuse } of view.bomb) if (fuse > 0.1 && fuse < 1.2) ends.push(tick + fuse * RATE)
    })
    await lab.run(2_600)
    expect(ends.length).toBeGreaterThan(20)
    expect(Math.max(...ends) - Math.min(...ends)).toBeLessThan(0.5)
    expect([spawned.ends, spawned.fuse]).toEqual([1, 0])
  })
})

it('check and a recording accept a game with timers', LONG, async () => {
  const { game, rules } = fuses()
  const problems = await checkGame({ game, rules }, { seconds: 5 })
  expect(problems.filter(({ message, where }) => /fuse|timer/.test(message + where))).toEqual([])
  const match = testMatch(game, rules, { record: true })
  const ann = await match.join()
  ann.press('light')
  await match.run(1_000)
  const { fuse } = match.room.world.hero.at(0)
  const { tick } = match.room
  const replay = new Replay(openJournal(match.recording(), game))
  replay.seek(tick)
  expect([replay.world.byName.hero.at(0).fuse, fuse > 0]).toEqual([fuse, true])
})
