/** A payment service that knows only effect ids: it books each id once. */
import { once } from 'node:events'
import { createServer } from 'node:http'
import { json } from 'node:stream/consumers'

export async function startBackend() {
  const [ledger, answered] = [new Map(), new Set()]
  let calls = 0
  const server = createServer(async (request, response) => {
    // The caller may be killed in the middle of its request.
    const { id, data } = await json(request).catch(() => ({}))
    if (id === undefined) return
    if (backend.isAway) return void response.writeHead(503).end()
    if (!ledger.has(id)) ledger.set(id, data)
    const isLost = backend.losesAnswers || ++calls % backend.losesEvery === 0
    if (!isLost) answered.add(id)
    response.writeHead(isLost ? 504 : 200).end()
  })
  await once(server.listen(0, '127.0.0.1'), 'listening')
  const backend = {
    url: `http://127.0.0.1:${server.address().port}`,
    /** While this is set, it books a call, but the caller sees a failure. */
    losesAnswers: false,
    /** The same happens to one call in this many. */
    losesEvery: Number.POSITIVE_INFINITY,
    /** While this is set, it books nothing. */
    isAway: false,
    ledger,
    close: () => server.close().closeAllConnections(),
    booked: () => [...ledger.values()].sort(),
    unanswered: () => [...ledger].filter(([id]) => !answered.has(id)),
  }
  return backend
}
