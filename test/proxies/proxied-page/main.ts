/** A page that joins as docs/operations/proxies.md says, and lists the visible players in the document. */
import { join } from '@tickmesh/client'
import { crowd } from '../crowd.ts'

const room = await join(crowd, 'tickmesh', { sample: () => ({ move: { x: 1, y: 0 } }) })
room.onFrame(() => {
  document.body.dataset.players = String(room.players.size)
})
