import { expect, it, onTestFinished, vi } from 'vitest'
import { run } from '../src/soak/webrtc.ts'

it('the WebRTC soak leaves no peer behind, and measures both transports', { timeout: 300_000 }, async () => {
  const log = vi.spyOn(console, 'log').mockImplementation(() => {})
  onTestFinished(() => log.mockRestore())
  await run(['--joins', '40', '--rounds', '1', '--players', '2', '--seconds', '1', '--json'])
  const { memory, cpu } = JSON.parse(log.mock.lastCall?.[0])
  expect(memory).toMatchObject([{ joins: 40, peers: 0, errors: 0 }])
  expect(cpu).toHaveLength(4)
  for (const { msPerPlayerSecond } of cpu) expect(msPerPlayerSecond).toBeGreaterThan(0)
})
