/**
 * Counts the users of the native WebRTC library in a process. The last one must stop the library's threads, or the
 * process never exits. Server and client can run in one process without knowing of each other, so the count is stored
 * in an object that both can reach: `globalThis`.
 */

const COUNT = Symbol.for('tickmesh.webrtc.users')

/**
 * Counts one more user of the library. Returns a function that removes this user again, and calls `cleanup` if no other
 * user is left.
 */
export function useNative(holder: object, cleanup: () => void): () => void {
  const counts = holder as { [COUNT]?: number }
  counts[COUNT] = (counts[COUNT] ?? 0) + 1
  let used = true
  return () => {
    if (!used) return
    used = false
    counts[COUNT] = (counts[COUNT] ?? 1) - 1
    if (counts[COUNT] === 0) cleanup()
  }
}
