/**
 * Owns the team of each player of a room, which rules know as `player.team`. If the game has a `teamOnly` field, this
 * also publishes the teams in a column of the world, for steps and snapshots.
 */
import { NetError } from '@tickmesh/shared'
import { MAX_TEAM, type World } from '@tickmesh/shared/internal'
import type { Log } from '../../log/log-line.ts'
import type { Stay } from './late-call.ts'

/** The roster of a ranked match. */
interface RatedTeams {
  teamOf(identity: unknown): number
  changeTeam(identity: unknown, team: number): 'dealt' | 'refused' | undefined
}

interface TeamMember {
  readonly seat: number
  readonly who: { readonly identity?: unknown }
  readonly stay: Pick<Stay, 'state'>
}

const WARNINGS = {
  'team-not-shared':
    'player.team was set, but the game has no teamOnly field. So steps and pages do not learn it. Declare a field with teamOnly(...), or keep the team in an attribute.',
  'ranked-teams-dealt':
    'player.team was changed before a ranked match began. The match is rated with these teams, which may be less fair than those of the queue. If room.ranked is set, only read player.team.',
  'ranked-team-kept':
    'player.team was set to another team of a running ranked match, and stays as it was. If room.ranked is set, only read player.team.',
} as const

export class PlayerTeams {
  /** By player and not by seat, because an `async` `onLeave` may ask when the seat has its next player. */
  readonly #teams = new WeakMap<TeamMember, number>()
  readonly #warned = new Set<string>()
  readonly #world: World
  readonly #ranked: RatedTeams | undefined
  readonly #options: { readonly id: string; readonly log: Log }

  constructor(world: World, ranked: RatedTeams | undefined, options: { readonly id: string; readonly log: Log }) {
    this.#world = world
    this.#ranked = ranked
    this.#options = options
  }

  of(player: TeamMember): number {
    return player.stay.state === 'gone' && this.#world.game.teams !== undefined ? 0 : (this.#teams.get(player) ?? 0)
  }

  /** Call this before `onJoin`. */
  enter(player: TeamMember): void {
    this.#put(player, this.#ranked?.teamOf(player.who.identity) ?? 0)
  }

  /** Call this for a player of a room that another shard ran, once the world is restored. */
  restore(player: TeamMember): void {
    const { game, ints } = this.#world
    if (game.teams === undefined) this.enter(player)
    else this.#put(player, game.teams.of(ints, player.seat))
  }

  /** A write of the rules. Without `teamOnly`, rules in JavaScript may keep any value in `player.team`. */
  set(player: TeamMember, team: number): void {
    const isShared = this.#world.game.teams !== undefined
    if (isShared && !(Number.isInteger(team) && team >= 0 && team <= MAX_TEAM)) {
      throw new NetError(
        'OUT_OF_RANGE',
        `player.team was set to ${typeof team === 'string' ? `"${team}"` : String(team)}.`,
        `Use a whole number from 1 to ${MAX_TEAM}, or 0 for no team.`,
      )
    }
    if (!isShared) this.#warn('team-not-shared')
    const change = player.stay.state === 'gone' ? undefined : this.#ranked?.changeTeam(player.who.identity, team)
    if (change === 'refused') return this.#warn('ranked-team-kept')
    if (change === 'dealt') this.#warn('ranked-teams-dealt')
    this.#put(player, team)
  }

  #put(player: TeamMember, team: number): void {
    const { game, ints } = this.#world
    this.#teams.set(player, team)
    // The seat of a player who is gone may be somebody else's.
    if (game.teams !== undefined && player.stay.state !== 'gone') ints[game.teams.base + player.seat] = team
  }

  #warn(event: keyof typeof WARNINGS): void {
    if (this.#warned.has(event)) return
    this.#warned.add(event)
    this.#options.log({ level: 'warn', event, message: WARNINGS[event], room: this.#options.id })
  }
}
