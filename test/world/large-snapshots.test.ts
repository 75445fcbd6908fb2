/** A world reaches its clients however large its first frame is, and that frame is sent once. */
import { openJournal, Replay } from '@tickmesh/shared'
import { type Link, SNAPSHOT_FRAGMENT } from '@tickmesh/shared/internal'
import { testMatch } from 'tickmesh/testing'
import { describe, expect, it } from 'vitest'
import { Lab, type Path } from '../../bench/src/lab/lab.ts'
import { rounds } from '../../scripts/rigs/rounds.ts'
import { MigratingMatch } from '../cluster/migrating-match.ts'
import { type Noise, noiseGame, noiseRules, sumAt, sumOf } from '../games/noise-game.ts'
import { FrozenLink } from '../netcode/frozen-link.ts'

/** The first frame of this game has about 1.1 MB. */
const SIDE = 740
const FRAME_BYTES = 2 * SIDE * SIDE
const game = noiseGame(SIDE)

function start(rules = noiseRules(), played = game) {
  const lab = new Lab<Noise>({ game: played, rules, seed: 1, development: false, spectators: {} })
  const sent = { bytes: 0, largest: 0, pieces: 0 }
  const tapServer = (link: Link): Link => {
    const send = link.send.bind(link)
    link.send = (lane, bytes) => {
      sent.bytes += bytes.length
      sent.largest = Math.max(sent.largest, bytes.length)
      if (bytes[0] === SNAPSHOT_FRAGMENT) sent.pieces++
      send(lane, bytes)
    }
    return link
  }
  const ground = () => lab.host.rooms.get('main')?.world.ground
  const sum = () => sumOf(ground() ?? { width: 0, get: () => 0 })
  return { lab, sent, tapServer, ground, sum }
}

function slow(bandwidth: number, ordered: boolean, delayMs = 40): Path {
  return { rttMs: 0, ordered, direction: { delayMs }, toClient: { delayMs, bandwidth } }
}

