/** Makes a match's last save from its copy, without the rules. The rows stay in the version of the game that has played it. */

import { KeyframeEncoder, messageOf, runToCompletion } from '@tickmesh/shared/internal'
import { packHead, type StandbyHead } from '../../room/backup/keyframe-header.ts'
import type { ReplicaStateTables } from '../../room/backup/replica-state-tables.ts'
import type { RoomReplica } from '../../room/backup/room-replica.ts'
import { packNotes } from '../../room/backup/state-change-codec.ts'
import type { MovingRoom, NextVersion } from '../../room/backup/upgrade-room.ts'
import { worldNotesOf } from '../../room/backup/upgrade-timers-and-effects.ts'
import { EFFECTS } from '../../room/effects/replicated-side-effects.ts'
import { CLOSING } from '../../room/lifecycle/closing-state.ts'
import { SESSIONS } from '../../room/players/session-state.ts'
import {
  COMPLETE_FIELDS,
  NEWER_FIELDS,
  RUN,
  SAVED_ROWS,
  type SavedFieldNames,
  WORLD_CHECKPOINT,
} from '../../room/state/save-session-state.ts'
import { accountOf } from '../../store/account.ts'
import { playerKey, worldKey } from '../../store/row-key.ts'
import type { Content } from '../../store/store-api.ts'
import { removeInventory, savedValuesOf } from '../characters/saved-field-sync.ts'
import { readStored, storedText } from '../characters/stored-character.ts'
import { packWorld, withWayBack } from '../worlds/stored-world.ts'
import { readFallback } from './fallback-save.ts'

/** A copy's world at its last tick. `head` has the description of its game. */
export interface CopiedWorld extends Pick<RoomReplica, 'head' | 'match'> {
  /** Set if this server has the world's own version, and may run its `upgrade.back`. */
  readonly version?: NextVersion | undefined
}

export interface MatchCopy {
  readonly head: StandbyHead | undefined
  readonly stateTables: ReplicaStateTables
  readonly level: Uint8Array | undefined
  /** Throws an error that says why the world cannot be read. */
  readWorld(): CopiedWorld
}

interface LastSaveOfCopy {
  /** Set if this is the copy's fallback, which has tables of its own. */
  readonly tick?: number
  readonly stateTables: ReplicaStateTables
  readonly contents?: ReadonlyMap<string, Content> | undefined
  /** Why the match cannot be saved. */
  readonly problem?: string | undefined
}

/** What a save takes from outside the rows. */
interface SavedState {
  fieldsOf(seat: number): object
  world?(): MovingRoom
}

/** Returns undefined if the match has not begun. */
type StateReader = (copy: MatchCopy, isPersistent: boolean) => SavedState | undefined

export function lastSaveOfCopy(copy: MatchCopy): LastSaveOfCopy {
  const { stateTables } = copy
  if (stateTables.rowsOf(CLOSING)[0]?.stage === 'reverted') return readFallback(stateTables) ?? { stateTables }
  let problem: string | undefined
  for (const read of [loggedState, stateBesideInputs]) {
    try {
      return { stateTables, contents: rowsOfCopy(copy, read) }
    } catch (error) {
      problem ??= messageOf(error)
    }
  }
  return readFallback(stateTables) ?? { stateTables, problem }
}

