/** Opens a database in a thread of this process, or reaches the process that owns its file. */
import { existsSync } from 'node:fs'
import { dirname, extname, join } from 'node:path'
import { fileURLToPath } from 'node:url'
import { Worker } from 'node:worker_threads'
import { NetError } from '@tickmesh/shared'
import { messageOf } from '@tickmesh/shared/internal'
import { LineChannel } from '../rpc/line-channel.ts'
import { Rpc } from '../rpc/rpc.ts'
import { placeOf } from './database-location.ts'
import { dialOwner } from './sqlite-lock-socket.ts'
import { StoreRpcClient } from './store-rpc-client.ts'
import { failure, isUrl, type Opening, type ParentCalls, type StoreCalls, type Warn } from './thread-messages.ts'

export { placeOf }

/** Never quotes a URL, which may have a password. */
export function unusable(where: string, cause: unknown): NetError {
  const name = isUrl(where) ? 'The database' : `The database ${where}`
  return new NetError('BAD_STATE', `${name} cannot be used.`, `${failure(cause).problem}.`)
}

/** Creates what is missing. This process then owns the database, if it is a file. Throws BAD_STATE. */
export function openStore(
  given: string,
  opening: Omit<Opening, 'where'>,
  warn: Warn = (message) => process.stderr.write(`Warning: ${message}\n`),
): Promise<StoreRpcClient> {
  const where = placeOf(given)
  let starts = 0
  const store = new StoreRpcClient(async (broken) => {
    const thread = startThread({ ...opening, where, endsRuns: opening.endsRuns && starts++ === 0 })
    const ended = new Promise((resolve) => thread.once('exit', resolve))
    const { promise, resolve, reject } = Promise.withResolvers<void>()
    const own: ParentCalls = {
      warn,
      opened: (outcome) => (outcome.ok ? resolve() : reject(new Error(outcome.problem))),
    }
    const rpc = new Rpc<StoreCalls>(thread, own, messageOf)
    thread.on('error', (error: Error) => reject(withPreloadHint(error)))
    await promise
    thread
      .on('error', (error: Error) => broken(withPreloadHint(error)))
      .on('exit', () => broken('its thread has ended'))
    return { rpc, close: () => Promise.all([rpc.ask('close', undefined).catch(() => {}), ended]) }
  })
  return store.open().catch((error: unknown) => Promise.reject(unusable(where, error)))
}

/** The thread keeps NODE_OPTIONS, because Yarn finds packages through it, and tracing tools instrument `pg`. */
function withPreloadHint(error: Error): Error {
  if (!/(^|\s)(-r|--require|--import)\b/.test(process.env.NODE_OPTIONS ?? '')) return error
  const hint = "The scripts in NODE_OPTIONS also run in the database's thread. Let them check isMainThread"
  return new Error(`${failure(error).problem}. ${hint}`, { cause: error })
}

/** Reaches a file that another process owns. Throws BAD_STATE. */
export function dialStore(file: string): Promise<StoreRpcClient> {
  const store = new StoreRpcClient(async (broken) => {
    const socket = await dialOwner(file)
    if (socket === undefined) throw new Error('No process owns the file.')
    socket.on('close', () => broken('the process that owns the file has closed it'))
    return { rpc: new Rpc<StoreCalls>(new LineChannel(socket), {}, messageOf), close: async () => socket.destroy() }
  })
  return store.open().catch((error: unknown) => Promise.reject(unusable(file, error)))
}

/** The place of a database that a command can reach. Throws BAD_STATE. */
export function existingLocation(given: string): string {
  if (given === 'memory') throw unusable('in memory', 'Only its own server can reach it')
  const where = placeOf(given)
  if (isUrl(where) || existsSync(where)) return where
  throw unusable(where, "It does not exist. Run this in the server's folder, with its --database")
}

/** For a command, which must work whether a server runs or not. Creates no file. Throws BAD_STATE. */
export async function visitStore(given: string): Promise<StoreRpcClient> {
  const where = existingLocation(given)
  const open = () => openStore(where, { endsRuns: false, finishesWipe: true })
  return isUrl(where) ? open() : dialStore(where).catch(open)
}

function startThread(workerData: Opening): Worker {
  const here = fileURLToPath(import.meta.url)
  const program = join(dirname(here), `database-thread${extname(here)}`)
  if (!existsSync(program)) throw new Error("It needs Tickmesh's own files. Mark tickmesh as external in your bundler.")
  // In Tickmesh's repository, the packages run from their sources.
  const execArgv = extname(here) === '.ts' ? ['--conditions=source'] : []
  return new Worker(program, { workerData, execArgv, resourceLimits: { maxYoungGenerationSizeMb: 6 } })
}
