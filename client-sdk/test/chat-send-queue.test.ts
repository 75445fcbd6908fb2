import { VirtualScheduler } from '@tickmesh/shared/internal'
import { expect, it } from 'vitest'
import { ChatSendQueue } from '../src/lobby/chat-send-queue.ts'

function chat() {
  const scheduler = new VirtualScheduler()
  const host = { now: () => scheduler.now(), at: scheduler.at.bind(scheduler), random: () => 0.5 }
  const lobby = { isConnected: true }
  const sent: { readonly text: string; readonly atMs: number }[] = []
  const lines: ChatSendQueue = new ChatSendQueue(host, (message) => {
    if (!lobby.isConnected) return false
    const { text, n } = message as { text: string; n: number }
    sent.push({ text, atMs: scheduler.now() })
    scheduler.at(scheduler.now() + 10, () => lines.confirmed(n))
    return true
  })
  const run = (ms: number) => scheduler.runUntil(scheduler.now() + ms)
  return { lobby, sent, lines, run }
}

it('twenty chat lines at once all arrive, in order, no faster than the lobby accepts them', () => {
  const { sent, lines, run } = chat()
  for (let n = 0; n < 20; n++) lines.say('all', `${n}`)
  expect(sent).toHaveLength(5)
  run(10_000)
  expect(sent.map(({ text }) => text)).toEqual(Array.from({ length: 20 }, (_, n) => `${n}`))
  // The lobby accepts six at once, and then two a second.
  sent.forEach(({ atMs }, n) => {
    expect(n).toBeLessThan(6 + (atMs * 2) / 1000)
  })
})

it('chat lines wait while the lobby is not connected', () => {
  const { lobby, sent, lines, run } = chat()
  lobby.isConnected = false
  lines.say('all', 'hello')
  run(5_000)
  expect(sent).toEqual([])
  lobby.isConnected = true
  lines.connected()
  expect(sent).toHaveLength(1)
})

it('a chat line that is too long, or the 101st that waits, is refused at once', () => {
  const { lobby, lines } = chat()
  expect(() => lines.say('all', 'x'.repeat(301))).toThrow('BAD_ARGUMENT')
  lobby.isConnected = false
  for (let n = 0; n < 100; n++) lines.say('all', `${n}`)
  expect(() => lines.say('all', 'more')).toThrow('TOO_FAST')
})
