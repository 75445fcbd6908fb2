/** The real client of Tickmesh in the dice game. */
import { join } from '@tickmesh/client'
import type { JoinTable } from './dice-client.ts'
import { makeDiceGame } from './dice-game.ts'

/** The clients of this process share one definition, as those of Colyseus share one schema. */
let game: ReturnType<typeof makeDiceGame> | undefined

export const joinTable: JoinTable = async ({ port, room: id, hz }, user) => {
  game ??= makeDiceGame(hz)
  const room = await join(game, `ws://127.0.0.1:${port}/tickmesh`, { room: id })
  room.onAttributes(() => user.onRolls(room.attributes.rolls))
  room.onClose(({ message }) => user.onEnd(message))
  return { isMyTurn: () => room.attributes.turn === room.seat, roll: () => room.send('roll') }
}
