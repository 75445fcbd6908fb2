/** A cluster of shard processes on which bots play arena matches. */
import type { ServeClusterOptions } from '@tickmesh/server'
import type { SeatTally } from './arena-tally.ts'
import { MatchPlayers, type MatchPlayersOptions } from './match-players.ts'
import type { Shard } from './shard.ts'
import { Shards } from './shards.ts'

export class ArenaShards extends Shards {
  #players: MatchPlayers | undefined

  constructor(cluster: Partial<ServeClusterOptions> = {}) {
    super(new URL('./arena-process.ts', import.meta.url), { cluster })
  }

  /** Starts the shards, and returns the bots once all of them play. `end` stops the bots too. */
  async play(names: readonly string[], bots: Omit<MatchPlayersOptions, 'urls'>): Promise<MatchPlayers> {
    await this.start(names)
    this.#players = new MatchPlayers({ ...bots, urls: this.all.map(({ status }) => status.url) })
    await this.#players.ready()
    return this.#players
  }

  /** Waits until each living shard could use the authority's vote. */
  authorityReady(): Promise<void> {
    const isReady = ({ status }: Shard) => status.authority !== undefined && status.authority.problem === undefined
    return this.until('the authority to be ready to vote', () => this.living.every(isReady))
  }

  /** Moves rooms from the fullest shard to the emptiest, until their numbers of rooms differ by at most one. */
  async even(rooms: readonly string[]): Promise<void> {
    for (let tries = 0; tries < rooms.length; tries++) {
      await this.settled(rooms)
      const [min, ...others] = this.living.sort((a, b) => a.status.rooms.length - b.status.rooms.length)
      const max = others.at(-1)
      const room = max?.status.rooms[0]
      if (min === undefined || max === undefined || room === undefined) return
      if (max.status.rooms.length - min.status.rooms.length < 2) return
      await max.move(room.id, min)
    }
  }

  async tallies(): Promise<SeatTally[]> {
    return (await Promise.all(this.living.map((shard) => shard.ask<SeatTally[]>('tallies')))).flat()
  }

  override async end(): Promise<void> {
    await this.#players?.end()
    await super.end()
  }
}