describe('a first frame of over a megabyte', () => {
  it('reaches a player of a test match, and its recording', async () => {
    const match = testMatch(game, noiseRules(), { record: true })
    const ann = await match.join()
    ann.press('paint')
    await match.run(500)
    const sum = sumOf(match.room.world.ground)
    expect(ann.own('hero').painted).toBe(1)
    expect(sumAt(ann.room)).toBe(sum)
    const replay = new Replay(openJournal(match.recording(), game))
    replay.seek(replay.lastTick)
    expect(sumAt({ debug: { server: replay.world.byName } })).toBe(sum)
  })

  it('reaches a player if it consists of entities', { tags: ['long'] }, async () => {
    const rocks = 16_384
    const { lab, sent, tapServer } = start(noiseRules(rocks), noiseGame(640, rocks))
    const room = await lab.join({ path: { rttMs: 50 }, tapServer, displayHz: 0 })
    expect(sent.bytes).toBeGreaterThan(1_048_576)
    expect(room.debug.server.rock.count).toBe(rocks)
  })

  const MATRICES = [
    [
      { who: 'a player', seconds: 5, ordered: true },
      { who: 'a player', seconds: 40, ordered: true },
    ],
    [
      { who: 'a player', seconds: 5, ordered: false },
      { who: 'a player', seconds: 40, ordered: false },
      { who: 'a player', seconds: 5, ordered: false, delayMs: 300 },
    ],
    [
      { who: 'a spectator', seconds: 5, ordered: true },
      { who: 'a spectator', seconds: 20, ordered: false },
    ],
  ]
  for (const rows of MATRICES)
    it.each<{ who: string; seconds: number; ordered: boolean; delayMs?: number }>(rows)(
      'is sent once to $who if it takes $seconds s: %o',
      { tags: ['long'] },
      async ({ who, seconds, ordered, delayMs }) => {
        const { lab, sent, tapServer, sum } = start()
        await lab.join({ path: { rttMs: 20 }, displayHz: 0 })
        const path = slow(FRAME_BYTES / seconds, ordered, delayMs)
        const watching = who === 'a spectator' ? { spectateMs: 0 } : {}
        // A room with standbys has this little patience.
        const room = await lab.join({ path, tapServer, redials: () => path, silenceMs: 1_000, ...watching })
        await lab.run(4_000)
        if (who === 'a player') room.press('paint')
        await lab.run(2_000)
        const { frames } = room.stats
        await lab.run(1_000)
        expect(room.stats.frames - frames).toBeGreaterThan(15)
        expect(room.stats).toMatchObject({ reconnects: 0, checkFailures: 0, refusedPresses: 0 })
        expect(sumAt(room)).toBe(sum())
        expect(sent.bytes).toBeGreaterThan(FRAME_BYTES)
        expect(sent.bytes).toBeLessThan(1.1 * FRAME_BYTES)
        expect(sent.largest).toBeLessThan(17_000)
        if (who === 'a player') expect(lab.host.rooms.get('main')?.world.hero.ownedBy(room.seat)?.painted).toBe(1)
      },
    )

  it('reaches a player over a slow link in a room with interest', { tags: ['long'] }, async () => {
    const rocks = rounds(4_096, 16_384)
    const rules = {
      ...noiseRules(rocks),
      interest: { grid: { x: 'x', y: 'y', radius: 100 }, always: ['rock'] as const },
    }
    const { lab, sent, tapServer } = start(rules, noiseGame(64, rocks))
    const room = await lab.join({ path: slow((50_000 * rocks) / 16_384, false), tapServer, displayHz: 0 })
    await lab.run(4_000)
    room.press('paint')
    await lab.run(1_000)
    expect(room.debug.server.rock.count).toBe(rocks)
    expect(lab.host.rooms.get('main')?.world.hero.ownedBy(room.seat)?.painted).toBe(1)
    expect(sent.pieces).toBeGreaterThan(rocks / 1_024 - 1)
    expect(sent.bytes).toBeLessThan(1.5 * 16 * rocks)
  })

  it('is not sent again after datagrams were lost for 3 s', { tags: ['long'] }, async () => {
    const { lab, sent, tapServer, sum } = start()
    const downlink = new FrozenLink(true)
    const room = await lab.join({
      path: { rttMs: 60, ordered: false },
      tapServer: (link) => downlink.tap(tapServer(link)),
    })
    await lab.run(2_000)
    downlink.freeze()
    await lab.run(3_000)
    downlink.thaw()
    await lab.run(2_000)
    const { pieces } = sent
    await lab.run(1_000)
    expect(sent.pieces).toBe(pieces)
    expect(sent.bytes).toBeLessThan(1.1 * FRAME_BYTES)
    expect(sumAt(room)).toBe(sum())
  })

  it('ends a connection that stops in the middle of it, and comes over the next one', { tags: ['long'] }, async () => {
    const { lab, sum } = start()
    const uplinks: FrozenLink[] = []
    const tapClient = (link: Link) => {
      const uplink = new FrozenLink(false)
      if (uplinks.push(uplink) === 1) lab.scheduler.at(lab.scheduler.now() + 1_000, () => uplink.freeze())
      return uplink.tap(link)
    }
    const path = slow(FRAME_BYTES / 3, true)
    const room = await lab.join({ path, tapClient, redials: () => path })
    expect(room.stats.reconnects).toBe(1)
    expect(sumAt(room)).toBe(sum())
  })

  it.each(['move', 'fail'] as const)(
    'reaches the next shard and its players after a %s',
    { tags: ['long'] },
    async (how) => {
      const match = new MigratingMatch(
        { game, rules: noiseRules(), hands: () => () => ({}) },
        { seed: 1, rttMs: 40, players: 2 },
      )
      await match.join()
      await match.run(1_000)
      await match[how]()
      await match.run(3_000)
      for (const player of match.players) player.press('paint')
      await match.run(500)
      const { hero = [], ground } = match.room?.world ?? {}
      expect([...hero].map(({ painted }) => painted)).toEqual([1, 1])
      for (const player of match.players) expect(sumAt(player)).toBe(ground && sumOf(ground))
    },
  )
})

it.each([true, false])(
  'a change of the whole world reaches a slow link once (ordered: %s)',
  { tags: ['long'] },
  async (ordered) => {
    const { lab, sent, tapServer, ground, sum } = start()
    const room = await lab.join({ path: slow(FRAME_BYTES / 3, ordered), tapServer })
    await lab.run(2_000)
    const cells = ground()
    lab.host.rooms.get('main')?.call(() => {
      for (let y = 0; y < SIDE; y++)
        for (let x = 0; x < SIDE; x++) cells?.set(x, y, Math.imul(cells.get(x, y) + 1, 40_503) & 65_535)
    })
    await lab.run(8_000)
    expect(sumAt(room)).toBe(sum())
    expect(sent.bytes).toBeLessThan(2.5 * FRAME_BYTES)
  },
)
