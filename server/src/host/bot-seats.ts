/** Bots are players in the server's own process. If a room is full, a bot gives its seat to a person. */
import type { CloseReason } from '@tickmesh/shared'
import type { Link } from '@tickmesh/shared/internal'
import type { Room } from '../room/api/rules-api.ts'
import type { DirectBotInput } from '../room/inputs/direct-bot-input.ts'
import type { ServerPlayer } from '../room/players/player.ts'
import type { Seats } from '../room/seats/seats.ts'
import { BotView } from '../room/snapshots/bot-view.ts'
import type { RoomRunner } from './room-runner.ts'

type Rooms = Pick<RoomRunner, 'rooms' | 'state'>

/** Who has the seats of a room. */
export interface Headcount {
  readonly people: number
  readonly bots: number
  /** Seats that are kept for people with a ticket. */
  readonly reserved: number
}

/** How bots get into the rooms of a server. */
export interface BotGateway {
  /** False once the server is stopping. */
  readonly isOpen: boolean
  /** The ids of all rooms, except those that are suspended for a rollback. */
  readonly rooms: Iterable<string>
  /** The id of the room's game. */
  gameOf?(room: string): string | undefined
  count(room: string): Headcount
  /** How many players the room takes. 0 while its `onCreate` may still set that, and in a ranked match. */
  seats(room: string): number
  /** The room as the game's rules have it. */
  find(room: string): Room | undefined
  /**
   * Lets a bot in. It needs no ticket, and is not authenticated, but can only join rooms that exist. `link` is one end
   * of a pair, such as from `createLinkPair`; the bot's client has the other end. After a restart, a bot gets the seat of
   * the previous server's bot with the same `index`.
   */
  accept(link: Link, index?: number): void
  /**
   * The indexes of the previous server's bots, for which a room waits after a restart.
   * @internal
   */
  awaited(room: string): number[]
  /**
   * Replaces a bot's snapshots and input messages by direct calls. Call this when its welcome arrives.
   * @internal
   */
  control(room: string, seat: number, inputFor: (view: BotView) => DirectBotInput): void
  /** The console's functions that add a bot to a room, by the id of the game. Each returns false if the bot has to wait. */
  readonly adders?: Map<string, (room: string) => boolean>
}

const GAVE_WAY: CloseReason = { code: 'LEFT', message: 'The bot left, because a person needed its seat.' }
const STOPPING: CloseReason = { code: 'LEFT', message: 'The bot left, because the server is stopping.' }
const NOBODY: Headcount = { people: 0, bots: 0, reserved: 0 }

/** Lets bots into the rooms, counts them, and removes them when the server stops. */
export class Bots implements BotGateway {
  readonly accept: BotGateway['accept']
  readonly adders = new Map<string, (room: string) => boolean>()
  private readonly runner: Rooms
  private areSentAway = false

  constructor(runner: Rooms, accept: BotGateway['accept']) {
    this.runner = runner
    this.accept = accept
  }

  get isOpen(): boolean {
    return this.runner.state !== 'stopped' && !this.areSentAway
  }

  get rooms(): Iterable<string> {
    const { rooms } = this.runner
    return {
      *[Symbol.iterator]() {
        for (const { id, lifecycle } of rooms.values()) if (!lifecycle.isHeld) yield id
      },
    }
  }

  find(room: string): Room | undefined {
    return this.runner.rooms.get(room)?.forRules
  }

  control(id: string, seat: number, inputFor: (view: BotView) => DirectBotInput): void {
    const room = this.runner.rooms.get(id)
    const bot = room?.seats.players.find((one) => one.seat === seat && one.seated && one.who.isBot === true)
    if (room === undefined || bot === undefined) return
    bot.connection.client.level = undefined
    bot.input.hasPlayed = true
    bot.input.direct = inputFor(new BotView(room.match, bot, room.parts.interest))
  }

  awaited(id: string): number[] {
    const room = this.runner.rooms.get(id)
    return room === undefined ? [] : awaitedBots(room.seats).flatMap(({ who }) => who.botIndex ?? [])
  }

  gameOf(room: string): string | undefined {
    return this.runner.rooms.get(room)?.match.game.id
  }

  count(id: string): Headcount {
    const room = this.runner.rooms.get(id)
    return room === undefined ? NOBODY : countPlayers(room.seats)
  }

  seats(id: string): number {
    const room = this.runner.rooms.get(id)
    return room === undefined || room.lifecycle.awaitsSeats || room.ranked !== undefined ? 0 : room.match.seats
  }

  /** How many players with a seat are no bots. */
  get people(): number {
    let people = 0
    for (const { seats } of this.runner.rooms.values()) people += countPlayers(seats).people
    return people
  }

  /** How many seats people have, or have reserved. Those of a room that is awake only for its timers are saved, and left out. */
  get seatsOfPeople(): number {
    let taken = 0
    for (const { seats, closePolicy } of this.runner.rooms.values())
      if (!closePolicy.isOnlyForTimers) taken += seats.free.takenByPeople
    return taken
  }

  /** Whether any room has a person's seat. */
  get hasPeople(): boolean {
    for (const { seats } of this.runner.rooms.values()) if (seats.free.takenByPeople > 0) return true
    return false
  }

  /** Removes all bots, and lets no more in. Call this when the server begins to stop. */
  sendAway(): void {
    this.areSentAway = true
    for (const { seats } of this.runner.rooms.values())
      for (const player of [...seats.players]) if (player.who.isBot === true) remove(seats, player, STOPPING)
  }
}

export function awaitedBots({ reconnecting }: Seats): ServerPlayer[] {
  return [...reconnecting.missing].filter(({ who, leaveReason }) => who.isBot === true && leaveReason === undefined)
}

/** Removes bots, if needed, until a seat is free. Returns false, and removes none, if people have all seats. */
export function takeSeatOfBot(seats: Seats, identities?: readonly unknown[]): boolean {
  if (seats.free.freeForPeople(identities) === 0) return false
  // After the rules have lowered the number of seats, one bot may not be enough.
  while (seats.free.freeSeat() === 0) if (!removeBot(seats)) return false
  return true
}

function removeBot(seats: Seats): boolean {
  const bot = seats.players.findLast(
    ({ who, presence, leaveReason }) => who.isBot === true && !presence.isJoining && leaveReason === undefined,
  )
  if (bot === undefined) return false
  remove(seats, bot, GAVE_WAY)
  return true
}

function remove(seats: Seats, bot: ServerPlayer, why: CloseReason): void {
  bot.connection.end(why)
  seats.leave(bot, why)
}

function countPlayers({ players, free }: Seats): Headcount {
  const staying = players.filter(({ leaveReason }) => leaveReason === undefined)
  const bots = staying.filter(({ who }) => who.isBot === true).length
  return { people: staying.length - bots, bots, reserved: free.taken - players.length }
}
