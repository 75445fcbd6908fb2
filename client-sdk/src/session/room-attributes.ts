/**
 * The attributes of a room and its players, and this client's view. A welcome replaces all attributes, later messages patch them.
 * Clients keep what they read here and compare, so each change makes a new object, and what has not changed stays the same one.
 */
import type { Seat } from '@tickmesh/shared'
import { type CompiledGame, type ServerMessage, unpackShortAttributes } from '@tickmesh/shared/internal'
import { Listeners } from '../api/listeners.ts'
import type { RoomPlayer } from '../api/room.ts'
import { frozen, readOnlyMap } from '../platform/read-only.ts'
import { patched, shareUnchanged } from '../platform/structural-sharing.ts'
import type { Welcome } from './handshake.ts'
import { StateView } from './state-view.ts'

export class RoomAttributes {
  readonly listeners = new Listeners<[]>()
  readonly playerListeners = new Listeners<[]>()
  readonly view: StateView
  ofRoom: Readonly<Record<string, unknown>> = frozen({})
  #players = new Map<Seat, RoomPlayer>()
  /** The copy of `#players` that the game's code has got since the last change. */
  #shown: ReadonlyMap<Seat, RoomPlayer> | undefined
  /** Players that the server has not listed since the last welcome; undefined once its list is complete. */
  #unlisted: Set<Seat> | undefined
  #hasChanged = false
  #cameOrLeft = false

  constructor(welcome: Welcome, state?: CompiledGame['state']) {
    this.view = new StateView(state, welcome)
    this.replace(welcome)
  }

  get players(): ReadonlyMap<Seat, RoomPlayer> {
    this.#shown ??= readOnlyMap(this.#players)
    return this.#shown
  }

  /** A new link's welcome replaces all attributes, because changes may have been missed. */
  replace({ attributes, players, ids, connected }: Welcome): void {
    const idOf = new Map(ids)
    const isConnected = new Map(connected)
    this.#setRoom(shareUnchanged(this.ofRoom, attributes))
    this.#unlisted = new Set(this.#players.keys())
    for (const [seat, known] of players) this.#list(seat, known, idOf.get(seat), isConnected.get(seat))
    this.#report()
  }

  patch({ room, players = [], ids, connected = [] }: Omit<Extract<ServerMessage, { t: 'attr' }>, 't' | 'tick'>): void {
    const idOf = new Map(ids)
    const isConnected = new Map(connected)
    if (room !== undefined) this.#setRoom(patched(this.ofRoom, room))
    for (const [seat, patch] of players) {
      if (patch === null) this.#remove(seat)
      else if (this.#unlisted?.has(seat)) this.#list(seat, patched({}, patch), idOf.get(seat), isConnected.get(seat))
      else this.#set(seat, patched(this.#players.get(seat)?.attributes ?? {}, patch), idOf.get(seat))
    }
    for (const [seat, is] of connected) {
      const known = this.#players.get(seat)
      if (known !== undefined) this.#set(seat, known.attributes, known.id, is)
    }
    this.#report()
  }

  /** Applies the short form of `attr`. Returns false if it is malformed. */
  patchShort(bytes: Uint8Array): boolean {
    this.listed()
    const patches = unpackShortAttributes(bytes, (seat) =>
      seat === 0 ? this.ofRoom : this.#players.get(seat)?.attributes,
    )
    if (patches === undefined) return false
    const room = patches.get(0)
    patches.delete(0)
    this.patch({ ...(room && { room }), players: [...patches] })
    return true
  }

  /** Call this when another message than `attr` arrives: the server has listed all players before it. */
  listed(): void {
    if (this.#unlisted === undefined) return
    this.#dropUnlisted()
    this.#report()
  }

  #setRoom(attributes: Readonly<Record<string, unknown>>): void {
    if (attributes !== this.ofRoom) this.#hasChanged = true
    this.ofRoom = frozen(attributes)
  }

  #list(seat: Seat, attributes: Readonly<Record<string, unknown>>, id?: string, connected = true): void {
    const known = this.#players.get(seat)
    const now = shareUnchanged(known?.attributes, attributes)
    if (id !== known?.id) this.#cameOrLeft = true
    this.#set(seat, now, id, connected)
    this.#unlisted?.delete(seat)
  }

  #dropUnlisted(): void {
    for (const seat of this.#unlisted ?? []) this.#remove(seat)
    this.#unlisted = undefined
  }

  #set(
    seat: Seat,
    attributes: Readonly<Record<string, unknown>>,
    newId?: string,
    connected = this.#players.get(seat)?.connected ?? true,
  ): void {
    const known = this.#players.get(seat)
    const id = newId ?? known?.id ?? ''
    if (known?.attributes === attributes && known.id === id && known.connected === connected) return
    if (known === undefined) this.#cameOrLeft = true
    this.#changeable().set(seat, frozen({ seat, id, connected, attributes }))
  }

  #remove(seat: Seat): void {
    if (this.#players.has(seat)) this.#cameOrLeft = this.#changeable().delete(seat)
  }

  #changeable(): Map<Seat, RoomPlayer> {
    this.#hasChanged = true
    this.#shown = undefined
    return this.#players
  }

  #report(): void {
    if (!this.#hasChanged) return
    const cameOrLeft = this.#cameOrLeft
    this.#hasChanged = false
    this.#cameOrLeft = false
    // A map keeps the order in which players came, but all clients must list them by seat.
    if (cameOrLeft) this.#players = new Map([...this.#players].sort(([a], [b]) => a - b))
    this.listeners.call()
    if (cameOrLeft) this.playerListeners.call()
  }
}
