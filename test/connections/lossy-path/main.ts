/** A page that plays with the default transport. It presses and sends until `data-stop` is set, and reports the counts. */
import { join } from '@tickmesh/client'
import { game } from './game.ts'

const room = await join(game, '/tickmesh', { sample: () => ({ move: Math.sin(performance.now() / 100) }) })
const said: number[] = []
let sent = 0
room.onMessage('said', ({ n }) => said.push(n))
setInterval(() => {
  if (document.body.dataset.stop === undefined) {
    room.press('fire')
    room.send('say', { n: sent++ })
  }
  document.body.dataset.report = JSON.stringify({ ...room.stats, sent, said })
}, 100)
