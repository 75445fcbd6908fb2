import { expect, it } from 'vitest'
import { readBenchOptions } from '../../src/cli/bench-options.ts'

it.each([
  [['--no-webrtc'], 'Add --players'],
  [['--url', 'localhost:8080', '--no-keep-matches'], 'runs already'],
  [['--player', '5'], 'npx tickmesh bench --help'],
  [['--players', '0'], 'from 1 to 20000'],
  [['--players', '5', '--max-seconds', '3'], 'one step needs 10'],
  [['--players', '5', '--only', 'webrtc 1 1 1'], 'real sockets'],
  [['--only', 'websocket 100 0 100'], 'loss of up to 30 percent'],
  [['--only', ''], 'websocket 150 20 2'],
  [['--url', 'ftp://localhost'], 'must be like'],
  [['--url', 'localhost:8080', '--room-options', '{}'], 'leave out --url'],
  [['--html', 'no/such/folder/report.html'], 'cannot be written'],
  [['--out', '.'], 'cannot be written'],
])('bench refuses %j before it starts', (args, remedy) => {
  expect(() => readBenchOptions(args)).toThrow(remedy)
})

it('a load test of a running server is bounded without options, and takes the address of the page', () => {
  expect(readBenchOptions(['--url', 'https://localhost:8443']).load).toMatchObject({
    url: 'wss://localhost:8443/tickmesh',
    maxPlayers: 100,
    maxSeconds: 180,
  })
})
