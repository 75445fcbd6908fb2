/**
 * Runs test files in two lanes side by side. Tests in real time mostly wait, but need a core at once when
 * they wake. Those that only compute or build have a lower priority, and use the rest of the cores' time.
 */
import { fork } from 'node:child_process'
import { once } from 'node:events'
import { closeSync, mkdtempSync, openSync, rmSync } from 'node:fs'
import { getPriority, setPriority, tmpdir } from 'node:os'
import { join } from 'node:path'
import { projectOf, type Sources, type TestFile } from '../rigs/test-files.ts'
import type { LaneMessage } from './lane-process.ts'
import { installProgramsFor } from './needed-programs.ts'
import { OUTPUT_FOLDER } from './results.ts'

/** How much each lane adds to its nice value. With more, builds would starve beside a 3D page. */
const NICENESS = { sockets: 0, browser: 0, computing: 5, alone: 0 }
/** These measure ticks or delays in real time, or allow no missed probe, so they run after all others. */
const ALONE = /\/(hostile|latency|overload|rooms|press-to-frame|failover|processes|serf|rolling-restart)\.\w+\.prove\./

type Lane = keyof typeof NICENESS

export function laneOf(file: TestFile): Lane {
  if (ALONE.test(file.path)) return 'alone'
  return file.needs === 'nothing' || projectOf(file) === 'computing' ? 'computing' : file.needs
}

interface RunOptions {
  readonly sources: Sources
  /** A mode of vitest.config.ts. */
  readonly mode: string
  readonly onMessage: (message: LaneMessage) => void
  readonly signal: AbortSignal | undefined
}

/** Resolves when all lanes have ended. Each writes Vitest's own output to a log. */
export async function runLanes(files: readonly TestFile[], options: RunOptions): Promise<void> {
  const { sources, mode, onMessage, signal } = options
  installProgramsFor(files, sources)
  const compileCache = mkdtempSync(join(tmpdir(), 'tickmesh-compiled-'))

  async function runLane(lane: Lane): Promise<void> {
    const own = files.filter((file) => laneOf(file) === lane)
    if (own.length === 0 || signal?.aborted) return
    const log = openSync(join(OUTPUT_FOLDER, `${lane}.log`), 'w')
    const env = { ...process.env, NODE_COMPILE_CACHE: compileCache }
    // vitest.config.ts looks for the argument `run`.
    const child = fork(new URL('lane-process.ts', import.meta.url), ['run'], {
      env,
      stdio: ['ignore', log, log, 'ipc'],
    })
    if (child.pid !== undefined) setPriority(child.pid, Math.min(19, getPriority() + NICENESS[lane]))
    const stop = () => child.connected && child.disconnect()
    signal?.addEventListener('abort', stop)
    child.on('message', onMessage).send({ paths: own.map(({ path }) => path), mode })
    await Promise.all([once(child, 'exit'), once(child, 'disconnect')])
    signal?.removeEventListener('abort', stop)
    closeSync(log)
  }

  try {
    // Beside each other, clusters lose their leases and browsers drop frames.
    await Promise.all([runLane('computing'), runLane('sockets').then(() => runLane('browser'))])
    await runLane('alone')
  } finally {
    rmSync(compileCache, { recursive: true, force: true })
  }
}
