import { expect, it } from 'vitest'
import { startOptions } from '../../src/project/load-built-game.ts'

it('flags and variables of `tickmesh start` win over the options of src/server.ts', () => {
  const own = { port: 3000, host: 'localhost', limits: { idleMs: 900 } }
  expect(startOptions(own, [], {})).toEqual(own)
  expect(startOptions({}, [], {})).toEqual({ port: 8080 })
  expect(startOptions(own, ['--max-connections', '9'], { PORT: '80' })).toEqual({
    port: 80,
    host: 'localhost',
    limits: { idleMs: 900, maxConnections: 9 },
  })
})

it('a port that src/server.ts leaves undefined is 8080', () => {
  // A game's own TypeScript settings may allow that, such as for a variable that is not set.
  const own: object = { port: undefined }
  expect(startOptions(own, [], {}).port).toBe(8080)
})

it('`tickmesh start` names a wrong flag, and the right one', () => {
  expect(() => startOptions({}, ['--trusted-proxy', 'loopback'], {})).toThrow('Did you mean --trusted-proxies?')
})
