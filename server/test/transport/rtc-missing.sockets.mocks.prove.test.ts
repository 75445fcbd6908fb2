/** A server on a platform for which `node-datachannel` has no build. */
import { expect, it, onTestFinished, vi } from 'vitest'
import { type LogLine, serve } from '../../src/index.ts'
import { walkerRules, walkers } from '../test-game.ts'

vi.mock('node-datachannel', () => Promise.reject(new Error('no build')))

const host = '127.0.0.1'

it("starts with webrtc: 'auto', and says why players get WebSockets", async () => {
  const lines: LogLine[] = []
  const server = await serve(walkers, walkerRules, { host, webrtc: 'auto', log: (line) => lines.push(line) })
  onTestFinished(() => server.close())
  expect(lines.filter(({ event }) => event === 'webrtc-failed')).toMatchObject([
    { level: 'warn', message: expect.stringContaining('needs node-datachannel') },
  ])
  const answer = await fetch(`http://${host}:${server.port}/tickmesh/rtc`, { method: 'POST' })
  expect(await answer.json()).toEqual({ webrtc: false })
})

it('does not start with webrtc: true', async () => {
  await expect(serve(walkers, walkerRules, { host, webrtc: true })).rejects.toMatchObject({ code: 'BAD_STATE' })
})
