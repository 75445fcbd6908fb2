/** What happened in the match that `checkGame` played, and what that says about the game. */

import type { RoomStats } from '@tickmesh/client'
import { type CorrectionCount, topOwnCorrections } from '@tickmesh/client/internal'
import type { Room } from '@tickmesh/server/host'
import type { Game, Shape } from '@tickmesh/shared'
import { median } from '../statistics.ts'
import type { Played } from './diagnose-dead-inputs.ts'
import type { InstrumentedGame } from './instrumented-game.ts'
import type { ProblemCollector } from './problem.ts'

/** A game is called slow if its own code takes more than this share of a tick. */
const SLOW_SHARE = 0.5
/** Players notice if more than this share of the snapshots corrects their own entity. */
const CORRECTED_SHARE = 0.3
/** Fewer corrections of one field are not worth a note. */
const NOTED_CORRECTIONS = 3

interface MatchEnd {
  /** Figures of a player with a good network. Its own entities should need no corrections. */
  readonly player: RoomStats
  readonly corrections: readonly CorrectionCount[]
  readonly notes: boolean
  /** The text of the game's files. Undefined: do not judge what is never used. */
  readonly source: string | undefined
}

export class MatchStatistics {
  readonly #game: Game
  readonly #watched: InstrumentedGame
  readonly #spawned = new Set<string>()
  readonly #owned = new Set<string>()
  readonly #changed = new Set<string>()
  /** The first value of each field of the entities that players own, by `<entity id> <field>`. */
  readonly #firstValues = new Map<string, unknown>()
  /** For each type: its count after each tick. */
  readonly #counts = new Map<string, number[]>()
  readonly #tickMs: number[] = []
  #serverMs = 0

  constructor(watched: InstrumentedGame) {
    this.#watched = watched
    this.#game = watched.game
    // What onTick sets back has changed again at the end of each tick.
    watched.afterOnTick = (room) => this.#lookAtOwned(room)
  }

  /** Call this after each tick. */
  look(room: Room<Shape>): void {
    for (const { name } of this.#game.entities) {
      const count = room.world[name]?.count ?? 0
      if (count > 0) this.#spawned.add(name)
      this.#counts.getOrInsert(name, []).push(count)
    }
    if (this.#watched.rules.onTick === undefined) this.#lookAtOwned(room)
    this.#tickMs.push(this.#watched.serverMs - this.#serverMs)
    this.#serverMs = this.#watched.serverMs
  }

  #lookAtOwned({ world }: Room<Shape>): void {
    for (const { name, grid, fields } of this.#game.entities) {
      if (grid !== undefined) continue
      const unchanged = fields.filter((one) => !one.field.block && !this.#changed.has(`${name}.${one.name}`))
      for (const entity of world[name] ?? []) {
        if (entity.owner === 0) continue
        this.#owned.add(name)
        for (const field of unchanged) {
          const [key, value] = [`${entity.id} ${field.name}`, Reflect.get(entity, field.name)]
          if (!this.#firstValues.has(key)) this.#firstValues.set(key, value)
          else if (this.#firstValues.get(key) !== value) this.#changed.add(`${name}.${field.name}`)
        }
      }
    }
  }

  /** What the inputs have done. */
  get played(): Omit<Played, 'moments'> {
    const { readers, moved } = this.#watched
    return { readers, moved, owned: this.#owned, changed: this.#changed }
  }

  advise({ player, corrections, source, notes }: MatchEnd, problemCollector: ProblemCollector): void {
    if (source !== undefined) this.#adviseOnUnused(source, problemCollector)
    if (source !== undefined) this.#adviseOnGrowth(source, problemCollector)
    const [tickMs, maxMs] = [median(this.#tickMs), (SLOW_SHARE * 1000) / this.#game.tickRate]
    if (tickMs > maxMs)
      problemCollector.warn(
        'SLOW_TICKS',
        'step',
        `The game's code takes ${tickMs.toFixed(1)} ms of each tick, and a tick has only ${(2 * maxMs).toFixed(1)} ms.`,
        'Do less in each tick, or lower tickRate.',
      )
    const share = player.ownCorrections / Math.max(1, player.frames)
    const fields = `The fields that differed first: ${topOwnCorrections(corrections) || 'hidden ones'}.`
    if (share > CORRECTED_SHARE)
      problemCollector.warn(
        'MISPREDICTED',
        'rules.onTick',
        `On a good network, ${Math.round(100 * share)} % of the snapshots corrected the player's own entities, so they stutter. ${fields}`,
        this.#game.physics === undefined
          ? "Move them in their step or motion, which browsers compute, too, and not in the rules. If players push each other, set predict: 'all'."
          : "Push bodies in a step or in onContact, which browsers compute, too, and not in the rules. If players touch other bodies, set predict: 'near' or 'all'.",
      )
    else if (notes && corrections.some(({ own }) => own >= NOTED_CORRECTIONS))
      problemCollector.add({
        level: 'note',
        code: 'CORRECTIONS',
        where: 'match',
        message: `On a good network, ${player.ownCorrections} of ${player.frames} snapshots corrected the player's own entities. ${fields}`,
        remedy:
          'That is normal if other players or the rules change these fields. If a step computes them from an entity that the client does not predict, include that in `predict`.',
      })
  }

  /** The match is too short to reach most limits. A game that asks how many there are has a limit of its own. */
  #adviseOnGrowth(source: string, problemCollector: ProblemCollector): void {
    for (const { name, max } of this.#game.entities) {
      const counts = this.#counts.get(name) ?? []
      const quarters = [0, 1, 2, 3, 4].map((n) => counts[Math.floor(((counts.length - 1) * n) / 4)] ?? 0)
      const onlyGrows = counts.every((count, at) => count >= (counts[at - 1] ?? 0)) && new Set(quarters).size === 5
      if (!onlyGrows || new RegExp(`canSpawn\\(\\s*['"\`]${name}\\b|\\b${name}\\.count\\b`).test(source)) continue
      problemCollector.warn(
        'TOO_MANY_ENTITIES',
        `entities.${name}`,
        `The number of "${name}" has only grown, to ${counts.at(-1)}. At its \`max\` of ${max}, each further spawn throws.`,
        `Despawn old ones, or ask canSpawn('${name}') first.`,
      )
    }
  }

  /** Random players do not get everywhere, so what the source uses somewhere is not called unused. */
  #adviseOnUnused(source: string, problemCollector: ProblemCollector): void {
    for (const { name, grid } of this.#game.entities)
      if (grid === undefined && !this.#spawned.has(name) && !new RegExp(`['"\`]${name}['"\`]`).test(source))
        problemCollector.warn(
          'NEVER_SPAWNED',
          `entities.${name}`,
          `Nothing spawns a "${name}".`,
          `Spawn one with room.spawn('${name}', { ... }), or remove the type.`,
        )
  }
}
