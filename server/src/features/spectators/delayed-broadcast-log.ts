/**
 * Keeps what a room has sent to all its players, for spectators who get it later. It can also tell which players and
 * attributes the room had at that time. When the log is full, the oldest messages are dropped, even if some spectators
 * have not got them yet.
 */
import { type AttributePatch, afterPatch, applyPatch, copyPlain, type PlainObject } from '@tickmesh/shared/internal'
import type { BroadcastChange } from '../../room/players/attribute-changes.ts'
import type { KnownPlayer } from '../../room/players/player-list.ts'
import type { SpectatorViewChange } from '../../room/players/state-views.ts'

export interface KnownState {
  /** Undefined before the first view of the private state. */
  view?: Readonly<PlainObject> | 'failed' | undefined
  readonly room: PlainObject
  readonly players: Map<number, KnownPlayer>
}

interface Broadcast {
  readonly tick: number
  readonly bytes: Uint8Array
  readonly change: BroadcastChange | undefined
  /** How many of the game's messages were sent before this entry. */
  readonly said: number
  /** True for a message that the game defines. */
  readonly isMessage: boolean
  /** Set if it changes the spectators' view. Whole views would take memory that the log's limit does not count. */
  readonly view?: SpectatorViewChange
}

export const MAX_SAID_MESSAGES = 16_384
export const MAX_SAID_BYTES = 16 * 1024 * 1024

export class DelayedBroadcastLog {
  /** Sequence number of the oldest message that is kept. The room's first message has the number 0. */
  first = 0
  /** How many of the game's messages were added. Clients count them, too. */
  said = 0
  private entries: Broadcast[] = []
  /** How many of the first `entries` count as dropped. They are removed only from time to time. */
  private gone = 0
  private bytes = 0
  /** The attributes and players that the room had before the oldest message in the log. */
  private readonly base: KnownState

  constructor(roomAttributes: Readonly<Record<string, unknown>>) {
    this.base = { room: copyPlain(roomAttributes) as PlainObject, players: new Map() }
  }

  add(tick: number, bytes: Uint8Array, change?: BroadcastChange, isMessage = change === undefined): void {
    this.push({ tick, bytes, change, said: this.said, isMessage })
    if (isMessage) this.said++
  }

  addView(tick: number, view: SpectatorViewChange): void {
    const bytes = view === 'failed' ? new Uint8Array() : view.bytes
    this.push({ tick, bytes, change: undefined, said: this.said, isMessage: false, view })
  }

  private push(entry: Broadcast): void {
    this.entries.push(entry)
    this.bytes += entry.bytes.length
    while (this.bytes > MAX_SAID_BYTES || this.entries.length - this.gone > MAX_SAID_MESSAGES) this.forgetOldest()
  }

  forget(tick: number): void {
    for (;;) {
      const oldest = this.entries[this.gone]
      if (oldest === undefined || oldest.tick > tick) return
      this.forgetOldest()
    }
  }

  private forgetOldest(): void {
    const oldest = this.entries[this.gone]
    if (oldest === undefined) return
    if (oldest.change !== undefined) applyChange(this.base, oldest.change)
    if (oldest.view !== undefined) applyView(this.base, oldest.view)
    this.bytes -= oldest.bytes.length
    this.gone++
    this.first++
    if (this.gone * 2 < this.entries.length) return
    this.entries = this.entries.slice(this.gone)
    this.gone = 0
  }

  /** Returns the message with this sequence number. Undefined if it was sent after `tick` or does not exist. */
  at(number: number, tick: number): Broadcast | undefined {
    const said = this.entries[number - this.first + this.gone]
    return said !== undefined && said.tick <= tick ? said : undefined
  }

  /** Returns how many of the game's messages were sent before the entry with this sequence number. */
  saidBefore(number: number): number {
    return this.entries[number - this.first + this.gone]?.said ?? this.said
  }

  /** Returns the game's messages before the entry with this sequence number, without the first `said` of them. */
  messagesBefore(number: number, said: number): Uint8Array[] {
    const entries = this.entries.slice(this.gone, number - this.first + this.gone)
    return entries.filter((entry) => entry.isMessage && entry.said >= said).map(({ bytes }) => bytes)
  }

  /** Returns the attributes and players at `tick`, and the sequence number of the first message after it. */
  stateAt(tick: number): { readonly state: KnownState; readonly next: number } {
    const players = [...this.base.players].map(([seat, known]) => {
      return [seat, { ...known, attributes: copyPlain(known.attributes) as PlainObject }] as const
    })
    const state: KnownState = {
      view: this.base.view,
      room: copyPlain(this.base.room) as PlainObject,
      players: new Map(players),
    }
    let next = this.first
    for (let at = this.gone; at < this.entries.length; at++) {
      const said = this.entries[at]
      if (said === undefined || said.tick > tick) break
      if (said.change !== undefined) applyChange(state, said.change)
      if (said.view !== undefined) applyView(state, said.view)
      next++
    }
    return { state, next }
  }
}

function applyView(state: KnownState, change: SpectatorViewChange): void {
  if (change === 'failed') state.view = change
  else state.view = afterPatch(change.isWhole ? {} : state.view, change.patch) as PlainObject | undefined
}

function applyChange({ room, players }: KnownState, change: BroadcastChange): void {
  if (change.room !== undefined) applyPatch(room, copyPlain(change.room) as AttributePatch)
  for (const [seat, patch] of change.players) {
    if (patch === null) players.delete(seat)
    else {
      const known = players.get(seat) ?? { id: '', connected: true, attributes: {} }
      applyPatch(known.attributes, copyPlain(patch) as AttributePatch)
      players.set(seat, known)
    }
  }
  for (const [seat, id] of change.ids ?? []) update(players, seat, { id })
  for (const [seat, connected] of change.connected ?? []) update(players, seat, { connected })
}

function update(players: Map<number, KnownPlayer>, seat: number, change: Partial<KnownPlayer>): void {
  const known = players.get(seat)
  if (known !== undefined) players.set(seat, { ...known, ...change })
}
