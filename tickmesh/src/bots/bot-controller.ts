/** Calls the game's `play` once per tick: for a server bot, or for a client of a bench or a check. */
import type { FrameView, Room } from '@tickmesh/client'
import { type Game, type InputSample, NetError, type Shape } from '@tickmesh/shared'
import type { BotEnvironment } from './bot-environment.ts'
import { BotPlayerFacade } from './bot-player-facade.ts'
import type { BotPlayer, Bots } from './define-bots.ts'
import { settingsOf } from './settings-of.ts'

export class BotController<S extends Shape> {
  readonly index: number
  readonly #game: Game<S>
  readonly #bots: Bots<S>
  readonly #setting: BotEnvironment
  #player: BotPlayerFacade<S> | undefined
  #playedTick = -1
  #input: InputSample<S['inputs']> = {}
  #played: InputSample<S['inputs']> = {}

  constructor(game: Game<S>, bots: Bots<S>, index: number, setting: BotEnvironment) {
    this.#game = game
    this.#bots = bots
    this.index = index
    this.#setting = setting
  }

  /** What the bot passes to `join` as its options. */
  get options(): Readonly<Record<string, unknown>> {
    return atOnce('options', this.#bots.options?.(this.index)) ?? { name: `Bot ${this.index + 1}`, bot: true }
  }

  /** Undefined until the bot sees the match. */
  get player(): BotPlayer<S> | undefined {
    return this.#player
  }

  /** What the game's `play` returned last. */
  get played(): InputSample<S['inputs']> {
    return this.#played
  }

  /** Begins to play as a client. Pass `sample` to the client when it joins. */
  play(room: Room<S>): void {
    room.onFrame((view) => {
      const player = this.#player ?? this.#playerOf(room, view)
      player.view = view
      // A client with a display, or in a stall, draws a tick more than once.
      if (room.tick === this.#playedTick) return
      this.#playedTick = room.tick
      this.#input = this.decide(player)
    })
  }

  #playerOf(room: Room<S>, view: FrameView<S>): BotPlayerFacade<S> {
    const { scheduler } = this.#setting
    const joinedMs = scheduler.now()
    const seconds = () => (scheduler.now() - joinedMs) / 1000
    this.#player = new BotPlayerFacade(this.#game, room, view, this.index, this.#setting, seconds)
    return this.#player
  }

  /** Returns the input of the next tick. If `play` throws, only the settings of the last one stay. */
  decide(player: BotPlayerFacade<S>): InputSample<S['inputs']> {
    this.#player = player
    try {
      this.#played = atOnce('play', this.#bots.play(player)) ?? {}
    } catch (error) {
      this.#played = settingsOf(this.#game, this.#played)
      this.#setting.report(error)
    }
    return this.#played
  }

  /** The client samples more than once a tick. Buttons stay down, but each press counts once. */
  readonly sample = (): InputSample<S['inputs']> => {
    const input = this.#input
    const { presses } = this.#game
    if (presses.some(({ name }) => name in input))
      this.#input = Object.fromEntries(
        Object.entries(input).filter(([name]) => !presses.some((press) => press.name === name)),
      ) as InputSample<S['inputs']>
    return input
  }
}

/** In JavaScript, a function of the bots may be `async` by mistake. An error that it rejects with must not end the server's process. */
export function atOnce<T>(name: 'play' | 'options' | 'mayChange', input: T): T {
  if (!(input instanceof Promise)) return input
  input.catch(() => {})
  throw new NetError(
    'BAD_ARGUMENT',
    `\`${name}\` of the bots is async, so its ${name === 'play' ? 'inputs' : 'results'} would come too late.`,
    'Return them at once, and load what it needs before.',
  )
}
