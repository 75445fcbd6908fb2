/**
 * Converts the copy of a room from another version of the game to this one: the match, and the sessions, timers and
 * effects that belong to it. The result is a copy like that of a standby, from which the room can be restored.
 */

import {
  type CompiledGame,
  describedGame,
  describeGame,
  type GameDescription,
  PHYSICS_REVISION,
  packValuesBack,
  revisionNote,
  UpgradeRefusal,
  unpackValuesBack,
  upgradeLevel,
  upgradeMatch,
  versionsFit,
  versionText,
} from '@tickmesh/shared/internal'
import { AttributeSet } from '../attributes/attribute-set.ts'
import { forgetSaid, SESSIONS } from '../players/sessions.ts'
import { savesProblem, type UntypedRules, wayBackOf } from '../rules/rules.ts'
import { packNotes } from '../state/pack-notes.ts'
import { packHead, unpackHead } from './keyframe-head.ts'
import { RoomReplica } from './room-replica.ts'
import type { Keyframe, TickRecord } from './standby-stream.ts'

/** The version to which a room moves on. */
export interface NextVersion {
  readonly game: CompiledGame
  readonly rules: Pick<UntypedRules, 'upgrade' | 'timers' | 'effects' | 'character' | 'lasting' | 'keepEntities'>
}

const NO_UPGRADE = 'the rules have no `upgrade`'
/** Converting takes no time that a caller could limit. */
const NO_CLOCK = { nowMs: () => 0 }

/** The copy of a room that moves to another version. `back` has the values that `rules.upgrade.back` has set. */
export interface MovingRoom extends Keyframe {
  readonly back?: Uint8Array
}

export interface Upgrader {
  /** Adds to a keyframe of this version what the earlier build needs in a rollback. */
  withWayBack(keyframe: Keyframe): MovingRoom
  /** Whether the rules let matches of other versions move on to this one. */
  readonly isAllowed: boolean
  /** Whether a stored copy of a room is of another version, and must be converted. */
  isNeeded(keyframe: Keyframe): boolean
  /**
   * The keyframe's head must have the description of its game. `records` are the ticks after it. Throws UpgradeRefusal if
   * the match does not fit, and another error if the copy is damaged.
   */
  upgrade(keyframe: MovingRoom, records?: readonly TickRecord[]): RoomReplica
}

/** Returns why the match of a copy cannot go on under this version, or undefined. */
export function refusalOf(
  { head, ledger }: Pick<RoomReplica, 'head' | 'ledger'>,
  next: NextVersion,
): string | undefined {
  return ledger.refusal(next) ?? savesProblem(next.rules, head.saves)
}

export function upgraderOf(next: NextVersion): Upgrader {
  const back = wayBackOf(next.rules)
  return {
    withWayBack: (keyframe) =>
      back === undefined
        ? keyframe
        : { ...keyframe, back: packValuesBack(new RoomReplica(next.game, keyframe, NO_CLOCK).match, back) },
    isAllowed: Boolean(next.rules.upgrade ?? next.rules.lasting),
    isNeeded: (keyframe) => needsUpgrade(next.game, keyframe),
    upgrade: (keyframe, records = []) => upgradeRoom(next, keyframe, records),
  }
}

/** False if the keyframe does not describe its game, as in files of earlier releases of Tickmesh. */
export function needsUpgrade(game: CompiledGame, keyframe: Keyframe): boolean {
  const from = unpackHead(keyframe.about)?.definition
  return (
    from !== undefined && !versionsFit(versionText(from.schema, from.build), versionText(game.schemaHash, game.build))
  )
}

/** Returns the version of a copy, and in a rollback to `game`, the values for it. Throws UpgradeRefusal. */
export function originOf(game: CompiledGame, keyframe: MovingRoom) {
  const { definition: from, backTo } = unpackHead(keyframe.about) ?? {}
  if (from === undefined) throw new UpgradeRefusal('it was saved without a description of its version')
  const goesBack = backTo !== undefined && backTo === game.build
  if (goesBack && keyframe.back === undefined)
    throw new UpgradeRefusal('it needs `rules.upgrade.back`, which only a running shard of its version has')
  return { from, back: goesBack ? keyframe.back : undefined }
}

