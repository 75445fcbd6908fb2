import { worldCanvas } from 'tickmesh/canvas'
import { keepPlaying } from 'tickmesh/client'
import { controls } from 'tickmesh/controls'
import { game } from './game'
import { show } from './show'

const { pen, clear } = worldCanvas({ width: 1000, height: 1000 })
const { move } = controls()

keepPlaying(game, '/tickmesh', { sample: () => ({ move }) }, (room) =>
  show(room, (x, y) => {
    clear()
    pen.fillRect(x - 20, y - 20, 40, 40)
  }),
)
