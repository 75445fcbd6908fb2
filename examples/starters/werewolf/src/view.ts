/** The types of what a client sees, as inferred from `view` in state.ts. */
import type { RoomOf } from 'tickmesh/client'
import type { game } from './game.ts'

export type Room = RoomOf<typeof game>
export type View = Room['state']
export type Member = View['cast'][number]

/** Undefined for a player who has joined after the game began. */
export const ownMember = (view: View, room: Room): Member | undefined =>
  view.cast.find(({ seat }) => seat > 0 && seat === room.seat)
