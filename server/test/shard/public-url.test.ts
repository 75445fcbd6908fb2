import { expect, it } from 'vitest'
import { directUrl } from '../../src/connections/listen-url.ts'
import { publicUrl } from '../../src/shard/public-url.ts'

it.each([
  ['wss://game-1.example', 'wss://game-1.example/tickmesh'],
  ['wss://game-1.example/', 'wss://game-1.example/tickmesh'],
  ['wss://game-1.example/tickmesh', 'wss://game-1.example/tickmesh'],
  ['https://game.example/eu-1/', 'wss://game.example/eu-1/'],
  ['http://10.0.0.4:8081', 'ws://10.0.0.4:8081/tickmesh'],
  ['WSS://Game.Example:8443', 'wss://game.example:8443/tickmesh'],
  ['ws://[2001:db8::1]:8081', 'ws://[2001:db8::1]:8081/tickmesh'],
  ['wss://game.example?shard=2', 'wss://game.example/tickmesh?shard=2'],
])('players of a shard with the public URL %s connect at %s', (given, url) => {
  expect(publicUrl(given, '/tickmesh')).toBe(url)
})

it('a public URL without a path gets the path of the server, however the server writes it', () => {
  for (const path of ['/play', 'play', 'play/']) expect(publicUrl('wss://a.example', path)).toBe('wss://a.example/play')
  expect(publicUrl('wss://a.example', '/')).toBe('wss://a.example/')
  expect(directUrl('::1', { port: 8080, path: 'play/', tls: false })).toBe('ws://[::1]:8080/play')
})

it.each([
  'game-1.example',
  'game-1.example:8081',
  'localhost:8081',
  '',
  'wss:/game.example',
  'wss://',
  'wss:///tickmesh',
  'ftp://game.example',
  'wss://game.example, wss://other.example',
  ' wss://game.example',
  'wss://game.example\n',
  'wss://game.example/#eu',
  'wss://game.example#',
  'wss://ada@game.example',
  'wss://game.example:99999',
  'wss://game.example:0',
  'ws://0.0.0.0:8081',
  'ws://[::]:8081',
  `wss://game.example/${'x'.repeat(600)}`,
])('"%s" is refused as a public URL', (given) => {
  expect(() => publicUrl(given, '/tickmesh')).toThrow(/public URL.*Write it like wss:\/\/game-1\.example/s)
})

it('an error about a public URL does not repeat the password in it', () => {
  expect(() => publicUrl('wss://ada:secret@game.example', '/')).toThrow(/^(?!.*secret).*user name/s)
})
