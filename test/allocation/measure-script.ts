/** Starts a process that measures allocations, and returns its figures. */
import { spawnSync } from 'node:child_process'
import { fileURLToPath } from 'node:url'
import { SOURCE_FLAGS } from '../../scripts/rigs/source-flags.ts'

/** How many bytes a tick with 16 players may allocate. */
export const BYTES_GOAL = 64
const YOUNG_MB = 64

const FLAGS = [
  // V8 can allocate for an imported value where it would not in a bundle.
  ...SOURCE_FLAGS,
  '--expose-gc',
  `--min-semi-space-size=${YOUNG_MB}`,
  `--max-semi-space-size=${YOUNG_MB}`,
  // V8 compiles in the main thread. So a function is optimized at the same tick, however busy the machine is.
  '--no-concurrent-recompilation',
  // See `newObjectBytes`.
  '--no-allocation-site-pretenuring',
]

/** Runs a script that measures allocations, and returns the JSON of its last line. */
export function measureScript<Result>(script: URL, args: readonly string[] = []): Result {
  const { stdout, status } = spawnSync(process.execPath, [...FLAGS, fileURLToPath(script), ...args], {
    encoding: 'utf8',
    stdio: ['ignore', 'pipe', 'inherit'],
  })
  if (status !== 0)
    throw new Error(
      `the process that measures allocations failed with exit code ${status}. Fix the error that it printed above.`,
    )
  return JSON.parse(stdout.trim().split('\n').at(-1) ?? '{}')
}
