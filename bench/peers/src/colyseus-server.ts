/** The load game on Colyseus, as https://docs.colyseus.io/netcode/server-input describes it. */
import { createServer } from 'node:http'
import type { AddressInfo } from 'node:net'
import { type Client, matchMaker, Room, Server } from '@colyseus/core'
import { WebSocketTransport } from '@colyseus/ws-transport'
import type { StartedServer } from '../../src/load/messages.ts'
import { RoomPhase, type TickMeter } from '../../src/load/tick-meter.ts'
import { GameState, MoveInput, PlayerState } from './colyseus-schema.ts'
import { newPlayer, step } from './game.ts'

export async function start(hz: number, meter: TickMeter): Promise<StartedServer> {
  class GameRoom extends Room<{ state: InstanceType<typeof GameState>; input: InstanceType<typeof MoveInput> }> {
    override state = new GameState()
    override inputs = this.defineInput(MoveInput)

    override onCreate(): void {
      const phase = new RoomPhase()
      this.setFixedTimestep(({ tick, dt }) => {
        meter.tick(phase, tick, this.state.players.size, performance.now())
        for (const [id, player] of this.state.players) for (const input of this.inputs.get(id)) step(player, input, dt)
      }, hz)
      // This starts the timer of the patches again, so each patch follows a step instead of coming just before one.
      this.patchRate = 1000 / hz
    }

    override onJoin({ sessionId }: Client): void {
      const { players } = this.state
      players.set(sessionId, new PlayerState(newPlayer(players.size + 1)))
    }

    override onLeave({ sessionId }: Client): void {
      this.state.players.delete(sessionId)
    }
  }

  const http = createServer()
  const server = new Server({ transport: new WebSocketTransport({ server: http }), greet: false })
  server.define('game', GameRoom).filterBy(['room'])
  await server.listen(0, '127.0.0.1')
  const { local } = matchMaker.stats
  return { port: (http.address() as AddressInfo).port, counts: () => ({ rooms: local.roomCount, players: local.ccu }) }
}
