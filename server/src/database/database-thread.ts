/** The program of the thread in which all queries run, so that they never delay a tick. */
import { constants, getPriority, setPriority } from 'node:os'
import { parentPort, workerData } from 'node:worker_threads'
import { type Backend, failure, isUrl, OPENED, type Opening, type Outcome, type Request } from './requests.ts'

const SWEEP_MS = 600_000
/** Beside a busy thread of ticks, this one still gets a quarter of the core. */
const NICENESS = 5

const reply = (id: number, outcome: Outcome) => parentPort?.postMessage({ id, outcome })

async function open(opening: Opening): Promise<Backend> {
  if (isUrl(opening.where)) return (await import('./postgres-store.ts')).openPostgresStore(opening)
  return (await import('./sqlite-file.ts')).openSqliteFile(opening)
}

function answerWith(backend: Backend): void {
  // If a sweep fails, the next one does its work.
  setInterval(() => backend.sweep().catch(() => {}), SWEEP_MS)
  parentPort?.on('message', (request: Request | 'close') => {
    // In a thread, `exit` ends only the thread.
    if (request === 'close') void backend.close().finally(() => process.exit())
    else backend.handle(request, (outcome) => reply(request.id, outcome))
  })
  yieldToTicks()
  reply(OPENED, { ok: true, result: null })
}

/** If cores are short, ticks go first. Only on Linux does a priority belong to the thread, and not to the process. */
function yieldToTicks(): void {
  try {
    if (process.platform === 'linux') setPriority(Math.min(getPriority() + NICENESS, constants.priority.PRIORITY_LOW))
  } catch {
    // Some sandboxes forbid it.
  }
}

open(workerData).then(answerWith, (error: unknown) => reply(OPENED, failure(error)))
