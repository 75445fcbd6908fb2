/** The secret state of a room, and what each player sees of it. Only the server loads this file. */
import { type ChatLine, defineState } from 'tickmesh'

export type Role = 'villager' | 'seer' | 'wolf'

/** A part in the current game. The state refers to members by their index in the cast. */
export interface Member {
  name: string
  /** 0 for a bot. */
  seat: number
  role: Role
  isAlive: boolean
  /** The seer knows this member's role. */
  isSeen: boolean
  /** The index of this member's target in the current phase, or -1. */
  choice: number
}

export const village = defineState({
  initial: () => ({
    phase: 'waiting' as 'waiting' | 'night' | 'day',
    /** Counts the room's nights and days, so that a late vote cannot count for the next one. */
    turn: 0,
    endTick: 0,
    cast: [] as Member[],
    victim: -1,
    winner: '' as '' | 'village' | 'wolves',
    chats: { village: [] as ChatLine[], wolves: [] as ChatLine[] },
  }),
  // A player who has joined late is not in the cast, and sees only what is public.
  view({ phase, turn, endTick, victim, winner, ...secret }, player) {
    const me = secret.cast.find(({ seat }) => seat === player?.seat)
    const cast = secret.cast.map((member) => {
      const { name, seat, role, isAlive, isSeen, choice } = member
      const isAlly = member === me || (role === 'wolf' && me?.role === 'wolf')
      const knowsRole = isAlly || !isAlive || phase === 'waiting' || (isSeen && me?.role === 'seer')
      return { name, seat, isAlive, role: knowsRole ? role : null, choice: isAlly || phase === 'day' ? choice : -1 }
    })
    const chats = { village: secret.chats.village, wolves: me?.role === 'wolf' ? secret.chats.wolves : [] }
    return { phase, turn, endTick, victim, winner, cast, chats }
  },
})
