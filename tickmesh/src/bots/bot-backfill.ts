/**
 * Keeps bots in the rooms of a server: they join while people play there and seats are left, and leave when people take
 * their place, as soon as the game lets them. If a room is full, the server itself removes a bot for each person who
 * joins.
 */

import type { BotGateway, Room } from '@tickmesh/server/host'
import { type Game, NetError, type Shape } from '@tickmesh/shared'
import { atOnce } from './bot-controller.ts'
import type { BotEnvironment } from './bot-environment.ts'
import { ClientBot } from './client-bot.ts'
import type { Bots } from './define-bots.ts'
import { DirectBot } from './direct-bot.ts'

const POLL_EVERY_MS = 250
/** After a bot could not join a room, the next one tries after this time. */
const REFUSED_MS = 5_000

type AnyBot<S extends Shape> = ClientBot<S> | DirectBot<S>

interface RoomBots<S extends Shape> {
  readonly bots: AnyBot<S>[]
  /** No bot joins before this time. */
  notBeforeMs: number
  /**
   * The bots have left because no person was in the room. With the next person they come back, in the middle of a
   * round, too.
   */
  areSentAway: boolean
  /** How many bots the author has added in the console. */
  added: number
}

export interface BotKeeper {
  /** Lets all bots leave, and sends no more. */
  close(): void
}

/** A keeper whose bots can be looked at, for tests. */
export interface InspectableBackfill<S extends Shape> extends BotKeeper {
  /** The bots of a room, also those that are just joining. */
  in(room: string): readonly AnyBot<S>[]
}

export function keepBots<S extends Shape>(
  game: Game<S>,
  door: BotGateway,
  bots: Bots<S>,
  setting: BotEnvironment,
): InspectableBackfill<S> {
  return new BotBackfill(game, door, bots, setting)
}

class BotBackfill<S extends Shape> implements InspectableBackfill<S> {
  private readonly game: Game<S>
  private readonly door: BotGateway
  private readonly bots: Bots<S>
  private readonly setting: BotEnvironment
  private readonly rooms = new Map<string, RoomBots<S>>()
  private cancelLook = () => {}

  constructor(game: Game<S>, door: BotGateway, bots: Bots<S>, setting: BotEnvironment) {
    this.game = game
    this.door = door
    this.bots = bots
    this.setting = setting
    door.adders?.set(game.id, (id) => this.add(id))
    this.look()
  }

  private add(id: string): boolean {
    const room = this.roomOf(id)
    room.added++
    this.fill(id, room)
    return this.mayChange(id)
  }

  private roomOf(id: string): RoomBots<S> {
    const room = this.rooms.get(id) ?? { bots: [], notBeforeMs: Number.NEGATIVE_INFINITY, areSentAway: false, added: 0 }
    this.rooms.set(id, room)
    return room
  }

  private look(): void {
    const { door, game } = this
    const { scheduler } = this.setting
    // After the server has closed, nothing may keep the process from ending.
    if (!door.isOpen) return
    const ids = new Set([...door.rooms].filter((id) => (door.gameOf?.(id) ?? game.id) === game.id))
    for (const id of this.rooms.keys()) if (!ids.has(id)) this.rooms.delete(id)
    for (const id of ids) this.fill(id, this.roomOf(id))
    this.cancelLook = scheduler.at(scheduler.now() + POLL_EVERY_MS, () => this.look())
  }

  in(room: string): readonly AnyBot<S>[] {
    return this.rooms.get(room)?.bots ?? []
  }

  readonly close = (): void => {
    this.cancelLook()
    this.door.adders?.delete(this.game.id)
    for (const { bots } of this.rooms.values()) for (const bot of bots.splice(0)) bot.leave()
  }

  private fill(id: string, room: RoomBots<S>): void {
    // After a restart, the room waits for its bots. They only return to their seats, so `mayChange` does not apply.
    for (const index of this.door.awaited(id)) if (!hasIndex(room, index)) this.send(id, room, index)
    const { people, bots: seated, reserved } = this.door.count(id)
    if (people === 0) room.areSentAway ||= seated > 0
    else if (!room.areSentAway && !this.mayChange(id)) return
    const taken = people + reserved
    const places = Math.min(Math.max(this.bots.fill, taken) + room.added, this.door.seats(id)) - taken
    const wanted = people === 0 ? 0 : Math.max(0, places)
    // Bots that are joining have no seat yet. Bots that are leaving, or that the server has removed, may still be
    // counted on one side.
    const max = Math.max(room.bots.length, seated)
    const min = Math.min(room.bots.length, seated)
    for (let count = min; count > wanted; count--) room.bots.pop()?.leave()
    if (this.setting.scheduler.now() < room.notBeforeMs) return
    for (let count = max; count < wanted; count++) this.send(id, room)
    if (people > 0) room.areSentAway = false
  }

  private mayChange(id: string): boolean {
    const room = this.door.find(id) as Room<S> | undefined
    if (room === undefined) return false
    try {
      return atOnce('mayChange', this.bots.mayChange?.(room)) ?? true
    } catch (error) {
      this.setting.report(error)
      return true
    }
  }

  private send(id: string, room: RoomBots<S>, index = freeIndex(room)): void {
    const Kind = this.bots.direct === false ? ClientBot : DirectBot
    const bot = new Kind(this.game, this.bots, index, this.setting)
    room.bots.push(bot)
    const forget = (): void => {
      const at = room.bots.indexOf(bot)
      if (at >= 0) room.bots.splice(at, 1)
    }
    bot.playIn(id, this.door).then(forget, (error: unknown) => {
      forget()
      if (error instanceof NetError && error.code === 'LEFT') return
      room.notBeforeMs = this.setting.scheduler.now() + REFUSED_MS
      // The server refuses bots when the room has just ended, or when the game's rules do not want them.
      if (!(error instanceof NetError)) this.setting.report(error)
    })
  }
}

function hasIndex<S extends Shape>({ bots }: RoomBots<S>, index: number): boolean {
  return bots.some((bot) => bot.index === index)
}

function freeIndex<S extends Shape>(room: RoomBots<S>): number {
  let index = 0
  while (hasIndex(room, index)) index++
  return index
}
