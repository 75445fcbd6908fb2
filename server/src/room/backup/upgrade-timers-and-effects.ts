/** The part of a conversion that concerns a room's states: its timers and effects, and what is set aside. */
import {
  assert,
  describeGame,
  isRecord,
  MAX_ASIDE_BYTES,
  type OrphanedData,
  packOrphanedData,
  SchemaConversion,
  UpgradeRefusal,
  unpackOrphanedData,
} from '@tickmesh/shared/internal'
import { handlesAnswer } from '../api/check-rules.ts'
import { RATE_EFFECT } from '../api/ranked-reserved-names.ts'
import { EFFECTS, type PendingEffect } from '../effects/replicated-side-effects.ts'
import { PRIVATE_STATE, wholeStateNote } from '../match/private-state.ts'
import { keysIn } from '../rules/entity-id-reuse-guard.ts'
import { type NamedTimer, TIMERS } from '../rules/tick-timers.ts'
import { ASIDE, PIECE_BYTES, PIECE_KEYS } from '../state/orphaned-data-state.ts'
import type { ConversionReport, RoomState, StateNote, Version } from '../state/replicated-state-api.ts'
import type { Table } from '../state/replicated-table.ts'
import { JOIN_STAKES } from '../state/retired-states.ts'
import type { ReplicaStateTables } from './replica-state-tables.ts'
import { ALL_STATES } from './replicated-state-list.ts'

/** Throws if the rows that were set aside are damaged. */
export function asideOf(replicaStateTables: ReplicaStateTables): OrphanedData {
  const pieces = replicaStateTables.rowsOf(ASIDE)
  const all = new Uint8Array(pieces.reduce((sum, { bytes }) => sum + bytes.length, 0))
  for (const { at, bytes } of pieces) if (bytes.length > 0) all.set(bytes, at * PIECE_BYTES)
  return unpackOrphanedData(all)
}

/** Replaces what is aside by the result of the conversion. Throws UpgradeRefusal. */
export function keepAside(replicaStateTables: ReplicaStateTables, conversion: SchemaConversion): void {
  const bytes = packOrphanedData(conversion.aside)
  if (bytes.length > MAX_ASIDE_BYTES) throw tooMuchAside(bytes.length, conversion)
  const keys = [...keysIn(conversion.aside)]
  const pieces = replicaStateTables.of(ASIDE)
  pieces.clear()
  for (let at = 0; at * PIECE_BYTES < bytes.length || at * PIECE_KEYS < keys.length; at++) {
    const piece = bytes.slice(at * PIECE_BYTES, (at + 1) * PIECE_BYTES)
    pieces.set(at, { at, bytes: piece, keys: keys.slice(at * PIECE_KEYS, (at + 1) * PIECE_KEYS) })
  }
}

function tooMuchAside(bytes: number, { cuts }: SchemaConversion): UpgradeRefusal {
  const places = new Set(cuts.flatMap(({ place, fate }) => (fate === 'aside' || fate === 'waiting' ? place : [])))
  const remedy =
    places.size === 0
      ? 'Let a function of rules.upgrade.entities drop entities'
      : `Declare these places again, or add them to rules.upgrade.renamedFrom or .dropped: ${[...places].join(', ')}`
  return new UpgradeRefusal(`${bytes} bytes would be set aside, but ${MAX_ASIDE_BYTES} are the most. ${remedy}`)
}

/** The states that a saved world has. */
export function worldNotesOf(replicaStateTables: ReplicaStateTables): StateNote[] {
  // No room adopts the retired stakes.
  return ALL_STATES.filter((state) => state.lasts === 'world' && state !== JOIN_STAKES).flatMap((state) => {
    if (state === PRIVATE_STATE) return replicaStateTables.rowsOf(PRIVATE_STATE).map(wholeStateNote)
    assert(isTable(state), 'a state that lasts with the world can be written from a copy')
    return replicaStateTables.rowsOf(state).map(state.noteOf)
  })
}

function isTable(state: RoomState): state is Table<unknown> {
  return 'noteOf' in state
}

/**
 * Brings back the timers and effects that these rules have a function for. Other rules are no new version of the game, so
 * their shard gets a room without a conversion. Returns undefined if none has returned.
 */
export function returnCalls(
  replicaStateTables: ReplicaStateTables,
  next: Version,
  tick: number,
): ConversionReport | undefined {
  const aside = asideOf(replicaStateTables)
  const isCall = ({ list }: { readonly list: string }) => list === 'timers' || list === 'effects'
  if (!aside.others.some(isCall)) return undefined
  const conversion = new SchemaConversion({
    from: describeGame(next.game),
    to: next.game,
    own: {},
    rules: next.rules,
    aside,
  })
  upgradeCalls(replicaStateTables, next, conversion, tick)
  const cuts = conversion.cuts.filter(({ fate }) => fate === 'returned')
  if (cuts.length === 0) return undefined
  const others = [...aside.others.filter((other) => !isCall(other)), ...conversion.aside.others]
  Object.assign(conversion.aside, aside, { others })
  keepAside(replicaStateTables, conversion)
  return { hasChanged: false, cuts }
}

/** Renames timers and effects, and cuts those without a function. The room goes on after `tick`. */
export function upgradeCalls(
  replicaStateTables: ReplicaStateTables,
  { rules }: Version,
  conversion: SchemaConversion,
  tick: number,
): void {
  const convert = <Row extends NamedTimer | PendingEffect>(
    list: 'timers' | 'effects',
    state: Table<Row>,
    shift: (row: Row, ticks: number) => Row,
  ) => {
    const rows = replicaStateTables.of(state)
    const exists = (name: string, row: object) =>
      (rules[list]?.[name] !== undefined || name === RATE_EFFECT) &&
      (Reflect.get(row, 'answerTo') === undefined || handlesAnswer(rules, name))
    for (const row of [...rows.values()]) {
      const name = conversion.renames.name(row.name, list)
      conversion.hasChanged ||= name !== row.name
      rows.set(row.id, { ...row, name })
      // In other matches it stays, so that the state refuses this version.
      if (exists(name, row) || !(conversion.lasts || conversion.isDropped(`${list}.${name}`))) continue
      rows.delete(row.id)
      conversion.cutOther(list, name, shift(row, -tick))
    }
    conversion.offerOthers(list, (name, value) => {
      if (!isRecord(value) || !exists(name, value)) return false
      const row = shift({ ...(value as unknown as Row), name }, tick)
      if (rows.has(row.id) || rows.size >= state.max) return false
      rows.set(row.id, row)
      return true
    })
  }
  // No time passes for a timer while it is aside.
  convert('timers', TIMERS, (timer, ticks) => ({ ...timer, dueTick: Math.max(1, timer.dueTick + ticks) }))
  convert('effects', EFFECTS, (effect) => ({ ...effect, tick }))
}
