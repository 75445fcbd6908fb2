/** A lasting world counts on over months. Its ticks must work as the first ones do, up to the last. */

import { bool, defineGame, defineRules, int, press, request } from 'tickmesh'
import { Lab } from 'tickmesh/testing/advanced'
import { expect, it } from 'vitest'
import { LAST_TICK } from '../../server/src/room/lifecycle/room-close-policy.ts'
import { skipTicks } from '../../server/src/room/match/skip-ticks.ts'

const game = defineGame({
  id: 'ages',
  input: { right: bool(), fire: press() },
  entities: {
    pawn: {
      fields: { x: int(0, 9_999), seen: int(0, 99_999) },
      step(pawn, input, ctx) {
        if (input.right && pawn.x < 150) pawn.x++
        if (!input.fire) return
        pawn.seen += ctx.seenBy(pawn).world.pawn.get(pawn.id)?.x ?? 0
        ctx.spawn('shot')
        ctx.emit('fired')
      },
    },
    shot: { fields: { age: int(0, 9) }, step: (shot, _, ctx) => (shot.age < 9 ? void shot.age++ : ctx.despawn(shot)) },
  },
  events: { fired: {} },
  messages: { toServer: { ask: request({}) } },
})

/** Returns a lab with a lasting room that was saved at `tick`. */
async function labAt(tick: number, more = {}) {
  const lines: string[] = []
  const log = ({ level, event }) => void (level !== 'info' && event !== 'world-near-limit' && lines.push(event))
  const rules = defineRules(game, {
    lasting: true,
    onJoin: (room, { seat }) => void room.spawn('pawn', { owner: seat }),
    onLeave: (room, { seat }) => room.despawn(room.world.pawn.ownedBy(seat)),
    messages: { ask() {} },
    ...more,
  })
  const first = new Lab({ seed: 1, game, rules, log })
  await (await first.join({ path: { rttMs: 2 }, displayHz: 0 })).leave()
  await first.run(500)
  const { match, time, forRules } = first.host.runner.roomNamed('main')
  time.handle.wake()
  skipTicks(match, tick, false)
  time.handle.renumber(tick)
  forRules.call(() => {
    forRules.despawn(forRules.spawn('pawn'))
    forRules.close()
  })
  await first.run(2_000)
  return { lab: new Lab({ seed: 1, game, rules, log, spectators: {}, database: first.database }), lines }
}

/** Walks and fires, rests with a key held, and is woken. The tick `middle` comes at `middleMs`. */
async function playAround(middle: number, middleMs: number, ordered: boolean, more: object) {
  const counts = { events: 0, timers: 0, answers: 0 }
  const timers = { count: () => counts.timers++ }
  const { lab, lines } = await labAt(middle - (middleMs * 60) / 1000, { ...more, timers })
  const path = { rttMs: 83, ordered }
  const page = await lab.join({ path, displayHz: 60, sample: () => ({ right: true }) })
  const watcher = await lab.join({ path, displayHz: 0, spectateMs: 500 })
  const room = lab.host.rooms.get('main')
  expect(middle - room.tick).toBeLessThan((middleMs * 60) / 1000)
  page.onEvent('fired', () => counts.events++)
  room.call(() => room.scheduleEvery('count', 1_000))
  for (let n = 0; n < 8; n++) {
    page.press('fire')
    void page.request('ask').then(() => counts.answers++)
    await lab.run(300)
  }
  await lab.run(3_000)
  const pawn = room.world.pawn.ownedBy(page.seat)
  const walked = [pawn.x, watcher.debug.server.pawn.ownedBy(page.seat).x]
  room.call(() => (pawn.x = 0))
  await lab.run(1_000)
  const { lateInputs, clampedStamps, refusedPresses } = room.players.get(page.seat).stats
  const { checkFailures, stalls, frames } = page.client.counts
  const troubles = { lateInputs, clampedStamps, refusedPresses, checkFailures, stalls, lines }
  return { ...counts, frames, walked, x: pawn.x, seen: pawn.seen, corrections: page.stats.ownCorrections, troubles }
}

it.each([
  ['over a WebSocket', true, {}],
  ['over datagrams', false, {}],
  ['with interest', true, { interest: { visible: () => true } }],
])(
  'a match %s is the same across the tick 2³⁰, and just before the last one',
  { tags: ['long'] },
  async (_, ordered, more) => {
    // All these ticks have the same place among snapshots and confirmations.
    const at = (tick: number, ms: number) => playAround(tick - (tick % 15), ms, ordered, more)
    const early = await at(9_000, 1_000)
    expect(early).toMatchObject({ events: 8, answers: 8, timers: 6, walked: [150, 150], x: 60 })
    for (const [tick, ms] of [
      [2 ** 30, 1_000],
      [2 ** 30, 4_500],
      [LAST_TICK, 8_000],
    ])
      expect(await at(tick, ms)).toEqual(early)
  },
)

it('a room ends at the last tick, and its world wakes at the first, with its timers', async () => {
  const rungTicks = []
  const timers = { ring: (room) => void rungTicks.push(room.tick) }
  const { lab, lines } = await labAt(LAST_TICK - 60, { timers, rests: false })
  const join = () => lab.join({ path: { rttMs: 20 }, displayHz: 0, sample: () => ({ right: true }) })
  const reasons = []
  ;(await join()).onClose((reason) => reasons.push(reason))
  const old = lab.host.rooms.get('main')
  const ticksLeft = old.tick + 120 - LAST_TICK
  old.call(() => {
    old.schedule('ring', 2_000)
    old.spawn('pawn', { x: 7 })
  })
  await lab.run(2_000)
  expect(reasons).toEqual([
    { code: 'ROOM_CLOSED', message: expect.stringMatching(/as long as a room can\. Join again/) },
  ])
  const page = await join()
  await lab.run(3_000)
  expect([...page.debug.server.pawn].map(({ x }) => x)).toEqual([7, 150])
  expect([rungTicks, lines]).toEqual([[1 + ticksLeft], []])
})

it('the player who wakes a world is measured for two seconds before it rests, like any newcomer', async () => {
  const { lab } = await labAt(9_000)
  const page = await lab.join({ path: { rttMs: 20 }, displayHz: 0 })
  await lab.run(3_000)
  expect(page.stats.frames).toBeGreaterThanOrEqual(40)
})

it('a resting world that has not changed also wakes at the first tick', async () => {
  const { lab } = await labAt(LAST_TICK - 600, { onJoin() {}, onLeave() {} })
  const join = () => lab.join({ path: { rttMs: 20 }, displayHz: 0 })
  const page = await join()
  await lab.run(22_000)
  expect(page.open).toBe(false)
  await join()
  expect(lab.host.rooms.get('main').tick).toBeLessThan(60)
})
