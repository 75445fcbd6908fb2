/** One player presses through stalls of the shards and of its own process, on a network that never stalls. */
import type { Rules } from '@tickmesh/server/host'
import { defineGame, int, press, SeededRandom } from '@tickmesh/shared'
import type { ShapeOf } from '@tickmesh/shared/internal'
import { MigratingMatch, type MoveConditions } from '../cluster/migrating-match.ts'
import { LateServer } from './late-server.ts'

const count = int(0, 9_999)
const game = defineGame({
  id: 'stalled-match',
  input: { tap: press(), go: press({ n: count }) },
  entities: {
    hand: {
      max: 2,
      fields: { age: count, taps: count, inOrder: count },
      step(hand, { tap, go }) {
        if (hand.age > 0) hand.age++
        hand.taps += tap
        if (go && go.n === hand.inOrder) hand.inOrder++
      },
    },
  },
})

const PROCESSES = ['first', 'second', 'client'] as const
const EVENTS = ['nothing', 'reconnect', 'failover', 'migration'] as const
const EVENT_MS = 3_000
const SETTLE_MS = 4_000

/** The stalls of one process must not overlap. */
type Stall = readonly [process: (typeof PROCESSES)[number], fromMs: number, forMs: number, first?: 'timers' | 'reads']

export interface StallPlan extends Partial<Omit<MoveConditions, 'players' | 'processes'>> {
  readonly stalls: readonly Stall[]
  /** Happens 3 s after the start, or when the player has joined. */
  readonly event?: (typeof EVENTS)[number]
  readonly takeoverMs?: number
  readonly pressEveryMs?: number
  /** The client sends its inputs in groups of this size, as it does for a busy server. */
  readonly batchTicks?: number
  /** True: the room is idle until the presses begin, 3 s after the start. */
  readonly mayIdle?: boolean
}

/** Returns how many presses were not applied, or not in order. A negative number means that some were applied twice. */
export async function lostPresses(plan: StallPlan) {
  const { stalls, event, pressEveryMs = 110 } = plan
  const processes = { first: new LateServer(), second: new LateServer(), client: new LateServer() }
  const rules: Rules<ShapeOf<typeof game>> = {
    onJoin: (room, { seat }) => void room.spawn('hand', { owner: seat, age: plan.mayIdle ? 0 : 1 }),
  }
  const conditions = { seed: 1, rttMs: 20, ...plan, players: 1, processes }
  const match = new MigratingMatch({ game, rules, hands: () => () => ({}) }, conditions)
  // Otherwise the room would close during a stalled join.
  match.first.seats.hasPlayed = true
  let made = 0
  const pressBoth = processes.client.tapTimer(() => {
    const [room] = match.players
    room?.press('tap')
    room?.press('go', { n: made++ })
  })
  for (const [name, fromMs, forMs, first] of stalls) {
    // This press has no tick yet when the stall begins.
    if (name === 'client') match.at(fromMs - 1, pressBoth)
    match.at(fromMs, () => processes[name].stall())
    match.at(fromMs + forMs, () => processes[name].resume(first))
  }
  const endMs = Math.max(EVENT_MS, ...stalls.map(([, fromMs, forMs]) => fromMs + forMs)) + 1_000
  for (let ms = plan.mayIdle ? EVENT_MS : 0; ms < endMs; ms += pressEveryMs) match.at(ms, pressBoth)
  await match.join()
  if (plan.batchTicks) match.first.notifier.notify({ t: 'group', ticks: plan.batchTicks })
  await match.run(EVENT_MS - match.nowMs)
  // A server keeps no seat for a player who has never sent an input.
  while (match.first.seats.players[0]?.input.hasPlayed === false) await match.run(10)
  if (event === 'reconnect') match.cut()
  if (event === 'failover') await match.fail(plan.takeoverMs)
  if (event === 'migration') await match.move(1_000)
  await match.run(Math.max(0, endMs - match.nowMs) + SETTLE_MS)
  const [room] = match.players
  const { taps = 0, inOrder = 0 } = room?.debug.server.hand.at(0) ?? {}
  const { droppedPresses: dropped, refusedPresses: refused } = room?.stats ?? {}
  return { made, lost: { plain: made - taps, withValues: made - inOrder, dropped, refused } }
}

export function randomPlan(seed: number): StallPlan {
  const random = new SeededRandom(seed)
  const upTo = (max: number) => Math.ceil(max * random.next())
  const oneOf = <T>(...choices: readonly [T, ...T[]]) => choices[upTo(choices.length) - 1] ?? choices[0]
  const series = () => {
    const [maxMs, gapMs] = [oneOf(200, 700, 1_500, 3_000), oneOf(3, 30, 300, 1_000)]
    const times: [number, number][] = []
    for (
      let ms = oneOf(upTo(300), upTo(4_000), EVENT_MS - 100 + upTo(400)), left = oneOf(0, 1, 3, 30);
      left > 0 && ms < 6_000;
      left--
    ) {
      const forMs = upTo(maxMs)
      times.push([ms, forMs])
      ms += forMs + upTo(gapMs)
    }
    return times
  }
  const wholeMachine = oneOf(undefined, undefined, undefined, series())
  const event = oneOf(...EVENTS)
  const ordered = oneOf(true, false)
  return {
    seed,
    event,
    ordered,
    loss: ordered ? 0 : oneOf(0, 0.02),
    rttMs: oneOf(1, 20, 50),
    // Without a cluster, the second shard cannot pass a client on to the first one during a migration.
    hasStandby: event === 'failover' || oneOf(event !== 'migration', false),
    takeoverMs: upTo(1_500),
    pressEveryMs: oneOf(230, 310, 1_300),
    batchTicks: oneOf(1, 3),
    // A server tells only connected players that it has stalled while their room was idle.
    mayIdle: oneOf(false, false, event !== 'reconnect'),
    stalls: PROCESSES.flatMap((name) =>
      (wholeMachine ?? series()).map(([fromMs, forMs]): Stall => [name, fromMs, forMs, oneOf('timers', 'reads')]),
    ),
  }
}
