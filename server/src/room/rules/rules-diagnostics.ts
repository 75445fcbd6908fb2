/** Finds mistakes in a game's server code, such as limits that it reaches, and logs each of them once in a room. */
import { type CompiledGame, FULL_TEXTS } from '@tickmesh/shared/internal'
import type { DataFormat } from '../drafts/data-format.ts'
import { type AttributeVersion, fullness, nearLimit } from '../match/attribute-limits.ts'
import type { Match } from '../match/match.ts'
import type { RoomOptions } from '../match/room-options.ts'
import type { ServerPlayer } from '../players/player.ts'

interface LimitedData {
  readonly format: DataFormat
  readonly version: AttributeVersion
}

export class RulesDiagnostics {
  private readonly options: RoomOptions
  /** What was logged: the names of places. */
  private readonly logged = new Set<string>()

  constructor(game: CompiledGame, options: RoomOptions) {
    this.options = options
    if (FULL_TEXTS && options.development)
      for (const { code, where, problem, remedy } of game.advice ?? []) {
        const message = `${problem} ${remedy}`
        if (code === 'SNAPSHOT_RATE') this.warn(where, 'game-advice', message)
      }
  }

  endTick({ sim, attributes }: Match, players: readonly ServerPlayer[], state?: LimitedData): void {
    if (sim.world.misused !== undefined) this.warnOfWrite(sim.world)
    this.checkSize(attributes, 'attributes-nearly-full')
    if (state !== undefined) this.checkSize(state, 'state-nearly-full')
    for (let i = 0; i < players.length; i++) {
      const player = players[i]
      if (player !== undefined) this.checkSize(player.attributes, 'attributes-nearly-full')
    }
  }

  private warnOfWrite(world: Match['sim']['world']): void {
    const { misused: place = '' } = world
    world.misused = undefined
    if (this.logged.has(place)) return
    this.warn(
      place,
      'write-not-whole',
      `${place} got a wrong index, a missing value, or more than it holds, so a step's write was ignored or cut. Check a list's \`length\` or a grid's \`has\` first. In development, an error names the line.`,
    )
  }

  private checkSize({ format, version }: LimitedData, event: string): void {
    const limit = nearLimit(format, version)
    if (limit === undefined || this.logged.has(format.name)) return
    this.warn(
      format.name,
      event,
      `${format.name} is nearly full: ${fullness(format, version, limit)} A call that exceeds the limit fails. Shorten it, such as a chat to its newest lines.`,
    )
  }

  /** Logs a problem, unless a problem at the same place was logged before. */
  private warn(place: string, event: string, message: string): void {
    if (this.logged.has(place)) return
    this.logged.add(place)
    this.options.log({ level: 'warn', event, message, room: this.options.id })
  }
}
