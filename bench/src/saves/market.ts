/** The game of the load bench, in which each player also trades a coin once a second. */
import { defineRules } from 'tickmesh'
import { makeLoadGame, PLAYERS_PER_ROOM } from '../load/load-game.ts'
import { RoomPhase, type TickMeter } from '../load/tick-meter.ts'
import { type Purse, purse, swapCoins } from './coins/coin-game.ts'

/** With so many coins, a character has about 350 bytes. */
const COINS = 50
/** For the players whose joins are timed. */
const SPARE_SEATS = 16

export function fullPurse(seat: number): Purse {
  return { coins: Array.from({ length: COINS }, (_, n) => 10_000 + seat * COINS + n), lastAct: 0, gaps: [] }
}

export function marketGame(hz: number) {
  return makeLoadGame(hz, PLAYERS_PER_ROOM + SPARE_SEATS)
}

/** Without `isSaved`, the purses are plain objects. */
export function market(hz: number, isSaved: boolean, meter: TickMeter) {
  const game = marketGame(hz)
  const counts = { trades: 0 }
  const phases = new WeakMap<object, RoomPhase>()
  const plain = new WeakMap<object, Purse>()
  const rules = defineRules(game, {
    ...(isSaved && { character: purse }),
    onCreate: (room) => void phases.set(room, new RoomPhase()),
    onJoin(room, player) {
      room.spawn('player', { owner: player.seat })
      if (!isSaved) plain.set(player, fullPurse(player.seat))
      else if (purse.of(player).coins.length === 0)
        purse.change(player, (own) => Object.assign(own, fullPurse(player.seat)))
    },
    onTick(room) {
      const phase = phases.get(room)
      if (phase !== undefined) meter.tick(phase, room.tick, room.players.size, performance.now())
      const seat = (room.tick % hz) + 1
      const a = room.players.get(seat)
      const b = room.players.get(seat + 1)
      if (seat % 2 === 0 || a === undefined || b === undefined) return
      counts.trades++
      if (isSaved) purse.change([a, b], swapCoins)
      else swapCoins(plain.get(a) ?? fullPurse(seat), plain.get(b) ?? fullPurse(seat))
    },
  })
  return { game, rules, counts }
}
