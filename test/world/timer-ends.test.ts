/** The end of a `timer` field waits until the game has seen it. */

import { openJournal, Replay } from '@tickmesh/shared'
import { defineCharacter, defineGame, fixed, int, press, ranOut, timer } from 'tickmesh'
import { testMatch } from 'tickmesh/testing'
import { Lab } from 'tickmesh/testing/advanced'
import { describe, expect, it } from 'vitest'
import { skipTicks } from '../../server/src/room/match/skip-ticks.ts'
import { FrozenLink } from '../netcode/frozen-link.ts'

const RATE = 20
const LONG = { tags: ['long'] }

/** The step ignores `reload` during a stun. No code asks for the end of `stun`. */
function gunGame(predicted: number[] = []) {
  const step = (hero, { fire }, ctx) => {
    if (fire) Object.assign(hero, { reload: 0.3, stun: 0.6 })
    if (hero.stun > 0 || !ranOut(hero, 'reload')) return
    hero.refills++
    if (ctx.predicting) predicted.push(ctx.tick)
    ctx.emit('refilled', { tick: ctx.tick })
  }
  const fields = { reload: timer(9), stun: timer(9), refills: int(0, 9), byRules: int(0, 9) }
  const events = { refilled: { tick: int(0, 9_999) } }
  return defineGame({
    id: 'guns',
    tickRate: RATE,
    input: { fire: press() },
    events,
    entities: { hero: { fields, step } },
  })
}
const onJoin = (room, { seat }) => void room.spawn('hero', { owner: seat })

async function play(more = {}, development = true) {
  const predicted: number[] = []
  const game = gunGame(predicted)
  const lab = new Lab({ seed: 1, game, rules: { onJoin, ...more }, development, log() {} })
  const ann = await lab.join({ path: { rttMs: 150 }, displayHz: 0 })
  await lab.run(500)
  const room = lab.host.rooms.get('main')
  return { lab, ann, room, predicted, hero: room.world.hero.at(0) }
}

function countEnds({ world }): void {
  for (const hero of world.hero) if (ranOut(hero, 'reload')) hero.byRules++
}

