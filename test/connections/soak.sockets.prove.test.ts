/** Real processes keep no socket, timer, listener or WebRTC peer of players who have gone. */
import { expect, it, onTestFinished } from 'vitest'
import { Child, startServerChild } from '../../bench/src/child.ts'
import type { SoakClients } from './soak/clients-process.ts'
import type { openResources } from './soak/open-resources.ts'
import type { SoakServer } from './soak/server-process.ts'

type Resources = ReturnType<typeof openResources>

const PATIENCE = { timeout: 60_000, interval: 200 }
const IDLE = { rooms: 0, connections: 0, peers: 0, hasSockets: false, errors: [] }

async function expectNoMore(read: () => Promise<Resources>, before: Resources): Promise<void> {
  for (const name of ['handles', 'timers', 'listeners'] as const)
    await expect
      .poll(async () => (await read())[name], { ...PATIENCE, message: name })
      .toBeLessThanOrEqual(before[name])
}

it('players who leave, cancel, reconnect, switch or vanish leave nothing open', { timeout: 240_000 }, async () => {
  const server = await startServerChild<SoakServer>(new URL('./soak/server-process.ts', import.meta.url), {})
  onTestFinished(() => server.stop())

  async function play(): Promise<void> {
    const script = new URL('./soak/clients-process.ts', import.meta.url)
    const clients = new Child<SoakClients>('clients', script, { url: server.url })
    onTestFinished(() => clients.stop())
    // The first players make a process open what it keeps for good.
    await clients.ask('comeAndGo', 1, PATIENCE.timeout)
    const before = await clients.ask('openResources')
    await clients.ask('comeAndGo', 2, PATIENCE.timeout)
    await expectNoMore(() => clients.ask('openResources'), before)
    await clients.ask('stay')
    // This also ends the HTTP connections that `fetch` keeps alive for the next WebRTC offer.
    clients.signal('SIGKILL')
    await expect.poll(() => server.ask('inUse'), PATIENCE).toEqual(IDLE)
  }

  await play()
  const before = await server.ask('openResources')
  await play()
  await expectNoMore(() => server.ask('openResources'), before)
})
