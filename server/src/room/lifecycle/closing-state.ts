/** Tells the copies that the match ends with this tick, and then that it has ended. No server plays it on after either. */

import { flag, is, optional } from '@tickmesh/shared/internal'
import { RepeatedEnd } from '../effects/repeated-end.ts'
import { EFFECTS } from '../effects/replicated-side-effects.ts'
import type { Rows, StateOwner } from '../state/replicated-state-api.ts'
import { table } from '../state/replicated-table.ts'
import { COUNT, NAME } from '../state/state-change-validators.ts'
import type { EndStage, RoomClosePolicy } from './room-close-policy.ts'

const STAGES: readonly unknown[] = ['due', 'ended', 'reverted', 'unrecorded'] satisfies EndStage[]

export const CLOSING = table<{
  message: string
  /** Matches that 0.6.0 or earlier stored lack it. */
  stage?: EndStage | undefined
  /** Never written. 0.7.0 and 0.8.0 set it in the ended matches that earlier releases set aside. */
  barsOlderReleases?: boolean | undefined
  savedTick?: number | undefined
  /** The match ends with `INTERNAL`. */
  hasFailed?: boolean | undefined
}>({
  kind: 'closing',
  lasts: 'session',
  isEarly: true,
  fields: {
    message: NAME,
    stage: optional(is((value): value is EndStage => STAGES.includes(value))),
    barsOlderReleases: optional(flag),
    savedTick: optional(COUNT),
    hasFailed: optional(flag),
  },
  max: 1,
})

/** Whether the copy's match has run its last hooks. */
export function hasEnded(copy: Rows): boolean {
  return copy.rowsOf(CLOSING).some(({ stage }) => stage === 'ended' || stage === 'reverted')
}

/** Whether the copy's match has run its last tick, and its last hooks are next. */
export function isEndDue(copy: Rows): boolean {
  return copy.rowsOf(CLOSING).some(({ stage }) => stage === 'due')
}

/** Call this after a copy has applied a tick. Releases up to 0.6.0 recorded no tick after the last hooks. */
export function markEndOfTick(copy: Rows): void {
  for (const row of copy.rowsOf(CLOSING)) row.stage ??= 'unrecorded'
}

export function closingState(closePolicy: RoomClosePolicy): StateOwner {
  return {
    state: CLOSING,
    note(notes) {
      if (closePolicy.reason === undefined) return
      const stage = closePolicy.stage === 'unknown' ? undefined : closePolicy.stage
      const { savedTick } = closePolicy
      const { code, message } = closePolicy.reason
      const hasFailed = code === 'INTERNAL' || undefined
      notes.push(CLOSING.noteOf({ message: message.slice(0, 1000), stage, savedTick, hasFailed }))
    },
    adopt({ stateTables, match }) {
      for (const row of stateTables.rowsOf(CLOSING)) {
        const { message, stage = 'unknown', savedTick, hasFailed } = row
        closePolicy.stage = stage
        closePolicy.savedTick = savedTick
        if (stage === 'unknown')
          closePolicy.repeatedEnd = new RepeatedEnd(
            stateTables.rowsOf(EFFECTS).filter(({ tick }) => tick === match.tick),
          )
        const code = hasFailed === true ? 'INTERNAL' : 'ROOM_CLOSED'
        closePolicy.endAt(match.tick, { code, message }, closePolicy.haveHooksRun)
      }
    },
  }
}
