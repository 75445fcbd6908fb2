/**
 * The real clock and timers, in pages and in Node. What is due at once does not use `setTimeout`, because browsers
 * delay that by up to 4 ms, and in hidden tabs by a second or more.
 */
import type { Cancel, Scheduler } from '@tickmesh/shared/internal'

export const realTime: Scheduler = {
  now: () => performance.now(),
  at(timeMs, run) {
    const leftMs = timeMs - performance.now()
    if (leftMs <= 0) return soon(run)
    const timeout = setTimeout(run, Math.ceil(leftMs))
    return () => clearTimeout(timeout)
  },
}

interface Call {
  /** Undefined if the call was cancelled. */
  run: (() => void) | undefined
}

const waiting: Call[] = []
let channel: MessageChannel | undefined

function soon(run: () => void): Cancel {
  const call: Call = { run }
  waiting.push(call)
  wake()
  return () => {
    call.run = undefined
  }
}

function wake(): void {
  // In Node, an open channel would keep the process from ending.
  if (typeof setImmediate === 'function') {
    setImmediate(runNext)
    return
  }
  if (channel === undefined) {
    channel = new MessageChannel()
    channel.port1.onmessage = runNext
  }
  channel.port2.postMessage(undefined)
}

function runNext(): void {
  waiting.shift()?.run?.()
}
