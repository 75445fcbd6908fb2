/** Waits for the event loop's sockets with a timeout in nanoseconds. The event loop itself counts whole milliseconds. */
import { withLinuxFfi } from './linux-ffi.ts'

/** Blocks for `ms`, less than 1,000, or until the event loop has something to read or write. */
export type EventLoopWait = (ms: number) => void

const POLLIN = 1

/** Returns undefined if this system has no such wait. */
export function eventLoopWait(): EventLoopWait | undefined {
  return withLinuxFfi(({ dlopen, getCurrentEventLoop, getRawPointer }) => {
    const { functions } = dlopen(null, {
      uv_backend_fd: { arguments: ['pointer'], return: 'i32' },
      ppoll: { arguments: ['u64', 'u64', 'u64', 'u64'], return: 'i32' },
    })
    // A `pollfd` in two words, then a `timespec` in four. The loop's epoll descriptor is readable while any event waits.
    const words = new Int32Array(new ArrayBuffer(24))
    words.set([functions.uv_backend_fd(getCurrentEventLoop()), POLLIN])
    const descriptorAt = getRawPointer(words)
    const timeoutAt = descriptorAt + 8n
    return (ms) => {
      words[4] = ms * 1e6
      functions.ppoll(descriptorAt, 1n, timeoutAt, 0n)
    }
  })
}
