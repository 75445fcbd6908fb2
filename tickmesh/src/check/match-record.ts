/** What happened in the match that `checkGame` played, and what that says about the game. */

import type { RoomStats } from '@tickmesh/client'
import type { Room } from '@tickmesh/server/host'
import type { Game, Shape } from '@tickmesh/shared/authors'
import { median } from '../bench/statistics.ts'
import type { Problems } from './problem.ts'
import type { WatchedGame } from './watched-game.ts'

/** A game is called slow if its own code takes more than this share of a tick. */
const SLOW_SHARE = 0.5
/** Players notice if more than this share of the snapshots corrects their own entity. */
const CORRECTED_SHARE = 0.3

interface MatchEnd {
  /** Figures of a player with a good network. Its own entities should need no corrections. */
  readonly player: RoomStats
  /** The text of the game's files. Undefined: do not judge what is never used. */
  readonly source: string | undefined
}

export class MatchRecord {
  readonly #game: Game
  readonly #watched: WatchedGame
  readonly #spawned = new Set<string>()
  #isOwned = false
  readonly #tickMs: number[] = []
  #serverMs = 0

  constructor(watched: WatchedGame) {
    this.#watched = watched
    this.#game = watched.game
  }

  /** Call this after each tick. */
  look(room: Room<Shape>): void {
    for (const { name, grid } of this.#game.entities) {
      const table = room.world[name]
      if (grid !== undefined || table === undefined || table.count === 0) continue
      this.#spawned.add(name)
      if (!this.#isOwned) this.#isOwned = [...table].some(({ owner }) => owner !== 0)
    }
    this.#tickMs.push(this.#watched.serverMs - this.#serverMs)
    this.#serverMs = this.#watched.serverMs
  }

  advise({ player, source }: MatchEnd, problems: Problems): void {
    if (source !== undefined) this.#adviseOnUnused(source, problems)
    const [tickMs, mostMs] = [median(this.#tickMs), (SLOW_SHARE * 1000) / this.#game.tickRate]
    if (tickMs > mostMs)
      problems.warn(
        'SLOW_TICKS',
        'step',
        `The game's code takes ${tickMs.toFixed(1)} ms of each tick, and a tick has only ${(2 * mostMs).toFixed(1)} ms.`,
        'Do less in each tick, or lower tickRate.',
      )
    const share = player.ownCorrections / Math.max(1, player.frames)
    if (share > CORRECTED_SHARE)
      problems.warn(
        'MISPREDICTED',
        'rules.onTick',
        `On a good network, ${Math.round(100 * share)} % of the snapshots corrected the player's own entities, so they stutter.`,
        this.#game.physics === undefined
          ? "Move them in their step or motion, which browsers compute, too, and not in the rules. If players push each other, set predict: 'all'."
          : "Push bodies in a step or in onContact, which browsers compute, too, and not in the rules. If players touch other bodies, set predict: 'near' or 'all'.",
      )
  }

  /** Random players do not get everywhere, so what the source uses somewhere is not called unused. */
  #adviseOnUnused(source: string, problems: Problems): void {
    const { inputsRead, readsInputsBySeat } = this.#watched
    const inputs = new Set([...this.#game.levels, ...this.#game.presses].map(({ name }) => name))
    if (inputs.size > 0 && !this.#isOwned && !readsInputsBySeat && !/\bowner\b/.test(source)) {
      problems.warn(
        'NO_OWNER',
        'rules.onJoin',
        'No entity belongs to a player, so what players press has no effect.',
        'Spawn one for each player: room.spawn(type, { owner: player.seat }).',
      )
      return
    }
    for (const name of inputs)
      if (!inputsRead.has(name) && !new RegExp(`\\b${name}\\b(?!\\s*:)`).test(source))
        problems.warn(
          'UNUSED_INPUT',
          `input.${name}`,
          `No step or motion reads the input "${name}".`,
          'Use it, or remove it from the game.',
        )
    for (const { name, grid } of this.#game.entities)
      if (grid === undefined && !this.#spawned.has(name) && !new RegExp(`['"\`]${name}['"\`]`).test(source))
        problems.warn(
          'NEVER_SPAWNED',
          `entities.${name}`,
          `Nothing spawns a "${name}".`,
          `Spawn one with room.spawn('${name}', { ... }), or remove the type.`,
        )
  }
}
