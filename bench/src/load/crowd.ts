/** A swarm whose players fill whole rooms of the load game. */
import { sum } from '../figures.ts'
import { PLAYERS_PER_ROOM } from './load-game.ts'
import type { LoadPlayer } from './player.ts'
import { Swarm } from './swarm.ts'

const ROOMS_AT_ONCE = 2

export class Crowd extends Swarm<LoadPlayer> {
  private readonly makePlayer: (room: string, seed: number) => LoadPlayer
  private readonly name: string
  private roomsMade = 0

  constructor(name: string, hz: number, makePlayer: (room: string, seed: number) => LoadPlayer) {
    super(hz)
    this.name = name
    this.makePlayer = makePlayer
  }

  /** Adds or removes rooms until there are `rooms`. */
  resize(rooms: number): Promise<void> {
    for (const player of this.players.splice(rooms * PLAYERS_PER_ROOM)) player.leave()
    return this.join(rooms * PLAYERS_PER_ROOM, ROOMS_AT_ONCE * PLAYERS_PER_ROOM, (index) => {
      const seat = index % PLAYERS_PER_ROOM
      if (seat === 0) this.roomsMade++
      return this.makePlayer(`${this.name}-${this.roomsMade - 1}`, this.roomsMade * PLAYERS_PER_ROOM + seat)
    })
  }

  get counts() {
    const total = (name: 'states' | 'bytesIn') => sum(this.players.map((player) => player[name]))
    return { states: total('states'), bytesIn: total('bytesIn'), inputs: this.inputs }
  }
}
