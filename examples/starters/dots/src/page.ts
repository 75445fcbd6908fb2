import { worldCanvas } from 'tickmesh/canvas'
import { type EntityOf, keepPlaying } from 'tickmesh/client'
import { controls } from 'tickmesh/controls'
import { playSound } from 'tickmesh/sound'
import { game, isCrumb, WORLD_SIZE } from './game.ts'

type Dot = EntityOf<typeof game, 'dot'>

/** The server that sent this page, unless the build names another one. */
const server = import.meta.env.VITE_SERVER_URL || 'tickmesh'

const { pen, clear } = worldCanvas({ width: WORLD_SIZE, height: WORLD_SIZE })
pen.font = 'bold 26px system-ui'

// `move` follows the keys, a gamepad or the stick on a phone.
const { move } = controls()

/** Returns the player's inputs. Tickmesh calls it at least once in each tick. */
function sample() {
  return { move }
}

// Joins a room. After a restart of the server, it joins again, and calls this function with the new room.
keepPlaying(game, server, { sample }, (room) => {
  room.onEvent('eaten', ({ by }) => {
    if (by === room.seat) playSound('coin')
  })

  // `view` has all entities, at the places where this display frame shows them.
  room.onFrame((view) => {
    clear()
    const biggestFirst = [...view.dot].sort((a, b) => b.size - a.size)
    for (const [rank, dot] of biggestFirst.entries()) {
      const isMine = dot.owner === room.seat
      pen.fillStyle = isMine ? 'white' : colourOf(dot.owner)
      drawDot(dot)
      if (!isCrumb(dot)) drawScore(dot, rank, isMine)
    }
  })
})

/** Steps of 137° around the colour wheel give each seat a colour of its own. */
function colourOf(seat: number): string {
  return `hsl(${45 + seat * 137} 80% 60%)`
}

function drawDot(dot: Dot): void {
  pen.beginPath()
  pen.arc(dot.x, dot.y, dot.size, 0, 2 * Math.PI)
  pen.fill()
}

function drawScore(dot: Dot, rank: number, isMine: boolean): void {
  const name = isMine ? 'You' : `Dot ${dot.owner}`
  pen.fillText(`${name} ${Math.round(dot.size)}`, 20, 40 + 36 * rank)
}
