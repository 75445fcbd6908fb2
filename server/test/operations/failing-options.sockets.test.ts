/** Tests that functions which a game passes to the server may fail or take their time, without harm to its matches. */
import { afterEach, describe, expect, it } from 'vitest'
import { type LogLine, type ServeOptions, type Server, serve } from '../../src/index.ts'
import { type Walkers, walkerRules, walkers } from '../test-game.ts'
import { skipWithout } from '../transport/native-uws.ts'
import { SocketPeer } from './socket-peer.ts'

const servers: Server<Walkers>[] = []
afterEach(async () => {
  await Promise.all(servers.splice(0).map((server) => server.close()))
})

async function start(
  options: ServeOptions,
  rules = walkerRules,
): Promise<{ server: Server<Walkers>; lines: LogLine[] }> {
  const lines: LogLine[] = []
  const server = await serve(walkers, rules, { host: '127.0.0.1', log: (line) => lines.push(line), ...options })
  servers.push(server)
  return { server, lines }
}

describe('a handleRequest that', () => {
  for (const [how, handleRequest] of [
    [
      'throws',
      () => {
        throw new Error('no page')
      },
    ],
    ['rejects', () => Promise.reject(new Error('no database'))],
  ] as const)
    it(`${how} answers 500, and the server goes on`, async () => {
      const { server, lines } = await start({ handleRequest })
      const peer = await SocketPeer.join(server.url, walkers)
      const response = await fetch(`http://127.0.0.1:${server.port}/scores?token=x`)
      expect([response.status, await response.text()]).toEqual([500, expect.stringContaining('log says why')])
      expect(lines.find(({ event }) => event === 'request-failed')?.message).toContain('GET /scores.')
      await peer.frames(2)
    })

  it('fails after it has answered does not cut the answer', async () => {
    const page = 'x'.repeat(4_000_000)
    const { server, lines } = await start({
      transport: 'ws',
      handleRequest: async (_request, response) => {
        response.end(page)
        throw new Error('no statistics')
      },
    })
    const response = await fetch(`http://127.0.0.1:${server.port}/`)
    expect((await response.text()).length).toBe(page.length)
    expect(lines.some(({ event }) => event === 'request-failed')).toBe(true)
  })

  it.each(['ws', 'uWebSockets.js'] as const)(
    'writes after the end of its answer does not end the server (%s)',
    async (transport) => {
      skipWithout(transport)
      const { server, lines } = await start({
        transport,
        handleRequest: (_request, response) => {
          response.end('a page')
          response.write('more')
        },
      })
      const response = await fetch(`http://127.0.0.1:${server.port}/`)
      expect(await response.text()).toBe('a page')
      expect(lines.find(({ event }) => event === 'request-failed')?.message).toContain('write after end')
    },
  )

  it('fails after it has set headers answers 500 without them', async () => {
    const { server } = await start({
      handleRequest: (_request, response) => {
        response.setHeader('Content-Length', 3)
        response.setHeader('Content-Encoding', 'gzip')
        throw new Error('no page')
      },
    })
    const response = await fetch(`http://127.0.0.1:${server.port}/`)
    expect([response.status, await response.text()]).toEqual([500, expect.stringContaining('log says why')])
  })
})

it('a server that closes waits until async functions and effects have saved what they should', async () => {
  const saved: string[] = []
  const slowly = (what: string) => new Promise<void>((resolve) => setTimeout(() => resolve(void saved.push(what)), 50))
  const { server } = await start(
    {},
    {
      ...walkerRules,
      onLeave: (room, player) => room.effect('save', player.seat),
      onDispose: () => slowly('left'),
      effects: { save: ({ data }) => slowly(`seat ${data}`) },
    },
  )
  await SocketPeer.join(server.url, walkers)
  await server.close()
  expect(saved.sort()).toEqual(['left', 'seat 1'])
})

it('a logger that fails does not end the server', async () => {
  const log = async (): Promise<void> => {
    throw new Error('the disk is full')
  }
  const { server } = await start({ log, logLevel: 'silent' })
  const peer = await SocketPeer.join(server.url, walkers)
  await peer.frames(2)
})
