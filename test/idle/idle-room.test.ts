import { NetError } from 'tickmesh'
import { describe, expect, it } from 'vitest'
import { rounds, searchRounds } from '../../scripts/rigs/rounds.ts'
import { retryDelayMs } from '../../server/src/room/effects/retry-delay.ts'
import { tableWith } from './table-game.ts'

const WEBSOCKET = { rttMs: 60 }
const LOSSY = { rttMs: 150, jitterMs: 30, loss: 0.05, ordered: false }

describe('a still room', () => {
  it('runs a tick in ten seconds, and exchanges a few messages with each player', { tags: ['long'] }, async () => {
    const { ann, join, work, room, lab } = await tableWith()
    const ben = await join({ displayHz: 60, sample: () => ({ aim: 1 }) })
    let frames = 0
    ben.onFrame(() => frames++)
    await work(4_000)
    frames = 0
    // For each player: 30 beats, and 10 pings with their answers.
    expect(await work(60_000)).toEqual({ ticks: 6, up: 20, down: 80 })
    expect(frames).toBe(3_600)
    expect(room.stats.isResting).toBe(true)
    expect(room.tick / 60).toBeCloseTo(lab.scheduler.now() / 1000, 1)
    for (const player of [ann, ben]) {
      expect(player.tick - room.tick).toBeGreaterThanOrEqual(0)
      expect(player.tick - room.tick).toBeLessThan(6)
      expect(player.connection.state).toBe('connected')
    }
  })

  it('runs one tick for a message that changes only attributes, and its players rest on', async () => {
    const { ann, work } = await tableWith()
    await work(4_100)
    ann.send('say', { number: 7 })
    // The attribute, and the confirmation of the message.
    expect(await work(1_000)).toEqual({ ticks: 1, up: 0, down: 2 })
    expect(ann.attributes.said).toBe(7)
  })

  it('keeps ticking for onTick while its players rest, unless the rules let it rest', { tags: ['long'] }, async () => {
    const ticking = await tableWith({ onTick() {} })
    const resting = await tableWith({ onTick() {}, rests: true })
    const awake = await tableWith({ rests: false })
    for (const { work } of [ticking, resting, awake]) await work(4_100)
    // Three beats, and a ping with its answer.
    expect(await ticking.work(6_000)).toEqual({ ticks: 360, up: 1, down: 4 })
    expect(await resting.work(6_000)).toEqual({ ticks: 0, up: 1, down: 4 })
    expect(await awake.work(1_000)).toMatchObject({ ticks: 60, down: 20 })
  })

  it('calls onTick until it has stopped changing the attributes', async () => {
    const onTick = (room) => room.attributes.said % 10 > 0 && room.setAttributes({ said: room.attributes.said + 1 })
    const { ann, work } = await tableWith({ onTick, rests: true })
    await work(4_100)
    ann.send('say', { number: 1 })
    await work(500)
    expect(ann.attributes.said).toBe(10)
  })

  it('starts an effect at once, tries it again on time, and rests when it is done', async () => {
    const triesMs: number[] = []
    let id = ''
    const save = async (effect: { id: string }) => {
      id = effect.id
      if (triesMs.push(lab.scheduler.now()) < 3) throw new Error('the database is down')
    }
    const { lab, work, room } = await tableWith({ effects: { save } })
    await work(4_000)
    expect(room.stats.isResting).toBe(true)
    const startMs = lab.scheduler.now()
    room.call(() => room.effect('save'))
    await work(4_000)
    const waitsMs = triesMs.map((ms, n) => ms - (triesMs[n - 1] ?? startMs))
    const dueInMs = [0, ...[0, 1].map((failures) => retryDelayMs(id, failures, undefined))]
    expect(waitsMs.map((ms, n) => Math.floor((ms - (dueInMs[n] ?? 0)) / 200))).toEqual([0, 0, 0])
    expect(room.stats.isResting).toBe(true)
  })

  it('runs timers, ends seats and ends itself in the same ticks as a room that never rests', {
    tags: ['long'],
  }, async () => {
    const [rested, awake] = [[], []] as unknown[][]
    for (const [seen, more] of [
      [rested, {}],
      [awake, { rests: false }],
    ] as const) {
      const { ann, join, lab, work } = await tableWith(
        {
          ...more,
          onCreate(room) {
            room.schedule('once', 7_777)
            room.scheduleEvery('again', 12_345)
          },
          timers: {
            once: (room) => seen.push(['after', room.tick, room.players.get(1).idleMs]),
            again: (room) => seen.push(['every', room.tick, room.players.get(1)?.awayMs]),
          },
          onLeave: (room) => seen.push(['left', room.tick]),
          onDispose: (room) => seen.push(['ended', room.tick]),
        },
        { graceMs: 15_000, roomIdleMs: 22_000 },
      )
      const ben = await join()
      await work(20_000)
      ann.protocol.session.suspend()
      await work(16_000)
      void ben.leave()
      await work(23_000)
      expect(lab.host.rooms.size).toBe(0)
    }
    expect(rested).toEqual(awake)
    expect(rested.map(([name]) => name)).toEqual(['after', 'every', 'every', 'left', 'left', 'every', 'every', 'ended'])
  })
})

