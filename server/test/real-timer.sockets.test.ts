/** Tests the timer of the tick loop with Node's own timers. Only its accuracy is tested in virtual time. */
import { once } from 'node:events'
import { type AddressInfo, connect, createServer } from 'node:net'
import { describe, expect, it, onTestFinished, vi } from 'vitest'
import { eventLoopWait } from '../src/platform/event-loop-wait.ts'
import { RealTickTimer } from '../src/real-timer.ts'

const wake = (timer: RealTickTimer, timeMs: number): Promise<number> =>
  new Promise((resolve) => timer.wakeAt(timeMs, () => resolve(timer.nowMs())))

const AHEAD_MS = Array.from({ length: 60 }, (_, n) => 3 + (n % 7) * 1.3)

/** Virtual time, in which waits end late as they do on Linux. Reading the clock takes a moment, too. */
function useLateTimeouts(): void {
  const realTimeout = setTimeout
  let nowMs = 0
  vi.spyOn(globalThis, 'setTimeout').mockImplementation((run, ms = 0, ...args) => {
    // Other test files share this process. The tick timer's own timeouts have an argument.
    if (args.length === 0) return realTimeout(run, ms)
    nowMs += ms + 1
    return realTimeout(run, 0, ...args)
  })
  vi.spyOn(performance, 'now').mockImplementation(() => {
    nowMs += 0.005
    return nowMs
  })
  vi.spyOn(Atomics, 'wait').mockImplementation((_array, _index, _value, ms = 0) => {
    nowMs += ms + 0.055
    return 'timed-out'
  })
  onTestFinished(() => {
    vi.restoreAllMocks()
  })
}

describe('the real tick timer', () => {
  it('is never early', async () => {
    const timer = new RealTickTimer({ maxShare: 1, loadWait: eventLoopWait })
    for (const aheadMs of AHEAD_MS) {
      const timeMs = timer.nowMs() + aheadMs
      expect(await wake(timer, timeMs)).toBeGreaterThanOrEqual(timeMs)
    }
  })

  it('is accurate to a tenth of a millisecond, although timeouts end a millisecond late', async () => {
    useLateTimeouts()
    const timer = new RealTickTimer({ maxShare: 1 })
    for (const aheadMs of AHEAD_MS) {
      const timeMs = timer.nowMs() + aheadMs
      expect(Math.abs((await wake(timer, timeMs)) - timeMs)).toBeLessThan(0.1)
    }
  })

  it.each([
    ['takes one long nap if no socket gets ready', 1, 0],
    ['takes short naps once a socket has ended the long one', 0.1, 3],
  ])('%s', async (_name, sleptShare, shortNaps) => {
    useLateTimeouts()
    const sleep = vi.mocked(Atomics.wait).getMockImplementation()
    const wait = vi.fn((ms: number) => void sleep?.(new BigInt64Array(), 0, 0n, ms * sleptShare))
    const timer = new RealTickTimer({ loadWait: () => wait })
    const timeMs = timer.nowMs() + 10.1
    expect(Math.abs((await wake(timer, timeMs)) - timeMs)).toBeLessThan(0.1)
    expect([wait.mock.calls.length, vi.mocked(Atomics.wait).mock.calls.length]).toEqual([1, shortNaps])
  })

  it('also works without naps, and calls back soon for a past time, but not from inside the call', async () => {
    const timer = new RealTickTimer({ precisionMs: 0 })
    const timeMs = timer.nowMs() + 5
    expect((await wake(timer, timeMs)) - timeMs).toBeGreaterThan(-2)
    let woken = false
    const past = new Promise<void>((resolve) =>
      timer.wakeAt(timer.nowMs() - 100, () => {
        woken = true
        resolve()
      }),
    )
    expect(woken).toBe(false)
    await past
  })

  it('naps only for urgent wake-ups once its share of the core is used up', () => {
    const timer = new RealTickTimer()
    const nowMs = timer.nowMs()
    while (timer.nap(0, nowMs));
    expect([timer.nap(0, nowMs + 1_000), timer.nap(0, nowMs + 1_000, true)]).toEqual([false, true])
    expect(timer.nap(0, nowMs + 6_000)).toBe(true)
    expect(new RealTickTimer({ precisionMs: 0 }).nap(0, nowMs, true)).toBe(false)
  })

  it('does not call back after it was cancelled', async () => {
    const timer = new RealTickTimer({ maxShare: 1 })
    let woken = 0
    for (const aheadMs of [-1, 0.5, 1.5, 5]) timer.wakeAt(timer.nowMs() + aheadMs, () => woken++)()
    await wake(timer, timer.nowMs() + 12)
    expect(woken).toBe(0)
  })
})

it.runIf(process.platform === 'linux')('a long nap lasts its time, but ends when a socket is ready', async () => {
  const wait = eventLoopWait()
  const server = createServer((socket) => socket.resume()).listen(0, '127.0.0.1')
  await once(server, 'listening')
  const client = connect((server.address() as AddressInfo).port, '127.0.0.1')
  onTestFinished(() => void [client.destroy(), server.close()])
  await Promise.all([once(server, 'connection'), once(client, 'connect')])
  // Other sockets of the test's process may end a wait, too.
  for (let sleptMs = 0; sleptMs < 2;) {
    await new Promise((resolve) => setImmediate(resolve))
    const startMs = performance.now()
    wait?.(2)
    sleptMs = performance.now() - startMs
  }
  client.write('x')
  // If these waits lasted, the test would time out.
  for (let n = 0; n < 100; n++) wait?.(999)
  expect(wait).toBeDefined()
})

it('a wake-up that is far behind waits some turns of the event loop while clients connect, but not for ever', async () => {
  const turnsBefore = async (connects: boolean): Promise<number> => {
    const timer = new RealTickTimer()
    let [turns, hasRun] = [0, false]
    timer.wakeAt(timer.nowMs() - 100, () => (hasRun = true))
    for (; !hasRun; turns++) {
      if (connects) timer.clientCame()
      await new Promise((resolve) => setImmediate(resolve))
    }
    return turns
  }
  expect((await turnsBefore(true)) - (await turnsBefore(false))).toBe(8)
})
