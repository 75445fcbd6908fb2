/**
 * Tells clients who has joined, who has left, who has lost the connection, and which attributes and views have changed. They get
 * this after each tick, or before the next message to them: when a client handles a message, it finds the attributes and
 * players that the game's server code had when it sent the message.
 */

import { packToClient } from '../connection/player-connection.ts'
import type { Match } from '../match/match.ts'
import { AttributeChanges, type BroadcastChange } from './attribute-changes.ts'
import type { ServerPlayer } from './player.ts'
import { joinPlayers, type KnownSeat, knownPlayer, listPlayers, type PlayerList, partsOf } from './player-list.ts'
import type { StateViews } from './state-views.ts'

/** When this many changes wait for a client, all clients get them. */
const MAX_WAITING_CHANGES = 4_096

/** What a change of the room's own attributes has in place of a player. */
const ROOM = { id: '', connected: true }

/** Called with each change, when all players have got it. Spectators get it later. */
export type BroadcastListener = (bytes: Uint8Array, change: BroadcastChange) => void

export class AttributeBroadcast {
  /** Undefined unless the rules have a state with a `view`. */
  readonly views: StateViews | undefined
  private readonly match: Match
  private readonly players: readonly ServerPlayer[]
  private readonly onSent: BroadcastListener
  private readonly changes = new AttributeChanges()

  constructor(match: Match, players: readonly ServerPlayer[], onSent: BroadcastListener, views?: StateViews) {
    this.views = views
    this.match = match
    this.players = players
    this.onSent = onSent
  }

  /** Sends a player the changes that it lacks. Call this before a message to that player. */
  tell(player: ServerPlayer): void {
    this.collect()
    if (this.changes.count >= MAX_WAITING_CHANGES) this.tellAll()
    else if (this.changes.count > 0) this.update(player)
    this.views?.tell(player)
  }

  /** Call this before a message to all players, and after each tick. */
  tellAll(): void {
    this.collect()
    if (this.changes.count > 0) this.sendChanges()
    this.views?.tellAll()
  }

  private sendChanges(): void {
    const { changes } = this
    for (const player of this.players) this.update(player)
    const from = changes.end - changes.count
    for (const { bytes, change } of changes.since(from, this.match.tick)) this.onSent(bytes, change)
    changes.clear()
  }

  /** Call this when a player has joined. The others may know it already, from a message during `onJoin`. */
  joined(player: ServerPlayer): void {
    if (player.known.isListed) return
    player.known.isListed = true
    player.known.isAway = player.away
    player.attributes.known = player.attributes.now
    this.changes.add(player.seat, undefined, knownPlayer(player))
  }

  left(player: ServerPlayer): void {
    if (!player.known.isListed) return
    player.known.isListed = false
    this.changes.add(player.seat, knownPlayer(player), undefined)
  }

  private collect(): void {
    const { players } = this
    const { attributes } = this.match
    if (attributes.changed) {
      const before = { ...ROOM, attributes: attributes.known }
      attributes.known = attributes.now
      this.changes.add(0, before, { ...ROOM, attributes: attributes.now })
    }
    for (let i = 0; i < players.length; i++) {
      const player = players[i]
      if (player === undefined) continue
      if (player.known.isListed) {
        if (player.attributes.changed || player.known.isAway !== player.away) this.collectFrom(player)
      } else if (player.seated && player.connection.isOpen) this.joined(player)
    }
  }

  private collectFrom(player: ServerPlayer): void {
    const before = knownPlayer(player)
    player.known.isAway = player.away
    player.attributes.known = player.attributes.now
    this.changes.add(player.seat, before, knownPlayer(player))
  }

  /** Sends all changes that a player has not got yet. Without a welcome it gets none: the welcome will contain them. */
  private update(player: ServerPlayer): void {
    const { changes } = this
    const { seated, known, connection } = player
    if (!seated || connection.welcome === 'missing' || !connection.isOpen || known.changes >= changes.end) return
    for (const packed of changes.since(known.changes, this.match.tick))
      connection.send(connection.client.beatMs === undefined ? packed.bytes : packed.shortened())
    known.changes = changes.end
  }

  /** Returns the list of players for a newcomer's welcome message, with the newcomer first. */
  roster(tick: number, newcomer: ServerPlayer): Roster {
    // A player gets this list over a new connection, so it is not away any more.
    if (newcomer.known.isListed && newcomer.known.isAway !== newcomer.away) this.collectFrom(newcomer)
    newcomer.known.changes = this.changes.end
    const others = this.players.filter((player) => player.known.isListed && player !== newcomer)
    return rosterOf(
      tick,
      [newcomer, ...others].map((player) => [player.seat, knownPlayer(player)] as const),
    )
  }
}

export function rosterOf(tick: number, entries: readonly KnownSeat[]): Roster {
  const [first = [], ...others] = partsOf(entries)
  const more = others.map((part) => packToClient({ t: 'attr', tick, ...joinPlayers(part) }))
  return { first: listPlayers(first), more }
}

export interface Roster {
  /** The players who fit into the welcome message. */
  readonly first: PlayerList
  /** Packed messages with the players who do not fit into the welcome message. */
  readonly more: readonly Uint8Array[]
}
