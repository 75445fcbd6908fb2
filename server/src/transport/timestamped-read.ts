/**
 * Reads a TCP socket together with the time at which the kernel received the bytes (`SO_TIMESTAMPNS`). Node has no such
 * call, so this one goes to the C library through `node:ffi`. It allocates nothing, and an empty socket throws no error.
 */
import { withLinuxFfi } from '../platform/linux-ffi.ts'

// These numbers and the layouts below are those of Linux on x64 and arm64, with glibc and with musl.
const SOL_SOCKET = 1
const SO_TIMESTAMPNS = 35
const MSG_DONTWAIT = 0x40
const CLOCK_REALTIME = 0

// Where the C structures and their members are in `#words`. A pointer or size takes two words.
const MSGHDR = 0
const MSG_IOV = MSGHDR + 4
const MSG_IOVLEN = MSGHDR + 6
const MSG_CONTROL = MSGHDR + 8
const MSG_CONTROLLEN = MSGHDR + 10
const IOVEC = 14
const IOV_LEN = IOVEC + 2
const CMSGHDR = 18
const CMSG_TYPE = CMSGHDR + 3
/** Two `timespec`s: seconds, then nanoseconds. */
const RECEIVED = CMSGHDR + 4
const NOW = 26
const WORDS = 30
const CONTROL_BYTES = 32

const ON = Int32Array.of(1)

function openLibc() {
  return withLinuxFfi(({ dlopen, getRawPointer }) => {
    const { lib, functions } = dlopen(null, {
      setsockopt: { arguments: ['i32', 'i32', 'i32', 'pointer', 'u32'], return: 'i32' },
      recvmsg: { arguments: ['i32', 'u64', 'i32'], return: 'i32' },
      clock_gettime: { arguments: ['i32', 'u64'], return: 'i32' },
    })
    return { ...functions, lib, getRawPointer }
  })
}

type Libc = NonNullable<ReturnType<typeof openLibc>>

export class TimestampedRead {
  /** The kernel writes to this memory, so it must live as long as this object. */
  readonly buffer: Buffer
  readonly #libc: Libc
  readonly #words = new Int32Array(new ArrayBuffer(4 * WORDS))
  readonly #messageAt: bigint
  readonly #nowAt: bigint

  /** Returns undefined on other systems than Linux, on Bun and Deno, and without `node:ffi`. */
  static into(buffer: Buffer): TimestampedRead | undefined {
    const libc = openLibc()
    return libc && new TimestampedRead(buffer, libc)
  }

  private constructor(buffer: Buffer, libc: Libc) {
    this.buffer = buffer
    this.#libc = libc
    const start = libc.getRawPointer(this.#words)
    const addressOf = (word: number): bigint => start + BigInt(4 * word)
    const longs = new BigUint64Array(this.#words.buffer)
    longs[MSG_IOV / 2] = addressOf(IOVEC)
    longs[MSG_IOVLEN / 2] = 1n
    longs[MSG_CONTROL / 2] = addressOf(CMSGHDR)
    longs[IOVEC / 2] = libc.getRawPointer(buffer)
    longs[IOV_LEN / 2] = BigInt(buffer.length)
    this.#messageAt = addressOf(MSGHDR)
    this.#nowAt = addressOf(NOW)
  }

  /** Asks the kernel to timestamp what this socket receives. Returns false if it refuses. */
  enable(descriptor: number): boolean {
    return this.#libc.setsockopt(descriptor, SOL_SOCKET, SO_TIMESTAMPNS, ON, ON.byteLength) === 0
  }

  /**
   * Reads into `buffer`, and returns the number of bytes. 0 or less: there are none, or the connection has ended.
   * Otherwise sets for how long the last of them has waited, or NaN if the kernel has not said so.
   */
  read(descriptor: number, result: { waitedMs: number }): number {
    const words = this.#words
    words[MSG_CONTROLLEN] = CONTROL_BYTES
    words[CMSG_TYPE] = 0
    const length = this.#libc.recvmsg(descriptor, this.#messageAt, MSG_DONTWAIT)
    if (length <= 0) return length
    this.#libc.clock_gettime(CLOCK_REALTIME, this.#nowAt)
    // The low words are enough for a difference.
    const seconds = ((words[NOW] ?? 0) - (words[RECEIVED] ?? 0)) | 0
    result.waitedMs = seconds * 1e3 + ((words[NOW + 2] ?? 0) - (words[RECEIVED + 2] ?? 0)) / 1e6
    if (words[CMSG_TYPE] !== SO_TIMESTAMPNS) result.waitedMs = Number.NaN
    return length
  }
}
