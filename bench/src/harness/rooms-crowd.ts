/** A swarm whose players fill whole rooms of the load game. */
import { PLAYERS_PER_ROOM } from '../load/load-game.ts'
import type { Crowd } from './crowd.ts'
import type { LoadPlayer } from './raw-player.ts'
import { Swarm, type Swarmed } from './swarm.ts'

export type MakePlayer = (place: { port: number; room: string; seed: number }) => LoadPlayer

const ROOMS_AT_ONCE = 2

let crowds = 0

export class RoomsCrowd extends Swarm<LoadPlayer> implements Crowd<Swarmed> {
  readonly #name = `crowd-${crowds++}`
  readonly #firstRooms: number
  readonly #make: MakePlayer
  #roomsMade = 0

  constructor(hz: number, rooms: number, make: MakePlayer) {
    super(hz)
    this.#firstRooms = rooms
    this.#make = make
  }

  /** Call it again to add or remove rooms. */
  join(port: number, rooms = this.#firstRooms): Promise<void> {
    for (const player of this.players.splice(rooms * PLAYERS_PER_ROOM)) player.leave()
    return this.fill(rooms * PLAYERS_PER_ROOM, ROOMS_AT_ONCE * PLAYERS_PER_ROOM, (index) => {
      const seat = index % PLAYERS_PER_ROOM
      if (seat === 0) this.#roomsMade++
      const room = `${this.#name}-${this.#roomsMade - 1}`
      return this.#make({ port, room, seed: this.#roomsMade * PLAYERS_PER_ROOM + seat })
    })
  }
}
