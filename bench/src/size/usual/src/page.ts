/** The page of a game with the usual features, for measuring its size. */
import { join } from '@tickmesh/client'
import { game } from './game.ts'

const move = { x: 0, y: 0 }
addEventListener('pointermove', ({ movementX, movementY }) => {
  move.x = Math.sign(movementX)
  move.y = Math.sign(movementY)
})
const room = await join(game, '/tickmesh', { sample: () => ({ move, aim: Math.atan2(move.y, move.x) }) })
const canvas = document.body.appendChild(document.createElement('canvas')).getContext('2d')
addEventListener('pointerdown', () => room.press('fire'))
room.onEvent('shot', ({ hit }) => hit && room.send('say', { text: 'Got you!' }))
room.onMessage('said', ({ text }) => document.body.append(text))
room.onFrame((view) => {
  canvas?.clearRect(0, 0, 512, 512)
  for (const { x, y, owner } of view.ship) canvas?.fillText(room.players.get(owner)?.attributes.name ?? '', x, y)
})
