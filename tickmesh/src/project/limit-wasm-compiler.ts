import { setFlagsFromString } from 'node:v8'
import { otherRuntime } from '@tickmesh/server/internal'
import { hasRapier } from './installed-rapier.ts'

/** The Node of the deployed image. Other versions name these flags differently, and print an error for an unknown one. */
const NODE = '24.'
const FLAGS = ['--wasm-num-compilation-tasks=1', '--no-wasm-loop-unrolling', '--no-wasm-inlining']

/**
 * V8 optimizes Rapier's large functions on several threads at once, and `malloc` keeps that memory. These flags lower
 * the peak, and leave a physics step as fast. Call this before Rapier loads.
 */
export function limitWasmCompiler(): void {
  if (otherRuntime() !== undefined || !process.versions.node.startsWith(NODE)) return
  if (!hasRapier(import.meta.url)) return
  // The operator's own flags win.
  if (!process.execArgv.some((flag) => flag.includes('wasm'))) for (const flag of FLAGS) setFlagsFromString(flag)
}
