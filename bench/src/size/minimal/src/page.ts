/** The smallest complete client, for measuring its size. */
import { join } from '@tickmesh/client'
import { game } from './game.ts'

const move = { x: 0, y: 0 }
addEventListener('pointermove', ({ movementX, movementY }) => {
  move.x = Math.sign(movementX)
  move.y = Math.sign(movementY)
})
const room = await join(game, '/tickmesh', { sample: () => ({ move }) })
const canvas = document.body.appendChild(document.createElement('canvas')).getContext('2d')
room.onFrame((view) => {
  canvas?.clearRect(0, 0, 512, 512)
  for (const dot of view.dot) canvas?.fillRect(dot.x, dot.y, 8, 8)
})
