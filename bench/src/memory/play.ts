/** Joins rooms of the herd game, in Node and in a page. */
import { join, type Room } from '@tickmesh/client'
import { type HerdShape, makeHerdGame } from './herd-game.ts'

export interface Visit {
  readonly port: number
  readonly max: number
  /** Each client gets a room of its own. */
  readonly clients: number
}

const rooms: Room<HerdShape>[] = []
let playing: Room<HerdShape>[] = []
let drawn = 0

export async function play({ port, max, clients }: Visit): Promise<void> {
  const game = makeHerdGame(max)
  for (let n = 0; n < clients; n++) {
    const sample = () => ({ move: { x: 0, y: 1 } })
    const room = await join(game, `ws://127.0.0.1:${port}/tickmesh`, { room: `herd-${n}`, sample })
    room.onFrame((view) => {
      drawn = 0
      for (const unit of view.unit) if (unit.x >= 0) drawn++
    })
    rooms.push(room)
    playing.push(room)
  }
}

/** How many units the last display frame had. */
export function drawnUnits(): number {
  return drawn
}

/** The rooms stay in memory, so that the next ones cannot use what they have taken. */
export async function leave(): Promise<void> {
  await Promise.all(playing.map((room) => room.leave()))
  playing = []
}
