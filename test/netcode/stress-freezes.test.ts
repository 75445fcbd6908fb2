/**
 * Tests links that stop for a while. The client must report when it can predict no further, and then recover without
 * playing an effect twice.
 */
import type { Room, Stall } from '@tickmesh/client'
import { describe, expect, it } from 'vitest'
import { type Duel, duel, duelRules } from '../../bench/src/lab/duel.ts'
import { Lab } from '../../bench/src/lab/lab.ts'
import { pilot } from '../../bench/src/lab/pilot.ts'
import { rounds } from '../../scripts/rigs/rounds.ts'
import { clientOf } from './client-internals.ts'
import { FrozenLink } from './frozen-link.ts'

const RTT_MS = 80

interface Play {
  readonly lab: Lab<Duel>
  readonly room: Room<Duel>
  readonly up: FrozenLink
  readonly down: FrozenLink
  readonly stalls: Stall[]
  readonly effects: string[]
  readonly pilots: ReturnType<typeof pilot>[]
  /** Runs the match for `ms` milliseconds, and returns how many inputs the client made in that time. */
  madeIn(ms: number): Promise<number>
}

async function play(ordered: boolean, losesDatagrams: boolean, maxRollbackTicks?: number, seed = 0): Promise<Play> {
  const lab = new Lab({ game: duel, rules: duelRules, seed: 5 + seed })
  const up = new FrozenLink(losesDatagrams)
  const down = new FrozenLink(losesDatagrams)
  const pilots = [1, 2].map((n) => pilot(n + 10 * seed, { rocket: 0.05 }))
  const path = { rttMs: RTT_MS, jitterMs: 10, ordered }
  const limit = maxRollbackTicks === undefined ? {} : { maxRollbackTicks }
  const sampleOf = (n: number) => pilots[n]?.sample ?? (() => ({}))
  const room = await lab.join({ path, sample: sampleOf(0), tapClient: up.tap, tapServer: down.tap, ...limit })
  await lab.run(seed)
  await lab.join({ path, sample: sampleOf(1) })
  const stalls: Stall[] = []
  const effects: string[] = []
  room.onStall((stall) => stalls.push(stall))
  room.onFrame(() => {})
  room.onEvent('launched', ({ by }, { own, tick }) => own && effects.push(`launched ${by} ${tick}`))
  room.onEvent('exploded', ({ rocket }) => effects.push(`exploded ${rocket}`))
  await lab.run(3_000)
  const { prediction } = clientOf(room)
  const advance = prediction.advance.bind(prediction)
  let made = 0
  prediction.advance = (...latchAndScreen) => {
    made++
    advance(...latchAndScreen)
  }
  const madeIn = async (ms: number) => {
    const before = made
    await lab.run(ms)
    return made - before
  }
  return { lab, room, up, down, stalls, effects, pilots, madeIn }
}

/** Checks that everything is back to normal some seconds after a stall. */
async function expectSound({ lab, room, effects, pilots }: Play): Promise<void> {
  const { prediction } = clientOf(room)
  expect(room.open).toBe(true)
  expect(prediction.blocked).toBe(false)
  const before = { tick: room.tick, frames: room.stats.frames, rollbacks: room.stats.rollbacks }
  await lab.run(1_000)
  expect(room.tick - before.tick).toBeGreaterThan(57)
  expect(room.stats.frames - before.frames).toBeGreaterThan(17)
  expect(room.stats.rollbacks).toBe(before.rollbacks)
  expect(new Set(effects).size).toBe(effects.length)
  for (const { stop } of pilots) stop()
  await lab.run(4_000)
  const server = [...lab.host.rooms.values()][0]
  const publicOf = (world: Room<Duel>['debug']['server']) => ({
    players: [...world.player].map(({ id, owner, x, y, vx, vy, aim, hp }) => ({ id, owner, x, y, vx, vy, aim, hp })),
    rockets: [...world.rocket].map(({ id }) => id),
  })
  const truth = publicOf(server?.world as unknown as Room<Duel>['debug']['server'])
  expect(truth.rockets).toEqual([])
  expect(publicOf(room.debug.server)).toEqual(truth)
  expect(publicOf(clientOf(room).presentWorld())).toEqual(truth)
}

