import type { RoomOf } from 'tickmesh/client'
import type { game } from './game'

/** `output` gets the boat's place on the server, and as `data-drawn` the place that `draw` has got. */
export function show(room: RoomOf<typeof game>, draw: (x: number, y: number) => void): void {
  const output = document.body.appendChild(document.createElement('output'))
  room.onFrame((view) => {
    output.textContent = `${room.players.get(room.seat)?.attributes.x}`
    const boat = view.boat.ownedBy(room.seat)
    if (!boat) return
    draw(boat.x, boat.y)
    output.dataset.drawn = `${boat.x}`
  })
}
