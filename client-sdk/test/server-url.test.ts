import { expect, it } from 'vitest'
import { withDefaultPath } from '../src/connection/default-path.ts'
import { serverUrl } from '../src/connection/server-url.ts'
import { join, lobby, spectate } from '../src/index.ts'
import { pond } from './pond-game.ts'

it.each([
  ['/tickmesh', 'http://localhost:5173/play/?room=7#top', 'ws://localhost:5173/tickmesh'],
  ['/tickmesh', 'https://play.example.com/', 'wss://play.example.com/tickmesh'],
  ['tickmesh', 'https://example.com/dots/index.html', 'wss://example.com/dots/tickmesh'],
  ['//eu.example.com/tickmesh', 'https://example.com/', 'wss://eu.example.com/tickmesh'],
  ['https://eu.example.com', undefined, 'wss://eu.example.com/'],
  ['http://localhost:8080/tickmesh', 'https://example.com/', 'ws://localhost:8080/tickmesh'],
  ['localhost:8080', 'http://localhost:5173/', 'ws://localhost:8080/'],
  ['localhost:8080', undefined, 'ws://localhost:8080/'],
  ['192.168.1.5:8080/tickmesh', 'http://localhost:5173/', 'ws://192.168.1.5:8080/tickmesh'],
  ['[::1]:8080', undefined, 'ws://[::1]:8080/'],
  ['play.example.com:443', 'https://example.com/', 'wss://play.example.com/'],
])('%s in the page %s means %s', (url, page, full) => {
  expect(serverUrl(url, page)).toBe(full)
})

// Saved sessions are found by the URL, so it must not change.
it.each(['ws://localhost:8080', 'wss://play.example.com/tickmesh/?a=b'])('leaves %s as it is', (url) => {
  expect(serverUrl(url, 'http://localhost/')).toBe(url)
})

it.each([
  ['/tickmesh', undefined],
  ['/tickmesh', 'file:///games/index.html'],
  ['mailto:ann@example.com', 'http://localhost/'],
])('rejects %s in the page %s, and says what to pass', (url, page) => {
  expect(() => serverUrl(url, page)).toThrow(`${url} is not the URL of a server. Pass one like ws://localhost:8080.`)
})

it.each([
  ['ws://localhost:8080', 'ws://localhost:8080/tickmesh'],
  ['wss://play.example.com/?a=b/c', 'wss://play.example.com/tickmesh?a=b/c'],
  ['ws://localhost:8080/play/', 'ws://localhost:8080/play'],
  ['ws://localhost:8080/play?a=b', 'ws://localhost:8080/play?a=b'],
])('the usual URL for %s is %s', (url, usual) => {
  expect(withDefaultPath(url)).toBe(usual)
})

it('join, spectate and lobby need a host where there is no page', async () => {
  const code = 'BAD_ARGUMENT'
  await expect(join(pond, '/tickmesh')).rejects.toMatchObject({ code })
  await expect(join(pond, { url: '/tickmesh', room: 'main' })).rejects.toMatchObject({ code })
  await expect(spectate(pond, '/tickmesh')).rejects.toMatchObject({ code })
  await expect(lobby(pond, ['/tickmesh'])).rejects.toMatchObject({ code })
})
