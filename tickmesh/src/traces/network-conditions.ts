/**
 * The network conditions under which the benches play.
 *
 * With a round trip of R ms and a jitter of J, each direction delays a packet by R / 2 plus a random time, by default
 * from 0 to J ms. So datagrams can overtake each other. With a loss of L, each direction loses L percent of its
 * packets, in bursts of 3 on average (two-state Gilbert model). On an ordered link a lost packet is not gone but late,
 * by at least 200 ms, and delays everything behind it.
 */
import type { ImpairmentOptions } from '@tickmesh/shared'
import { loadTrace } from './load-trace.ts'

export type LinkKind = 'datagram' | 'ordered'

export interface Condition {
  readonly rttMs: number
  readonly jitterMs: number
  readonly lossPct: number
  readonly link: LinkKind
  /** The name of a network profile, or a trace file. The other values add to it. */
  readonly profile?: string
  readonly device?: 'slow'
}

export type JitterShape = 'uniform' | 'exponential'

const LOSS_BURST = 3
const RETRANSMIT_MS = 200

const RTTS = [40, 100, 200, 300]
const JITTERS = [0, 20, 50]
const LOSSES = [0, 2, 5, 10]
export const LINKS: readonly LinkKind[] = ['datagram', 'ordered']

/** The networks of `tickmesh bench`: few enough for a minute, and none that is rare. */
export const USUAL_GRID: readonly Condition[] = product(['ordered', 'datagram'], [40, 100, 200], [20], [0, 2])

/**
 * Returns a named set of network conditions. `full` has 96. `small` has 12, mostly with datagrams, because only
 * datagram links have targets.
 */
export function gridOf(name: string): readonly Condition[] {
  if (name === 'full') return product(LINKS, RTTS, JITTERS, LOSSES)
  if (name === 'small')
    return [...product(['datagram'], [40, 200], [0, 50], [0, 5]), ...product(['ordered'], [100], [0, 50], [0, 5])]
  throw new Error(`--grid is ${name}, but must be full or small.`)
}

/** Each profile on top of each condition: by default, on both transports with nothing added. */
export function withProfiles(
  profiles: readonly string[],
  conditions: readonly Condition[] = product(['ordered', 'datagram'], [0], [0], [0]),
): Condition[] {
  return profiles.flatMap((profile) => conditions.map((condition) => ({ ...condition, profile })))
}

function product(
  links: readonly LinkKind[],
  rtts: readonly number[],
  jitters: readonly number[],
  losses: readonly number[],
): Condition[] {
  return links.flatMap((link) =>
    rtts.flatMap((rttMs) =>
      jitters.flatMap((jitterMs) => losses.map((lossPct) => ({ rttMs, jitterMs, lossPct, link }))),
    ),
  )
}

/** Describes what one direction of the network does to packets. The caller adds the random seed. */
export function directionOf(condition: Omit<Condition, 'link'>, shape: JitterShape): ImpairmentOptions {
  const { rttMs, jitterMs, lossPct } = condition
  return {
    delayMs: rttMs / 2,
    jitterMs: jitterMs / 2,
    jitterShape: shape,
    retransmitMs: RETRANSMIT_MS,
    ...(lossPct === 0 ? {} : { loss: lossPct / 100, lossBurst: LOSS_BURST }),
  }
}

/** The network of a player of a `Lab`. */
export function pathOf(condition: Condition, shape: JitterShape) {
  const { rttMs, link, profile, device } = condition
  return {
    rttMs,
    ordered: link === 'ordered',
    direction: directionOf(condition, shape),
    ...(profile !== undefined && { trace: loadTrace(profile) }),
    ...(device && { device }),
  }
}

/**
 * Describes the simulated network in words, for the report. Results contain this text, so that `--compare` can warn if
 * they were measured with different simulations.
 */
export function networkModelText(shape: JitterShape): readonly string[] {
  return [
    shape === 'uniform'
      ? 'jitter J: each packet of each direction is delayed by 0 to J ms more, uniformly and by itself'
      : 'jitter J: each packet of each direction is delayed by an exponential time of mean J / 2 more, cut at six times that',
    `loss: in each direction, in bursts of mean ${LOSS_BURST} packets (two-state Gilbert model)`,
    `ordered links: a loss stalls everything behind it by at least ${RETRANSMIT_MS} ms, doubled for each repeated loss`,
  ]
}

export function nameOf({ rttMs, jitterMs, lossPct, link }: Condition): string {
  return `${link} ${rttMs} ms, jitter ${jitterMs} ms, loss ${lossPct} %`
}

/**
 * Parses the short name of a condition: link, round trip in ms, jitter in ms and loss in percent, such as "datagram 100
 * 50 5".
 */
export function conditionOf(text: string): Condition {
  const [link, rtt, jitter, loss] = text.trim().split(/\s+/)
  const condition = { rttMs: Number(rtt), jitterMs: Number(jitter), lossPct: Number(loss) }
  if ((link !== 'datagram' && link !== 'ordered') || Object.values(condition).some((value) => !(value >= 0)))
    throw new Error(
      `--only has "${text}", but each condition needs a link, round trip, jitter and loss, such as "datagram 100 50 5".`,
    )
  return { ...condition, link }
}
