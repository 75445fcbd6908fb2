/**
 * A test page that joins a server, steers to the right, and writes its statistics into the document. The URL's query
 * string says which kind of link to use. It may also name a server; by default the page joins the one that it was
 * loaded from. With `turn`, the page gets its TURN servers at `/turn`.
 */
import { join, type LinkChoice } from '@tickmesh/client'
import { duel } from '../../../bench/src/lab/duel.ts'

const query = new URLSearchParams(location.search)
const url = query.get('url') ?? `ws://${location.host}/tickmesh`
const room = await join(duel, url, {
  link: (query.get('link') ?? 'auto') as LinkChoice,
  preferWebRtc: true,
  ...(query.has('turn') ? { iceServers: () => fetch('/turn').then((answer) => answer.json()) } : {}),
  sample: () => ({ move: { x: 1, y: 0 } }),
})
room.onClose(({ code }) => {
  document.body.dataset.closed = code
})
setInterval(() => {
  document.body.dataset.stats = JSON.stringify(room.stats)
}, 50)
