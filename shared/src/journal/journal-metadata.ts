/**
 * Notes record what is not in a world's memory, such as the players' names and attributes. Each note is a small msgpack
 * array, so that other programs can read it.
 */
import type { Seat } from '../game/inferred-types.ts'
import { type AttributePatch, applyPatch, isAttributePatch } from '../wire/messages/attribute-patch.ts'
import { decodeControl, encodeControl } from '../wire/messages/control-codec.ts'
import { SERVER_CONTROL_LIMITS } from '../wire/messages/msgpack-validator.ts'

/** Events of a tick, as integers of the event log. See journal-events.ts. */
export type EventsNote = readonly [kind: 'attr', seat: 0, patch: AttributePatch, tick: number, ints: readonly number[]]

export type JournalNote =
  | EventsNote
  /** A player joined. Its attributes follow in another note. */
  | readonly [kind: 'join', seat: Seat, id: string]
  | readonly [kind: 'leave', seat: Seat]
  /** Attributes changed: those of the player in this seat, or those of the room if the seat is 0. */
  | readonly [kind: 'attr', seat: Seat, patch: AttributePatch]
  /** The time of tick 0 in milliseconds, on the server's clock. In a cluster, on the clock that all shards share. */
  | readonly [kind: 'epoch', milliseconds: number]

/** A player in a replay. */
export interface ReplayPlayer {
  readonly seat: Seat
  readonly id: string
  readonly attributes: Readonly<Record<string, unknown>>
}

export function packNote(note: JournalNote): Uint8Array {
  return encodeControl(note, SERVER_CONTROL_LIMITS)
}

export function unpackNote(bytes: Uint8Array): JournalNote | undefined {
  const decoded = decodeControl(bytes, SERVER_CONTROL_LIMITS)
  if (!decoded.ok || !Array.isArray(decoded.value)) return undefined
  const [kind, first, second, tick, ints]: unknown[] = decoded.value
  if (kind === 'epoch') return typeof first === 'number' && Number.isFinite(first) ? [kind, first] : undefined
  if (typeof first !== 'number' || !Number.isInteger(first) || first < 0) return undefined
  if (kind === 'join') return typeof second === 'string' ? [kind, first, second] : undefined
  if (kind === 'leave') return [kind, first]
  if (kind !== 'attr' || !isAttributePatch(second)) return undefined
  if (tick === undefined) return [kind, first, second]
  const isEvents = typeof tick === 'number' && Array.isArray(ints) && ints.every(Number.isInteger)
  return isEvents ? [kind, 0, second, tick, ints] : undefined
}

/** Applies notes in order, and keeps the players and attributes that result. */
export class JournalMetadata {
  readonly players = new Map<Seat, ReplayPlayer & { attributes: Record<string, unknown> }>()
  attributes: Record<string, unknown> = {}
  epochMs = 0
  /** Grows with each change, so that a reader knows when to look again. */
  changes = 0

  clear(): void {
    this.changes++
    this.players.clear()
    this.attributes = {}
    this.epochMs = 0
  }

  /** Returns false if the note contradicts earlier ones, for example if a player leaves who never joined. */
  apply(note: JournalNote): boolean {
    this.changes++
    switch (note[0]) {
      case 'epoch':
        this.epochMs = note[1]
        return true
      case 'join':
        if (this.players.has(note[1])) return false
        this.join(note[1], note[2])
        return true
      case 'leave':
        return this.players.delete(note[1])
      case 'attr': {
        const target = note[1] === 0 ? this.attributes : this.players.get(note[1])?.attributes
        return target !== undefined && applyPatch(target, note[2])
      }
    }
  }

  private join(seat: Seat, id: string): void {
    const { players } = this
    const later = [...players.values()].filter((player) => player.seat > seat)
    for (const player of later) players.delete(player.seat)
    for (const player of [{ seat, id, attributes: {} }, ...later]) players.set(player.seat, player)
  }
}