const LINKS = [
  ['an ordered link', true, false],
  ['datagrams that come in a burst afterwards', false, false],
  ['datagrams that are lost', false, true],
] as const

const SAID_FROM_MS = 1_500

describe('a link that stops for a while', () => {
  for (const [name, ordered, loses] of LINKS.slice(-rounds(1, LINKS.length))) {
    for (const direction of ['down', 'up', 'both'] as const) {
      const tier = direction === 'both' ? {} : { tags: ['long'] }
      it(`${name}, ${direction}: is bridged by prediction, then reported, and play recovers`, tier, async () => {
        for (const ms of [600, 3_000, 300, 1_000, 10_000].slice(0, rounds(1, 5))) {
          const match = await play(ordered, loses)
          let code = ''
          match.room.onClose((reason) => {
            code = reason.code
          })
          const closed = () => code
          const { lab, room, up, down, stalls, madeIn } = match
          if (direction !== 'up') down.freeze()
          if (direction !== 'down') up.freeze()
          await lab.run(ms)
          const saidWaiting = stalls.some(({ kind }) => kind === 'waiting')
          if (direction !== 'up' && ms >= SAID_FROM_MS) expect(saidWaiting).toBe(true)
          if (ms <= 600) expect(stalls).toEqual([])
          // While snapshots arrive, the client goes on making inputs, because the first that gets through ends the stall.
          if (saidWaiting && direction !== 'up') expect(await madeIn(100)).toBe(0)
          down.thaw()
          up.thaw()
          // In 400 ms the client makes 24 inputs, and up to 14 more to catch up.
          expect(await madeIn(400), `${ms} ms`).toBeLessThan(24 + 14)
          await lab.run(2_000)
          // The server disconnects a client that acknowledges nothing for ten seconds.
          if (ms >= 10_000 && !room.open) {
            expect(closed()).toBe('TOO_SLOW')
            continue
          }
          expect(room.stats.resyncs).toBe(stalls.filter(({ kind }) => kind === 'resynced').length)
          if (saidWaiting) expect(stalls.at(-1)?.kind).toBe('resynced')
          stalls.forEach(({ kind }, n) => {
            if (kind === 'waiting') expect(stalls[n + 1]?.kind).toBe('resynced')
          })
          await expectSound(match)
        }
      })
    }
  }

  it('plays no effect twice while the server gets all presses late, however they lie', { tags: ['long'] }, async () => {
    for (const seed of [19, 36, 53, 60].slice(0, rounds(1, 4))) {
      const { lab, up, effects } = await play(false, false, undefined, seed)
      up.freeze()
      await lab.run(1_000)
      up.thaw()
      await lab.run(3_000)
      expect(effects.length).toBeGreaterThan(20)
      expect(new Set(effects).size, `seed ${seed}`).toBe(effects.length)
    }
  })

  it('is reported earlier with a smaller `maxRollbackTicks`, which prediction never exceeds', async () => {
    const { lab, room, down, stalls } = await play(true, false, 20)
    const { prediction } = clientOf(room)
    down.freeze()
    let furthest = 0
    for (let n = 0; n < 60; n++) {
      await lab.run(10)
      furthest = Math.max(furthest, prediction.tick - room.stats.serverTick)
    }
    expect(furthest).toBe(20)
    expect(stalls).toEqual([{ kind: 'waiting' }])
    down.thaw()
    await lab.run(1_000)
    expect(stalls).toHaveLength(2)
    expect(stalls[1]).toMatchObject({ kind: 'resynced' })
    expect((stalls[1] as { waitedMs: number }).waitedMs).toBeGreaterThan(300)
  })
})
