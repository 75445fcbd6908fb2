/**
 * Sends from one fixed buffer with `sendmsg`, through `node:ffi`. Unlike `fs.writeSync`, that skips the file layers of Node
 * and of the kernel, and a full socket throws no error. `send` would be slower: Node allocates for its fourth argument.
 */
import { withLinuxFfi } from '../platform/linux-ffi.ts'

const MSG_DONTWAIT = 0x40
const MSG_NOSIGNAL = 0x4000

// Where the members of a `msghdr` and of its `iovec` are, in units of 8 bytes.
const MSG_IOV = 2
const MSG_IOVLEN = 3
const IOV_BASE = 7
const IOV_LEN = 8

/** Sends as many of the buffer's first `length` bytes as the system takes at once, and returns their number. */
export type BufferSend = (descriptor: number, length: number) => number

/** The caller must keep `buffer` as long as the result. Returns undefined if this system has no such call. */
export function sendFrom(buffer: Buffer): BufferSend | undefined {
  return withLinuxFfi(({ dlopen, getRawPointer }) => {
    const libc = dlopen(null, { sendmsg: { arguments: ['i32', 'u64', 'i32'], return: 'i32' } })
    const longs = new BigUint64Array(new ArrayBuffer(8 * (IOV_LEN + 1)))
    const words = new Int32Array(longs.buffer)
    const messageAt = getRawPointer(longs)
    longs[MSG_IOV] = messageAt + BigInt(8 * IOV_BASE)
    longs[MSG_IOVLEN] = 1n
    longs[IOV_BASE] = getRawPointer(buffer)
    const maxLength = buffer.length
    return (descriptor, length) => {
      words[2 * IOV_LEN] = Math.min(length, maxLength)
      return Math.max(0, libc.functions.sendmsg(descriptor, messageAt, MSG_DONTWAIT | MSG_NOSIGNAL))
    }
  })
}
