import {
  circle,
  defineBots,
  defineGame,
  defineRules,
  fixed,
  int,
  list,
  ownerOnly,
  press,
  serverOnly,
  teamOnly,
} from 'tickmesh'
import { testMatch } from 'tickmesh/testing'
import { Lab } from 'tickmesh/testing/advanced'
import { describe, expect, it } from 'vitest'
import { keepBots } from '../../src/bots/bot-backfill.ts'

let steps = 0
const place = fixed(0, 4_000, 1)
const game = defineGame({
  id: 'bot-view',
  maxPlayers: 8,
  input: { noise: int(0, 1), fire: press({ aim: fixed(-4, 4, 1 / 4_096) }) },
  attributes: { room: { tick: 0 } },
  entities: {
    runner: {
      fields: {
        x: place,
        y: place,
        shots: int(0, 1_000),
        hits: int(0, 1_000),
        cards: ownerOnly(list(int(0, 9), 2)),
        plan: teamOnly(int(0, 9)),
        luck: serverOnly(int(0, 9)),
      },
      hitbox: circle(1),
      step(me, { fire }, ctx) {
        if (me.owner > 1) steps++
        me.y = (me.y + 4) % 4_000
        if (!fire) return
        me.shots++
        if (ctx.seenBy(me).raycast(me, fire.aim)) me.hits++
      },
    },
  },
})

const plain = defineRules(game, {
  onJoin(room, player) {
    const { seat } = player
    player.team = seat <= 2 ? 1 : 2
    room.spawn('runner', { owner: seat, x: 100 * seat, cards: [seat], plan: seat, luck: seat })
  },
  onTick: (room) => room.setAttributes({ tick: room.tick }),
})
const withInterest = defineRules(game, { ...plain, interest: { visible: (_room, _player, { owner }) => owner !== 4 } })

describe.each([
  ['without interest management', plain],
  ['with interest management', withInterest],
])('%s', (_name, rules) => {
  it('a bot costs one step and one `play` per tick, and no snapshot or timer', { tags: ['long'] }, async () => {
    const lab = new Lab({ game, rules, seed: 1, development: false, groupsTicks: true, limits: { idleMs: 1_000 } })
    let timers = 0
    const scheduler = lab.clientHost(0, 0, (run) => {
      timers++
      return run
    })
    const attributeLags: number[] = []
    const bots = defineBots(game, {
      direct: true,
      fill: 8,
      play({ room }) {
        attributeLags.push(room.tick - room.attributes.tick)
        return { noise: room.tick % 2 }
      },
    })
    const errors: unknown[] = []
    keepBots(game, lab.host.bots, bots, { scheduler, random: () => 0.5, report: (error) => errors.push(error) })
    await lab.join({ path: { rttMs: 20 }, displayHz: 0 })
    await lab.run(2_000)
    const room = lab.host.runner.rooms.get('main')
    if (room === undefined) throw new Error('The room has ended.')
    const { counts } = room.parts.replication
    const before = { ...counts, tick: room.match.tick }
    steps = timers = attributeLags.length = 0
    await lab.run(1_000)
    const ticks = room.match.tick - before.tick
    expect(room.time.batchTicks).toBeGreaterThan(1)
    expect(steps).toBe(7 * ticks)
    expect(attributeLags).toEqual(Array(7 * ticks).fill(0))
    expect(counts.framesSent - before.framesSent).toBe(ticks / game.ticksPerSnapshot)
    expect(counts.bodiesEncoded - before.bodiesEncoded).toBe(ticks / game.ticksPerSnapshot)
    // The keeper counts the players four times a second.
    expect(timers).toBe(4)
    expect(errors).toEqual([])
  })

  it('a bot sees no more than a person in its seat, and others a little in the past', async () => {
    const match = testMatch(game, rules, { bots: defineBots(game, { direct: true, fill: 4, play: () => ({}) }) })
    await match.join()
    await match.run(1_000)
    const seen = (match.bots[0]?.state('runner') ?? []).toSorted((a, b) => a.owner - b.owner)
    expect(seen).toMatchObject([
      { owner: 1, cards: [], plan: 1 },
      { owner: 2, cards: [2], plan: 2 },
      { owner: 3, cards: [], plan: 0 },
      ...(rules === plain ? [{ owner: 4, cards: [], plan: 0 }] : []),
    ])
    const lags = seen.map(({ owner, y }) => ((match.room.world.runner.ownedBy(owner)?.y ?? 0) - y) / 4)
    expect(lags.slice(0, 2)).toEqual([game.ticksPerSnapshot, 0])
  })

  it('a running bot hits the small running target that it aims at, and reads no server-only field', {
    tags: ['long'],
  }, async () => {
    const lucks = new Set<unknown>()
    const bots = defineBots(game, {
      direct: true,
      fill: 2,
      play({ view, seat, room }) {
        const [me, target] = [view.runner.ownedBy(seat), view.runner.ownedBy(1)]
        if (!me || !target || room.tick % 5 !== 0) return
        lucks.add(Reflect.get(me, 'luck'))
        return { fire: { aim: Math.atan2(target.y - me.y, target.x - me.x) } }
      },
    })
    const match = testMatch(game, rules, { bots })
    await match.join()
    await match.run(1_500)
    const bot = match.room.world.runner.ownedBy(2)
    expect(bot?.shots).toBeGreaterThan(10)
    expect(bot?.hits).toBe(bot?.shots)
    expect([...lucks]).toEqual([0])
  })
})
