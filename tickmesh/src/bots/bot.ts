/** One bot: an ordinary client in the process of the server, whose inputs come from the game's `play`. */
import { type ClientHost, joinOver, type Room } from '@tickmesh/client'
import type { BotDoor } from '@tickmesh/server/host'
import type { Game, Shape } from '@tickmesh/shared/authors'
import { createLinkPair } from '@tickmesh/shared/internal'
import { BotHands } from './bot-hands.ts'
import type { BotSetting } from './bot-setting.ts'
import type { Bots } from './define-bots.ts'

export class Bot<S extends Shape> {
  readonly index: number
  private readonly game: Game<S>
  readonly hands: BotHands<S>
  private readonly setting: BotSetting
  private readonly joining = new AbortController()
  private room: Room<S> | undefined

  constructor(game: Game<S>, bots: Bots<S>, index: number, setting: BotSetting) {
    this.game = game
    this.index = index
    this.hands = new BotHands(game, bots, index, setting)
    this.setting = setting
  }

  /** Joins the room and plays. Resolves when the bot has left it. Rejects if the bot could not join. */
  async playIn(id: string, door: BotDoor): Promise<void> {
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
function hostOf({ scheduler, random, report }: BotSetting): ClientHost {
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
