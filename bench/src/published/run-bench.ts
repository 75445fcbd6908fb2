/** Runs another bench in a process of its own, so that its crash, hang or garbage cannot affect the next one. */
import { spawn } from 'node:child_process'
import { once } from 'node:events'
import { createInterface } from 'node:readline'
import { fileURLToPath } from 'node:url'
import { SOURCE_FLAGS } from '../../../scripts/rigs/source-flags.ts'

const MAIN = fileURLToPath(new URL('../main.ts', import.meta.url))
/** Benches print their progress, so one that is silent for this long hangs. */
const MAX_SILENCE_MS = 240_000

/** Resolves with the bench's JSON. It ignores the exit code, which is also 1 if only one row is invalid. */
export async function runBench(command: string, node: { path: string; env: NodeJS.ProcessEnv }): Promise<object> {
  // The process group lets us also end the servers that a crashed bench leaves behind.
  const child = spawn(node.path, [...SOURCE_FLAGS, '--expose-gc', MAIN, ...command.split(' '), '--json'], {
    stdio: ['ignore', 'pipe', 'inherit'],
    detached: true,
    env: node.env,
  })
  const killGroup = () => {
    try {
      if (child.pid !== undefined) process.kill(-child.pid, 'SIGKILL')
    } catch {
      // All its processes have ended already.
    }
  }
  const interrupt = () => {
    killGroup()
    process.exit(1)
  }
  let failure = 'ended without a result'
  const watchdog = setTimeout(() => {
    failure = `printed nothing for ${MAX_SILENCE_MS / 1000} s`
    killGroup()
  }, MAX_SILENCE_MS)
  let json: string | undefined
  createInterface(child.stdout).on('line', (line) => {
    watchdog.refresh()
    // A server's log lines are JSON, too.
    if (line.startsWith('{"') && !line.startsWith('{"level"')) json = line
    else console.log(line)
  })
  child.once('exit', killGroup)
  process.on('SIGINT', interrupt).on('SIGTERM', interrupt)
  try {
    await once(child, 'close')
  } finally {
    clearTimeout(watchdog)
    process.off('SIGINT', interrupt).off('SIGTERM', interrupt)
  }
  if (json === undefined) throw new Error(`"${command}" ${failure}. See its output above.`)
  return JSON.parse(json)
}
