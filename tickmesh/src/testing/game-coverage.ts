/**
 * Notes which parts of a game a match has used. A match in which nothing was wrong says nothing about the parts that it
 * never reached.
 */
import type { Room } from '@tickmesh/client'
import type { Rules } from '@tickmesh/server/host'
import type { Game, Shape } from '@tickmesh/shared'
import { wrapRuleTables } from './wrap-rule-tables.ts'

type AnyFunction = (...args: never[]) => unknown

export class GameCoverage<S extends Shape> {
  /** The game's rules. Use these in the match. */
  readonly rules: Rules<S>
  readonly #game: Game<S>
  readonly #unreached = new Set<string>()

  constructor(game: Game<S>, rules: Rules<S>) {
    this.#game = game
    const tables = wrapRuleTables(rules, (table, name, run) => this.#noted(`rules.${table}.${name}`, run))
    this.rules = Object.assign(Object.create(Object.getPrototypeOf(rules)), rules, tables)
    for (const { name } of game.events) this.#unreached.add(`events.${name}`)
    for (const { name } of game.toClient) this.#unreached.add(`messages.toClient.${name}`)
  }

  /** What the match never used, such as `rules.commands.hit` or `events.shot`. */
  get unreached(): readonly string[] {
    return [...this.#unreached]
  }

  /** Notes the events and messages that a player gets. */
  watch(room: Room<S>): void {
    for (const { name } of this.#game.events) room.onEvent(name, () => this.#unreached.delete(`events.${name}`))
    for (const { name } of this.#game.toClient)
      room.onMessage(name, () => this.#unreached.delete(`messages.toClient.${name}`))
  }

  #noted(place: string, run: AnyFunction): AnyFunction {
    this.#unreached.add(place)
    return (...args) => {
      this.#unreached.delete(place)
      return run(...args)
    }
  }
}
