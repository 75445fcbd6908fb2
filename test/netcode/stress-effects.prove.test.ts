/**
 * Tests effects, spawned entities and presses on bad networks: none happens twice, gets lost without being counted, or
 * stays forever.
 */
import type { Room } from '@tickmesh/client'
import type { ImpairmentOptions } from '@tickmesh/shared'
import { describe, expect, it } from 'vitest'
import { Lab } from '../../bench/src/lab/lab.ts'
import { pilot } from '../../bench/src/lab/pilot.ts'
import { rounds } from '../../scripts/rigs/rounds.ts'
import { type Battery, batteryRules, makeBattery, ROCKET_SPEED } from '../games/battery-game.ts'
import { clientOf } from './client-internals.ts'
import { FrozenLink } from './frozen-link.ts'

interface Condition {
  readonly name: string
  readonly ordered: boolean
  readonly direction: ImpairmentOptions
  /** If set, the first player's link stops once for this long. */
  readonly freezeMs?: number
}

const CONDITIONS: readonly Condition[] = [
  { name: 'ordered, jitter 50', ordered: true, direction: { delayMs: 50, jitterMs: 25 } },
  { name: 'ordered, loss 5 %', ordered: true, direction: { delayMs: 50, jitterMs: 15, loss: 0.05, lossBurst: 3 } },
  { name: 'ordered, a freeze', ordered: true, direction: { delayMs: 50, jitterMs: 15 }, freezeMs: 700 },
  { name: 'ordered, a long freeze', ordered: true, direction: { delayMs: 50, jitterMs: 15 }, freezeMs: 3_000 },
  { name: 'datagrams, jitter 50', ordered: false, direction: { delayMs: 50, jitterMs: 25 } },
  { name: 'datagrams, loss 5 %', ordered: false, direction: { delayMs: 50, jitterMs: 15, loss: 0.05, lossBurst: 3 } },
  { name: 'datagrams, loss 10 %', ordered: false, direction: { delayMs: 50, jitterMs: 25, loss: 0.1, lossBurst: 3 } },
  {
    name: 'datagrams that come twice and in another order',
    ordered: false,
    direction: { delayMs: 50, jitterMs: 25, duplicate: 0.3, reorder: 0.2, reorderMs: 60, loss: 0.02 },
  },
  { name: 'datagrams, a freeze', ordered: false, direction: { delayMs: 50, jitterMs: 15 }, freezeMs: 700 },
  { name: 'datagrams, a long freeze', ordered: false, direction: { delayMs: 50, jitterMs: 15 }, freezeMs: 3_000 },
]

const PLAYERS = 3
/** How far a rocket flies in one tick, plus a tolerance. */
const TICK_OF_ROCKET = ROCKET_SPEED / 60 + 0.1

/** Records what one player saw and heard, and counts its presses. */
class Witness {
  presses = 0
  readonly room: Room<Battery>
  /** How often each effect was played, minus how often it was withdrawn. */
  readonly net = new Map<string, number>()
  /** Effects that were played twice, or withdrawn without having been played. */
  readonly wrong: string[] = []
  worstJump = 0
  rocketFrames = 0
  lastDrawn = 0

  constructor(room: Room<Battery>) {
    this.room = room
    for (const name of ['shot', 'launched', 'exploded'] as const) {
      room.onEvent(name, ({ seat, number }) => this.add(`${name} ${seat} ${number}`, 1))
      room.onEventWithdrawn(name, ({ seat, number }) => this.add(`${name} ${seat} ${number}`, -1))
    }
    this.watchRockets()
  }

  private add(effect: string, change: number): void {
    const net = (this.net.get(effect) ?? 0) + change
    this.net.set(effect, net)
    if (net > 1 || net < 0) this.wrong.push(effect)
  }

  private watchRockets(): void {
    const { room } = this
    const before = new Map<number, { x: number; tick: number }>()
    room.onStall(() => before.clear())
    const { offsetOf } = clientOf(room)
    const left = Math.exp(-1000 / 60 / 80)
    room.onFrame((view, { tick }) => {
      this.lastDrawn = view.rocket.count
      for (const { id, x, owner, fuse } of view.rocket) {
        if (owner !== room.seat || fuse < 3) continue
        const last = before.get(id)
        before.set(id, { x, tick })
        if (last === undefined) continue
        this.rocketFrames++
        const explained = (ROCKET_SPEED * Math.max(1, tick - last.tick)) / 60
        const decay = (Math.abs(offsetOf(id, 0)) / 256) * (1 / left - 1)
        this.worstJump = Math.max(this.worstJump, Math.abs(x - last.x) - explained - decay)
      }
    })
  }