describe('code outside of a tick wakes the room', () => {
  it.each([
    ['a number', (pawn) => (pawn.x = 5), (pawn) => pawn.x === 5],
    ['an angle', (pawn) => (pawn.facing = 1), (pawn) => pawn.facing > 0.9],
    ['a bool', (pawn) => (pawn.isReady = true), (pawn) => pawn.isReady],
    ['a flag', (pawn) => (pawn.marks.lucky = true), (pawn) => pawn.marks.lucky],
    ['a text', (pawn) => (pawn.name = 'Ann'), (pawn) => pawn.name === 'Ann'],
    ['a list', (pawn) => pawn.cards.push(3), (pawn) => pawn.cards.length === 1],
    ['an owner', (pawn) => (pawn.owner = 0), (pawn) => pawn.owner === 0],
    ['a cell', (_, room) => room.world.board.set(1, 2, 3), (_, page) => page.debug.server.board.get(1, 2) === 3],
    ['a spawn', (_, room) => room.spawn('pawn'), (_, page) => page.debug.server.pawn.count === 2],
    ['a despawn', (pawn, room) => room.despawn(pawn), (pawn) => pawn === undefined],
    ['an attribute', (_, room) => room.setAttributes({ said: 1 }), (_, page) => page.attributes.said === 1],
    [
      'a score',
      (_, room) => room.players.get(1).setAttributes({ score: 1 }),
      (_, page) => page.players.get(1).attributes.score === 1,
    ],
    ['a timer', (_, room) => room.schedule('say', 1), (_, page) => page.attributes.said === 1],
    ['a kick', (_, room) => room.kick(room.players.get(1), 'Go.'), (_, page) => !page.open],
    ['the end', (_, room) => room.close(), (_, page) => !page.open],
  ])('by %s', { tags: ['long'] }, async (_, change, hasArrived) => {
    const { ann, work, timeUntil, room } = await tableWith({
      timers: { say: (room) => room.setAttributes({ said: 1 }) },
    })
    const pawn = room.world.pawn.at(0)
    await work(3_500)
    expect(room.stats.isResting).toBe(true)
    room.call(() => change(pawn, room))
    expect(await timeUntil(() => hasArrived([...ann.debug.server.pawn][0], ann))).toBeLessThan(180)
  })

  it('by an event, which plays once', async () => {
    const { ann, work, room } = await tableWith()
    const heard = []
    ann.onEvent('bell', (_, { tick }) => heard.push(tick))
    await work(5_000)
    room.call(() => room.emit('bell'))
    const tick = room.tick + 1
    await work(3_000)
    expect(heard).toEqual([tick])
  })
})

