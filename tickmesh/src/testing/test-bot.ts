/** One bot of a test match, to look at what it sees and does. */
import type { DeepReadonly, EntityName, Game, InputSample, Seat, Shape } from '@tickmesh/shared'
import type { BotPlayer } from '../bots/define-bots.ts'
import { type EntityState, entityStates, ownState } from './entity-state.ts'

export class TestBot<S extends Shape> {
  /** What `play` returned last. */
  readonly input: InputSample<S['inputs']>
  readonly #game: Game<S>
  readonly #player: BotPlayer<S>

  /** @internal */
  constructor(game: Game<S>, player: BotPlayer<S>, input: InputSample<S['inputs']>) {
    this.#game = game
    this.#player = player
    this.input = input
  }

  get seat(): Seat {
    return this.#player.seat
  }

  /** This bot's own attributes. */
  get attributes(): DeepReadonly<S['playerAttributes']> {
    return this.#player.attributes
  }

  /** All entities of a type as this bot sees them now. */
  state<Name extends EntityName<S>>(type: Name): EntityState<S, Name>[] {
    return entityStates(this.#game, this.#player.view, type, 'client')
  }

  /** The bot's own entity of a type, as it sees it now: the first one, if it has several. */
  own<Name extends EntityName<S>>(type: Name): EntityState<S, Name> {
    return ownState(this.state(type), this.seat, type)
  }
}
