/** The program of the thread in which all queries run, so that they never delay a tick. */
import { parentPort, workerData } from 'node:worker_threads'
import { type Backend, failure, isUrl, OPENED, type Opening, type Outcome, type Request } from './thread-messages.ts'

const SWEEP_MS = 600_000

const reply = (id: number, outcome: Outcome) => parentPort?.postMessage({ id, outcome })
const warn = (message: string) => parentPort?.postMessage(message)

async function open(opening: Opening): Promise<Backend> {
  if (isUrl(opening.where)) return (await import('./postgres-store.ts')).openPostgresStore(opening, warn)
  return (await import('./sqlite-file.ts')).openSqliteFile(opening, warn)
}

function answerWith(backend: Backend): void {
  let sweptMs = performance.now()
  parentPort?.on('message', (request: Request | 'close') => {
    // In a thread, `exit` ends only the thread.
    if (request === 'close') return void backend.close().finally(() => process.exit())
    backend.handle(request, (outcome) => reply(request.id, outcome))
    // A sweep only follows a request, so it never wakes a database. If it fails, the next one does its work.
    if (performance.now() - sweptMs < SWEEP_MS) return
    sweptMs = performance.now()
    backend.sweep().catch(() => {})
  })
  reply(OPENED, { ok: true, result: null })
}

open(workerData).then(answerWith, (error: unknown) => reply(OPENED, failure(error)))
