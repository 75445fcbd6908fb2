import type { Game, Shape } from '@tickmesh/shared'
import type { Room } from '../room/api/rules-api.ts'
import type { ServerPlayer } from '../room/players/player.ts'
import { accountOf } from '../store/account.ts'
import type { RoomRunner } from './room-runner.ts'

/** The rooms that a game has now, as its rules see them. */
export function roomsOf<S extends Shape>(runner: RoomRunner, game: Game<S>): ReadonlyMap<string, Room<S>> {
  const rooms = [...runner.rooms.values()].filter(({ match }) => match.game.id === game.id)
  return new Map(rooms.map(({ id, forRules }) => [id, forRules as unknown as Room<S>]))
}

/** The ids of the rooms in which an account has a seat. */
export function roomsOfAccount({ rooms }: Pick<RoomRunner, 'rooms'>, account: string): string[] {
  const isOwn = ({ who }: ServerPlayer) => accountOf(who.identity) === account
  return [...rooms].flatMap(([id, { seats }]) => (seats.players.some(isOwn) ? id : []))
}
