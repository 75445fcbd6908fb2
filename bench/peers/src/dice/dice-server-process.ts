/**
 * The dice game on Colyseus, as https://docs.colyseus.io/room and /state describe it: a message changes the state, and
 * patches leave at the default rate. The room has no timestep.
 */
import { type Client, type Delayed, Room } from '@colyseus/core'
import { answerOrders } from '../../../src/harness/measured-process.ts'
import { PLAYERS_PER_TABLE, passOn, roll, TURN_MS } from '../../../src/peers/dice/dice-table.ts'
import { serveRoom } from '../colyseus-listen.ts'
import { TableState } from './colyseus-dice-schema.ts'

class TableRoom extends Room<{ state: InstanceType<typeof TableState> }> {
  override maxClients = PLAYERS_PER_TABLE
  override state = new TableState({ turn: 0, dice: 0, rolls: 0 })
  private limit: Delayed | undefined

  override onCreate(): void {
    this.onMessage('roll', ({ sessionId }) => {
      if (roll(this.state, this.state.seats.indexOf(sessionId))) this.beginTurn()
    })
  }

  override onJoin({ sessionId }: Client): void {
    this.state.seats.push(sessionId)
    this.state.points.push(0)
  }

  private beginTurn(): void {
    this.limit?.clear()
    this.limit = this.clock.setTimeout(() => {
      passOn(this.state)
      this.beginTurn()
    }, TURN_MS)
  }
}

answerOrders(await serveRoom(TableRoom))
