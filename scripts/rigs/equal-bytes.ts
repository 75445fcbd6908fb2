/**
 * Lets `toEqual` see at once that two typed arrays have the same bytes. Without this, large arrays take seconds.
 * All other values, also arrays that differ, are compared as usual.
 */
import { expect } from 'vitest'

const bytesOf = ({ buffer, byteOffset, byteLength }: ArrayBufferView) => Buffer.from(buffer, byteOffset, byteLength)

function haveSameBytes(a: unknown, b: unknown): true | undefined {
  if (!ArrayBuffer.isView(a) || !ArrayBuffer.isView(b) || a.constructor !== b.constructor) return undefined
  // An array whose buffer was transferred is empty, and cannot be read.
  return (a.byteLength > 0 && b.byteLength > 0 && bytesOf(a).equals(bytesOf(b))) || undefined
}

// Vitest runs this file before each test file, also where those share a process.
const IS_ADDED = Symbol.for('tickmesh.equal-bytes')
if (!(IS_ADDED in globalThis)) expect.addEqualityTesters([haveSameBytes])
Reflect.set(globalThis, IS_ADDED, true)
