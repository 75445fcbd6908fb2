/** What the rooms bench and its server process agree on. */

export interface ServerSetup {
  readonly emptyRooms: number
  readonly rocksMove: boolean
}

export const playedRoomId = (n: number): string => `played-${n}`
export const emptyRoomId = (n: number): string => `empty-${n}`
