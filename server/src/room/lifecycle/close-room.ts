/**
 * The exit of every running match. It runs the last hooks, and lets the save session decide between a last save and a
 * revert. A revert takes the effects of the same ticks with it. room-ending.ts lets the rest out once it is committed.
 */
import type { CloseReason } from '@tickmesh/shared'
import { failureLine } from '../../log/game-error-log-line.ts'
import type { HeldOutput } from '../connection/held-output.ts'
import { END_OF_MATCH } from '../effects/effect-ids.ts'
import type { SideEffectQueue } from '../effects/side-effect-queue.ts'
import type { FeatureRegistry } from '../extension/feature-registry.ts'
import type { Commit } from '../match/commit.ts'
import type { Match } from '../match/match.ts'
import type { RoomOptions } from '../match/room-options.ts'
import type { MessageInbox } from '../messages/message-inbox.ts'
import type { RoomOutput } from '../output/room-output.ts'
import type { EffectAnswers } from '../rules/effect-answers.ts'
import type { HookRunner } from '../rules/hook-runner.ts'
import type { TickTimers } from '../rules/tick-timers.ts'
import type { Seats } from '../seats/seats.ts'
import type { RoomClosePolicy } from './room-close-policy.ts'
import { type EndCopies, RoomEnding } from './room-ending.ts'

export interface ClosingParts {
  readonly match: Match
  readonly time: { readonly hasThrown: boolean }
  readonly hooks: HookRunner
  readonly timers: TickTimers
  readonly effects: SideEffectQueue
  readonly answers?: EffectAnswers | undefined
  readonly features: FeatureRegistry
  readonly closePolicy: RoomClosePolicy
  readonly seats: Seats
  readonly inbox: MessageInbox
  readonly output: RoomOutput
  readonly commit: Commit
  readonly held: HeldOutput | undefined
  /** `recordEnd` returns the tick of its record. */
  readonly backup: { recordEnd(): number }
}

/** A server that stops waits this long for its standbys, which may be stopping, too. */
const STOP_COMMIT_MS = 1_000

/** `isStopping`: the server disconnects all clients next, so their messages cannot wait. */
export function closeRoom(
  parts: ClosingParts,
  options: RoomOptions,
  reason: CloseReason,
  isStopping: boolean,
): RoomEnding {
  const { match, timers, effects, features, closePolicy, output } = parts
  const { saves } = features.services
  const { id, standby, timer, log, onEffectsDone } = options
  // A copy from before the first tick begins anew, so it needs no end.
  const hasCopies = standby !== undefined && match.tick > 0
  match.isOver = true
  match.inTick = false
  if (parts.time.hasThrown && saves?.savesFromWorld === true) output.undoOpenTick()
  const endOutput = output.finish(hasCopies && !isStopping)
  effects.beginEnd(closePolicy.stage === 'unknown' || closePolicy.stage === 'unrecorded', closePolicy.repeatedEnd)
  runLastHooks(parts, reason)
  parts.answers?.end(saves?.head.world !== undefined)
  features.emit('ended', 'closed', reason)
  effects.dropAfter(saves?.run.ticks.reverted)
  timers.stop(saves?.head.world !== undefined)
  closePolicy.reason = reason
  closePolicy.stage = saves?.lastSave?.isDropping === true || saves?.run.state === 'lost' ? 'reverted' : 'ended'
  const copies = hasCopies ? copiesOf(parts, options, endOutput) : undefined
  copies?.record('added')
  // A closure over `options` would keep the room in memory.
  const released = () => onEffectsDone?.(id)
  const remains = {
    id,
    effects,
    save: saves?.run,
    lastSave: saves?.lastSave,
    timer,
    log,
    released,
  }
  return new RoomEnding(remains, copies, isStopping ? STOP_COMMIT_MS : undefined)
}

function runLastHooks(parts: ClosingParts, reason: CloseReason): void {
  const { hooks, features, closePolicy, seats, inbox } = parts
  const { saves } = features.services
  const isRefused = saves?.run.state === 'lost'
  // A refused copy runs no hook. But once the rules have seen the match, they must clean up after it.
  const callsRules = !closePolicy.haveHooksRun && (!isRefused || hooks.hasBegun)
  if (callsRules && !isRefused && reason.code !== 'INTERNAL') {
    inbox.finishAll()
    hooks.resumeDue()
    parts.answers?.run()
  }
  hooks.end()
  inbox.clear()
  features.services.savedSeats?.sleep()
  seats.end(reason, callsRules)
  if (!callsRules || saves?.isWaking === true) return
  hooks.occasion = END_OF_MATCH
  hooks.call('onDispose', undefined, (rules, room) => rules.onDispose?.(room))
  hooks.occasion = undefined
}

function copiesOf(
  { backup, commit, held }: ClosingParts,
  { id, standby, mayAct, log }: RoomOptions,
  endOutput: EndCopies['endOutput'],
): EndCopies {
  let recordedTick = -1
  return {
    endOutput,
    endAnswers: (areSaved) => held?.endAnswers(areSaved),
    heir: () => standby?.heir,
    isCommitted: () => commit.isLogged(recordedTick) && mayAct?.() !== false,
    record(what) {
      try {
        const tick = backup.recordEnd()
        if (what !== 'dropped') recordedTick = tick
      } catch (error) {
        const problem = 'cannot record the end of the match, so a crash could bring it back. The cause'
        log(failureLine('journal-failed', problem, error, { room: id }))
      }
    },
  }
}
