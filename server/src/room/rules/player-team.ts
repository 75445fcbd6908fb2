/** What `player.team` reads and writes: the team of a seat, which is part of the world. */
import { NetError } from '@tickmesh/shared'
import { MAX_TEAM, type World } from '@tickmesh/shared/internal'
import type { Log } from '../../log/log-line.ts'

export class PlayerTeams {
  private readonly world: World
  private readonly options: { readonly id: string; readonly log: Log }
  /**
   * In a game without `teamOnly`, the world has no teams. Rules in JavaScript may still keep anything in `player.team`,
   * as in any other property.
   */
  private readonly loose = new WeakMap<object, number>()
  private hasWarned = false

  constructor(world: World, options: { readonly id: string; readonly log: Log }) {
    this.world = world
    this.options = options
  }

  get(player: { readonly seat: number }, isGone: boolean): number {
    const { game, ints } = this.world
    if (game.teams === undefined) return this.loose.get(player) ?? 0
    return isGone ? 0 : game.teams.of(ints, player.seat)
  }

  /** If the player `isGone`, its seat may be somebody else's, so nothing changes. */
  set(player: { readonly seat: number }, isGone: boolean, team: number): void {
    const { game, ints } = this.world
    if (game.teams === undefined) return this.keepLoose(player, team)
    if (!(Number.isInteger(team) && team >= 0 && team <= MAX_TEAM)) {
      throw new NetError(
        'OUT_OF_RANGE',
        `player.team was set to ${typeof team === 'string' ? `"${team}"` : String(team)}.`,
        `Use a whole number from 1 to ${MAX_TEAM}, or 0 for no team.`,
      )
    }
    if (!isGone) ints[game.teams.base + player.seat] = team
  }

  /** Gives a player of a ranked match its team. */
  give(player: { readonly seat: number }, team: number): void {
    if (this.world.game.teams === undefined) this.remember(player, team)
    else this.set(player, false, team)
  }

  /** Like `give`, for a room from another shard. If its world has teams, they stay as they are. */
  remember(player: object, team: number): void {
    this.loose.set(player, team)
  }

  private keepLoose(player: object, team: number): void {
    this.loose.set(player, team)
    if (this.hasWarned) return
    this.hasWarned = true
    const message =
      'player.team was set, but the game has no teamOnly field. So steps, pages and other shards do not learn it. Declare a field with teamOnly(...), or keep the team in an attribute.'
    this.options.log({ level: 'warn', event: 'team-not-shared', message, room: this.options.id })
  }
}
