/**
 * The exit of a match that no room can run again. It calls no hook: it makes the last save from the copy, and takes on the
 * copy's pending effects. As in a room, the effects of unsaved ticks wait for that save.
 */
import type { Saves } from '../../features/saves/saves.ts'
import { savedTickOf } from '../../features/saves/session-ticks.ts'
import { effectFunctionsOf } from '../../room/effects/packed-answer.ts'
import { EFFECTS, type PendingEffect } from '../../room/effects/replicated-side-effects.ts'
import { type EffectsOptions, SideEffectQueue } from '../../room/effects/side-effect-queue.ts'
import { hasEnded } from '../../room/lifecycle/closing-state.ts'
import { RoomEnding } from '../../room/lifecycle/room-ending.ts'
import type { ParkReason } from '../../store/outbox-api.ts'
import type { HostedGames } from '../hosted-games.ts'
import { openCopy, type UnreadCopy } from './unread-copy.ts'

interface EndingOptions extends Omit<EffectsOptions, 'publicSeed'> {
  readonly games: HostedGames
  readonly saves: Saves | undefined
}

/** A shard that resumes the match saves within this time. The database then refuses this copy. */
const HEAD_START_MS = 3_000

export function endWithoutWorld(unread: UnreadCopy, options: EndingOptions) {
  const { id, games, saves, timer, log } = options
  const copy = openCopy(unread, games)
  const { head } = copy
  const version = games.named(head?.game ?? '')
  const rules = { ...(version && effectFunctionsOf(version.rules)), ...saves?.ranking?.effects }
  const { save, lastSave, problem, stateTables } = saves?.finishCopy(copy) ?? {
    problem: 'this server has no database',
    stateTables: copy.stateTables,
  }
  const savedTick = savedTickOf(stateTables)
  const keptTick = problem === undefined ? undefined : savedTick
  const mayBeStale = unread.mayResumeElsewhere === true && !hasEnded(stateTables)
  if (keptTick !== undefined) {
    const message = `the match goes back to its last save, because ${problem?.replace(/\.$/, '')}.`
    log({ level: 'error', event: 'match-not-saved', message, room: id })
  }
  const effects = new SideEffectQueue(rules, {
    ...options,
    game: head?.game,
    publicSeed: head?.publicSeed ?? 0,
    nonce: head?.nonce,
  })
  const pending = stateTables.of(EFFECTS)
  // An operator decides about a parked effect, so no tick has to be saved for it.
  function park(effect: PendingEffect, parkedBecause: ParkReason): void {
    const parked = { ...effect, tick: 0, parkedBecause }
    pending.set(effect.id, parked)
  }
  for (const effect of pending.values()) {
    // A persistent world keeps the effects that answer, until it wakes.
    if (effect.answerTo !== undefined && head?.saves?.world !== undefined) pending.delete(effect.id)
    else if (effect.tick > (keptTick ?? effect.tick)) park(effect, 'unsaved')
    else if (!mayBeStale || effect.key === undefined) continue
    // This write must not overwrite a newer one of the resumed match. Only the last save can rule that out.
    else if (savedTick === undefined) park(effect, 'stale')
    else pending.set(effect.id, { ...effect, tick: Number.MAX_SAFE_INTEGER })
  }
  effects.adopt({ stateTables })
  const copies = { record() {}, isCommitted: () => !mayBeStale, endOutput() {} }
  const ending = new RoomEnding({ id, effects, save, lastSave, timer, log, released() {} }, copies, HEAD_START_MS)
  ending.start()
  return { id, hooks: { running: 0 }, effects, ending }
}