  readonly played = (seat: number): string[] =>
    [...this.net].filter(([effect, net]) => net === 1 && effect.split(' ')[1] === `${seat}`).map(([effect]) => effect)
}

async function battle(condition: Condition, seed: number) {
  const truth: string[] = []
  const lab = new Lab<Battery>({ game: makeBattery((effect) => truth.push(effect)), rules: batteryRules, seed })
  const frozen = new FrozenLink(!condition.ordered)
  const frozenDown = new FrozenLink(!condition.ordered)
  const pilots = Array.from({ length: PLAYERS }, (_, n) => pilot(seed * 100 + n, { fire: 0.06, rocket: 0.03 }))
  const witnesses: Witness[] = []
  for (const [n, { sample }] of pilots.entries()) {
    const counted = () => {
      const { move, fire, rocket } = sample()
      const witness = witnesses[n]
      if (witness === undefined) return { move }
      witness.presses += fire + rocket
      return { move, fire, rocket }
    }
    const taps = n === 0 ? { tapClient: frozen.tap, tapServer: frozenDown.tap } : {}
    const path = { rttMs: 0, ordered: condition.ordered, direction: condition.direction }
    witnesses[n] = new Witness(await lab.join({ path, sample: counted, ...taps }))
  }
  await lab.run(500)
  const mark = truth.length
  await lab.run(5_000)
  if (condition.freezeMs !== undefined) {
    frozen.freeze()
    frozenDown.freeze()
    await lab.run(condition.freezeMs)
    frozen.thaw()
    frozenDown.thaw()
  }
  await lab.run(5_000)
  for (const { stop } of pilots) stop()
  await lab.run(4_500)
  return { lab, truth, mark, witnesses }
}

/** Compares one player's effects since `mark` with those on the server. Returns how many were compared. */
function checkEffects(
  { room, wrong, net, played }: Witness,
  truth: readonly string[],
  mark: number,
  refused: number,
): number {
  const { eventTicksUntold: untold, eventsStale, eventsWithdrawn } = room.stats
  const since = truth.slice(mark)
  const ownOf = (effects: readonly string[]) => effects.filter((effect) => effect.split(' ')[1] === `${room.seat}`)
  if (untold > 0) return 0
  const missing = since.filter((effect) => !net.has(effect) || net.get(effect) === 0)
  const missingOwn = ownOf(missing)
  expect(missing.length - missingOwn.length).toBeLessThanOrEqual(eventsStale)
  if (refused > 0) {
    const sum = ownOf([...net.keys()]).reduce((total, effect) => total + (net.get(effect) ?? 0), 0)
    expect(sum).toBeLessThanOrEqual(ownOf(truth).length)
    expect(sum).toBeGreaterThanOrEqual(ownOf(truth).length - eventsStale)
    expect(eventsWithdrawn).toBeGreaterThan(0)
    return 0
  }
  expect(wrong).toEqual([])
  expect(missingOwn).toEqual([])
  for (let seat = 1; seat <= PLAYERS; seat++)
    expect(played(seat).filter((effect) => !truth.includes(effect))).toEqual([])
  return since.length
}

describe('effects, spawned entities and presses', () => {
  for (const [index, condition] of [...CONDITIONS.entries()].slice(-rounds(1, CONDITIONS.length))) {
    it(`${condition.name}: happen once or are counted as lost, and none stays`, async () => {
      let compared = 0
      for (const seed of [1, 2].slice(0, condition.ordered ? 1 : rounds(1, 2))) {
        const { lab, truth, mark, witnesses } = await battle(condition, 1000 + index * 10 + seed)
        const server = [...lab.host.rooms.values()][0]
        expect(new Set(truth).size).toBe(truth.length)
        expect(server?.world.rocket.count).toBe(0)
        for (const witness of witnesses) {
          const { room, presses } = witness
          const { stats, seat } = room
          const player = server?.players.get(seat)
          const own = [...(server?.world.player ?? [])].find(({ owner }) => owner === seat)
          const refused = player?.stats.refusedPresses ?? 0
          // Each press was either applied once, or counted as refused or dropped.
          expect((own?.presses ?? 0) + refused + stats.droppedPresses).toBe(presses)
          expect(refused).toBe(stats.refusedPresses)
          expect(witness.rocketFrames).toBeGreaterThan(1_000)
          expect(witness.worstJump).toBeLessThan(TICK_OF_ROCKET)
          expect(witness.lastDrawn).toBe(0)
          compared += checkEffects(witness, truth, mark, refused)
        }
      }
      expect(compared).toBeGreaterThan(300)
    })
  }
})
