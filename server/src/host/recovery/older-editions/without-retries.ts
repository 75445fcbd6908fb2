/** Up to edition 3, a throw closes the room, unless it has just resumed. A room that has crashed the process is refused. */
import {
  type Decision,
  ending,
  type Facts,
  OVER,
  type RecoveryEvent,
  type RecoveryState,
  suspended,
} from '../recovery-states.ts'

const PROBATION_SECONDS = 2

/** Returns undefined where all editions decide alike. */
export function decideWithoutRetries(state: RecoveryState, event: RecoveryEvent, facts: Facts): Decision | undefined {
  if (state.name === 'stored' && event.name === 'arrived' && event.crash !== undefined)
    return { state: OVER, action: 'refuse' }
  if (event.name === 'newcomer' && facts.afterThrow === 'suspend') return { state, action: 'none' }
  if (state.name !== 'running' || event.name !== 'threw') return undefined
  const isEarly =
    state.resumedTick !== undefined && facts.tick <= state.resumedTick + PROBATION_SECONDS * facts.tickRate
  if (!event.hasLastGood) return { state: OVER, action: 'close' }
  if (isEarly && facts.maySuspend)
    return { state: facts.release === 'old' ? ending(true) : suspended(facts, true), action: 'rewind' }
  return facts.savesFromWorld === true ? { state: ending(true), action: 'rewind' } : { state: OVER, action: 'close' }
}
