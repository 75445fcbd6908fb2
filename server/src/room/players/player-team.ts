/**
 * Owns the team of each player of a room, which rules know as `player.team`. If the game has a `teamOnly` field, this
 * also publishes the teams in a column of the world, for steps and snapshots.
 */
import { NetError } from '@tickmesh/shared'
import { is, MAX_TEAM, type World } from '@tickmesh/shared/internal'
import type { Log } from '../../log/log-line.ts'
import type { Presence } from '../api/departed-player-guard.ts'
import type { Transaction } from '../match/transaction.ts'
import type { ResumeContext, StateNote, StateOwner } from '../state/replicated-state-api.ts'
import { ReplicatedTable, table } from '../state/replicated-table.ts'
import { isName, isSeat } from '../state/state-change-validators.ts'

/** The roster of a ranked match. */
export interface RatedTeams {
  teamOf(identity: unknown): number
  changeTeam(identity: unknown, team: number): 'dealt' | 'refused' | undefined
}

interface TeamMember {
  readonly seat: number
  readonly who: { readonly identity?: unknown }
  readonly presence: Pick<Presence, 'state'>
}

const WARNINGS = {
  'team-not-shared':
    'player.team was set, but the game has no teamOnly field. So steps and clients cannot read the team. Declare a field with teamOnly(...), or keep the team in an attribute.',
  'ranked-teams-dealt':
    'player.team was changed before a ranked match began. The match is rated with these teams, which may be less fair than those of the queue. If room.ranked is set, only read player.team.',
  'ranked-team-kept':
    'player.team was set to another team of a running ranked match, and stays as it was. If room.ranked is set, only read player.team.',
} as const

const isTeam = (team: unknown): boolean => Number.isInteger(team) && Number(team) >= 0 && Number(team) <= MAX_TEAM
const isSimple = (team: unknown): team is number | string | boolean =>
  Number.isFinite(team) || isName(team) || typeof team === 'boolean'

/** The row of a seat stays until its next player enters. */
export const TEAMS = table<{ readonly seat: number; readonly team: number | string | boolean }>({
  kind: 'team',
  lasts: 'session',
  fields: { seat: is(isSeat), team: is(isSimple) },
  max: 1_000,
  refusal(rows, { game }) {
    const odd = game.teams && rows.find(({ team }) => !isTeam(team))
    return odd && `player.team is ${JSON.stringify(odd.team)}, but a game with teamOnly needs a whole number there`
  },
})

export class PlayerTeams implements StateOwner {
  readonly state = TEAMS
  readonly #kept = new ReplicatedTable(TEAMS)
  readonly #players: readonly TeamMember[]
  /** By player and not by seat, because an `async` `onLeave` may ask when the seat has its next player. */
  readonly #teams = new WeakMap<TeamMember, number>()
  readonly #warned = new Set<string>()
  readonly #world: World
  readonly #transaction: Transaction
  readonly #ranked: () => RatedTeams | undefined
  readonly #options: { readonly id: string; readonly log: Log }

  constructor(
    { sim, transaction }: { readonly sim: { readonly world: World }; readonly transaction: Transaction },
    players: readonly TeamMember[],
    ranked: () => RatedTeams | undefined,
    options: { readonly id: string; readonly log: Log },
  ) {
    this.#world = sim.world
    this.#transaction = transaction
    this.#players = players
    this.#ranked = ranked
    this.#options = options
  }

  of(player: TeamMember): number {
    return player.presence.state === 'gone' && this.#world.game.teams !== undefined ? 0 : (this.#teams.get(player) ?? 0)
  }

  /** Call this before `onJoin`, or with the `saved` team of a player whose room has slept. */
  enter(player: TeamMember, saved?: unknown): void {
    this.#put(player, (saved as number | undefined) ?? this.#ranked()?.teamOf(player.who.identity) ?? 0)
  }

  note(notes: StateNote[], which: 'all' | 'changes'): void {
    this.#kept.note(notes, which)
  }

  /** Copies that were stored up to 0.3.0 have no notes of teams. The world's column or the roster has them then. */
  adopt({ stateTables }: ResumeContext): void {
    const { game, ints } = this.#world
    for (const player of this.#players) {
      const noted = stateTables.of(TEAMS).get(player.seat)?.team as number | undefined
      this.#put(
        player,
        noted ?? (game.teams?.of(ints, player.seat) || this.#ranked()?.teamOf(player.who.identity)) ?? 0,
      )
    }
  }

  /** A write of the rules. Without `teamOnly`, rules in JavaScript may keep any value in `player.team`. */
  set(player: TeamMember, team: number): void {
    const isShared = this.#world.game.teams !== undefined
    if (isShared && !isTeam(team)) {
      throw new NetError(
        'OUT_OF_RANGE',
        `player.team was set to ${typeof team === 'string' ? `"${team}"` : String(team)}.`,
        `Use a whole number from 1 to ${MAX_TEAM}, or 0 for no team.`,
      )
    }
    this.#transaction.beforeWrite()
    if (!isShared) this.#warn('team-not-shared')
    const change = player.presence.state === 'gone' ? undefined : this.#ranked()?.changeTeam(player.who.identity, team)
    if (change === 'refused') return this.#warn('ranked-team-kept')
    if (change === 'dealt') this.#warn('ranked-teams-dealt')
    const before = this.#teams.get(player) ?? 0
    this.#transaction.onUndo(() => this.#put(player, before))
    this.#put(player, team)
  }

  #put(player: TeamMember, team: number): void {
    const { game, ints } = this.#world
    this.#teams.set(player, team)
    // The seat of a player who is gone may be somebody else's.
    if (player.presence.state === 'gone') return
    const { seat } = player
    // An evicted seat has no row in the world.
    if (seat > game.maxPlayers) return
    if (game.teams !== undefined) ints[game.teams.base + seat] = team
    if (team === (this.#kept.get(seat)?.team ?? 0)) return
    if (isSimple(team)) this.#kept.set({ seat, team })
    else this.#kept.delete(seat)
  }

  #warn(event: keyof typeof WARNINGS): void {
    if (this.#warned.has(event)) return
    this.#warned.add(event)
    this.#options.log({ level: 'warn', event, message: WARNINGS[event], room: this.#options.id })
  }
}
