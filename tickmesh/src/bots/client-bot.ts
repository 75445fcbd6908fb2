/** One bot: an ordinary client in the process of the server, whose inputs come from the game's `play`. */
import { type ClientHost, joinOver, type Room } from '@tickmesh/client'
import type { BotGateway } from '@tickmesh/server/host'
import type { Game, Shape } from '@tickmesh/shared'
import { createLinkPair } from '@tickmesh/shared/internal'
import { BotController } from './bot-controller.ts'
import type { BotEnvironment } from './bot-environment.ts'
import type { Bots } from './define-bots.ts'

export class ClientBot<S extends Shape> {
  readonly index: number
  private readonly game: Game<S>
  readonly hands: BotController<S>
  private readonly setting: BotEnvironment
  private readonly joining = new AbortController()
  private room: Room<S> | undefined

  constructor(game: Game<S>, bots: Bots<S>, index: number, setting: BotEnvironment) {
    this.game = game
    this.index = index
    this.hands = new BotController(game, bots, index, setting)
    this.setting = setting
  }

  /** Joins the room and plays. Resolves when the bot has left it. Rejects if the bot could not join. */
  async playIn(id: string, door: BotGateway): Promise<void> {
    const { hands } = this
    const host = hostOf(this.setting)
    const [near, far] = createLinkPair(host)
    door.accept(far, this.index)
    const { options, sample } = hands
    const room = await joinOver(this.game, near, host, { room: id, options, sample, signal: this.joining.signal })
    this.room = room
    hands.play(room)
    if (room.open) await new Promise<void>((resolve) => room.onClose(() => resolve()))
  }

  leave(): void {
    this.joining.abort()
    void this.room?.leave()
  }
}

/** Errors of the game's steps are reported. If they left a timer, they would end a server's process. */
function hostOf({ scheduler, random, report }: BotEnvironment): ClientHost {
  return {
    now: () => scheduler.now(),
    at: (timeMs, run) =>
      scheduler.at(timeMs, () => {
        try {
          run()
        } catch (error) {
          report(error)
        }
      }),
    requestFrame: undefined,
    isAway: () => false,
    random,
  }
}
