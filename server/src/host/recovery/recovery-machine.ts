/**
 * What becomes of a room whose code fails, on a single server and on a shard. This file only decides: it gets a state, an
 * event and the facts, and returns the next state and what to do. room-recovery.ts does it.
 *
 *     stored ─arrived→ running ─threw→ retrying ─keeps failing──────────→ ending → over
 *                         ↑──────10 s─────┘ └─after a deploy→ suspended ─┘
 *
 * Most throws never get here, because their room undoes them in place. These do: those of `onCreate`, `onRestore`,
 * `opaque` and Tickmesh's own code, and a world that is too large.
 */
import {
  type Crash,
  type Decision,
  ending,
  type Facts,
  OVER,
  type RecoveryEvent,
  type RecoveryState,
  suspended,
} from './recovery-states.ts'

/** A room keeps failing if it throws this often, and never runs for `RECOVERED_SECONDS` in between. */
const MAX_FAILURES = 3
export const RECOVERED_SECONDS = 10

type Event<Name> = Extract<RecoveryEvent, { readonly name: Name }>

/** Whether the match's copy must not even be read. The match then ends from that copy, without any hook. */
export function isRefused({ kind }: Crash): boolean {
  return kind === 'blamed-again'
}

export function decide(state: RecoveryState, event: RecoveryEvent, facts: Facts): Decision {
  const unchanged = { state, action: 'none' } as const
  switch (event.name) {
    case 'arrived':
      return state.name === 'stored' ? arrived(event, facts) : unchanged
    case 'threw':
      return threw(state, event, facts) ?? unchanged
    case 'suspected':
      if (state.name !== 'running' && state.name !== 'retrying') return unchanged
      return mayRollBack(facts)
        ? { state: { ...suspended(facts, true), mayResume: true }, action: 'rewind' }
        : unchanged
    case 'newcomer':
    case 'row-wanted':
      if (state.name !== 'held') return unchanged
      return { state: state.mayResume ? retrying(0, facts) : ending(state.mayRestore), action: 'enter' }
    case 'closed':
      return state.name === 'held' ? { state: ending(state.mayRestore), action: 'enter' } : unchanged
    case 'time':
      if (state.name === 'held' && facts.nowMs >= state.untilMs)
        return { state: state.mayResume ? retrying(0, facts) : ending(state.mayRestore), action: 'enter' }
      return state.name === 'retrying' && hasRecovered(state, facts)
        ? { state: { name: 'running' }, action: 'none' }
        : unchanged
  }
}

function arrived({ crash }: Event<'arrived'>, facts: Facts): Decision {
  const isNewRelease = facts.release === 'new'
  // A crash outside the rooms is no reason to stop them while a rollback may come.
  if (crash === undefined || (crash === 'loop' && isNewRelease)) return { state: { name: 'running' }, action: 'none' }
  // `onRestore` may be what has taken the process down.
  const mayRestore = crash === 'loop'
  return {
    state: isNewRelease && facts.maySuspend ? suspended(facts, mayRestore) : ending(mayRestore),
    action: 'enter',
  }
}

function threw(state: RecoveryState, { hasLastGood }: Event<'threw'>, facts: Facts): Decision | undefined {
  // No code of the game runs in these states.
  if (state.name === 'stored' || state.name === 'held' || state.name === 'over') return undefined
  if (!hasLastGood || (state.name === 'ending' && !state.mayRestore)) return { state: OVER, action: 'close' }
  if (state.name === 'ending') return { state: ending(false), action: 'rewind' }
  if (facts.release === 'edited' && facts.maySuspend) return { state: suspended(facts, true), action: 'rewind' }
  const failures = state.name === 'retrying' && !hasRecovered(state, facts) ? state.failures : 0
  if (failures + 1 < MAX_FAILURES) return { state: retrying(failures + 1, facts), action: 'rewind' }
  return { state: mayRollBack(facts) ? suspended(facts, true) : ending(true), action: 'rewind' }
}

function mayRollBack({ maySuspend, release }: Facts): boolean {
  return maySuspend && (release === 'new' || release === 'maybe-new')
}

function retrying(failures: number, { tick }: Facts): RecoveryState {
  return { name: 'retrying', failures, failedTick: tick }
}

function hasRecovered({ failedTick }: { readonly failedTick: number }, { tick, tickRate }: Facts): boolean {
  return tick - failedTick >= RECOVERED_SECONDS * tickRate
}
