import { once } from 'node:events'
import type { AddressInfo, Server } from 'node:net'

/** Resolves with the free port of 127.0.0.1 that the server has got. */
export async function listen(server: Server): Promise<number> {
  await once(server.listen(0, '127.0.0.1'), 'listening')
  return (server.address() as AddressInfo).port
}
