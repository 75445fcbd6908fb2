/** The child process that runs the starter `werewolf` on one Tickmesh server. */
import { serve } from '@tickmesh/server'
import { game, options, rules } from '../../../examples/starters/werewolf/src/server.ts'
import { answerOrders } from '../load/measured-process.ts'
import { TickMeter } from '../load/tick-meter.ts'
import { DICE_LIMITS } from '../peers/dice/dice-rules.ts'

const { port, rooms } = await serve(game, rules, {
  ...options,
  port: 0,
  host: '127.0.0.1',
  transport: 'ws',
  development: false,
  maxRooms: 10_000,
  limits: DICE_LIMITS,
  log: (line) => {
    if (line.level === 'error') console.error(line)
  },
})
const players = () => [...rooms.values()].reduce((total, room) => total + room.players.size, 0)
answerOrders({ port, counts: () => ({ rooms: rooms.size, players: players() }) }, new TickMeter(0))
