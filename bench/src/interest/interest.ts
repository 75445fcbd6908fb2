/**
 * `npm run bench -- interest` measures one large room in which each player sees only the entities around it, and then the
 * same room without `interest`, for at most 5 s. All players are simulated in this process, over real sockets.
 *   --entities 1000   --players 200   --seconds 20   --json
 *
 * Bytes are the mean payload of all messages to a client, and `cpu` is the cores that the server process used.
 */
import { setTimeout as wait } from 'node:timers/promises'
import { clientsProblem } from '../../../tickmesh/src/commands/bench/client-load.ts'
import { round, sum } from '../figures.ts'
import { BenchServer } from '../harness/bench-server.ts'
import { Swarm } from '../harness/swarm.ts'
import { option, peekOption, readOptions } from '../options.ts'
import { WirePlayer, wireOf } from '../players/wire-player.ts'
import { problemText } from '../problem-text.ts'
import { figuresTable, finish, heading } from '../report.ts'
import { type FieldPlan, makeInterestGame, SNAPSHOT_RATE, TICK_RATE } from './interest-game.ts'
import type { ServerPlan } from './interest-server-process.ts'

/** Gives V8 time to optimize the code, and all entities time to start moving. Short runs use a shorter warm-up. */
const WARM_UP_MS = 3_000
/** With fewer of the due ticks, inputs or snapshots, the machine was too busy. */
const MIN_SHARE = 0.97
/** A room without interest may overload the machine. */
const PLAIN_SECONDS = 5
const JOINING_AT_ONCE = 10

export type RoomCost = Awaited<ReturnType<typeof measure>>

export async function run(args: readonly string[]): Promise<void> {
  const players = peekOption(args, 'players', option.number(200, 1, 1000))
  const { seconds, ...field } = readOptions(args, {
    players: () => players,
    entities: option.number(1000, players, 10_000),
    seconds: option.number(20, 1, 120),
  })
  heading(`Interest: ${field.entities} entities, ${players} players, ${TICK_RATE} Hz`)
  const withInterest = await measure({ ...field, interest: true }, seconds)
  const withoutInterest = await measure({ ...field, interest: false }, Math.min(PLAIN_SECONDS, seconds)).catch(
    (error) => ({ failed: problemText(error) }),
  )
  figuresTable({ 'with interest': withInterest, without: withoutInterest })
  finish(args, { ...field, ...withInterest, withoutInterest })
}

class OneRoom extends Swarm<WirePlayer> {
  readonly #plan: FieldPlan

  constructor(plan: FieldPlan) {
    super(TICK_RATE)
    this.#plan = plan
  }

  join(port: number): Promise<void> {
    const wire = {
      ...wireOf(makeInterestGame(this.#plan)),
      hello: {},
      leadTicks: 3,
      viewDelayMs: 75,
      hasViewStamps: false,
    }
    return this.fill(this.#plan.players, JOINING_AT_ONCE, (index) => new WirePlayer(wire, { port, seed: index + 1 }))
  }

  /** Counts only the inputs that were made on time. */
  override get counts() {
    return { ...super.counts, inputs: sum(this.players.map(({ inputs }) => inputs)) }
  }
}

async function measure(plan: ServerPlan, seconds: number) {
  const game = { name: 'interest', hz: TICK_RATE, ...plan } as const
  const { served, played } = await BenchServer.during(game, 'tickmesh-ws', (server) => {
    const crowd = new OneRoom(plan)
    return server.play(crowd, () =>
      wait(Math.min(WARM_UP_MS, seconds * 500)).then(() => server.measure(crowd, seconds * 1000)),
    )
  })
  const perClientSecond = (total: number) => (1000 * total) / played.wallMs / played.players
  const shares = {
    ticks: (1000 * served.roomTicks) / served.wallMs / TICK_RATE,
    inputs: perClientSecond(played.inputs) / TICK_RATE,
    snapshots: perClientSecond(played.states) / SNAPSHOT_RATE,
  }
  const missing = Object.entries(shares).find(([, share]) => share < MIN_SHARE)
  return {
    bytesPerClientPerSecond: round(perClientSecond(played.bytesIn)),
    cpu: round(served.cpuMicros / 1000 / served.wallMs, 3),
    tickLatenessP99Ms: served.tickLatenessP99Ms,
    rssMb: served.rssMb,
    /** Why the figures are unreliable. */
    disturbed:
      clientsProblem(played.clientsBusyShare) ??
      (missing ? `only ${round(100 * missing[1])} % of the ${missing[0]}` : null),
  }
}
