/** Gives access to the few calls of Linux that Node lacks. They only save CPU time, so each caller must work without. */
import type * as Ffi from 'node:ffi'
import { otherRuntime } from './detect-js-runtime.ts'

/**
 * Returns what `open` makes of `node:ffi`, which it may use with the constants and layouts of Linux on x64 and arm64.
 * Returns undefined on other systems, on Bun and Deno, and if the module or a C function is missing or forbidden.
 */
export function withLinuxFfi<T>(open: (ffi: typeof Ffi) => T): T | undefined {
  if (process.platform !== 'linux' || !['x64', 'arm64'].includes(process.arch) || otherRuntime() !== undefined) return
  const { emitWarning } = process
  // Node warns that the module is experimental, which an operator can do nothing about.
  process.emitWarning = () => {}
  try {
    return open(process.getBuiltinModule('node:ffi'))
  } catch {
    return undefined
  } finally {
    process.emitWarning = emitWarning
  }
}
