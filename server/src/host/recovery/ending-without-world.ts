/** Finishes an ended match whose world this version cannot read, from the effects and rows that its copy records. */
import type { Saves } from '../../features/saves/saves.ts'
import { unpackHead } from '../../room/backup/keyframe-header.ts'
import type { ReplicaStateTables } from '../../room/backup/replica-state-tables.ts'
import { effectFunctionsOf } from '../../room/effects/packed-answer.ts'
import { EFFECTS } from '../../room/effects/replicated-side-effects.ts'
import { givenUpLine } from '../../room/effects/side-effect-errors.ts'
import { type EffectsOptions, SideEffectQueue } from '../../room/effects/side-effect-queue.ts'
import { CLOSING } from '../../room/lifecycle/closing-state.ts'
import { type EndCopies, RoomEnding } from '../../room/lifecycle/room-ending.ts'
import type { Keyframe } from '../../room/match/standby-stream.ts'
import { RUN } from '../../room/state/save-session-state.ts'
import type { HostedGames } from '../hosted-games.ts'

export interface UnreadCopy {
  readonly keyframe: Keyframe
  readonly stateTables: ReplicaStateTables
}

interface EndingOptions extends Omit<EffectsOptions, 'publicSeed'> {
  readonly games: HostedGames
  readonly saves: Saves | undefined
}

const COMMITTED: EndCopies = { record() {}, isCommitted: () => true, endOutput() {} }

export function endWithoutWorld({ keyframe, stateTables }: UnreadCopy, options: EndingOptions) {
  const { id, games, saves, timer, log } = options
  const head = unpackHead(keyframe.about)
  const rules = { ...effectFunctionsOf(games.named(head?.game ?? '')?.rules ?? {}), ...saves?.ranking?.effects }
  // Characters are never saved without their persistent world.
  const isWhole = head?.saves?.world === undefined && stateTables.rowsOf(CLOSING)[0]?.stage === 'ended'
  const { save, lastSave } = saves?.finishCopy(stateTables, isWhole ? 'saving' : 'dropping') ?? {}
  const acceptedTick = isWhole && save !== undefined ? undefined : stateTables.rowsOf(RUN)[0]?.acceptedTick
  for (const effect of stateTables.rowsOf(EFFECTS)) {
    const isAccepted = effect.tick <= (acceptedTick ?? effect.tick)
    if (isAccepted && rules[effect.name] !== undefined) continue
    log(givenUpLine(id, effect, isAccepted ? 'this version lacks its function' : 'its match cannot be saved'))
    stateTables.apply([EFFECTS.offNoteOf(effect.id)])
  }
  const effects = new SideEffectQueue(rules, { ...options, publicSeed: head?.publicSeed ?? 0 })
  effects.adopt({ stateTables })
  const hooks = { running: 0 }
  const ending = new RoomEnding({ effects, hooks, save, lastSave, timer, released() {} }, COMMITTED)
  ending.start()
  return { id, hooks, effects, ending }
}
