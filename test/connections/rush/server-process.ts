/** A server with the default admission control, on which each player costs a known time, however fast the machine is. */
import { defineRules } from 'tickmesh'
import { serve } from 'tickmesh/server'
import { answerParent } from '../../../bench/src/parent.ts'
import { CAPACITY, game } from './game.ts'

let playerMs = 1000 / game.tickRate / CAPACITY

const rules = defineRules(game, {
  onJoin: (room, { seat }) => void room.spawn('counter', { owner: seat }),
  onTick({ players }) {
    for (const untilMs = performance.now() + players.size * playerMs; performance.now() < untilMs;);
  },
})
const server = await serve(game, rules, { port: 0, host: '127.0.0.1', development: false, logLevel: 'error' })

const calls = answerParent({
  address: () => ({ url: server.url }),
  /** As if another program took a part of the core. */
  slowDown(times: number) {
    playerMs *= times
  },
})

export type RushServer = typeof calls
