/**
 * A game with numbered coins, for the simulation and the failure tests. No act makes or destroys a coin, so a count shows a
 * split trade. Each character also remembers its player's acts, which shows a lost one.
 */

import type { Room } from '@tickmesh/server'
import type { ShapeOf } from '@tickmesh/shared/internal'
import { bool, type Character, defineCharacter, defineGame, defineRules, int, type Player, request } from 'tickmesh'

/** The only lasting room. Coins can lie on its ground. */
export const TOWN = 'town'
export const ROOMS: readonly string[] = [TOWN, 'cave-1', 'cave-2']
/** `passes`: the player had nothing to give, or no partner. */
export const OUTCOMES = ['trades', 'drops', 'pickUps', 'passes', 'refusals'] as const
export type Outcome = (typeof OUTCOMES)[number]

const MAX_ON_GROUND = 16

export interface Purse {
  coins: number[]
  /** A player numbers its acts. The character contains all up to this one, except those in `gaps`. */
  lastAct: number
  gaps: [first: number, last: number][]
}

export const purse = defineCharacter<Purse>({
  initial: { coins: [], lastAct: 0, gaps: [] },
  boards: ({ coins }) => ({ name: 'trader', scores: { richest: coins.length } }),
})

export function hasAct({ lastAct, gaps }: Purse, act: number): boolean {
  return act <= lastAct && !gaps.some(([first, last]) => act >= first && act <= last)
}

/** The simulation adds these to its own game. */
export const COIN_PARTS = {
  messages: {
    toServer: {
      /** With `isDurable`, the answer waits for `room.save()`. */
      act: request({ act: int(1, 1_000_000), isDurable: bool() }, { outcome: int(0, OUTCOMES.length - 1) }),
      travel: { to: int(0, ROOMS.length - 1) },
    },
  },
  entities: { coin: { max: MAX_ON_GROUND, fields: { number: int(0, 65_535) } } },
}

export const coinGame = defineGame({
  id: 'coins',
  tickRate: 10,
  snapshotRate: 10,
  maxPlayers: 16,
  input: {},
  ...COIN_PARTS,
})

export type Coins = ShapeOf<typeof coinGame>

export function coinRules(
  character: Character<Purse> = purse,
  onAct?: (room: Room<Coins>, account: string, act: number) => void,
) {
  return defineRules(coinGame, {
    character,
    lasting: (id) => id === TOWN,
    messages: {
      act(room, player, { act, isDurable }) {
        // Another tab of the player has overtaken this act.
        if (act <= character.of(player).lastAct) return { outcome: OUTCOMES.indexOf('refusals') }
        character.change(player, (own) => {
          if (act > own.lastAct + 1) own.gaps.push([own.lastAct + 1, act - 1])
          own.lastAct = act
        })
        const outcome =
          room.id === TOWN && room.random() < 0.5 ? useGround(room, player, character) : trade(room, player, character)
        onAct?.(room, String(player.identity), act)
        if (isDurable) void room.save()
        return { outcome: OUTCOMES.indexOf(outcome) }
      },
      travel: (room, player, { to }) => void room.travel(player, { room: ROOMS[to] ?? TOWN }),
    },
  })
}

/** Each gives the other its oldest coin. */
function swapCoins(a: Purse, b: Purse): void {
  const given = a.coins.splice(0, 1)
  a.coins.push(...b.coins.splice(0, 1))
  b.coins.push(...given)
}

function trade(room: Room<Coins>, player: Player<Coins>, character: Character<Purse>): Outcome {
  const others = [...room.players.values()].filter((other) => other !== player)
  const other = others[Math.floor(room.random() * others.length)]
  if (other === undefined || character.of(player).coins.length === 0) return 'passes'
  character.change([player, other], swapCoins)
  return 'trades'
}

function useGround(room: Room<Coins>, player: Player<Coins>, character: Character<Purse>): Outcome {
  const ground = [...room.world.coin]
  // The more coins lie there, the likelier the player finds one. So the ground never gets full.
  const found = ground[Math.floor((room.random() * MAX_ON_GROUND) / 2)]
  if (found !== undefined) {
    character.change(player, ({ coins }) => coins.push(found.number))
    room.despawn(found)
    return 'pickUps'
  }
  const number = character.change(player, ({ coins }) => coins.shift())
  if (number === undefined) return 'passes'
  room.spawn('coin', { number })
  return 'drops'
}
