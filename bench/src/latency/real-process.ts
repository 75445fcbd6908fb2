/** A child process that measures one network condition over real sockets. */
import type { Condition } from '../../../tickmesh/src/traces/network-conditions.ts'
import { answerParent } from '../parent.ts'
import { cellOf } from './distribution.ts'
import { playReal } from './real-cell.ts'
import { watchTimers } from './timer-lateness.ts'
import type { CellPlan } from './virtual-cell.ts'

export type PlayReal = typeof play
export type RealReport = Awaited<ReturnType<PlayReal>>

/** If `timersLateP99Ms` is high, the process's timers fired late, and the measurement is unreliable. */
async function play({ condition, plan }: { readonly condition: Condition; readonly plan: CellPlan }) {
  const timersLate = watchTimers()
  const records = await playReal(condition, plan)
  return { cell: cellOf(condition, 'real', records), timersLateP99Ms: timersLate() }
}

answerParent({ play })
