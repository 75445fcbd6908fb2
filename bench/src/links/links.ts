/**
 * `npm run bench -- links` compares WebSocket and WebRTC: the same game on one server, over real sockets and the
 * same bad network.
 *
 *     --rtt 100       round trip of the network, in ms
 *     --jitter 0      average additional delay in each direction, in ms
 *     --loss 5        percent of packets lost in each direction
 *     --burst 3       how many packets are lost in a row, on average
 *     --kernel        nftables drops single packets between network namespaces. Needs Linux, root, nft, ip and socat
 *     --players 4     bots per kind of link. Each kind has its own room
 *     --warm-up 10    seconds before the measurement
 *     --seconds 30    seconds that are measured
 *     --seed 1        seed of the random numbers
 *     --json          the last line is one JSON object
 *
 * The numbers are the defaults.
 *
 * Only `--kernel` measures how real TCP recovers from a loss; the seed does not choose its losses. Without it, a relay
 * holds the stream back by a model. Both transports play at the same time, so other load affects them equally.
 */

import { loadavg } from 'node:os'
import { setTimeout as wait } from 'node:timers/promises'
import { ProgressMeter } from '../../../tickmesh/src/commands/bench/progress-meter.ts'
import { Child } from '../child.ts'
import { option, readOptions, SEED } from '../options.ts'
import { finish, heading, table } from '../report.ts'
import { canUseKernel, OWN_NAMESPACE, openKernelPath } from './kernel-path.ts'
import type { LinkFigures } from './link-figures.ts'
import type { LinksPath, LinksPlan } from './links-plan.ts'
import type { LinksPlayers } from './players-process.ts'
import { openRelayPath } from './relay-path.ts'
import type { LinksServer } from './server-process.ts'

const SECOND = 1000

export interface LinksResult extends LinksPlan {
  readonly kind: 'links'
  /**
   * How late the server's ticks started, as the 99th percentile. If this is more than a few ms, the machine was too
   * busy for reliable figures.
   */
  readonly tickLatenessP99Ms: number
  /** The machine's load average over the last minute of the run. */
  readonly loadAverage: number
  /** The share of IP packets that nftables dropped, in both directions together. */
  readonly droppedPct: number | undefined
  readonly links: { readonly websocket: LinkFigures; readonly webrtc: LinkFigures }
}

export async function run(args: readonly string[]): Promise<void> {
  const { rtt, jitter, loss, burst, warmUp, ...given } = readOptions(args, {
    rtt: option.number(100, 0, 1000),
    jitter: option.number(0, 0, 500),
    loss: option.number(5, 0, 50),
    burst: option.number(undefined, 1, 50),
    kernel: option.flag,
    players: option.number(4, 1, 16),
    seconds: option.number(30, 1, 600),
    warmUp: option.number(10, 0, 600),
    seed: SEED,
  })
  if (given.kernel && burst !== undefined)
    throw new Error('--kernel drops each packet independently. Leave out --burst.')
  if (given.kernel && !canUseKernel())
    throw new Error('--kernel needs Linux with TUN devices, root, and the packages nftables, iproute2 and socat.')
  const lossBurst = burst ?? (given.kernel ? 1 : 3)
  const plan = { rttMs: rtt, jitterMs: jitter, lossPct: loss, lossBurst, warmUpSeconds: warmUp, ...given }
  const result = await compareLinks(plan, new ProgressMeter(1))
  show(result)
  finish(args, result)
}

/**
 * Plays the same game over both kinds of link at the same time, and compares them. Takes slightly longer than the
 * warm-up and the measured seconds together.
 */
export async function compareLinks(plan: LinksPlan, meter?: ProgressMeter): Promise<LinksResult> {
  const options = plan.kernel ? OWN_NAMESPACE : {}
  const server = new Child<LinksServer>('server', new URL('./server-process.ts', import.meta.url), {}, options)
  const bots = new Child<LinksPlayers>('players', new URL('./players-process.ts', import.meta.url), plan, options)
  let path: LinksPath | undefined
  try {
    // Only a process that answers is sure to have entered its namespace.
    await Promise.all([server.ask('ready'), bots.ask('ready')])
    const open = plan.kernel ? openKernelPath : openRelayPath
    path = await open(plan, (host) => server.ask('listen', host), { server: server.pid, players: bots.pid })
    meter?.begin(`${plan.players} bots over each kind of link, for ${plan.warmUpSeconds + plan.seconds} s`)
    await bots.ask('join', path.urls)
    await wait(plan.warmUpSeconds * SECOND)
    await bots.ask('begin', await server.ask('report'))
    await wait(plan.seconds * SECOND)
    const report = await server.ask('report')
    const links = await bots.ask('end', report)
    const [loadAverage = 0] = loadavg()
    const { tickLatenessP99Ms } = report
    return { kind: 'links', ...plan, droppedPct: path.droppedPct?.(), tickLatenessP99Ms, loadAverage, links }
  } finally {
    meter?.end()
    await bots.stop()
    await Promise.all([path?.close(), server.stop()])
  }
}

const ROWS: readonly (readonly [string, (figures: LinkFigures) => string])[] = [
  ['snapshot age, p50', ({ snapshotAgeP50Ms }) => `${snapshotAgeP50Ms} ms`],
  ['snapshot age, p99', ({ snapshotAgeP99Ms }) => `${snapshotAgeP99Ms} ms`],
  ['snapshot age, worst', ({ snapshotAgeMaxMs }) => `${snapshotAgeMaxMs} ms`],
  ['late inputs', ({ lateInputShare }) => percent(lateInputShare)],
  ['presses refused', ({ refusedPresses }) => String(refusedPresses)],
  ['starved frames', ({ starvedShare }) => percent(starvedShare)],
  ['snapshots lost', ({ snapshotsLostShare }) => percent(snapshotsLostShare)],
  ['shortest round trip', ({ rttMs }) => `${rttMs} ms`],
  ['lead', ({ leadMs }) => `${leadMs} ms`],
  ['interpolation delay', ({ interpolationDelayMs }) => `${interpolationDelayMs} ms`],
  ['bytes down', ({ bytesDownPerSecond }) => `${bytesDownPerSecond} /s`],
  ['bytes up', ({ bytesUpPerSecond }) => `${bytesUpPerSecond} /s`],
]

function percent(share: number): string {
  return `${(share * 100).toFixed(2)} %`
}

function show(result: LinksResult): void {
  const { links, rttMs, lossPct, lossBurst, tickLatenessP99Ms, kernel, loadAverage } = result
  const how = kernel ? 'by nftables' : `in bursts of ${lossBurst}, with modelled TCP`
  heading(`WebSocket and WebRTC compared: round trip ${rttMs} ms, ${lossPct} % loss ${how}`)
  table([['', 'WebSocket', 'WebRTC'], ...ROWS.map(([name, read]) => [name, read(links.websocket), read(links.webrtc)])])
  console.log(`  the server's ticks started up to ${tickLatenessP99Ms.toFixed(1)} ms late (p99)`)
  console.log(`  the load average was ${loadAverage.toFixed(1)}`)
  if (kernel) console.log(`  nftables dropped ${result.droppedPct} % of the packets`)
}
