/**
 * Tests that the server judges shots against exactly what the shooter's screen showed. Each client gets only a part of
 * the world, with a low limit of bytes per second, and over a network that loses messages. The hidden players can be hit, too.
 */

import type { Room } from '@tickmesh/client'
import { describe, expect, it } from 'vitest'
import { type Duel, duelRules, makeDuel, type SeenPlayer } from '../../bench/src/lab/duel.ts'
import { Lab } from '../../bench/src/lab/lab.ts'
import { pilot } from '../../bench/src/lab/pilot.ts'

interface Shot {
  readonly seen: readonly SeenPlayer[]
  readonly hit: number
}

const copy = ({ id, x, y, aim }: SeenPlayer): SeenPlayer => ({ id, x, y, aim })

const SHOOTERS = 6
const SAMPLES_BETWEEN_SHOTS = 12

describe('lag compensation with interest', () => {
  it('rewinds to exactly what each client drew, while entities enter, leave and wait for their turn', async () => {
    const judged = new Map<number, Shot[]>()
    const game = makeDuel((shooter, predicting, seen, hit) => {
      if (predicting) return
      const shots = judged.get(shooter.owner) ?? []
      shots.push({ seen: [...seen].filter((p) => p.id !== shooter.id).map(copy), hit })
      judged.set(shooter.owner, shots)
    })
    const interest = { grid: { around: ['player'] as const, radius: 500 }, budgetBytesPerSecond: 500 }
    const lab = new Lab<Duel>({ game, rules: { ...duelRules, interest }, seed: 22 })
    const drawn = new Map<number, SeenPlayer[][]>()
    const rooms: Room<Duel>[] = []
    let armed = false
    for (let n = 0; n < SHOOTERS; n++) {
      const steering = pilot(310 + n, { rocket: 0.01 })
      let screen: SeenPlayer[] = []
      let calls = 0
      const presses: SeenPlayer[][] = []
      const room = await lab.join({
        path: { rttMs: 100, jitterMs: 20, loss: n % 2 === 0 ? 0.05 : 0, ordered: n === 5 },
        displayHz: [60, 144, 240][n % 3] ?? 60,
        clockOffsetMs: n * 5_000,
        sample() {
          const fire = ++calls % SAMPLES_BETWEEN_SHOTS === 0 && armed
          if (fire) presses.push(screen)
          return { ...steering.sample(), fire }
        },
      })
      room.onFrame((view) => {
        screen = [...view.player].filter((p) => p.owner !== room.seat).map(copy)
      })
      drawn.set(room.seat, presses)
      rooms.push(room)
    }
    await lab.run(2_000)
    const players = [...lab.host.rooms.values()].flatMap((room) => [...room.players.values()])
    const doubted = players.map((player) => player.stats.clampedStamps)
    armed = true
    await lab.run(10_000)
    const counts = new Set<number>()
    let compared = 0
    let hits = 0
    for (const room of rooms) {
      const saw = drawn.get(room.seat) ?? []
      const shots = judged.get(room.seat) ?? []
      expect(room.stats.refusedPresses).toBe(0)
      expect(shots.length).toBeGreaterThan(saw.length - 10)
      shots.forEach((shot, n) => {
        const shown = shot.seen.filter(({ id }) => saw[n]?.some((other) => other.id === id))
        expect(shown).toEqual(saw[n])
        expect(shot.seen).toHaveLength(SHOOTERS - 1)
        counts.add(shown.length)
        compared++
        if (shot.hit !== 0) hits++
      })
    }
    expect(players.map((player) => player.stats.clampedStamps)).toEqual(doubted)
    expect(compared).toBeGreaterThan(400)
    expect(hits).toBeGreaterThan(5)
    expect(counts.size).toBeGreaterThan(3)
  })
})