function upgradeRoom(next: NextVersion, keyframe: MovingRoom, records: readonly TickRecord[]): RoomReplica {
  const { from, back } = originOf(next.game, keyframe)
  // Before its first tick, a room may have no level yet. `onCreate` then runs again.
  const level = keyframe.tick + records.length === 0 ? undefined : levelFor(next, from, keyframe.level)
  const { level: _old, ...rest } = keyframe
  // After a crash, the last ticks must be computed again. With the same schema, the new steps can do that.
  const usesNewSteps = records.length > 0 && from.schema === next.game.schemaHash
  const old = new RoomReplica(
    usesNewSteps ? next.game : describedGame(from),
    { ...rest, ...(level && { level }) },
    NO_CLOCK,
  )
  for (const record of records) {
    old.append(record)
    old.replay(Number.POSITIVE_INFINITY)
    if (old.isDamaged || (old.diverged !== undefined && !usesNewSteps))
      throw new UpgradeRefusal(`its ticks from ${old.diverged} on can only be computed with the code of its version`)
  }
  return upgradeReplica(next, from, old, back, level)
}

/** Converts the packed level of the other version. Returns undefined if this version has none. */
export function levelFor({ game, rules }: NextVersion, from: GameDescription, old: Uint8Array | undefined) {
  const { upgrade = Boolean(rules.lasting) } = rules
  if (upgrade === false) throw new UpgradeRefusal(NO_UPGRADE)
  return upgradeLevel(old, from.build, game, upgrade === true ? {} : upgrade)?.bytes
}

/**
 * Converts a match that is in memory. The result takes over the ledger of `old`, and goes on after `tick`. With `back`, its
 * values replace the rules' own functions. `level` is what `levelFor` returned.
 */
export function upgradeReplica(
  { game, rules }: NextVersion,
  from: GameDescription,
  old: Pick<RoomReplica, 'head' | 'match' | 'ledger'> & { readonly restsUntil?: number | undefined },
  back?: Uint8Array,
  level?: Uint8Array,
  tick = old.match.tick,
): RoomReplica {
  const { upgrade = Boolean(rules.lasting) } = rules
  if (upgrade === false) throw new UpgradeRefusal(NO_UPGRADE)
  const problem = refusalOf(old, { game, rules })
  if (problem !== undefined) throw new UpgradeRefusal(problem)
  const own = upgrade === true ? {} : upgrade
  const match = { sim: old.match.sim, book: old.match.book, tick }
  const journal = upgradeMatch(match, {
    from,
    to: game,
    functions: back === undefined ? own : unpackValuesBack(back, game),
    checkAttributes: (attributes, owner) => new AttributeSet({}, owner).merge(attributes),
  })
  const {
    definition: _definition,
    buildName: _buildName,
    backTo: _backTo,
    physicsRevision: _revision,
    restsUntil: _restsUntil,
    ...head
  } = old.head
  // All pages reload after an upgrade, so the room can change to the newest physics.
  const physics = revisionNote({ game, physicsRevision: PHYSICS_REVISION })
  const about = packHead({ ...head, ...physics, schema: game.schemaHash, worldInts: game.worldInts, historyTicks: 1 })
  if (!readsOldMessages(from, describeGame(game))) old.ledger.rowsOf(SESSIONS).forEach(forgetSaid)
  const keyframe = { tick, about, journal, session: packNotes([]), ...(level && { level }) }
  const replica = new RoomReplica(game, keyframe, NO_CLOCK, old.ledger)
  replica.isUpgraded = true
  replica.restsUntil = old.restsUntil
  return replica
}

/** Messages are packed with their number and fields. So new pages can read them if messages were at most appended. */
function readsOldMessages(from: GameDescription, to: GameDescription): boolean {
  const hasRequests = ({ toServer }: GameDescription) => toServer.some(({ answerHash }) => answerHash !== undefined)
  // A page ignores the answers to the requests of another page, but only if its game has requests.
  if (hasRequests(from) && !hasRequests(to)) return false
  return from.toClient.every(({ name, hash }, at) => to.toClient[at]?.name === name && to.toClient[at]?.hash === hash)
}
