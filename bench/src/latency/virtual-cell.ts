/** Simulates one network condition: two players, the server and the network in one process, in virtual time. */
import { SeededRandom } from '@tickmesh/shared'
import { LinkSniffer } from '../../../tickmesh/src/commands/bench/link-sniffer.ts'
import { pressTimes } from '../../../tickmesh/src/commands/bench/random-press-times.ts'
import { type Condition, directionOf, type JitterShape } from '../../../tickmesh/src/traces/network-conditions.ts'
import { Lab } from '../lab/lab.ts'
import { latencyRules } from './latency-game.ts'
import type { PressRecord } from './press-log.ts'
import { PLAYERS, PressTracer } from './press-tracer.ts'

export interface CellPlan {
  readonly seed: number
  readonly warmUpMs: number
  readonly measuredMs: number
  readonly displayHz: number
  readonly jitterShape: JitterShape
}

/** After the last press, the bench waits this long for its effect to appear on the screens. */
export const DRAIN_MS = 5_000

/** Resolves with the presses of both players. The same plan and condition give exactly the same result. */
export async function playVirtual(condition: Condition, plan: CellPlan): Promise<readonly PressRecord[]> {
  const { seed, displayHz } = plan
  let now = () => 0
  const follower = new PressTracer(() => now())
  const lab = new Lab({ game: follower.game, rules: latencyRules, seed, development: false })
  now = () => lab.scheduler.now()
  const path = {
    rttMs: condition.rttMs,
    direction: directionOf(condition, plan.jitterShape),
    ordered: condition.link === 'ordered',
  }
  for (let index = 0; index < PLAYERS; index++) {
    const room = await lab.join({
      path,
      displayHz,
      tapClient: (link) => new LinkSniffer(link, follower.tapClient(index)),
      tapServer: (link) => new LinkSniffer(link, follower.tapServer(index)),
    })
    follower.watch(index, room)
  }
  await lab.run(plan.warmUpMs)
  const random = new SeededRandom(seed)
  for (let index = 0; index < PLAYERS; index++) {
    for (const time of pressTimes(random, now(), plan.measuredMs)) lab.scheduler.at(time, () => follower.press(index))
  }
  await lab.run(plan.measuredMs + DRAIN_MS)
  return follower.logs.flatMap(({ records }) => records)
}
