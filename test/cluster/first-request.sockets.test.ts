import { lobby } from '@tickmesh/client'
import { serve } from '@tickmesh/server'
import { expect, it, onTestFinished, vi } from 'vitest'
import { freePort } from '../../scripts/rigs/free-ports.ts'
import { walkerRules, walkers } from '../../server/test/test-game.ts'

it('a shard reserves seats as soon as it has joined, before any periodic task has run', async () => {
  vi.useFakeTimers({ toFake: ['setInterval'] })
  onTestFinished(() => void vi.useRealTimers())
  const host = '127.0.0.1'
  const keys = [Buffer.alloc(32, 7).toString('base64')]
  const cluster = { cluster: 'first', name: 'a', found: ['a'], keys, host, port: await freePort(), dashboard: false }
  const server = await serve(walkers, walkerRules, { host, port: 0, development: false, log: () => {}, cluster })
  onTestFinished(() => server.close())
  const hall = await lobby(walkers, `ws://${host}:${server.port}`)
  onTestFinished(() => hall.close())
  expect(await hall.create()).toMatchObject({ ticket: expect.stringMatching(/./) })
})