describe("a timer's end", () => {
  it('waits for a step that returns early, and its client predicts that tick, although the rules have seen it', async () => {
    const { lab, ann, hero, predicted } = await play({ onTick: countEnds })
    const shown: number[] = []
    ann.onEvent('refilled', ({ tick }) => shown.push(tick))
    ann.press('fire')
    await lab.run(600)
    expect([hero.refills, hero.byRules]).toEqual([0, 1])
    await lab.run(1_500)
    expect([hero.refills, hero.byRules, shown]).toEqual([1, 1, [...new Set(predicted)]])
    expect(shown).toHaveLength(1)
  })

  it('waits in an idle room for rules that ask later, and is true for all of them in that tick', LONG, async () => {
    const { lab, room, hero } = await play()
    room.call(() => (hero.reload = 0.1))
    await lab.run(8_000)
    expect([hero.refills, room.stats.isResting]).toEqual([1, true])
    expect(room.call(() => [ranOut(hero, 'reload'), ranOut(hero, 'reload')])).toEqual([true, true])
    await lab.run(100)
    expect([ranOut(hero, 'reload'), hero.refills]).toEqual([false, 1])
  })

  it.each([0, 5])('is over when the timer is set to %d', LONG, async (seconds) => {
    const { lab, room, hero } = await play()
    room.call(() => Object.assign(hero, { reload: 0.1, stun: 0.5 }))
    await lab.run(300)
    room.call(() => (hero.reload = seconds))
    await lab.run(500)
    expect([hero.refills, ranOut(hero, 'reload')]).toEqual([0, false])
  })

  it('was not seen by a call that is undone', async () => {
    let throws = 3
    const onTick = ({ world }) => {
      for (const hero of world.hero) {
        if (!ranOut(hero, 'reload')) continue
        hero.byRules++
        if (throws-- > 0) throw new Error('a bug')
      }
    }
    const { lab, room, hero } = await play({ onTick }, false)
    room.call(() => (hero.reload = 0.1))
    await lab.run(1_500)
    expect([throws, hero.byRules, hero.refills]).toEqual([-1, 1, 1])
  })

  it('changes no memory if no code asks for it', async () => {
    const { lab, room, hero } = await play()
    const { world } = lab.host.runner.roomNamed('main').match.sim
    const stored = () => world.ints[world.byName.hero.type.timers.columns.get('stun').offset]
    room.call(() => (hero.stun = 0.2))
    const running = stored()
    await lab.run(1_000)
    expect([hero.stun, stored()]).toEqual([0, running])
  })

  it('is not seen again when the low bits of its tick come round', LONG, async () => {
    const { lab, room, hero } = await play({ rests: false })
    room.call(() => (hero.reload = 0.1))
    await lab.run(300)
    const { match, time } = lab.host.runner.roomNamed('main')
    const { tick } = match
    for (const later of [tick + 2 ** 21, tick + 2 ** 22 - 10]) {
      skipTicks(match, later, false)
      time.handle.renumber(later)
      await lab.run(600)
    }
    expect([match.tick > tick + 2 ** 22, hero.refills, room.call(() => ranOut(hero, 'reload'))]).toEqual([
      true,
      1,
      true,
    ])
  })

  it('is in a recording', LONG, async () => {
    const game = gunGame()
    const match = testMatch(game, { onJoin, onTick: countEnds }, { record: true })
    ;(await match.join()).press('fire')
    await match.run(1_500)
    const replay = new Replay(openJournal(match.recording(), game))
    while (replay.step());
    expect(replay.world.byName.hero.at(0)).toMatchObject({ refills: 1, byRules: 1 })
  })

  it('of a shared clock reaches the step of a player whose inputs are late, in its own tick', LONG, async () => {
    const step = (hero, _input, ctx) => {
      if (ranOut(ctx.world.clock.at(0), 'left')) Object.assign(hero, { ends: hero.ends + 1, endTick: ctx.tick })
    }
    const fields = { x: fixed(0, 999, 0.5), ends: int(0, 9), endTick: int(0, 999) }
    const motion = (hero) => void Object.assign(hero, { x: hero.x + 0.5 })
    const entities = { clock: { fields: { left: timer(9) } }, hero: { fields, step, motion } }
    const game = defineGame({ id: 'race', tickRate: RATE, input: {}, entities })
    const lab = new Lab({ seed: 1, game, rules: { onCreate: (room) => void room.spawn('clock'), onJoin } })
    const uplink = new FrozenLink(false)
    await lab.join({ path: { rttMs: 50 }, displayHz: 0, tapClient: uplink.tap })
    await lab.join({ path: { rttMs: 50 }, displayHz: 0 })
    await lab.run(600)
    const room = lab.host.rooms.get('main')
    const { world, tick } = room
    room.call(() => (world.clock.at(0).left = 0.25))
    uplink.freeze()
    await lab.run(350)
    expect([...world.hero].map(({ ends }) => ends)).toEqual([0, 1])
    uplink.thaw()
    await lab.run(500)
    expect([...world.hero]).toMatchObject(Array(2).fill({ ends: 1, endTick: tick + 5 }))
  })

  it('is saved with its field until it is seen, but that of a cooldown is not', LONG, async () => {
    const character = defineCharacter({ initial: { reload: 0, stun: 0, refills: 0 } })
    const rules = { onJoin, character, savedFields: { hero: ['reload', 'stun', 'refills'] } }
    let database: unknown
    const visit = async (ms: number, values = {}) => {
      const match = testMatch(gunGame(), rules, { database })
      const ann = await match.join({ auth: 'ann' })
      await match.run(100)
      match.room.call(() => Object.assign(match.room.world.hero.at(0), values))
      await match.run(ms)
      const saved = { ...character.of(match.room.players.get(ann.seat)) }
      await ann.leave()
      await match.stop()
      database = match.database
      return saved
    }
    expect(await visit(500, { reload: 0.1, stun: 3 })).toMatchObject({ refills: 0 })
    expect(await visit(100)).toMatchObject({ refills: 0 })
    for (let n = 0; n < 2; n++) expect(await visit(3_000)).toEqual({ reload: 0, stun: 0, refills: 1 })
  })
})
