/**
 * Measures a server in calm phases and under attack, alternately. The server, the honest players and the attackers run
 * in separate processes. All of them are stopped at the end, even after an error.
 */
import { setTimeout as wait } from 'node:timers/promises'
import { Child, startServerChild } from '../child.ts'
import type { Spent } from '../cpu-time.ts'
import { round } from '../figures.ts'
import { builtServer } from '../load/build-servers.ts'
import { cpuShare, latenessRatio, risesOf, type Stretch, type StretchPlan, sideOf } from './attack-phases.ts'
import type { AttackOutcome } from './attack-tally.ts'
import type { Attackers } from './attacker-process.ts'
import type { HonestPlayers } from './honest-process.ts'
import { type LagSwitchGains, seekGains } from './lag-switch-gains.ts'
import type { Intensity, ServerFigures, ServerSetup, Transport } from './messages.ts'
import type { AttackedServer } from './server-process.ts'
import { spareCoreFor } from './spare-core.ts'

export interface AttackRunPlan {
  readonly transport: Transport
  readonly webrtc: boolean
  readonly attacks: readonly string[]
  readonly players: number
  readonly stretches: StretchPlan
  readonly warmUpMs: number
  /** Duration of a first attack that is not measured. It gives the engine time to compile the server's code. */
  readonly rehearsalMs: number
  /**
   * The longest wait after an attack until the attackers' seats and rooms have expired. The next calm phase starts only
   * after that.
   */
  readonly restMs: number
  /** True to remove the attackers' seats and rooms after each attack, instead of waiting until they expire. */
  readonly sweeps?: boolean
  /** True to leave it to the operating system on which cores the server and the clients run. */
  readonly sharesCores?: boolean
  /** True to measure at the end what a lag switch gains. */
  readonly seeksGains?: boolean
  readonly intensity: Intensity
  readonly seed: number
  readonly fault?: ServerSetup['fault']
  readonly onStage?: (what: string) => void
}

const SETTLE_MS = 1_500
const SWEPT_SETTLE_MS = 400
/**
 * Without this, V8 would shrink the memory for new objects to 1 MB whenever the bench requests a garbage collection.
 * docs/operations/sizing.md recommends it for real servers too.
 */
const SERVER_FLAGS = ['--min-semi-space-size=16']

export async function runAttack(plan: AttackRunPlan): Promise<AttackRunResult> {
  const { webrtc, fault, seed, players, attacks, intensity } = plan
  const setup = { transport: plan.transport, webrtc, fault }
  const options = { isQuiet: true, flags: SERVER_FLAGS }
  const server = await startServerChild<AttackedServer>(await builtServer('hostile'), setup, options)
  const { port, path, transport } = server
  const url = `ws://127.0.0.1:${port}${path}`
  const honest = new Child<HonestPlayers>('honest', new URL('./honest-process.ts', import.meta.url), {
    url,
    seed,
    players,
  })
  const attackers = new Child<Attackers>('attacker', new URL('./attacker-process.ts', import.meta.url), {
    port,
    path,
    seed,
    attacks,
    intensity,
  })
  const run = new AttackRun(plan, server)
  try {
    await Promise.all([honest.ask('joinAll'), attackers.ask('outcomes')])
    await run.run(honest, attackers)
    if (plan.seeksGains !== true) return run.result(transport)
    plan.onStage?.('what a lag switch gains')
    return run.result(transport, await seekGains(url))
  } catch (error) {
    // If the attacks crash the server, that is a result and not an error of the bench.
    if (!server.crashed || !run.began) throw error
    return run.result(plan.transport)
  } finally {
    for (const child of [attackers, honest, server]) await child.stop()
  }
}

export type AttackRunResult = ReturnType<AttackRun['result']>

class AttackRun {
  private readonly plan: AttackRunPlan
  private readonly server: Child<AttackedServer>
  private readonly calm: Stretch[] = []
  private readonly attack: Stretch[] = []
  private readonly spent: Spent[] = []
  private readonly problems: string[] = []
  private outcomes: readonly AttackOutcome[] = []
  private hasOwnCore = false
  private before: ServerFigures | undefined
  private after: ServerFigures | undefined

  constructor(plan: AttackRunPlan, server: Child<AttackedServer>) {
    this.plan = plan
    this.server = server
    server.onReport(({ problem }: { problem: string }) => this.problems.push(problem))
  }

  get began(): boolean {
    return this.before !== undefined
  }

