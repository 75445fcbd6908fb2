/** Plays matches in virtual time, in which the server learns a prior and hands it to real clients. */
import type { Room } from '@tickmesh/client'
import {
  ByteReader,
  CONTROL,
  createFrameHead,
  decodeControl,
  decodeFrameHead,
  type Lane,
  type Link,
} from '@tickmesh/shared/internal'
import { Lab, type LabOptions, type LabPlayerOptions, type Path } from 'tickmesh/testing/advanced'
import { describe, expect, it, vi } from 'vitest'
import { type Duel, duel, duelRules } from '../../bench/src/lab/duel.ts'
import { pilot } from '../../bench/src/lab/pilot.ts'
import { CompressionPriorLearner } from '../../server/src/room/connection/compression-prior-learner.ts'
import { blankPrior } from '../../shared/src/wire/snapshots/compression-prior.ts'
import { makeLayout } from '../../shared/src/wire/snapshots/snapshot-layout.ts'
import { LinkSniffer } from '../../tickmesh/src/commands/bench/link-sniffer.ts'
import { makeArena } from './snapshot-bytes/arena-game.ts'
import { measure } from './snapshot-bytes/measure.ts'
import { PriorTraining } from './snapshot-bytes/prior-training.ts'

const ORDERED: Path = { rttMs: 60 }
const LOSSY: Path = { rttMs: 120, jitterMs: 40, loss: 0.1, ordered: false }
/** A new server has its first prior after this time. */
const LEARNING_MS = 12_000

function controlOf(bytes: Uint8Array): Record<string, unknown> {
  const decoded = bytes[0] === CONTROL ? decodeControl(bytes.subarray(1)) : undefined
  return decoded?.ok === true ? Object(decoded.value) : {}
}

/** Returns a link that calls `send` instead of sending. */
function intercepted(link: Link, send: (lane: Lane, bytes: Uint8Array) => void): Link {
  return Object.assign(new LinkSniffer(link, {}), { send })
}

class Client {
  /** When the server sent each prior. */
  readonly priorsMs: number[] = []
  readonly serverLinks: Link[] = []
  frameBytes = 0
  fullFrames = 0
  room: Room<Duel> | undefined

  expectHealthy(): void {
    expect(this.room?.open).toBe(true)
    expect(this.room?.stats.checkFailures).toBe(0)
    expect(this.fullFrames).toBe(this.serverLinks.length)
  }
}

class Match {
  readonly lab: Lab<Duel>
  private joined = 0

  constructor(options: Partial<LabOptions<Duel>> = {}) {
    this.lab = new Lab<Duel>({ game: duel, rules: duelRules, seed: 1, development: false, ...options })
  }

  async join({ tapServer, ...options }: Partial<LabPlayerOptions<Duel>> = {}): Promise<Client> {
    const client = new Client()
    const watch = (link: Link): Link => {
      client.serverLinks.push(link)
      const inner = tapServer?.(link) ?? link
      return intercepted(inner, (lane, bytes) => {
        if (controlOf(bytes).t === 'prior') client.priorsMs.push(this.lab.scheduler.now())
        if (bytes[0] !== CONTROL) client.frameBytes += bytes.length
        if (bytes[0] !== CONTROL && lane === 'reliable') client.fullFrames++
        inner.send(lane, bytes)
      })
    }
    const { sample } = pilot(++this.joined)
    client.room = await this.lab.join({ path: ORDERED, displayHz: 0, sample, ...options, tapServer: watch })
    return client
  }

  /** Plays for a while, and returns the bytes of frames that the client got. */
  async measure(client: Client): Promise<number> {
    client.frameBytes = 0
    await this.lab.run(3_000)
    return client.frameBytes
  }
}

