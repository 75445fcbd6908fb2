/**
 * Runs test files in two Vitest processes side by side. Tests in real time mostly wait, but need a core at once when
 * they wake. Those that only compute or build have a lower priority, and use the rest of the cores' time.
 */
import { fork } from 'node:child_process'
import { once } from 'node:events'
import { closeSync, openSync } from 'node:fs'
import { getPriority, setPriority } from 'node:os'
import { join } from 'node:path'
import { nodeOf } from '../rigs/other-node.ts'
import { projectOf, type Sources, type TestFile } from '../rigs/test-files.ts'
import type { LaneMessage } from './lane-process.ts'
import { installProgramsFor } from './needed-programs.ts'
import { OUTPUT_FOLDER } from './results.ts'

/** How much each lane adds to its nice value. With more, builds would starve beside a 3D page. */
const NICENESS = { sockets: 0, browser: 0, computing: 5, virtual: 5, alone: 0 }
/** These measure ticks or delays in real time, or allow no missed probe, so they run after all others. */
const ALONE = /\/(hostile|latency|overload|rooms|press-to-frame|failover|processes|serf|rolling-restart)\.\w+\.prove\./
/**
 * The allocation limits and the native code of uWebSockets.js are for Node 20. On Node 24, `closing-rooms` has once found
 * a room that was not collected, for an unknown reason.
 */
const ON_OWN_NODE = /\/(closing-rooms|garbage|loading-uws)\.test\./
/** The version in the images of `tickmesh deploy`. It simulates a match in less CPU time than Node 20. */
const FAST_NODE = 24

type Lane = keyof typeof NICENESS

export function laneOf(file: TestFile): Lane {
  if (ALONE.test(file.path)) return 'alone'
  if (ON_OWN_NODE.test(file.path) || projectOf(file) === 'computing') return 'computing'
  return file.needs === 'nothing' ? 'virtual' : file.needs
}

/** Only the long tests in virtual time get another Node. The quick ones and those in real time test this machine's. */
async function nodeFor(lane: Lane, mode: string): Promise<string> {
  if (lane !== 'virtual' || mode === 'test' || Number.parseInt(process.versions.node, 10) >= FAST_NODE)
    return process.execPath
  return nodeOf(String(FAST_NODE)).catch((error: Error) => {
    console.error(`The tests in virtual time run on Node ${process.versions.node}, and take longer. ${error.message}`)
    return process.execPath
  })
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
  async function runLane(lane: Lane): Promise<void> {
    const own = files.filter((file) => laneOf(file) === lane)
    if (own.length === 0 || signal?.aborted) return
    installProgramsFor(own, sources)
    const execPath = await nodeFor(lane, mode)
    const paths = own.map(({ path }) => path)
    const log = openSync(join(OUTPUT_FOLDER, `${lane}.log`), 'w')
    // vitest.config.ts looks for the argument `run`.
    const child = fork(new URL('lane-process.ts', import.meta.url), ['run'], {
      execPath,
      stdio: ['ignore', log, log, 'ipc'],
    })
    closeSync(log)
    if (child.pid !== undefined) setPriority(child.pid, Math.min(19, getPriority() + NICENESS[lane]))
    const stop = () => child.connected && child.disconnect()
    signal?.addEventListener('abort', stop)
    child.on('message', onMessage).send({ paths, mode })
    await Promise.all([once(child, 'exit'), once(child, 'disconnect')])
    signal?.removeEventListener('abort', stop)
  }
  // Beside each other, clusters lose their leases and browsers drop frames.
  await Promise.all([
    runLane('computing').then(() => runLane('virtual')),
    runLane('sockets').then(() => runLane('browser')),
  ])
  await runLane('alone')
}
