/** The state of the starter `werewolf` on Colyseus. */
import { type SchemaType, schema, t } from '@colyseus/schema'
import { ChatLine, Player } from './colyseus-waiting-room.ts'

/** The tags of a `StateView`. */
export const ROLE = 1
export const CHOICE = 2

/** `sessionId` is empty for a bot. */
export const Member = schema(
  {
    name: t.string(),
    sessionId: t.string(),
    isAlive: t.boolean().default(true),
    role: t.string().view(ROLE),
    /** The index of this member's target, or -1: `choice` at night, and `vote` by day. */
    choice: t.int8().default(-1).view(CHOICE),
    vote: t.int8().default(-1),
  },
  'Member',
)
export type Member = SchemaType<typeof Member>

export const Chat = schema({ lines: t.array(ChatLine) }, 'Chat')

export const Village = schema(
  {
    phase: t.string().default('waiting'),
    turn: t.uint16().default(0),
    endsAt: t.number().default(0),
    victim: t.int8().default(-1),
    winner: t.string().default(''),
    players: t.map(Player),
    cast: t.array(Member),
    village: t.array(ChatLine),
    wolves: t.ref(Chat).view(),
  },
  'Village',
)
