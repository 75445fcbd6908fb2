/**
 * Names, a host, ready buttons and the start of a game, for the rules of `withWaitingRoom`. Each change is a call of its
 * own, so no hook of the game can undo it. What must last is in the players' attributes, which every copy of a room has.
 */
import type { Room } from '../../room/api/rules-api.ts'
import type { WaitingRoomRules } from '../../room/api/waiting-room-api.ts'
import type { RoomFeature } from '../../room/extension/room-feature.ts'
import type { BuiltInHandler, MessageInbox } from '../../room/messages/message-inbox.ts'
import type { ServerPlayer } from '../../room/players/player.ts'
import { GameStart, type GameStartParts } from './game-start.ts'
import { HostSuccession, type HostSuccessionParts } from './host-succession.ts'

interface WaitingRoomParts extends GameStartParts, HostSuccessionParts {
  readonly inbox: MessageInbox
}

export class WaitingRoom implements RoomFeature {
  readonly #rules: WaitingRoomRules
  readonly #parts: WaitingRoomParts
  readonly #host: HostSuccession
  readonly #start: GameStart

  constructor(rules: WaitingRoomRules, parts: WaitingRoomParts) {
    this.#rules = rules
    this.#parts = parts
    this.#host = new HostSuccession(parts)
    this.#start = new GameStart(rules, parts)
    const handlers: Record<string, BuiltInHandler> = {
      ready: (sender, { on }) => this.#setReady(sender, on === true),
      kick: (sender, { id }) => this.#kick(sender, id),
      start: (sender) => this.#startNow(sender),
    }
    parts.inbox.builtIn = new Map(Object.entries(handlers))
  }

  get busyBecause(): string | undefined {
    return this.#start.isHeld ? 'a game is about to start' : undefined
  }

  /** `onJoin` finds the player's name, and whether it is the host. */
  beforeJoin(player: ServerPlayer): void {
    this.#parts.hooks.call('waitingRoom.name', player, () => player.attributes.merge({ name: this.#nameFor(player) }))
    this.#host.beforeJoin(player)
  }

  /** `onLeave` finds the next host. */
  beforeLeave(_reason: unknown, player: ServerPlayer): void {
    this.#host.beforeLeave(player)
  }

  afterRules(): void {
    this.#host.update()
    this.#start.update()
  }

  /** A second Ann becomes "Ann 2". */
  #nameFor(player: ServerPlayer): string {
    const others = this.#parts.players.filter((other) => other !== player && other.presence.state !== 'gone')
    const taken = new Set(others.map(({ attributes }) => String(attributes.now.name).toLowerCase()))
    const wanted = this.#rules.nameOf(player.forRules)
    let name = wanted
    for (let number = 2; taken.has(name.toLowerCase()); number++) name = `${wanted} ${number}`
    return name
  }

  #setReady(sender: ServerPlayer, isReady: boolean): void {
    if (this.#rules.isWaiting(this.#room)) sender.attributes.merge({ isReady })
  }

  #kick(sender: ServerPlayer, id: unknown): void {
    const target = this.#parts.players.find((other) => other.id === id && other.seated && !other.forRules.hasLeft)
    if (target === undefined || target === sender || !this.#isInCharge(sender)) return
    if (this.#rules.mayKick(this.#room, target.forRules)) this.#room.kick(target.forRules, this.#rules.kickText)
  }

  #startNow(sender: ServerPlayer): void {
    if (!this.#isInCharge(sender) || !this.#rules.isWaiting(this.#room)) return
    sender.attributes.merge({ isReady: true })
    this.#parts.match.transaction.onCommit(() => this.#start.request(sender))
  }

  #isInCharge({ attributes }: ServerPlayer): boolean {
    // A rival who is kicked or left out would lose a ranked match, even while the room waits.
    if ((this.#room.ranked?.state ?? 'over') !== 'over') return false
    return attributes.now.isHost === true
  }

  get #room(): Room {
    return this.#parts.hooks.room as Room
  }
}