describe('a resting player', () => {
  it.each([
    ['a WebSocket', WEBSOCKET],
    ['lossy datagrams', LOSSY],
  ])('is seen to press as soon as one who never rests, over %s', { tags: ['long'] }, async (_, path) => {
    // With losses, the mean of fewer presses is too uncertain.
    const hops = path === LOSSY ? 60 : rounds(15, 60)
    // With losses, the difference of the two means still varies by about 4 ms from seed to seed.
    const seeds = path === LOSSY ? searchRounds(4, 4, 12) : 1
    const meanMs = [0, 0]
    for (let run = 0; run < 2 * seeds; run++) {
      const more = run % 2 === 0 ? {} : { rests: false }
      const { lab, join, work, room, logged } = await tableWith(more, { seed: 1 + (run >> 1) })
      const [ben, cy] = [await join({ path }), await join({ path, displayHz: 60 })]
      const seenMs: number[] = []
      cy.onFrame((view) => {
        seenMs[view.pawn.ownedBy(ben.seat).hops] ??= lab.scheduler.now()
      })
      await work(10_000)
      let sumMs = 0
      for (let hop = 1; hop <= hops; hop++) {
        // Only a room that can rest needs a pause. The presses are spread evenly over the time between two snapshots.
        const pauseMs = 'rests' in more ? 0 : 1_000 + (3_000 / hops) * hop
        await work(pauseMs + 50 / hops)
        ben.press('hop')
        sumMs -= lab.scheduler.now()
        // With losses, these two depend on which packets were hit.
        if (path === LOSSY) sumMs -= ben.stats.leadMs + cy.stats.interpolationDelayMs
        await work(1_000)
        sumMs += seenMs[hop]
      }
      meanMs[run % 2] += sumMs / hops / seeds
      expect(room.players.get(ben.seat).stats).toMatchObject({ refusedPresses: 0, inventedAcks: 0, ignoredInputs: 0 })
      for (const { client } of [ben, cy])
        expect(client.counts).toMatchObject({ checkFailures: 0, stalls: 0, resyncs: 0 })
      expect(logged).toEqual([])
    }
    expect(meanMs[0]).toBeLessThan(meanMs[1] + 5)
  })

  it('presses after an hour, which is more ticks than messages can name', { tags: ['long'] }, async () => {
    const { ann, work, timeUntil, room } = await tableWith()
    await work(3_600_000)
    const { lateInputs, clampedStamps } = room.players.get(1).stats
    ann.press('hop')
    expect(await timeUntil(() => ann.debug.server.pawn.at(0).hops === 1)).toBeLessThan(150)
    expect(room.players.get(1).stats).toMatchObject({ lateInputs, clampedStamps })
    expect(ann.client.counts.checkFailures).toBe(0)
    expect(ann.stats.jitterMs).toBeLessThan(1)
  })

  it('keeps holding what it held, also while the server wakes it', async () => {
    const { join, work, room } = await tableWith()
    const ben = await join({ path: { rttMs: 300 }, sample: () => ({ right: true }) })
    await work(6_000)
    expect(room.stats.isResting).toBe(true)
    const pawn = room.world.pawn.ownedBy(ben.seat)
    room.call(() => (pawn.x = 0))
    await work(1_000)
    expect(pawn.x).toBe(60)
    expect(ben.client.prediction.counts.ownCorrections).toBe(1)
  })

  it('loses no key that crosses the announcement of its rest', { tags: ['long'] }, async () => {
    const { join, work, room } = await tableWith()
    const held = { right: false }
    const ben = await join({ path: { rttMs: 100 }, sample: () => held })
    await work(3_000)
    for (let tap = 1; tap <= 40; tap++) {
      held.right = true
      // A timer can be a millisecond late, so a fixed time could include two ticks.
      for (const { tick } = ben; ben.tick === tick;) await work(2)
      held.right = false
      await work(300 + 15 * tap)
    }
    expect(room.world.pawn.ownedBy(ben.seat).x).toBe(40)
    expect(ben.client.prediction.counts.ownCorrections).toBe(0)
  })

  it('gets the answer to a request that changes nothing', async () => {
    const { ann, work, timeUntil, room } = await tableWith()
    await work(5_000)
    let answer: { tick: number } | undefined
    void ann.request('ask').then((answered) => {
      answer = answered
    })
    const { tick } = room
    expect(await timeUntil(() => answer !== undefined)).toBeLessThan(130)
    expect(answer.tick - tick).toBeLessThanOrEqual(3)
  })

  it('has the effect of a request when its answer comes late', async () => {
    const ask = (room, { seat }) => ({ tick: ++room.world.pawn.ownedBy(seat).hops })
    const { join, work, sent } = await tableWith({ messages: { say() {}, ask } })
    const ben = await join({ displayHz: 60 })
    ben.onFrame(() => {})
    await work(5_000)
    sent.downGapMs = 300
    const seen = ben.request('ask').then(() => ben.debug.server.pawn.ownedBy(ben.seat).hops)
    await work(2_000)
    expect(await seen).toBe(1)
  })

  const ANSWERS = [
    ['an answer', (write) => write()],
    ['a later answer', async (write) => write],
    // A refusal undoes its own call, so the message and the attribute come from another one.
    [
      'a later refusal',
      async (write, room) => {
        await Promise.resolve()
        room.call(write)
        throw new NetError('REQUEST_REFUSED', 'Not now.')
      },
    ],
  ] as const
  it.each(ANSWERS)(
    'gets %s, a message and an attribute at any moment around the start of a rest',
    { tags: ['long'] },
    async (_, answer) => {
      const write = (room) => {
        room.setAttributes({ said: room.attributes.said + 1 })
        room.broadcast('news', {})
        return { tick: 1 }
      }
      const ask = (room) => answer(() => write(room), room)
      const { ann, work, timeUntil } = await tableWith({ messages: { say() {}, ask } })
      const got = { answers: 0, news: 0 }
      ann.onMessage('news', () => got.news++)
      const count = () => got.answers++
      const asks = async () => {
        const next = got.answers + 1
        void ann.request('ask').then(count, count)
        expect(await timeUntil(() => got.answers === next)).toBeLessThan(200)
        expect([got.news, ann.attributes.said]).toEqual([next, next])
      }
      for (let gapMs = 150; gapMs < 700; gapMs += 10) {
        await work(3_000)
        await asks()
        await work(gapMs)
        await asks()
      }
      await work(2_000)
      expect((await work(2_000)).ticks).toBe(0)
    },
  )

  it('and the server each notice a dead link within their limits, and it comes back to its seat', async () => {
    const { join, work, timeUntil, sent, room } = await tableWith()
    const ben = await join({ redials: () => (sent.isCut ? undefined : WEBSOCKET) })
    await work(5_900)
    sent.isCut = true
    const clientMs = await timeUntil(() => ben.connection.state === 'reconnecting', 20_000)
    expect(clientMs).toBeLessThan(4_000)
    expect(clientMs + (await timeUntil(() => !room.players.get(ben.seat).connected, 20_000))).toBeLessThan(10_000)
    sent.isCut = false
    await work(6_000)
    ben.press('hop')
    await work(500)
    expect(room.world.pawn.ownedBy(ben.seat).hops).toBe(1)
  })

  it('keeps its connection under a short limit for silence', async () => {
    const { ann, work, room } = await tableWith({}, { limits: { idleMs: 2_000 } })
    await work(20_000)
    expect([room.stats.isResting, ann.connection.state]).toEqual([true, 'connected'])
  })

  it('sees who joins, and a spectator sees the time of the rest', async () => {
    const { ann, join, work } = await tableWith({}, { spectators: { maxDelayMs: 5_000 } })
    await work(8_000)
    const watcher = await join({ spectateMs: 3_000 })
    await join()
    await work(500)
    expect([ann, watcher].map(({ debug }) => debug.server.pawn.count)).toEqual([2, 1])
    await work(3_000)
    expect(watcher.debug.server.pawn.count).toBe(2)
  })
})
