/** The dice game on Tickmesh: attributes, messages, and no entities. */
import { defineGame } from '@tickmesh/shared'
import { PLAYERS_PER_TABLE } from './dice-table.ts'

export function makeDiceGame(hz: number) {
  return defineGame({
    id: 'bench-dice',
    maxPlayers: PLAYERS_PER_TABLE,
    tickRate: hz,
    input: {},
    entities: {},
    attributes: { room: { turn: 0, dice: 0, rolls: 0, endTick: 0 }, player: { points: 0 } },
    messages: { toServer: { roll: {} } },
  })
}
