/** What `withWaitingRoom` puts into the rules. features/waiting-room runs it. Types only. */

export interface WaitingRoomRules<Room = object, Player = object> {
  readonly minPlayers: number
  readonly kickText: string
  isWaiting(room: Room): boolean
  mayKick(room: Room, player: Player): boolean
  start(room: Room, players: Player[]): unknown
  /** The name that a newcomer asks for, sanitized. */
  nameOf(player: Player): string
}
