/** What the waiting players need from the client of a framework. Each framework's module exports `joinTable`. */
import type { Place } from '../client.ts'

export interface DiceUser {
  /** Call this whenever the client has a new state, with the room's number of rolls. */
  onRolls(rolls: number): void
  onEnd(why: string): void
}

export interface DiceClient {
  /** True if the newest state that this client has received gives it the turn. */
  isMyTurn(): boolean
  roll(): void
}

export type JoinTable = (place: Place, user: DiceUser) => Promise<DiceClient>
