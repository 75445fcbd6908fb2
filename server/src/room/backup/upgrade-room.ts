/**
 * Converts the copy of a room from another version of the game to this version: the match, and the sessions, timers and
 * effects that belong to it. The result is a copy like that of a standby, from which the room can be restored.
 */

import {
  type CompiledGame,
  describeGame,
  type EvictedSeats,
  type GameDescription,
  gameFromDescription,
  type IncrementalWork,
  isVersionOf,
  packDowngrade,
  type RenamedFrom,
  Replica,
  revisionOf,
  runToCompletion,
  SchemaConversion,
  STEP_RULES,
  UpgradeRefusal,
  upgradeMatch,
  useLevel,
} from '@tickmesh/shared/internal'
import { HAS_SHARDS } from '#shards'
import { functionsOf, savesProblem, type UntypedRules } from '../api/check-rules.ts'
import { checkedAttributes } from '../match/attribute-limits.ts'
import { PRIVATE_STATE, rolledBack } from '../match/private-state.ts'
import type { Keyframe, TickRecord } from '../match/standby-stream.ts'
import { forgetSaid, SESSIONS } from '../players/session-state.ts'
import { SAVED_SEATS } from '../seats/saved-seats-state.ts'
import { asideAtTickRate, convertTickRate } from './convert-tick-rate.ts'
import { descriptionIn, packHead, unpackHead } from './keyframe-header.ts'
import { RoomReplica } from './room-replica.ts'
import { packNotes } from './state-change-codec.ts'
import { upgradeLevel } from './upgrade-level.ts'
import { asideOf, keepAside, upgradeCalls } from './upgrade-timers-and-effects.ts'
import { variantOfCopy } from './variant-of-copy.ts'

/** The version to which a room moves on. */
export interface NextVersion {
  readonly game: CompiledGame
  readonly rules: Pick<
    UntypedRules,
    'upgrade' | 'state' | 'timers' | 'effects' | 'character' | 'savedFields' | 'lasting' | 'keepEntities'
  >
  /** Only a server that saves has this code. The constructor throws UpgradeRefusal. */
  readonly ArrivingCharacters?:
    | (new (
        next: NextVersion,
        copy: Pick<RoomReplica, 'match' | 'stateTables'>,
      ) => CharacterUpgrade)
    | undefined
}

/** The part that saved characters play in an upgrade. */
interface CharacterUpgrade {
  addTo(conversion: SchemaConversion): this
  keep(stateTables: RoomReplica['stateTables']): void
}

const NO_UPGRADE = 'the rules have `upgrade: false`'
/** Converting takes no time that a caller could limit. */
const NO_CLOCK = { nowMs: () => 0 }

/** The copy of a room that moves to another version. `back` has the values that `rules.upgrade.back` has set. */
export interface MovingRoom extends Keyframe {
  readonly back?: Uint8Array
}

/** A copy may be known to be of another version, although its head does not show that. */
interface MarkedKeyframe extends Keyframe {
  readonly isOutdated?: boolean
}

export interface Upgrader {
  /** Adds to a keyframe of this version what the earlier build needs in a rollback. */
  withWayBack(keyframe: Keyframe): MovingRoom
  /** Whether the rules let matches of other versions move on to this version. */
  readonly isAllowed: boolean
  /** Whether the rules let this copy move on, or need not, because it is of this version. */
  allows(keyframe: Keyframe): boolean
  /** Whether a stored copy of a room must be converted: it is of another version, or a former variant has computed its `records`. */
  isNeeded(keyframe: Keyframe, records?: readonly TickRecord[]): boolean
  /**
   * The head of another version's keyframe must have the description of its game. `records` are the ticks after it. Throws UpgradeRefusal if
   * the match does not fit, and another error if the copy is damaged.
   */
  upgrade(keyframe: MovingRoom, records?: readonly TickRecord[]): Upgraded
}

export type Upgraded = RoomReplica & {
  /** True if only Tickmesh has changed since the copy was stored. */
  readonly isFormer?: boolean | undefined
  /** The first tick whose replay with the new steps differed from the journal. */
  readonly divergedBeforeUpgrade?: number | undefined
  /** The keyframe from which the copy was converted, unless ticks have followed that. */
  readonly original?: MovingRoom | undefined
  /** Only for a persistent room. */
  readonly unconverted?: UnconvertedCopy | undefined
}

/** A copy as it was before its conversion. It can be saved even if the converted world cannot. */
export interface UnconvertedCopy extends Pick<RoomReplica, 'head' | 'match' | 'stateTables' | 'diverged'> {
  readonly level: Uint8Array | undefined
}

/** Returns why the match of a copy cannot go on under this version, or undefined. */
export function refusalOf(
  { head, stateTables }: Pick<RoomReplica, 'head' | 'stateTables'>,
  next: NextVersion,
): string | undefined {
  // Only a world that wakes can load the characters that the `onLeave` of these seats may change.
  const hasSavedPlayers = stateTables.rowsOf(SAVED_SEATS).length > 0 && stateTables.rowsOf(SESSIONS).length > 0
  if (hasSavedPlayers && next.rules.character !== undefined && head.saves?.character === undefined)
    return 'it has saved seats, but these rules have characters, so its world must sleep first'
  return stateTables.refusal(next) ?? savesProblem(next.rules, head.saves)
}

