/** Real clients leave out unchanged inputs on ordered links, and play as if they had sent them. */
import type { Link } from '@tickmesh/shared/internal'
import { describe, expect, it } from 'vitest'
import { FrozenLink } from './frozen-link.ts'
import { type Walker, type WalkerOptions, WalkMatch } from './walk-match.ts'

const path = { rttMs: 80, jitterMs: 6 }
const SETTLE_MS = 3_000

/** One player as given, and one that it sees moving. */
async function start(options: Partial<WalkerOptions>, match = new WalkMatch()) {
  const walker = await match.join({ path, style: 'nothing', ...options })
  await match.join({ path, style: 'keys', displayHz: 0 })
  await match.lab.run(SETTLE_MS)
  const room = match.lab.host.rooms.get('main')
  const player = room?.players.get(walker.room.seat)
  if (room === undefined || player === undefined) throw new Error('the player is not in the room')
  return { lab: match.lab, walker, room, player }
}

async function perSecond({ lab }: Pick<WalkMatch, 'lab'>, walker: Walker, seconds: number) {
  const { bytes, inputMessages } = walker
  await lab.run(seconds * 1000)
  return { bytes: (walker.bytes - bytes) / seconds, messages: (walker.inputMessages - inputMessages) / seconds }
}

describe('a player on an ordered link', () => {
  it.each(['keys', 'clicks', 'nothing'] as const)(
    'who plays with %s uploads at most 200 B/s, gets every frame, and sees in each tick what the server assumes',
    { tags: ['long'] },
    async (style) => {
      const { lab, walker, player } = await start({ style })
      const { tick, stats } = walker.room
      const before = player.stats
      expect((await perSecond({ lab }, walker, 6)).bytes).toBeLessThanOrEqual(200)
      expect(walker.views(tick).compared).toBeGreaterThan(300)
      expect(walker.views(tick).different).toBe(0)
      expect(walker.room.stats.ownCorrections).toBe(stats.ownCorrections)
      const { lateInputs, clampedStamps, framesSkipped } = before
      expect(player.stats).toMatchObject({ lateInputs, clampedStamps, framesSkipped })
    },
  )

  it.each([
    [60, 45],
    [60, 144],
    [60, 0],
    [20, 60],
    [120, 60],
  ])(
    'sees what the server assumes with %i ticks and %i pictures a second',
    { tags: ['long'] },
    async (tickRate, displayHz) => {
      const { lab, walker } = await start({ style: 'keys', displayHz }, new WalkMatch(2, { tickRate }))
      const { tick } = walker.room
      expect((await perSecond({ lab }, walker, 6)).bytes).toBeLessThanOrEqual(200)
      expect(walker.views(tick).compared).toBeGreaterThan(5 * tickRate)
      expect(walker.views(tick).different).toBe(0)
    },
  )

  it('uploads little with a slow screen, too', { tags: ['long'] }, async () => {
    const { lab, walker } = await start({ style: 'clicks', displayHz: 22 })
    expect((await perSecond({ lab }, walker, 4)).bytes).toBeLessThanOrEqual(200)
  })

  it('has its keys released within 250 ms when its link dies, and within 150 ms if it was aiming', {
    tags: ['long'],
  }, async () => {
    const heldForMs = async (style: 'nothing' | 'aims') => {
      const link = new FrozenLink(false)
      const { lab, walker, room } = await start({ style, tapClient: link.tap })
      walker.held.move = { x: 1, y: 0 }
      await lab.run(500)
      const { inputMessages } = walker
      await lab.runUntil(() => walker.inputMessages > inputMessages, 200)
      link.freeze()
      const lastTick = walker.room.tick
      const speed = () => [...room.world.walker][0]?.vx ?? 0
      let fastest = 0
      await lab.runUntil(() => {
        fastest = Math.max(fastest, speed())
        return speed() < fastest
      }, 2_000)
      return ((room.tick - 1 - lastTick) * 1000) / 60
    }
    expect(await heldForMs('nothing')).toBeGreaterThan(200)
    expect(await heldForMs('nothing')).toBeLessThanOrEqual(250)
    expect(await heldForMs('aims')).toBe(150)
  })

  it('has a late change and a late press applied once, and is not told that its step is wrong', {
    tags: ['long'],
  }, async () => {
    const link = new FrozenLink(false)
    const findings: unknown[] = []
    const options = { tapClient: link.tap, development: true, report: (finding: unknown) => findings.push(finding) }
    const { lab, walker, room, player } = await start(options, new WalkMatch(1, { development: true }))
    const { lateInputs } = player.stats
    for (let round = 1; round <= 12; round++) {
      link.freeze()
      walker.held.move = { x: round % 2 === 0 ? -1 : 1, y: 0 }
      if (round > 6) walker.room.press('jump')
      await lab.run(90)
      link.thaw()
      await lab.run(410 + round * 7)
      const [onServer] = room.world.walker
      expect([Math.sign(onServer?.vx ?? 0), onServer?.jumps]).toEqual([walker.held.move.x, Math.max(0, round - 6)])
    }
    expect(player.stats.lateInputs).toBeGreaterThan(lateInputs)
    expect(findings).toEqual([])
    const { tick } = walker.room
    await lab.run(500)
    expect(walker.views(tick).different).toBe(0)
  })

  it('is idle while it holds the same keys', async () => {
    const { lab, walker, player } = await start({})
    walker.held.run = true
    await lab.run(2_000)
    expect(player.idleMs).toBeGreaterThan(1_800)
    expect(player.idleMs).toBeLessThan(2_000)
  })

  it.each([
    ['an ordered link', true, 4, 6],
    ['datagrams', false, 59, 121],
  ])('sends each tick at first when it comes back over %s', { tags: ['long'] }, async (_name, ordered, min, max) => {
    const links: Link[] = []
    const tapServer = (link: Link) => links[links.push(link) - 1] ?? link
    const { lab, walker, player } = await start({ tapServer, redials: () => ({ ...path, ordered }) })
    links[0]?.close({ code: 'CONNECTION_LOST', message: 'the test cut the link.' })
    await lab.runUntil(() => walker.room.stats.reconnects > 0, 5_000)
    expect((await perSecond({ lab }, walker, 0.4)).messages).toBeGreaterThan(45)
    await lab.run(2_000)
    const { messages } = await perSecond({ lab }, walker, 2)
    expect(messages).toBeGreaterThanOrEqual(min)
    expect(messages).toBeLessThanOrEqual(max)
    expect(player.connected).toBe(true)
  })
})

it.each([
  ['over datagrams', { path: { ...path, ordered: false } }],
  ['whose hello does not ask for more', { sendsAll: true }],
  ['who aims', { style: 'aims' }],
] as const)('a player %s sends each tick', { tags: ['long'] }, async (_name, options) => {
  const { lab, walker } = await start(options)
  expect((await perSecond({ lab }, walker, 1)).messages).toBeGreaterThanOrEqual(58)
})
