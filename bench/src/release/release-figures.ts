/** Computes the figures of the release bench from what players and shards have recorded. */

import { percentile, round, sum } from '../figures.ts'
import { countInputs } from '../players/lost-inputs.ts'
import type { ShardEvent } from '../shards/shard-messages.ts'
import type { TurnRecord } from './play-session.ts'
import type { PartyRecord } from './player-churn.ts'

const MAX_PROBLEMS = 12

/** What the shards have reported. */
export class Observations {
  /** The presses that a match had applied when its player left, by room and player. */
  readonly taps = new Map<string, number>()
  readonly movedOnMs: number[] = []
  readonly endedOnOldMs: number[] = []
  readonly overloadedMs: number[] = []
  readonly errors: string[] = []

  add({ event, level, room, player, value }: ShardEvent, nowMs: number): void {
    if (event === 'rules-left') this.taps.set(`${room} ${player}`, value)
    else if (event === 'rules-ended-on-old') this.endedOnOldMs.push(nowMs)
    else if (event === 'cluster-room-upgraded') this.movedOnMs.push(nowMs)
    else if (event === 'overload') this.overloadedMs.push(nowMs)
    else if (level === 'error') this.errors.push(`log: ${event}`)
  }
}

interface Records {
  readonly turns: readonly TurnRecord[]
  readonly parties: readonly PartyRecord[]
  readonly seen: Observations
}

export type Figures = ReturnType<typeof figuresOf>

/** A turn belongs to the time in which it ended. So one that a release has interrupted never counts as before it. */
export function figuresOf({ turns: all, parties: allParties, seen }: Records, fromMs: number, untilMs: number) {
  const isThen = (ms: number) => ms >= fromMs && ms < untilMs
  const turns = all.filter(({ endedMs }) => isThen(endedMs))
  const parties = allParties.filter(({ endedMs }) => isThen(endedMs))
  const failed = (kind: string) => turns.filter(({ failure }) => failure?.kind === kind)
  const inputs = turns.map(({ room, player, presses }) => countInputs(presses, seen.taps.get(`${room} ${player}`) ?? 0))
  const waits = turns.map(({ waitedMs }) => waitedMs)
  const joins = turns.map(({ joinMs }) => joinMs)
  const reloadWaits = turns.filter(({ reloads }) => reloads > 0).map(({ waitedMs }) => waitedMs)
  const ms = (values: readonly number[], share: number) => round(percentile(values, share) || 0)
  return {
    joins: turns.length,
    refusedJoins: failed('refused').length,
    matchesMovedOn: seen.movedOnMs.filter(isThen).length,
    matchesEndedOnOld: seen.endedOnOldMs.filter(isThen).length,
    matchesLost: new Set(failed('match-lost').map(({ room }) => room)).size,
    inputs: sum(inputs.map(({ made }) => made)),
    inputsLost: sum(inputs.map(({ lost }) => lost)),
    inputsTwice: sum(inputs.map(({ twice }) => twice)),
    inputsWhilePaused: sum(turns.map(({ withheld }) => withheld)),
    reloads: sum(turns.map(({ reloads }) => reloads)),
    seatsKept: sum(turns.map(({ returns }) => returns)),
    seatsLost: failed('seat-lost').length,
    partyMatches: parties.length,
    partiesBroken: parties.filter(({ isWhole }) => !isWhole).length,
    overloadWarnings: seen.overloadedMs.filter(isThen).length,
    joinMsP50: ms(joins, 0.5),
    joinMsP99: ms(joins, 0.99),
    waitMsP50: ms(waits, 0.5),
    waitMsP99: ms(waits, 0.99),
    waitMsMax: ms(waits, 1),
    reloadWaitMsP50: ms(reloadWaits, 0.5),
    reloadWaitMsP99: ms(reloadWaits, 0.99),
  }
}

/** The most frequent failures of players and errors of shards, each with its count. */
export function problemsOf({ turns, seen }: Records): string[] {
  const counts = new Map<string, number>()
  const failures = turns.flatMap(({ failure }) => (failure === undefined ? [] : `${failure.kind}: ${failure.why}`))
  for (const problem of [...failures, ...seen.errors]) {
    const text = problem.replace(/"[^"]*"/g, '"…"')
    counts.set(text, (counts.get(text) ?? 0) + 1)
  }
  const sorted = [...counts].sort(([, a], [, b]) => b - a)
  return sorted.slice(0, MAX_PROBLEMS).map(([text, count]) => `${count} × ${text}`)
}
