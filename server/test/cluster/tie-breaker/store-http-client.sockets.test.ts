/** Tests requests to a server that does not answer as a store should. */
import { once } from 'node:events'
import { createServer, type RequestListener } from 'node:http'
import type { AddressInfo } from 'node:net'
import { expect, it, onTestFinished } from 'vitest'
import { openAuthority } from '../../../src/cluster/net/tie-breakers/open-authority.ts'
import { patient } from './conformance.ts'

/** Returns an authority that takes a server with this listener for etcd. */
async function etcdAnswering(listener: RequestListener, login = '') {
  const server = createServer(listener).listen(0, '127.0.0.1')
  await once(server, 'listening')
  onTestFinished(() => void server.close().closeAllConnections())
  return openAuthority(`etcd://${login}127.0.0.1:${(server.address() as AddressInfo).port}/game`)
}

it('refuses an answer of more than a megabyte', async () => {
  const authority = await etcdAnswering((_, response) => response.write(Buffer.alloc(2 << 20)))
  await expect(authority.read(patient())).rejects.toThrow('TOO_LARGE')
})

it('gives up on an answer that stops in the middle', async () => {
  const authority = await etcdAnswering((_, response) => response.write('{'))
  await expect(authority.read(AbortSignal.timeout(100))).rejects.toThrow('TIMED_OUT')
})

it('rejects if the connection ends in the middle of an answer', async () => {
  const authority = await etcdAnswering((_, response) => response.write('{"header":{}}', () => response.destroy()))
  await expect(authority.read(patient())).rejects.toThrow('CONNECT_FAILED')
})

it.each(['{}', 'null', '<html>'])('does not take the answer %s for an empty store', async (text) => {
  const authority = await etcdAnswering((_, response) => response.end(text))
  await expect(authority.read(patient())).rejects.toThrow('client port of etcd')
})

it('does not quote a server that echoes the password', async () => {
  const authority = await etcdAnswering((request, response) => request.pipe(response.writeHead(400)), 'me:s3cret@')
  const message = await authority.read(patient()).catch(String)
  expect(message).toContain('status 400')
  expect(message).not.toContain('s3cret')
})
