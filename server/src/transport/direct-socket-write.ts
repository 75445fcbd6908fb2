/**
 * Hands bytes to the operating system without Node's stream in between. The stream makes several objects for each
 * write, which costs more than encoding a small frame. What the system does not take at once goes through the stream.
 */
import { writeSync } from 'node:fs'
import { Socket } from 'node:net'
import type { Duplex } from 'node:stream'
import { TLSSocket } from 'node:tls'
import { otherRuntime } from '../platform/detect-js-runtime.ts'

const NONE = -1

/** Returns the socket's file descriptor. Negative if there is none to write to: with TLS, on Windows, outside of Node. */
export function descriptorOf(socket: Duplex): number {
  const isPlain = socket instanceof Socket && !(socket instanceof TLSSocket)
  if (!isPlain || otherRuntime() !== undefined) return NONE
  const { _handle: handle } = socket as { readonly _handle?: { readonly fd?: unknown } | null }
  return typeof handle?.fd === 'number' ? handle.fd : NONE
}

/** Writes as many of the first `length` bytes as the system takes without waiting, and returns their number. */
export function writeAtOnce(socket: Duplex, descriptor: number, bytes: Uint8Array, length: number): number {
  // Bytes that wait in the stream come first. And the descriptor of a closed socket may belong to another socket by now.
  if (descriptor < 0 || socket.writableLength > 0 || !socket.writable) return 0
  try {
    return writeSync(descriptor, bytes, 0, length)
  } catch {
    // The system's buffer is full, or the connection is broken. The stream deals with both.
    return 0
  }
}
