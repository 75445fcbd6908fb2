/** Describes a room at the beginning of its complete copy. */
import {
  type CompiledGame,
  decodeControl,
  describeGame,
  encodeControl,
  flag,
  GAME_DESCRIPTION,
  type GameDescription,
  is,
  isPlainObject,
  isRecord,
  optional,
  type PlainObject,
  type RenamedFrom,
  readerOf,
  record,
  revisionNote,
  SERVER_CONTROL_LIMITS,
  STEP_RULES,
} from '@tickmesh/shared/internal'
import { functionsOf, type UntypedRules } from '../api/check-rules.ts'
import type { Match } from '../match/match.ts'
import type { RoomOptions } from '../match/room-options.ts'
import type { KeyframeUse } from '../match/standby-stream.ts'
import { SAVES_HEAD, type SavesHead } from '../state/save-session-state.ts'
import { COUNT, isTime, NAME, WORD } from '../state/state-change-validators.ts'

/** A hash of a bug, and a hash of the code under which it has thrown. */
export type BugRecord = readonly [bug: number, code: number]

/** The part of a room's complete copy (keyframe) that describes the room. */
export interface StandbyHead {
  readonly game: string
  readonly schema: number
  /** The game's build name, if it has one. With the schema, it is the version of the match. */
  readonly buildName?: string
  readonly tickRate: number
  readonly worldInts: number
  readonly historyTicks: number
  /** Replays the ticks of journals with inputs. It is 0 in a saved world, and today's other heads lack it. */
  readonly secretSeed?: number
  readonly publicSeed: number
  /** As in `RoomOptions`. */
  readonly nonce?: string
  /** Plain data from the client that created the room in the lobby. */
  readonly created: PlainObject
  /** What another version of the game needs to read the copy. Standbys do not get it. Read it with `descriptionIn`. */
  readonly definition?: GameDescription
  /** The build for which the rules have `upgrade.back`. It must not take the match without the values of those functions. */
  readonly backTo?: string
  /** `rules.upgrade.renamedFrom`, so that an earlier build can undo the renames. */
  readonly renamedFrom?: RenamedFrom
  /** As in the head of a recording. */
  readonly stepRules?: number
  /** The revision of the physics that the room uses; 1 if left out. */
  readonly physicsRevision?: number
  /** True in development: the ids of what steps spawn are mixed (spawn-key.ts). */
  readonly mixesKeys?: boolean
  /** Only if the room is idle: the next tick that is sure to run. */
  readonly restsUntil?: number
  /** Only if the room saves. */
  readonly saves?: SavesHead
  /** True if its server's stop has removed all players. The room then waits for one, like a room made in the lobby. */
  readonly isVacated?: boolean
  /** True if its server has stopped the room here. A journal without this ends wherever its process died. */
  readonly isStopped?: boolean
  /** True if `opaque.save` has thrown for this keyframe, which has an earlier state instead. */
  readonly hasOldOpaque?: boolean
  /** Only in a built game: identifies all of the server's code, including the rules. */
  readonly code?: string
  /** When that code replaced another, in ms since 1970. */
  readonly deployedMs?: number
  /** The bugs that its server knows to have thrown in production. */
  readonly bugs?: readonly BugRecord[]
}

export function headOf(
  { game, history, seeds, sim }: Match,
  rules: Pick<UntypedRules, 'upgrade'>,
  options: RoomOptions,
  use: KeyframeUse,
): StandbyHead {
  return {
    game: game.id,
    schema: game.schemaHash,
    ...(game.build !== undefined && { buildName: game.build }),
    tickRate: game.tickRate,
    worldInts: game.worldInts,
    historyTicks: use === 'for-upgrade' ? 1 : history.capacity,
    ...seeds,
    ...(options.nonce !== undefined && { nonce: options.nonce }),
    stepRules: STEP_RULES,
    ...revisionNote(sim.world),
    created: (options.created ?? {}) as StandbyHead['created'],
    ...(use === 'for-standby' ? {} : forOtherVersions(game, rules)),
  }
}

/** 0.9.0 wrote this behind the id in the description of a game with a private state, or of a world with seats. */
const FORMER_ID_SUFFIX = /, and the (private state|saved seats) of the room needs? Tickmesh 0\.9\.0 or later/g

/** The part of a head that only other versions of the game need. */
export function forOtherVersions(
  game: CompiledGame,
  rules: Pick<UntypedRules, 'upgrade'>,
): Pick<StandbyHead, 'backTo' | 'renamedFrom'> & { readonly definition: GameDescription } {
  const { back, renamedFrom } = functionsOf(rules)
  return { definition: describeGame(game), ...(back && { backTo: back.to }), ...(renamedFrom && { renamedFrom }) }
}

/** The game by which another version reads the copy, if the head describes it. */
export function descriptionIn(head: StandbyHead | undefined): GameDescription | undefined {
  return head?.definition && { ...head.definition, id: head.definition.id.replace(FORMER_ID_SUFFIX, '') }
}

/** Throws BAD_ARGUMENT if `head` contains something other than plain data. */
export function packHead(head: StandbyHead): Uint8Array {
  return encodeControl(head, SERVER_CONTROL_LIMITS)
}

export function unpackHead(bytes: Uint8Array): StandbyHead | undefined {
  const decoded = decodeControl(bytes, SERVER_CONTROL_LIMITS)
  return decoded.ok ? readHead(decoded.value) : undefined
}

function isBugRecord(value: unknown): boolean {
  return Array.isArray(value) && value.length === 2 && value.every(Number.isInteger)
}

const readHead = readerOf(
  record<StandbyHead>({
    game: NAME,
    schema: COUNT,
    buildName: optional(NAME),
    tickRate: COUNT,
    worldInts: COUNT,
    historyTicks: COUNT,
    secretSeed: optional(WORD),
    publicSeed: WORD,
    nonce: optional(NAME),
    created: is(isPlainObject),
    // The game's own version needs no description, so an unreadable description only counts as missing.
    definition: readerOf(GAME_DESCRIPTION),
    backTo: optional(NAME),
    renamedFrom: optional(is((value): value is RenamedFrom => isRecord(value))),
    stepRules: optional(COUNT),
    physicsRevision: optional(COUNT),
    mixesKeys: optional(is((value): value is boolean => typeof value === 'boolean')),
    restsUntil: optional(COUNT),
    saves: optional(SAVES_HEAD),
    isVacated: optional(flag),
    isStopped: optional(flag),
    hasOldOpaque: optional(flag),
    code: optional(NAME),
    deployedMs: optional(is(isTime)),
    bugs: optional(is((value): value is BugRecord[] => Array.isArray(value) && value.every(isBugRecord))),
  }),
)
