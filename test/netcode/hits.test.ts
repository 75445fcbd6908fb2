/** Tests that the server judges each shot against exactly the positions that the shooter's screen showed. */

import type { Room } from '@tickmesh/client'
import { describe, expect, it } from 'vitest'
import { type Duel, duelRules, makeDuel, type SeenPlayer } from '../../bench/src/lab/duel.ts'
import { Lab } from '../../bench/src/lab/lab.ts'
import { pilot } from '../../bench/src/lab/pilot.ts'
import { rounds } from '../../scripts/rigs/rounds.ts'

interface Shot {
  readonly seen: readonly SeenPlayer[]
  readonly hit: number
}

const copy = ({ id, x, y, aim }: SeenPlayer): SeenPlayer => ({ id, x, y, aim })

const SAMPLES_BETWEEN_SHOTS = 12

describe('lag compensation', () => {
  it('rewinds to exactly the positions that were drawn, over many shots at moving targets', {
    tags: ['long'],
  }, async () => {
    const judged = new Map<number, Shot[]>()
    const game = makeDuel((shooter, predicting, seen, hit) => {
      if (predicting) return
      const shots = judged.get(shooter.owner) ?? []
      shots.push({ seen: [...seen].filter((p) => p.id !== shooter.id).map(copy), hit })
      judged.set(shooter.owner, shots)
    })
    const lab = new Lab<Duel>({ game, rules: duelRules, seed: 21 })
    const drawn = new Map<number, SeenPlayer[][]>()
    const rooms: Room<Duel>[] = []
    let armed = false
    for (const n of [0, 1, 2]) {
      const steering = pilot(210 + n)
      let screen: SeenPlayer[] = []
      let calls = 0
      const presses: SeenPlayer[][] = []
      const room = await lab.join({
        path: { rttMs: 100, jitterMs: 20 },
        displayHz: [60, 144, 240][n] ?? 60,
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
    await lab.run(rounds(8_000, 40_000))
    let compared = 0
    let hits = 0
    for (const room of rooms) {
      const saw = drawn.get(room.seat) ?? []
      const shots = judged.get(room.seat) ?? []
      expect(room.stats.refusedPresses).toBe(0)
      expect(shots.length).toBeGreaterThan(saw.length - 10)
      shots.forEach((shot, n) => {
        expect(shot.seen).toEqual(saw[n])
        compared++
        if (shot.hit !== 0) hits++
      })
    }
    expect(players).toHaveLength(3)
    expect(players.map((player) => player.stats.clampedStamps)).toEqual(doubted)
    expect(compared).toBeGreaterThan(rounds(400, 2_000))
    expect(hits).toBeGreaterThan(rounds(4, 20))
  })
})
