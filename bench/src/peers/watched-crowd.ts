/** Light players, and two rooms of the framework's real clients, whose moves are checked. */
import { setTimeout as wait } from 'node:timers/promises'
import { sum } from '../figures.ts'
import type { Crowd } from '../harness/crowd.ts'
import { type MakePlayer, RoomsCrowd } from '../harness/rooms-crowd.ts'
import type { ServerSetup } from '../harness/server-setup.ts'
import { makeLoadGame, PLAYERS_PER_ROOM } from '../load/load-game.ts'
import { WirePlayer, wireOf } from '../players/wire-player.ts'
import type { Connect } from './client.ts'
import type { Played } from './measurement.ts'
import { MovementMonitor } from './movement-monitor.ts'
import { PeerPlayer } from './peer-player.ts'

export const WATCHED_ROOMS = 2
/** A move that a player has not seen this long after the measurement counts as lost. */
const LAST_MOVES_MS = 5000

export class WatchedCrowd implements Crowd<Played> {
  readonly #watches = [new MovementMonitor(PLAYERS_PER_ROOM), new MovementMonitor(PLAYERS_PER_ROOM)]
  /** A server may send to its players in the order of their joining. So the first and the last room are watched. */
  readonly #crowds: readonly RoomsCrowd[]

  constructor({ kind, hz }: ServerSetup, connect: Connect, rooms: number) {
    // A swarm spreads its inputs over the tick. In a shared one, a room's players would all send at one moment of the
    // server's tick, and the age of their moves would depend on that moment.
    const watched = this.#watches.map(
      (watch, number) =>
        new RoomsCrowd(hz, 1, ({ seed, ...place }) => {
          const index = seed % PLAYERS_PER_ROOM
          return new PeerPlayer(connect, { ...place, hz }, number * PLAYERS_PER_ROOM + index, { watch, index })
        }),
    )
    const wire = wireOf(makeLoadGame(hz, PLAYERS_PER_ROOM))
    // The other clients skip the decoding by themselves if their user does not watch.
    const light: MakePlayer = ({ seed, ...place }) =>
      kind === 'tickmesh' ? new WirePlayer(wire, { ...place, seed }) : new PeerPlayer(connect, { ...place, hz }, seed)
    this.#crowds = watched.toSpliced(1, 0, new RoomsCrowd(hz, rooms - WATCHED_ROOMS, light))
  }

  async join(port: number): Promise<void> {
    for (const crowd of this.#crowds) await crowd.join(port)
  }

  count() {
    const fromMs = performance.now()
    const counters = this.#crowds.map((crowd) => crowd.count())
    return async (): Promise<Played> => {
      const toMs = performance.now()
      const all = counters.map((counted) => counted())
      const total = (name: 'players' | 'states' | 'inputs') => sum(all.map((counts) => counts[name]))
      const moves = () => this.#watches.map((watch) => watch.between(fromMs, toMs))
      do await wait(200)
      while (moves().some(({ unseen }) => unseen > 0) && performance.now() < toMs + LAST_MOVES_MS)
      for (const crowd of this.#crowds) crowd.throwFailure()
      const [first, , last] = all
      return {
        players: total('players'),
        wallMs: toMs - fromMs,
        cpuMicros: first?.cpuMicros ?? 0,
        clientsBusyShare: first?.clientsBusyShare ?? 0,
        states: total('states'),
        inputs: total('inputs'),
        bytesPerClient: ((first?.bytesIn ?? 0) + (last?.bytesIn ?? 0)) / (WATCHED_ROOMS * PLAYERS_PER_ROOM),
        moves: moves(),
      }
    }
  }

  leave(): void {
    for (const crowd of this.#crowds) crowd.leave()
  }
}