/** Whether running matches move to this version. */
export function allowsUpgrade({ rules }: Pick<NextVersion, 'rules'>): boolean {
  return Boolean(rules.upgrade ?? true)
}

export function upgraderOf(next: NextVersion): Upgrader {
  return {
    withWayBack: (keyframe) => (HAS_SHARDS ? runToCompletion(addWayBack(next, keyframe)) : keyframe),
    isAllowed: allowsUpgrade(next),
    allows: (keyframe) => allowsUpgrade(next) || !isOfOtherVersion(next.game, keyframe),
    isNeeded: (keyframe, records = []) =>
      isOfOtherVersion(next.game, keyframe) || variantOfCopy(next.game, keyframe, records)?.former !== undefined,
    upgrade(keyframe, records = []) {
      if (HAS_SHARDS) return upgradeRoom(next, keyframe, records)
      throw new UpgradeRefusal('a server in the browser cannot resume matches of other versions')
    },
  }
}

export function* addWayBack({ game, rules }: NextVersion, keyframe: Keyframe): IncrementalWork<MovingRoom> {
  const { back } = functionsOf(rules)
  if (!back) return keyframe
  const { match, stateTables, reading } = new RoomReplica(game, keyframe, NO_CLOCK, { readsLater: true })
  yield* reading
  return { ...keyframe, back: packDowngrade(match, back, stateTables.rowsOf(PRIVATE_STATE)[0]?.value) }
}

/** False if the keyframe does not describe its game, as in restart files of 0.1.0. */
function isOfOtherVersion(game: CompiledGame, keyframe: MarkedKeyframe): boolean {
  if (keyframe.isOutdated === true) return true
  const from = descriptionIn(unpackHead(keyframe.about))
  return from !== undefined && !isVersionOf(game, from)
}

/** What a conversion needs to know of the version from which a copy comes. */
export interface Origin {
  readonly from: GameDescription
  readonly renamedFrom?: RenamedFrom | undefined
  /** In a rollback: the values that replace the rules' own functions. */
  readonly back?: Uint8Array | undefined
  readonly level?: Uint8Array | undefined
  /** Only for a saved world: gets the seats that do not fit. The world of a running room lasts if its head says so. */
  readonly evicted?: EvictedSeats
  /** True for a match of this version that a former variant has computed. It needs no permission, and no function of the rules. */
  readonly isFormer?: boolean
  /** The tick after which the room goes on, if not that of the copy. */
  readonly tick?: number
}

/** Reads the origin of a copy that goes to `game`. Throws UpgradeRefusal. */
export function originOf(game: CompiledGame, keyframe: MovingRoom): Origin {
  const head = unpackHead(keyframe.about)
  const from = descriptionIn(head)
  const { backTo, renamedFrom } = head ?? {}
  if (from === undefined) throw new UpgradeRefusal('it was saved without a description of its version')
  const goesBack = backTo !== undefined && backTo === game.build
  if (goesBack && keyframe.back === undefined)
    throw new UpgradeRefusal('it needs `rules.upgrade.back`, which only a running shard of its version has')
  return { from, renamedFrom, back: goesBack ? keyframe.back : undefined, level: keyframe.level }
}

function upgradeRoom(next: NextVersion, keyframe: MovingRoom, records: readonly TickRecord[]): RoomReplica {
  // A journal of 0.8.0 or earlier has inputs. With the same schema, the new steps can compute their ticks.
  const variant = variantOfCopy(next.game, keyframe, records)
  const usesNewSteps = records.length > 0 && variant !== undefined
  const origin: Origin =
    variant?.former && !isOfOtherVersion(next.game, keyframe)
      ? { from: describeGame(variant), level: keyframe.level, isFormer: true }
      : originOf(next.game, keyframe)
  const { from } = origin
  const own = origin.isFormer ? {} : functionsOf(next.rules)
  const level = usesNewSteps && runToCompletion(upgradeLevel(keyframe.level, from.build, next.game, own))?.bytes
  const old = new RoomReplica(
    usesNewSteps ? variant : gameFromDescription(from),
    { ...keyframe, ...(level && { level }) },
    NO_CLOCK,
  )
  for (const record of records) {
    old.append(record)
    old.replay(Number.POSITIVE_INFINITY)
    if (old.isDamaged || (old.diverged !== undefined && !usesNewSteps))
      throw new UpgradeRefusal(`its ticks from ${old.diverged} on can only be computed with the code of its version`)
  }
  const { head, match, stateTables, diverged } = old
  const before = {
    isFormer: origin.isFormer,
    divergedBeforeUpgrade: diverged,
    original: records.length === 0 ? keyframe : undefined,
    unconverted:
      head.saves?.world === undefined
        ? undefined
        : { head, match, diverged, stateTables: stateTables.copy(), level: keyframe.level },
  }
  return Object.assign(runToCompletion(upgradeReplica(next, origin, old)), before)
}

