/** The dice game on one Tickmesh server. */
import { serve } from '@tickmesh/server'
import type { StartedServer, Transport } from '../../load/messages.ts'
import { makeDiceGame } from './dice-game.ts'
import { DICE_LIMITS, makeDiceRules } from './dice-rules.ts'

export async function start(hz: number, transport: Transport, hasOnTick: boolean): Promise<StartedServer> {
  const { port, rooms } = await serve(makeDiceGame(hz), makeDiceRules(hz, hasOnTick), {
    port: 0,
    host: '127.0.0.1',
    transport,
    development: false,
    limits: DICE_LIMITS,
    log: (line) => {
      if (line.level === 'error') console.error(line)
    },
  })
  const players = () => [...rooms.values()].reduce((total, room) => total + room.players.size, 0)
  return { port, counts: () => ({ rooms: rooms.size, players: players() }) }
}
