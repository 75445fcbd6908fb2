import { readFile } from 'node:fs/promises'
import { defineGame, defineRules, fixed, int, press, stick } from 'tickmesh'
import { testMatch } from 'tickmesh/testing'
import { describe, expect, it, vi } from 'vitest'
import { bots, game, rules } from './tag-game.ts'

const BAD = { rttMs: 100, loss: 0.05 }

describe('testMatch', () => {
  it('plays ten seconds on a bad network, and both players end with what the server has', {
    tags: ['long'],
  }, async () => {
    const match = testMatch(game, rules, { seed: 1, network: BAD })
    const ann = await match.join({ options: { name: 'Ann' } })
    const ben = await match.join({ options: { name: 'Ben' } })
    ann.hold({ move: { x: 1, y: 0 } })
    await match.run(1_000)
    expect(ann.own('dot').x).toBeGreaterThan(600)
    ann.release()
    ben.hold({ move: { x: 0, y: -1 } })
    await match.run(1_000)
    ben.hold({ move: { x: 0, y: 0 } })
    await match.run(8_000)
    const [first, second] = match.state('dot')
    expect(first).toEqual({
      id: 1,
      owner: 1,
      x: expect.any(Number),
      y: 300,
      mood: 'calm',
      hat: { red: true, tall: false },
      secret: 7,
    })
    expect(second?.y).toBeLessThan(200)
    const known = match.state('dot').map(({ secret, ...rest }) => rest)
    expect(ann.state('dot')).toEqual(known)
    expect(ben.state('dot')).toEqual(known)
  })

  it('shows a player only what has happened, even if the test then ends it', { tags: ['long'] }, async () => {
    const counting = defineGame({
      id: 'counting',
      tickRate: 30,
      snapshotRate: 15,
      input: { reset: press() },
      entities: {
        clock: {
          fields: { count: int(0, 1000) },
          step(clock, { reset }) {
            clock.count = reset > 0 ? 0 : clock.count + 1
          },
        },
      },
    })
    let max = 0
    const match = testMatch(
      counting,
      defineRules(counting, {
        onJoin: (room, { seat }) => void room.spawn('clock', { owner: seat }),
        onTick: ({ world }) => {
          for (const { count } of world.clock) max = Math.max(max, count)
        },
      }),
    )
    const ann = await match.join()
    ann.press('reset')
    await match.until(() => ann.own('clock').count < 2)
    max = 0
    for (let n = 0; n < 10; n++) {
      await match.until(() => ann.own('clock').count === 20)
      ann.press('reset')
      await match.until(() => ann.own('clock').count === 0)
    }
    await match.run(300)
    expect(max).toBe(20)
  })

  it('moves players by a stick as fast on diagonals as straight on, and their pages predict that', async () => {
    const walking = defineGame({
      id: 'walking',
      input: { move: stick() },
      entities: {
        walker: {
          fields: { x: fixed(0, 800, 1 / 256), y: fixed(0, 800, 1 / 256) },
          step(walker, { move }, { dt }) {
            walker.x += move.x * 200 * dt
            walker.y += move.y * 200 * dt
          },
        },
      },
    })
    const match = testMatch(
      walking,
      defineRules(walking, { onJoin: (room, { seat }) => void room.spawn('walker', { owner: seat }) }),
    )
    const ann = await match.join()
    const ben = await match.join()
    ann.hold({ move: { x: 1, y: 1 } })
    ben.hold({ move: { x: 1, y: 0 } })
    await match.run(2_000)
    const far = (player: typeof ann) => Math.hypot(player.own('walker').x, player.own('walker').y)
    expect(far(ann) / far(ben)).toBeCloseTo(1, 1)
    expect(ann.room.stats.corrections).toBe(0)
  })

  it('gives attributes, events and messages as the player got them', async () => {
    const match = testMatch(game, rules)
    const ann = await match.join({ options: { name: 'Ann' } })
    const ben = await match.join()
    expect(ben.messages('welcome')).toEqual([{ name: 'Nameless' }])
    ann.press('shout')
    ben.send('rename', { name: 'Ben' })
    await match.run(500)
    expect(ann.events('shouted')).toEqual([{ x: 400 }])
    expect(ben.events('shouted')).toEqual([{ x: 400 }])
    expect(ann.attributes).toEqual({ name: 'Ann', shouts: 1 })
    expect(ben.attributes).toEqual({ name: 'Ben', shouts: 1 })
  })

  it('gives the same match for the same seed', { tags: ['long'] }, async () => {
    const play = async () => {
      const match = testMatch(game, rules, { seed: 7, network: { ...BAD, jitterMs: 40, link: 'webrtc' }, bots })
      const ann = await match.join()
      ann.hold({ move: { x: 0.5, y: 1 } })
      await match.run(777)
      return [match.state('dot'), ann.state('dot'), ann.room.stats]
    }
    expect(await play()).toEqual(await play())
  })

  it('gives rules the time to read a file, although a match takes only a moment', async () => {
    const saved = defineRules(game, {
      ...rules,
      async onJoin(room, player) {
        const text = await readFile(import.meta.filename, 'utf8')
        await new Promise((resolve) => setTimeout(resolve, 20))
        return () => room.spawn('dot', { owner: player.seat, x: text.length > 0 ? 5 : 0 })
      },
    })
    const match = testMatch(game, saved)
    const ann = await match.join()
    expect(ann.own('dot').x).toBe(5)
  })

  it('gives a function for which players wait as much time as a server does', async () => {
    const waited = { ms: 0, ticks: 0 }
    const match = testMatch(
      game,
      defineRules(game, {
        ...rules,
        async onJoin(room) {
          const [beganMs, tick] = [performance.now(), room.tick]
          await vi.waitUntil(() => room.tick > tick + 2, { timeout: 10_000, interval: 10 })
          waited.ms = performance.now() - beganMs
          waited.ticks = room.tick - tick
        },
      }),
    )
    await match.join()
    expect(waited.ticks).toBeGreaterThan(0)
    expect(waited.ticks).toBeLessThanOrEqual(Math.ceil((waited.ms * game.tickRate) / 1000) + 1)
  })

  it('fails with the stack of the rules if they reject', async () => {
    const match = testMatch(
      game,
      defineRules(game, { ...rules, onTick: () => Promise.reject(new Error('no database')) }),
    )
    await expect(match.join()).rejects.toThrow('no database')
  })

  it('fails with the stack of the rules if they throw', async () => {
    const match = testMatch(game, rules)
    await match.join()
    match.room.call(() => match.room.setAttributes({ it: 99 }))
    const error = await match.run(1_000).catch((error: unknown) => error)
    expect(error).toMatchObject({ message: expect.stringContaining('onTick broke') })
    expect((error as Error).stack).toContain('tag-game.ts')
    await expect(testMatch(game, rules).join({ options: { name: 'crash' } })).rejects.toThrow('onJoin broke')
  })

  it('lets a player lose its connection, come back to its seat, and leave', async () => {
    const match = testMatch(game, rules, { network: BAD })
    const ann = await match.join()
    const ben = await match.join()
    await match.run(500)
    ann.disconnect()
    await match.until(() => match.room.players.get(ann.seat)?.connected === false, 1_000)
    await match.run(2_000)
    expect(ann.room.connection.state).toBe('reconnecting')
    await ann.reconnect()
    expect(match.room.players.get(ann.seat)?.connected).toBe(true)
    await ben.leave()
    expect(match.state('dot')).toHaveLength(1)
    await match.run(500)
    expect(ann.state('dot')).toHaveLength(1)
  })

  it('says why a player could not reconnect', async () => {
    const match = testMatch(game, rules, { server: { graceMs: 1_000 } })
    await match.join()
    const ann = await match.join()
    await match.run(500)
    ann.disconnect()
    await match.run(3_000)
    await expect(ann.reconnect()).rejects.toThrow(/could not reconnect\. [A-Z_]+: ./)
  })

  it('fills the match with bots, which make place for people', { tags: ['long'] }, async () => {
    const match = testMatch(game, rules, { bots })
    await match.join()
    expect(match.room.players.size).toBe(3)
    await match.run(1_000)
    expect(match.state('dot').map(({ x }) => x < 300)).toEqual([false, true, true])
    for (let n = 0; n < 3; n++) await match.join()
    await match.run(1_000)
    expect(match.room.players.size).toBe(4)
  })

  it('fails with the stack of a bot or a sample function that throws', async () => {
    const play = () => {
      throw new TypeError('no plan')
    }
    const withBots = testMatch(game, rules, { bots: { fill: 2, play } })
    const withSample = testMatch(game, rules)
    await expect(withBots.join().then(() => withBots.run(500))).rejects.toThrow('no plan')
    await expect(withSample.join({ sample: play }).then(() => withSample.run(500))).rejects.toThrow('no plan')
  })

  it('says which limit a spawn has reached', async () => {
    const match = testMatch(game, rules)
    await match.join()
    expect(() => {
      match.room.call(() => {
        for (let n = 0; n < 300; n++) match.room.spawn('dot')
      })
    }).toThrow(/no entity "dot" can be spawned.*raise `max` in defineGame/)
  })

  it('names the condition that did not come true', async () => {
    const match = testMatch(game, rules)
    await match.join()
    await expect(match.until(() => match.room.attributes.it === 5, 100)).rejects.toThrow(/100 ms.*it === 5/)
  })

  it('refuses to read a match that nobody has joined', () => {
    expect(() => testMatch(game, rules).state('dot')).toThrow(/begins when the first player joins/)
  })
})

it('testMatch names a missing import', () => {
  expect(() => testMatch(game, undefined as never)).toThrow('testMatch got no rules')
  expect(() => testMatch(undefined as never, rules)).toThrow('testMatch got no game')
})