/** Converts a match that is in memory. The result takes over the state tables of `old`. Throws UpgradeRefusal. */
export function* upgradeReplica(
  next: NextVersion,
  origin: Origin,
  old: Pick<RoomReplica, 'head' | 'match' | 'stateTables'> & { readonly restsUntil?: number | undefined },
): IncrementalWork<RoomReplica> {
  const { game, rules } = next
  const { from, back, evicted, isFormer = false, tick = old.match.tick } = origin
  const isSaved = evicted !== undefined
  if (!(isSaved || isFormer || allowsUpgrade(next))) throw new UpgradeRefusal(NO_UPGRADE)
  const { stateTables } = old
  const own = isFormer ? {} : functionsOf(rules)
  const isCurrent = isFormer || (isSaved && isSameVersion(from, game))
  // Before its first tick, a room may have no level yet, and a persistent room has no world. `onCreate` then runs again.
  const aside = tick > 0 && (isSaved || old.head.saves?.world !== undefined) ? asideOf(stateTables) : undefined
  const factor = game.tickRate / from.tickRate
  const conversion = new SchemaConversion({
    from,
    to: game,
    own,
    back,
    isCurrent,
    theirRenames: origin.renamedFrom,
    rules,
    aside: aside && factor !== 1 ? asideAtTickRate(aside, factor) : aside,
    evicted,
  })
  if (isSaved && rules.character !== undefined)
    for (const { seat } of stateTables.rowsOf(SAVED_SEATS))
      conversion.evict(seat, 'a game with characters keeps no seats')
  if (factor !== 1) convertTickRate(stateTables, tick, factor)
  upgradeCalls(stateTables, next, conversion, tick)
  const { earlierState } = conversion.functions
  for (const [key, row] of stateTables.of(PRIVATE_STATE))
    stateTables.of(PRIVATE_STATE).set(key, rolledBack(row, earlierState, next))
  const problem = refusalOf(old, next)
  if (problem !== undefined) throw new UpgradeRefusal(problem)
  const characters = next.ArrivingCharacters && new next.ArrivingCharacters(next, old).addTo(conversion)
  // An edited map is no new version, so the level's function runs at each waking.
  const oldLevel = conversion.carryBytes('level', origin.level)
  const packedLevel = tick === 0 ? undefined : yield* upgradeLevel(oldLevel, from.build, game, own)
  const level = packedLevel?.bytes
  conversion.hasChanged ||= !isCurrent && level?.some((byte, at) => byte !== oldLevel?.[at]) === true
  yield 0
  const match = new Replica(game, { historyTicks: 1 })
  const check = (attributes: Readonly<Record<string, unknown>>, owner: 'room' | 'player') =>
    void checkedAttributes(owner, attributes)
  yield 0
  yield* upgradeMatch({ sim: old.match.sim, book: old.match.book, tick }, match, conversion, check)
  if (packedLevel !== undefined) useLevel(match.sim.world, packedLevel.data)
  keepAside(stateTables, conversion)
  const {
    definition: _definition,
    buildName: _buildName,
    backTo: _backTo,
    renamedFrom: _renamedFrom,
    restsUntil: _restsUntil,
    ...head
  } = old.head
  const about = packHead({
    ...head,
    stepRules: STEP_RULES,
    physicsRevision: revisionOf(game),
    schema: game.schemaHash,
    worldInts: game.worldInts,
    tickRate: game.tickRate,
    historyTicks: 1,
  })
  if (!readsOldMessages(from, conversion.described)) stateTables.rowsOf(SESSIONS).forEach(forgetSaid)
  const keyframe = { tick, about, journal: new Uint8Array(0), session: packNotes([]), ...(level && { level }) }
  const replica = new RoomReplica(game, keyframe, NO_CLOCK, { stateTables, match })
  characters?.keep(stateTables)
  replica.isUpgraded = true
  replica.conversion = { hasChanged: conversion.hasChanged, cuts: conversion.cuts }
  // At another tick rate, the room finds its next deadline anew.
  replica.restsUntil = factor === 1 ? old.restsUntil : undefined
  return replica
}

/** Attributes are no part of the schema. */
function isSameVersion(from: GameDescription, game: CompiledGame): boolean {
  const [before, now] = [from, describeGame(game)].map((of) => `${of.roomAttributes.map((one) => one.name + one.kind)}`)
  return before === now && isVersionOf(game, from)
}

/** Messages are packed with their number and fields. So new clients can read them if messages were at most appended. */
function readsOldMessages(from: GameDescription, to: GameDescription): boolean {
  const hasRequests = ({ toServer }: GameDescription) => toServer.some(({ answerHash }) => answerHash !== undefined)
  // A client ignores the answers to the requests of another client, but only if its game has requests.
  if (hasRequests(from) && !hasRequests(to)) return false
  return from.toClient.every(({ name, hash }, at) => to.toClient[at]?.name === name && to.toClient[at]?.hash === hash)
}