/** Returns the content of each row, or undefined if the match has nothing to save. Throws if it cannot be saved whole. */
function rowsOfCopy(copy: MatchCopy, read: StateReader): Map<string, Content> | undefined {
  const { head, stateTables, level } = copy
  const [{ savedFields = {} } = {}] = stateTables.rowsOf(RUN)
  const rows = stateTables.rowsOf(SAVED_ROWS)
  if (rows.length === 0) return undefined
  if (head === undefined) throw new Error('its head is damaged')
  const contents = new Map<string, Content>(rows.map(({ key, version, data }) => [key, { version, data }]))
  const { character, world: room } = head.saves ?? {}
  const worldRow = room === undefined ? undefined : rows.find(({ key }) => key === worldKey(head.game, room))
  // The row of a player who has left has the last values of its saved fields.
  const seated = stateTables.rowsOf(SESSIONS).flatMap(({ seat, who }) => {
    const key = who.isBot === true ? undefined : playerKey(character?.name ?? '', accountOf(who.identity) ?? '')
    return rows.flatMap((row) => (row.key === key && !row.isLeft ? { ...row, seat } : []))
  })
  const hasFields = seated.length > 0 && Object.keys(savedFields).length > 0
  if (!hasFields && worldRow === undefined) return contents
  const state = read(copy, worldRow !== undefined)
  if (state === undefined) return undefined
  for (const { key, version, data, seat } of seated) {
    const stored = readStored(data)
    if (stored === undefined) throw new Error(`the row "${key}" is damaged`)
    contents.set(key, { version, data: storedText({ ...stored.data, ...state.fieldsOf(seat) }, stored.removed) })
  }
  if (worldRow === undefined || state.world === undefined) return contents
  const content = runToCompletion(packWorld({ ...state.world(), ...(level && { level }) }))
  const conversion = worldRow.data !== '' && { conversion: worldRow.data }
  return contents.set(worldRow.key, { ...content, ...conversion })
}

/** The state after the copy's last tick. */
function loggedState(
  { head, stateTables, level, readWorld }: MatchCopy,
  isPersistent: boolean,
): SavedState | undefined {
  const [{ savedFields = {} } = {}] = stateTables.rowsOf(RUN)
  const copied = readWorld()
  // Without the values of those functions, the earlier build would refuse the world after a rollback.
  if (isPersistent && head?.backTo !== undefined && copied.version === undefined)
    throw new Error('its world needs `rules.upgrade.back`')
  if (copied.match.tick === 0) return undefined
  return {
    fieldsOf: (seat) => savedValuesOf(copied.match.sim, savedFields, seat),
    world: () => savedWorldOf(copied, level, stateTables, savedFields),
  }
}

/** Copies of 0.8.0 and earlier have inputs, which may replay differently. So they also have saved fields, and a checkpoint of the world. */
function stateBesideInputs({ stateTables, level }: MatchCopy, isPersistent: boolean): SavedState {
  const fields = stateTables.of(NEWER_FIELDS)
  const fieldsOf = (seat: number): object => JSON.parse(fields.get(seat)?.json ?? '{}')
  if (!isPersistent && fields.has(COMPLETE_FIELDS.seat)) return { fieldsOf }
  const [checkpoint] = stateTables.rowsOf(WORLD_CHECKPOINT)
  if (!isPersistent || checkpoint === undefined) throw new Error('it has nothing beside its ticks')
  const { levelBytes, ...world } = checkpoint
  // A standby may not have read its level yet, and a world that is saved without it would never open.
  if (levelBytes !== (level?.length ?? 0)) throw new Error('its checkpoint lacks the level')
  return { fieldsOf, world: () => world }
}

function savedWorldOf(
  world: CopiedWorld,
  level: Uint8Array | undefined,
  tables: ReplicaStateTables,
  names: SavedFieldNames,
) {
  const { head, match, version } = world
  const { sim, book } = match
  const fields = sim.game.entities.flatMap((type) =>
    type.fields.flatMap((field) => (names[type.name]?.includes(field.name) === true ? { ...field, type } : [])),
  )
  const tick = tables.rowsOf(CLOSING)[0]?.savedTick ?? match.tick
  sim.world.tick = tick
  const packing = new KeyframeEncoder(sim).capture(book.attributes, (ints) => removeInventory(sim, fields, ints))
  const {
    saves: _saves,
    restsUntil: _restsUntil,
    isStopped: _isStopped,
    code: _code,
    deployedMs: _ms,
    bugs: _bugs,
    ...lasting
  } = head
  // Only an effect that answers has to wait for the world to wake.
  const awaited = tables.rowsOf(EFFECTS).filter(({ answerTo }) => answerTo !== undefined)
  const others = worldNotesOf(tables).filter(([kind]) => kind !== 'effect')
  const notes = [...others, ...awaited.map(EFFECTS.noteOf)]
  const [about, session] = [packHead({ ...lasting, historyTicks: 1, secretSeed: 0 }), packNotes(notes)]
  const keyframe = { tick, about, journal: runToCompletion(packing), session, ...(level && { level }) }
  return version === undefined ? keyframe : runToCompletion(withWayBack(version, keyframe))
}
