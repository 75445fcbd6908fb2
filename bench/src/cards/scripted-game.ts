/** One whole game of eight players. The servers deal at random, so the script names the players by their roles. */
import type { CardsClient, ChatName } from './cards-client.ts'

export const NAMES = ['Ann', 'Bob', 'Cleo', 'Dan', 'Eve', 'Finn', 'Gus', 'Hana']

export type MoveKind = 'ready' | 'choose' | 'say'

/** `by` and `target` are positions: in the order of joining before the deal, and by role after it. */
export type Move =
  | { readonly kind: 'ready'; readonly by: number }
  | { readonly kind: 'choose'; readonly by: number; readonly target: number }
  | { readonly kind: 'say'; readonly by: number; readonly chat: ChatName; readonly text: string }

const ROLES = ['wolf', 'seer', 'villager']
const [WOLF_A, WOLF_B, SEER, V1, V2, V3, V4, V5] = [0, 1, 2, 3, 4, 5, 6, 7]

const say = (by: number, text: string, chat: ChatName = 'village'): Move => ({ kind: 'say', by, chat, text })
/** All `voters` pick `target`, who picks `other`. */
const choose = (voters: readonly number[], target: number, other: number): Move[] =>
  voters.map((by) => ({ kind: 'choose', by, target: by === target ? other : target }))

export const SCRIPT: readonly Move[] = [
  ...NAMES.map((_, by): Move => ({ kind: 'ready', by })),
  say(WOLF_A, 'who first?', 'wolves'),
  say(WOLF_B, 'the quiet one, nobody will miss them', 'wolves'),
  ...choose([SEER], WOLF_A, V1),
  ...choose([WOLF_A, WOLF_B, V1, V2, V3, V4, V5], V1, V2),
  say(V2, 'oh no'),
  say(SEER, 'I am the seer, and I have found a wolf'),
  say(WOLF_A, "That's a lie! I was asleep all night"),
  say(V4, 'ok, I believe the seer'),
  ...choose([SEER, V2, WOLF_A, V3, V4, WOLF_B, V5], WOLF_A, SEER),
  ...choose([V2, V3, SEER, WOLF_B, V4, V5], SEER, V3),
  say(V3, 'Of course they took the seer.'),
  say(WOLF_B, 'who voted first yesterday?'),
  say(V2, 'me, but only because I was sure'),
  say(V5, 'hmm, sus'),
  ...choose([WOLF_B, V5, V2, V3, V4], V2, WOLF_B),
  ...choose([V3, WOLF_B, V4, V5], V3, V4),
  say(V4, 'Three left. Who started that last vote?'),
  say(WOLF_B, 'not me :)'),
  ...choose([V4, WOLF_B, V5], WOLF_B, V4),
]

export function makeMove(clients: readonly CardsClient[], move: Move): void {
  const players = byRole(clients)
  const player = players[move.by]
  if (move.kind === 'ready') player?.ready()
  else if (move.kind === 'say') player?.say(move.chat, move.text)
  else player?.choose(player.screen().cast.findIndex(({ name }) => name === players[move.target]?.name))
}

export function moverOf(clients: readonly CardsClient[], move: Move): CardsClient | undefined {
  return byRole(clients)[move.by]
}

/** What all players see, with positions in place of names, so that it is the same text in every game. */
export function screensOf(clients: readonly CardsClient[]): string {
  const players = byRole(clients)
  const positionOf = (name: string | undefined) => players.findIndex((player) => player.name === name)
  const screens = players.map((player) => {
    const { phase, winner, ready, cast, chats } = player.screen()
    const members = cast
      .toSorted((a, b) => positionOf(a.name) - positionOf(b.name))
      // No screen shows choices between two games.
      .map(({ isAlive, role, choice }) => [isAlive, role, phase !== 'waiting' && positionOf(cast[choice]?.name)])
    const lines = [chats.village, chats.wolves].map((chat) => chat.map(({ from, text }) => [positionOf(from), text]))
    return { phase, winner, ready, members, lines }
  })
  return JSON.stringify(screens)
}

function byRole(clients: readonly CardsClient[]): CardsClient[] {
  const rankOf = (client: CardsClient) =>
    ROLES.indexOf(client.screen().cast.find(({ name }) => name === client.name)?.role ?? '')
  return clients.toSorted((a, b) => rankOf(a) - rankOf(b))
}