describe('a prior that the server learns', () => {
  it('makes frames smaller during the first match', { tags: ['long'] }, async () => {
    const play = async () => {
      const match = new Match()
      const [client] = [await match.join(), await match.join(), await match.join()]
      const early = await match.measure(client)
      await match.lab.run(LEARNING_MS)
      const late = await match.measure(client)
      client.expectHealthy()
      return { early, late }
    }
    const learned = await play()
    const learning = vi.spyOn(CompressionPriorLearner.prototype, 'see').mockImplementation(() => {})
    const plain = await play().finally(() => learning.mockRestore())
    expect(learned.early / plain.early).toBeGreaterThan(0.97)
    expect(learned.late / plain.late).toBeLessThan(0.93)
  })

  it('is used in the next room at once, and again after a reconnect over another kind of link', {
    tags: ['long'],
  }, async () => {
    const match = new Match()
    await match.join()
    await match.join()
    await match.lab.run(LEARNING_MS)
    const client = await match.join({ room: 'next', redials: () => LOSSY })
    await match.lab.run(500)
    expect(client.priorsMs).toHaveLength(1)
    client.serverLinks[0]?.close({ code: 'CONNECTION_LOST', message: 'cut' })
    await match.lab.run(5_000)
    expect(client.serverLinks).toHaveLength(2)
    expect(client.priorsMs.length).toBeGreaterThanOrEqual(2)
    client.expectHealthy()
  })

  it('is replaced when the play changes, over a link that loses and reorders frames', { tags: ['long'] }, async () => {
    const match = new Match()
    const client = await match.join({ path: LOSSY })
    await match.lab.run(LEARNING_MS)
    const before = client.priorsMs.length
    for (let n = 0; n < 3; n++) await match.join()
    // Whether a round's samples show the saving depends on chance, and each round takes twice as long as the last.
    await match.lab.runUntil(() => client.priorsMs.length > before, 6 * LEARNING_MS)
    await match.lab.run(2_000)
    expect(before).toBeGreaterThan(0)
    expect(client.priorsMs.length).toBeGreaterThan(before)
    client.expectHealthy()
  })

  it('may be overtaken by the frames that use it', { tags: ['long'] }, async () => {
    const match = new Match()
    const slowPriors = (link: Link) =>
      intercepted(link, (lane, bytes) => {
        if (controlOf(bytes).t !== 'prior') return link.send(lane, bytes)
        match.lab.scheduler.at(match.lab.scheduler.now() + 2_400, () => link.send(lane, bytes))
      })
    const client = await match.join({ path: { rttMs: 60, ordered: false }, tapServer: slowPriors })
    await match.join()
    await match.lab.run(LEARNING_MS + 3_000)
    expect(client.priorsMs.length).toBeGreaterThan(0)
    client.expectHealthy()
  })

  it('is still announced after an idle period, if the snapshots just before it were lost', async () => {
    const match = new Match()
    await match.join()
    await match.join()
    await match.lab.run(LEARNING_MS)
    let hasIdled = false
    let lost = 0
    const head = createFrameHead()
    const reader = new ByteReader()
    const tapServer = (link: Link) =>
      intercepted(link, (lane, bytes) => {
        hasIdled ||= controlOf(bytes).t === 'rest'
        reader.start(bytes, 1)
        const announces =
          lane === 'datagram' && decodeFrameHead(reader, head, duel.ticksPerSnapshot, 0) && head.prior > 0
        if (announces && !hasIdled) lost++
        else link.send(lane, bytes)
      })
    // The player stops just before its snapshots begin to use the prior.
    const stopMs = match.lab.scheduler.now() + 1_800
    const sample = () => ({ aim: Math.min(match.lab.scheduler.now(), stopMs) / 10_000 })
    const client = await match.join({ room: 'still', path: { rttMs: 200, ordered: false }, sample, tapServer })
    await match.lab.run(4_000)
    expect(hasIdled).toBe(true)
    expect(lost).toBeGreaterThan(0)
    await match.join({ room: 'still' })
    await match.lab.run(1_000)
    expect(client.room?.open).toBe(true)
    expect(client.room?.stats.checkFailures).toBe(0)
    expect([...(client.room?.debug.server.player ?? [])]).toHaveLength(2)
  })

  it('reaches spectators only after their delay', { tags: ['long'] }, async () => {
    const match = new Match({ spectators: {} })
    const player = await match.join()
    await match.join()
    await match.lab.run(2_500)
    const spectator = await match.join({ spectateMs: 2_000 })
    await match.lab.run(LEARNING_MS + 2_000)
    expect((spectator.priorsMs[0] ?? 0) - (player.priorsMs[0] ?? 0)).toBeGreaterThan(1_900)
    spectator.expectHealthy()
  })

  it.each([
    ['the author has trained one', { game: { ...duel, prior: blankPrior(makeLayout(duel).modelCount).text } }],
    ['rules hide entities from players', { rules: { ...duelRules, interest: { visible: () => true } } }],
  ] as const)('is not sent if %s', async (_why, options) => {
    const match = new Match(options)
    const client = await match.join()
    await match.join()
    await match.lab.run(LEARNING_MS)
    expect(client.priorsMs).toEqual([])
    client.expectHealthy()
  })

  it('keeps 100 players below 2,000 bytes a second, its own bytes included', { tags: ['long'] }, () => {
    const game = makeArena()
    const match = { seconds: 15, ageSnapshots: 1 }
    const learned = measure(game, { ...match, learning: new PriorTraining(game) })
    expect(learned.mismatches).toBe(0)
    expect(learned.bytesPerClientPerSecond).toBeLessThan(2_000)
    expect(learned.bytesPerClientPerSecond).toBeLessThan(measure(game, match).bytesPerClientPerSecond)
  })
})
