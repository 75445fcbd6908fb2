/** The rules of the dice game on Tickmesh. */
import type { Room, Rules, Timer } from '@tickmesh/server'
import type { Game, Shape } from '@tickmesh/shared'
import type { makeDiceGame } from './dice-game.ts'
import { TURN_MS } from './dice-table.ts'

type DiceShape = ReturnType<typeof makeDiceGame> extends Game<infer S extends Shape> ? S : never
type DiceRoom = Room<DiceShape>

export function makeDiceRules(hz: number): Rules<DiceShape> {
  const limits = new WeakMap<DiceRoom, Timer>()

  function passOn(room: DiceRoom): void {
    const seats = [...room.players.keys()].sort((a, b) => a - b)
    const turn = seats.find((seat) => seat > room.attributes.turn) ?? seats[0] ?? 0
    room.setAttributes({ turn, endTick: room.tick + (TURN_MS / 1000) * hz })
    limits.get(room)?.cancel()
    limits.set(room, room.schedule('timeUp', TURN_MS))
  }

  function passOnIfLate(room: DiceRoom): void {
    if (room.tick >= room.attributes.endTick) passOn(room)
  }

  return {
    timers: { timeUp: passOnIfLate },
    onJoin(room, { seat }) {
      if (room.attributes.turn === 0) room.setAttributes({ turn: seat, endTick: room.tick + 60 * hz })
    },
    messages: {
      roll(room, player) {
        if (player.seat !== room.attributes.turn) return
        const dice = 1 + Math.floor(6 * room.random())
        player.setAttributes({ points: player.attributes.points + dice })
        room.setAttributes({ dice, rolls: room.attributes.rolls + 1 })
        passOn(room)
      },
    },
  }
}
