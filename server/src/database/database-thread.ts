/** The program of the thread in which all queries run, so that they never delay a tick. */
import { parentPort, workerData } from 'node:worker_threads'
import { messageOf } from '@tickmesh/shared/internal'
import { Rpc } from '../rpc/rpc.ts'
import { type Backend, failure, isUrl, type Opening, type ParentCalls, type Request } from './thread-messages.ts'

const SWEEP_MS = 600_000

if (parentPort === null) throw new Error('This program runs only as a thread.')
/** It has its functions once the database is open. */
const own = {}
const parent = new Rpc<ParentCalls>(parentPort, own, messageOf)
const warn = (message: string) => void parent.ask('warn', message)
/** In a thread, `exit` ends only the thread. The last answers leave first. */
const end = () => setImmediate(() => process.exit())

async function open(opening: Opening): Promise<Backend> {
  if (isUrl(opening.where)) return (await import('./postgres-store.ts')).openPostgresStore(opening, warn)
  return (await import('./sqlite-file.ts')).openSqliteFile(opening, warn)
}

function answerWith(backend: Backend): void {
  let sweptMs = performance.now()
  const handle = (request: Request) =>
    new Promise((done) => {
      backend.handle(request, done)
      // A sweep only follows a request, so it never wakes a database. If it fails, the next one does its work.
      if (performance.now() - sweptMs < SWEEP_MS) return
      sweptMs = performance.now()
      backend.sweep().catch(() => {})
    })
  Object.assign(own, { handle, close: () => backend.close().finally(end) })
  void parent.ask('opened', { ok: true, result: null })
}

open(workerData).then(answerWith, (error: unknown) => parent.ask('opened', failure(error)).finally(end))
