/** The load game on Colyseus, as https://docs.colyseus.io/netcode/server-input describes it. */
import { type Client, Room } from '@colyseus/core'
import type { StartedServer, Transport } from '../../src/harness/server-setup.ts'
import { RoomPhase, type TickMeter } from '../../src/harness/tick-meter.ts'
import { serveRoom } from './colyseus-listen.ts'
import { GameState, MoveInput, PlayerState } from './colyseus-schema.ts'
import { newPlayer, step } from './game.ts'

export function start(hz: number, meter: TickMeter, statesHz: number, library?: Transport): Promise<StartedServer> {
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
      this.patchRate = 1000 / statesHz
    }

    override onJoin({ sessionId }: Client): void {
      const { players } = this.state
      players.set(sessionId, new PlayerState(newPlayer(players.size + 1)))
    }

    override onLeave({ sessionId }: Client): void {
      this.state.players.delete(sessionId)
    }
  }

  return serveRoom(GameRoom, library)
}