  async run(honest: Child<HonestPlayers>, attackers: Child<Attackers>): Promise<void> {
    const { plan, server } = this
    const { lengthsMs } = plan.stretches
    plan.onStage?.('warm-up')
    this.before = await server.ask('figures')
    await wait(plan.warmUpMs)
    this.before = await server.ask('figures')
    if (plan.rehearsalMs > 0) {
      plan.onStage?.('rehearsal')
      await attackers.ask('start')
      await wait(plan.rehearsalMs)
      await attackers.ask('rest')
      await this.atRest()
    }
    // Only now, because the rehearsal has started more threads.
    this.hasOwnCore = plan.sharesCores !== true && spareCoreFor(server.pid, [honest.pid, attackers.pid])
    for (const [n, lengthMs] of lengthsMs.entries()) {
      plan.onStage?.(`calm phase and attack ${n + 1} of ${lengthsMs.length}`)
      this.calm.push(await this.measure(honest, lengthMs))
      await attackers.ask('start')
      this.attack.push(await this.measure(honest, lengthMs))
      this.spent.push(await attackers.ask('rest'))
      this.outcomes = await attackers.ask('outcomes')
      await this.atRest()
    }
    this.after = await this.atRest()
  }

  private async atRest(): Promise<ServerFigures> {
    const { restMs, sweeps } = this.plan
    const untilMs = performance.now() + restMs
    for (;;) {
      if (sweeps) await this.server.ask('sweep')
      await wait(Math.min(sweeps ? SWEPT_SETTLE_MS : SETTLE_MS, restMs))
      const figures = await this.server.ask('figures')
      if (figures.rooms <= 1 || performance.now() > untilMs) return figures
    }
  }

  private async measure(honest: Child<HonestPlayers>, ms: number): Promise<Stretch> {
    await this.server.ask('start')
    await honest.ask('start')
    await wait(ms)
    return { server: await this.server.ask('figures'), honest: await honest.ask('figures') }
  }

  result(transport: string, gains?: LagSwitchGains) {
    const { calm, attack, before, after, problems, server } = this
    if (server.crashed) {
      problems.push(
        `the server process ended (exit ${server.exit?.code ?? server.exit?.signal}). Find the cause in its last output: ${server.lastWords}`,
      )
    }
    const honest = (calm.length > attack.length ? calm : attack).at(-1)?.honest
    const ratio = latenessRatio(calm, attack, 'honestLatenessMs')
    return {
      transport,
      /** Whether the thread that runs the ticks had a core to itself. */
      hasOwnCore: this.hasOwnCore,
      /** How often the server process ended or had an uncaught error. The target is 0. */
      crashes: problems.length,
      problems: [...problems, ...(after?.firstErrors ?? [])],
      // The shares of late inputs and starved frames under attack, minus those in calm phases, in percentage points.
      ...risesOf(calm, attack),
      /**
       * How late the ticks of the honest players' room start under attack, divided by how late they start in calm phases.
       * Both are 99th percentiles.
       */
      honestTickLatenessRatio: ratio.value,
      /** `honestTickLatenessRatio` with its 90 % confidence interval. */
      honestTickLatenessSpread: ratio,
      /**
       * Like `honestTickLatenessRatio`, but without the time that the server waited for a CPU core. So other programs on
       * the machine hardly affect it.
       */
      ownLatenessRatio: latenessRatio(calm, attack, 'honestOwnLatenessMs'),
      /** How often an honest player lost its connection. The target is 0. */
      honestDisconnects: server.crashed ? this.plan.players : (honest?.disconnects ?? 0),
      disconnectReasons: honest?.reasons ?? [],
      /**
       * How much the server's memory grew from the warm-up to the end, measured after garbage collection. The target is at
       * most 50 MB.
       */
      rssGrowthMb: round((after?.rssMb ?? Number.NaN) - (before?.rssMb ?? 0), 1),
      heapGrowthMb: round((after?.heapMb ?? Number.NaN) - (before?.heapMb ?? 0), 1),
      rssMb: after?.rssMb ?? Number.NaN,
      /** The server's highest memory use at the end of any phase. */
      rssPeakMb: Math.max(0, ...[...calm, ...attack].map((stretch) => stretch.server.rssMb)),
      calm: sideOf(calm),
      attack: sideOf(attack),
      /** CPU time of the attackers, as a share of one core. They run at the lowest priority. */
      attackerCpu: cpuShare(this.spent),
      peersDropped: after?.peersDropped ?? 0,
      logLines: after?.logLines ?? 0,
      errorsLogged: after?.errors ?? 0,
      roomsLeft: after?.rooms ?? 0,
      attacks: this.outcomes,
      gains,
    }
  }
}
