/**
 * Stops this program when npm ends. `npx tickmesh start` runs npm, which starts a shell, which starts this program. A
 * signal for npm ends npm or the shell, and never gets here. The server would go on, and keep its port.
 */
import { execFileSync } from 'node:child_process'
import { fstatSync, readFileSync, statSync } from 'node:fs'
import { devNull } from 'node:os'
import { isRunning } from '../processes/is-process-running.ts'

const IS_WINDOWS = process.platform === 'win32'
const POLL_EVERY_MS = 500
const SIGNALS = ['SIGTERM', 'SIGINT'] as const
/** npm, and at most two shells below it. */
const MAX_ANCESTORS = 3

interface Ancestor {
  readonly name: string
  readonly parent: number
}

/**
 * Sends SIGTERM to this process once npm, or a shell between npm and this process, has ended. A script may start the
 * server in the background (`tickmesh start &`), to leave it running.
 */
export function stopWithNpm(): void {
  const { ppid } = process
  if (process.env.npm_lifecycle_event === undefined || (!IS_WINDOWS && isInBackground(ppid))) return
  // Windows ends the shell with npm, and goes on naming it as the parent.
  const ancestors = IS_WINDOWS ? [ppid] : processesUpToNpm(ppid)
  const looking = setInterval(() => {
    if (process.ppid === ppid && ancestors.every(isRunning)) return
    clearInterval(looking)
    // On Windows, a real signal would end this process at once, without its saves.
    if (IS_WINDOWS) process.emit('SIGTERM', 'SIGTERM')
    else process.kill(process.pid, 'SIGTERM')
  }, POLL_EVERY_MS)
  looking.unref()
  // A second signal would end the server at once, although players may finish.
  for (const signal of SIGNALS) process.once(signal, () => clearInterval(looking))
}

/**
 * A shell gives no input to what it starts in the background. If the shell has none itself, as in CI, that says nothing.
 * Only Linux shows the shell's input.
 */
function isInBackground(shell: number): boolean {
  try {
    const none = statSync(devNull).rdev
    if (fstatSync(0).rdev !== none) return false
    return process.platform !== 'linux' || statSync(`/proc/${shell}/fd/0`).rdev !== none
  } catch {
    return false
  }
}

/** Empty if npm is not found. Then only the end of this program's parent counts. */
function processesUpToNpm(parent: number): readonly number[] {
  const ids: number[] = []
  for (let id = parent; id > 1 && ids.length < MAX_ANCESTORS;) {
    const found = look(id)
    if (found === undefined) return []
    ids.push(id)
    if (/^(?:p?np[mx]|yarn|bunx?|deno|node)\b/.test(found.name)) return ids
    id = found.parent
  }
  return []
}

function look(id: number): Ancestor | undefined {
  try {
    if (process.platform === 'linux') {
      const [, name = '', parent] = /^\d+ \((.*)\) \S (\d+)/s.exec(readFileSync(`/proc/${id}/stat`, 'utf8')) ?? []
      return { name, parent: Number(parent) }
    }
    const listed = execFileSync('ps', ['-o', 'ppid=,comm=', '-p', String(id)], { encoding: 'utf8' })
    const [, parent, name = ''] = /^\s*(\d+)\s+(?:.*\/)?(.*)/.exec(listed) ?? []
    return { name, parent: Number(parent) }
  } catch {
    // The process has ended, or there is no `ps`.
    return undefined
  }
}
