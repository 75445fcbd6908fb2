/**
 * A bot with `direct`. It joins and exchanges messages like a client. But it reads the world from the room, and plays at the end
 * of each of the room's ticks, so it needs no snapshots, prediction, clock or timer.
 */
import type { FrameView } from '@tickmesh/client'
import { drawnOrigin } from '@tickmesh/client/internal'
import type { BotGateway, BotView, DirectBotInput } from '@tickmesh/server/host'
import { type Game, NetError, type Shape } from '@tickmesh/shared'
import { PROTOCOL_VERSION, packControl } from '@tickmesh/shared/internal'
import { BotController } from './bot-controller.ts'
import type { BotEnvironment } from './bot-environment.ts'
import { BotInput } from './bot-input.ts'
import { BotLink } from './bot-link.ts'
import { BotPlayerFacade, type PlayedRoom } from './bot-player-facade.ts'
import { BotRoomView, type Welcome } from './bot-room-view.ts'
import type { Bots } from './define-bots.ts'

export class DirectBot<S extends Shape> {
  readonly index: number
  readonly hands: BotController<S>
  readonly #game: Game<S>
  readonly #setting: BotEnvironment
  #link: BotLink | undefined
  #room: BotRoomView | undefined

  constructor(game: Game<S>, bots: Bots<S>, index: number, setting: BotEnvironment) {
    this.#game = game
    this.index = index
    this.hands = new BotController(game, bots, index, setting)
    this.#setting = setting
  }

  /** Joins the room and plays. Resolves when the bot has left it. Rejects if the bot could not join. */
  playIn(id: string, door: BotGateway): Promise<void> {
    const { scheduler } = this.#setting
    return new Promise((resolve, reject) => {
      const hello = this.#helloFor(id)
      const link: BotLink = new BotLink(scheduler, {
        onMessage: (message) => {
          if (message.t === 'welcome') door.control(id, message.seat, (view) => this.#begin(message, view, link))
          else this.#room?.receive(message)
        },
        onView: (bytes) => this.#room?.receiveView(bytes),
        onClose: (reason) => {
          if (this.#room === undefined) return reject(new NetError(reason.code, reason.message))
          this.#room.end(reason)
          resolve()
        },
      })
      this.#link = link
      door.accept(link, this.index)
      scheduler.at(scheduler.now(), () => link.sendToServer(hello))
    })
  }

  leave(): void {
    this.#link?.close({ code: 'LEFT', message: 'The player left.' })
  }

  #helloFor(room: string): Uint8Array {
    const { id, schemaHash, build } = this.#game
    return packControl({
      t: 'hello',
      protocol: PROTOCOL_VERSION,
      game: id,
      schema: schemaHash >>> 0,
      build,
      room,
      create: true,
      direct: true,
      options: this.hands.options,
    })
  }

  #begin(welcome: Welcome, view: BotView, link: BotLink): DirectBotInput {
    const { world, stamp } = view
    const { seat } = welcome
    const room = new BotRoomView(welcome, view, this.#setting)
    const input = new BotInput(world.game)
    const frame = view.frame as unknown as FrameView<S>
    // The ticks of a group run at the same time, so the clock would stand still and then jump.
    const seconds = () => (world.tick - welcome.tick - 1) / welcome.tickRate
    const played = room as unknown as PlayedRoom<S>
    const player = new BotPlayerFacade(this.#game, played, frame, this.index, this.#setting, seconds)
    this.#room = room
    return {
      decide: () => {
        // The game's `predict`, or a wrong input, may throw. That must not end the room.
        try {
          if (link.isOpen && view.update()) input.take(this.hands.decide(player))
        } catch (error) {
          input.take({})
          this.#setting.report(error)
        }
        room.endTick(link)
      },
      apply(sim) {
        input.apply(sim, seat)
        sim.inputs.setStamp(seat, stamp.older, stamp.newer, stamp.fraction)
      },
      origin: () => drawnOrigin(world, seat, world.ints, world.ints),
    }
  }
}
